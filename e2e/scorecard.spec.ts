import { expect, test } from "./cluster.ts";
import { runInPalette } from "./input.ts";

test("the scorecard runs the planned tests and opens one of them", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1");
  await runInPalette(page, "Scorecard: run the planned tests");
  const sheet = page.getByRole("dialog", { name: "Scorecard" });
  await expect(sheet).toBeFocused();
  await expect(sheet.getByRole("progressbar", { name: "Test progress" })).toBeVisible();
  await expect(sheet.getByText("14 of 14 passed")).toBeVisible({ timeout: 60_000 });
  const tests = sheet.getByRole("list", { name: "Tests" }).getByRole("listitem");
  await expect(tests.filter({ hasText: /passed: \d+ assertion/ })).toHaveCount(14);

  await sheet.getByRole("button", { name: "Watch: Leader killed" }).click();
  await expect(page.getByRole("button", { name: "Scenario: Leader killed" })).toBeVisible();
  await expect(cluster.node("n1")).toHaveAccessibleName(/without power/);
  expect(await cluster.seconds()).toBe(3.5);
  await page.goBack();
  await expect(page.getByRole("button", { name: "Scenario: Three brokers" })).toBeVisible();
});

test("the scorecard shows an error if its worker cannot start", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1");
  await page.evaluate(() => {
    globalThis.Worker = function refuse() {
      throw new DOMException("refused", "SecurityError");
    } as unknown as typeof Worker;
  });
  await runInPalette(page, "Scorecard: run the planned tests");
  const sheet = page.getByRole("dialog", { name: "Scorecard" });
  await expect(sheet.getByRole("alert")).toContainText("their worker failed to start");
});

test("the invariants' menu opens the scorecard beside the Kafka columns", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  const chip = page.getByRole("button", { name: /invariants hold/ });
  await chip.click();
  await page.getByRole("button", { name: /^Scorecard/ }).click();
  const sheet = page.getByRole("dialog", { name: "Scorecard" });
  await expect(sheet.getByRole("list", { name: "Tests" })).toBeVisible();
  const { x, width } = (await sheet.boundingBox())!;
  expect(x + width).toBeLessThanOrEqual((await cluster.partition("orders-0").boundingBox())!.x);
  await page.keyboard.press("Escape");
  await expect(chip).toBeFocused();
  await chip.click();
  await expect(page.getByRole("group", { name: "Invariants" })).toBeVisible();

  await runInPalette(page, "Scorecard: run the planned tests");
  await expect(sheet).toBeFocused();
});

test("the scorecard opens from the stage, which has no menu of invariants", async ({
  cluster,
  page,
}) => {
  await cluster.open("?scenario=paper&paused=1");
  await page.getByRole("button", { name: "Present" }).click();
  await expect(page.getByRole("button", { name: /invariants hold/ })).toHaveCount(0);
  await runInPalette(page, "Scorecard: run the planned tests");
  await expect(page.getByRole("dialog", { name: "Scorecard" })).toContainText(/passed: \d+/);
});
