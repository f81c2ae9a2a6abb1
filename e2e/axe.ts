import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import type { Page } from "@playwright/test";

/** Runs axe on a page without frames. `narrow` can select elements or rules. */
export async function expectNoAxeViolations(
  page: Page,
  where = "the page",
  narrow = (axe: AxeBuilder): AxeBuilder => axe,
): Promise<void> {
  // Inject axe once per visit, so that the browser compiles it only once.
  const isLoaded = await page.evaluate(() => "axe" in globalThis);
  const axe = new AxeBuilder({ page, ...(isLoaded && { axeSource: ";" }) })
    // The default mode opens a second page for every audit, and serves only to reach frames of other origins.
    .setLegacyMode(true)
    // Describing the elements that pass takes longer than checking them.
    .options({ resultTypes: ["violations"] });
  const { violations } = await narrow(axe).analyze();
  const found = violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
  expect(found, `axe on ${where}`).toEqual([]);
}
