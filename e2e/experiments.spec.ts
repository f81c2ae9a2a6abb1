import type { Page } from "@playwright/test";
import { expectNoAxeViolations } from "./axe.ts";
import { expect, test } from "./cluster.ts";
import { navigate, pressButton } from "./course.ts";
import { auditText, SCREENS } from "./lessonAudit.ts";

const plot = (page: Page) => page.getByRole("region", { name: "Plot" });
const slider = (page: Page, name: string | RegExp) => page.getByRole("slider", { name });

/** The page simulates hundreds of runs, so only the test's timeout limits this wait. */
async function complete(page: Page): Promise<void> {
  await expect(plot(page)).toHaveAttribute("aria-busy", "false", { timeout: 0 });
}

test("a slider changes the plot, a dot opens its run, and Back restores both", async ({ page }) => {
  await page.goto("/?lesson=what-acks-all-waits-for&step=3-result");
  await page.locator("[data-step='3-result']").waitFor();
  await pressButton(page, "Experiment");
  await expect(page).toHaveURL(/step=experiment$/);
  await slider(page, "Slowdown of one disk").press("End");
  await expect(slider(page, "Slowdown of one disk")).toHaveAttribute("aria-valuetext", "1000×");
  await complete(page);
  const row = page.getByRole("group", { name: "ISR, one slow disk" });
  const summary = /50 runs median [12](\.\d)? s/;
  await expect(row).toContainText(summary);

  await row.getByRole("slider").press("End");
  const link = plot(page).getByRole("button", { name: /^Open run/ });
  await expect(link).toHaveText(
    `Open ${await row.getByRole("slider").getAttribute("aria-valuetext")}`,
  );
  const [, seed, value] = /run (\d+): (.+)/.exec(await link.innerText()) ?? [];
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(new RegExp(`[?&]seed=${seed}&.*#run=`));
  await expect(page.getByText(`Commit latency: ${value}`)).toBeVisible();

  await page.goBack();
  await expect(slider(page, "Slowdown of one disk")).toHaveAttribute("aria-valuetext", "1000×");
  await expect(row).toContainText(summary);
  const { x, y } = await row.locator(".plot-dots").first().evaluate(firstDot);
  await page.mouse.click(x, y);
  await expect(page).toHaveURL(/[?&]seed=1&.*#run=/);
});

/** Runs in the page. */
function firstDot(path: Element): { x: number; y: number } {
  const [x = 0, y = 0] = (path.getAttribute("d")?.match(/[\d.]+/g) ?? []).map(Number);
  const { left, top } = path.closest("svg")!.getBoundingClientRect();
  return { x: left + x, y: top + y };
}

for (const [name, text] of [
  ["two-ask-at-once", /150–150 ms.*no leader: \d+.*paper > 10 s.*paper 287 ms/],
  ["what-acks-all-waits-for", /Majority, one slow disk 50 runs median \d/],
  ["any-leader-at-any-price", /but lost in \d+ of 200 runs mean \d/],
] as const) {
  test(`the experiment of ${name} is readable on every screen`, async ({ page }) => {
    const address = `/?lesson=${name}&step=experiment`;
    await navigate(page, address);
    await complete(page);
    await expect(plot(page)).toContainText(text);
    for (const screen of Object.values(SCREENS)) {
      await page.setViewportSize(screen);
      await navigate(page, address + screen.mode);
      const layout = { "&embed=1": "lesson-below", "&projector=1": "stage-screen", "": "lesson" };
      await page.locator(`main.${layout[screen.mode]} .plot`).waitFor();
      await expect.poll(() => auditText(page, screen.minTextPx)).toEqual([]);
    }
    for (const colorScheme of ["light", "dark"] as const) {
      await page.emulateMedia({ colorScheme });
      await expectNoAxeViolations(page);
    }
  });
}
