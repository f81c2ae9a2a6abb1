import { expect } from "@playwright/test";

/** For waits on the simulation, where Playwright's default of 5 s is too short on a slow machine. */
export const slowExpect: typeof expect = expect.configure({ timeout: 15_000 });
