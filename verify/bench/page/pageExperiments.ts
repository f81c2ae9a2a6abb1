import type { Browser, Page } from "@playwright/test";
import { openWindow } from "./pageBrowser.ts";
import type { Figure } from "./pageTable.ts";

const FILL_TIMEOUT_MS = 300_000;
const RUNS = 200;

/** Each move selects at least 200 runs that have not been simulated yet. The last ones are the slowest. */
const MOVES: Readonly<Record<string, readonly (readonly [slider: string, stop: number])[]>> = {
  "two-ask-at-once": [
    ["Minimum timeout", 3],
    ["Randomness", 3],
    ["Randomness", 1],
    ["Randomness", 0],
  ],
  "what-acks-all-waits-for": [
    ["Nodes", 0],
    ["Nodes", 2],
    ["Nodes", 3],
  ],
  "any-leader-at-any-price": [
    ["Unclean election", 0],
    ["acks", 1],
    ["min.insync.replicas", 1],
  ],
};

/** Measures how quickly each experiment's plot fills in after a slider has moved, and the frame rate meanwhile. */
export async function measureExperiments(
  browser: Browser,
  origin: string,
): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const [lesson, moves] of Object.entries(MOVES)) {
    const page = await openWindow(browser, { serviceWorkers: "block" });
    await page.goto(`${origin}/?lesson=${lesson}&step=experiment`);
    await page.locator(".plot[aria-busy=false]").waitFor({ timeout: FILL_TIMEOUT_MS });
    const openedMs = await page.evaluate(() => performance.now());
    figures.push({ what: `${lesson}: first plot complete`, value: openedMs / 1_000, unit: "s" });
    for (const [slider, stop] of moves) figures.push(...(await measureMove(page, slider, stop)));
    await page.context().close();
  }
  return figures;
}

async function measureMove(page: Page, name: string, stop: number): Promise<readonly Figure[]> {
  const slider = page.getByRole("slider", { name, exact: true });
  const filling = await page.evaluateHandle(watchFilling);
  const beforeSeconds = await cpuSeconds(page);
  await slider.fill(String(stop));
  const { spanMs, frames } = await filling.evaluate(({ result }) => result);
  const spentSeconds = (await cpuSeconds(page)) - beforeSeconds;
  const what = `    ${name} to ${await slider.getAttribute("aria-valuetext")}`;
  return [
    { what: `${what}: time for ${RUNS} runs`, value: spanMs / 1_000, unit: "s", max: 2 },
    { what: `${what}: CPU time`, value: spentSeconds, unit: "s" },
    { what: `${what}: frames per second`, value: (1_000 * frames) / spanMs, unit: "", min: 55 },
  ];
}

/** The CPU time of all of the browser's processes, which other load on the machine hardly affects. */
async function cpuSeconds(page: Page): Promise<number> {
  const devtools = await page.context().browser()!.newBrowserCDPSession();
  const { processInfo } = await devtools.send("SystemInfo.getProcessInfo");
  await devtools.detach();
  return processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
}

/** Runs in the page. Counts the frames from the next slider move until the plot is complete. */
function watchFilling(): { result: Promise<{ spanMs: number; frames: number }> } {
  const result = new Promise<{ spanMs: number; frames: number }>((resolve) => {
    const start = (): void => {
      const startMs = performance.now();
      let frames = 0;
      requestAnimationFrame(function frame() {
        frames++;
        if (document.querySelector(".plot[aria-busy=true]") !== null) requestAnimationFrame(frame);
        else resolve({ spanMs: performance.now() - startMs, frames });
      });
    };
    addEventListener("input", start, { once: true });
  });
  return { result };
}
