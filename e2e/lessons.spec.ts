import type { Page } from "@playwright/test";
import { expectNoAxeViolations } from "./axe.ts";
import { expect, test } from "./cluster.ts";

/** Unclean leader election. The correct answer to its third question is B. */
const LESSON = "/?lesson=any-leader-at-any-price";

const headline = (page: Page) => page.getByRole("heading", { level: 1 });
const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name });
const comparison = (page: Page) => page.getByRole("definition");

test("a wrong prediction is shown beside the answer, with the reason and the takeaway", async ({
  page,
  context,
}) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.goto(`${LESSON}&step=3`);
  await page.getByRole("radio", { name: "n2 fetches them from n1." }).click();
  await button(page, /^Elect n2/).click();
  await button(page, "Skip to the result").click();
  await expect(headline(page)).toHaveText("Not quite");
  await expect(headline(page)).toBeFocused();
  await expect(comparison(page)).toContainText(["n2 fetches them", "Both records are lost"]);
  await expect(page.getByText("never fetches from a follower")).toBeVisible();
  const takeaway = page.getByRole("region", { name: "Takeaway" });
  await expect(takeaway.getByRole("link")).toHaveAttribute("href", /kafka\.apache\.org/);
  await expect(page.getByRole("region", { name: "Time" })).toContainText("n1 truncated");
  await expectNoAxeViolations(page);

  await button(page, "Copy link to this step").click();
  await expect
    .poll(() => page.evaluate(() => navigator.clipboard.readText()))
    .toContain("lesson=any-leader-at-any-price&step=3-result");
});

test("the code panel shows the whole function with the run's values, and returns the focus", async ({
  page,
}) => {
  await page.goto(`${LESSON}&step=3-result`);
  // Without a prediction, there is nothing to grade.
  await expect(headline(page)).toHaveText("Two acknowledged records are gone.");
  await expect(comparison(page)).toHaveCount(1);
  await button(page, "Show code").press("Enter");
  const code = page.getByRole("dialog").getByRole("group", { name: "Source code" });
  await expect(code).toContainText("function nextLeader(");
  await expect(code.locator("mark")).toContainText("isUnclean &&");
  await expect(code.getByRole("term")).toHaveText(["isUnclean = true", "fallback = n2"]);
  await expectNoAxeViolations(page);
  await page.keyboard.press("Escape");
  await expect(code).toHaveCount(0);
  await expect(button(page, "Show code")).toBeFocused();
});

test("an exercise explains a failed attempt, and ticks off its goals when it is solved", async ({
  page,
}) => {
  const choose = async (node: string, command: string): Promise<void> => {
    await button(page, new RegExp(`^${node}, `))
      .first()
      .press("Enter");
    await page.getByRole("menuitem", { name: `${command} ${node}` }).click();
  };
  const goals = page.getByRole("list", { name: "Goals" }).getByRole("listitem");
  const slowly = { timeout: 60_000 };
  await page.goto(`${LESSON}&step=exercise`);
  await choose("n1", "Power off");
  await choose("n2", "Power on");
  await expect(headline(page)).toHaveText("Not this time", slowly);
  await expect(page.getByRole("paragraph").filter({ hasText: "was an unclean" })).toBeVisible();

  await button(page, "Try again").click();
  await button(page, "Show a hint").click();
  await expect(page.getByRole("paragraph").filter({ hasText: "Power on n2" })).toBeVisible();
  await choose("n2", "Power on");
  await expect(goals).toHaveText([/^Done/, /^n2 is the partition leader/], slowly);
  await choose("n1", "Power off");
  await expect(headline(page)).toHaveText("Solved", slowly);
  await page.keyboard.press("Enter");
  await expect(page.getByRole("region", { name: "Plot" })).toBeVisible();
  await expect(headline(page)).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/lesson=where-a-follower-cuts-its-log/);
});

test("an embedded lesson has no header, links out, and keeps the text that does not fit", async ({
  page,
}) => {
  await page.setViewportSize({ width: 800, height: 560 });
  await page.goto(`${LESSON}&step=3&embed=1`);
  await page.getByRole("radio", { name: /^They stay on n1/ }).click();
  await button(page, /^Elect n2/).click();
  await button(page, "Skip to the result").click();
  await expect(button(page, /^Try it/)).toBeInViewport({ ratio: 1 });
  await expect(page.getByRole("banner")).toHaveCount(0);
  await expect(page.getByRole("link", { name: "Open in Chronik Playground" })).toHaveAttribute(
    "href",
    "?lesson=any-leader-at-any-price&step=3-result",
  );
  await expect(page.getByText("When n1 returned")).toBeHidden();
  await button(page, "Full text").click();
  await expect(page.getByRole("dialog").getByText("When n1 returned")).toBeVisible();
});

test("a lesson prints as a question page and an answer page", async ({ page }) => {
  await page.goto(`${LESSON}&step=3`);
  await expect(page.getByRole("radio")).toHaveCount(3);
  const sheets = page.getByRole("article");
  await page.emulateMedia({ media: "print" });
  await startPrinting(page);
  await expect(sheets).toHaveCount(1);
  await expect(sheets.getByRole("listitem")).toHaveCount(3);
  await page.evaluate(() => dispatchEvent(new Event("afterprint")));
  await expect(sheets).toHaveCount(0);

  await page.emulateMedia({ media: "screen" });
  await button(page, /^Elect n2/).click();
  await button(page, "Skip to the result").click();
  await expect(page.getByRole("region", { name: "Takeaway" })).toBeVisible();
  await page.emulateMedia({ media: "print" });
  await startPrinting(page);
  await expect(sheets).toHaveCount(2);
  await expect(sheets.last()).toContainText("Two acknowledged records are gone.");
  await expect(sheets.last()).toContainText("?lesson=any-leader-at-any-price");
});

const startPrinting = (page: Page) => page.evaluate(() => dispatchEvent(new Event("beforeprint")));
