import { readFileSync } from "node:fs";
import { expectNoAxeViolations } from "./axe.ts";
import { expect, test } from "./cluster.ts";
import { dropFile } from "./dropFile.ts";

/** A Raft that ignores the last log term when it votes, and prints markup to stderr. */
const FILE = readFileSync(new URL("nodeRun.jsonl", import.meta.url), "utf8");
const HEADLINE = { level: 1, name: "Violated: Leader Completeness" };

test.beforeEach(async ({ page }) => {
  await page.route("**/runs/failed.jsonl", (route) => route.fulfill({ body: FILE }));
});

test("a node run opens at its failure, and can be played but not changed", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1&paused=1");
  const hash = await cluster.hash();
  await dropFile(page, FILE);
  await expect(page.getByRole("heading", HEADLINE)).toBeVisible();
  await expect(page.getByRole("region", { name: "Verdict" })).toContainText("RequestVote, rule 2");
  await expect(cluster.region("Scene")).toContainText("x=1");

  const steps = page.getByRole("region", { name: "Steps and stderr" });
  const printed = steps.getByText("<b>n1</b> asks for a vote in term 2");
  await expect(printed).toBeVisible();
  await steps.getByRole("button", { name: /voted for n1/ }).click();
  await expect(steps).toContainText('"vote_granted":true');

  await page.getByRole("button", { name: "Why?" }).click();
  await page.getByRole("list", { name: "Steps" }).getByText("n2 voted for n1").click();
  await page.keyboard.press(",");
  await expect(printed).toBeHidden();
  await page.getByRole("button", { name: "Next event" }).click();
  await expect(printed).toBeVisible();

  await page.getByRole("button", { name: "Cluster" }).click();
  await page.keyboard.press("Space");
  await page.getByRole("img", { name: /^n1, leader of term 2/ }).dblclick();
  await page.keyboard.press("k");
  await expect(page.getByRole("menu")).toBeHidden();

  await page.getByRole("button", { name: "Lab" }).click();
  await expect(cluster.region("Partitions")).toBeVisible();
  expect(await cluster.hash()).toBe(hash);
});

test("a message of a node run shows its fields and its response", async ({ page }) => {
  await page.goto("/?file=runs/failed.jsonl");
  await page.getByRole("button", { name: "Why?" }).click();
  await page.locator('.why-drawing [data-ref="message:13"]').last().dispatchEvent("click");
  await expect(page.getByRole("region", { name: "Fields" })).toContainText("x=1, term 1");
  await expect(page.getByRole("region", { name: "Response" })).toContainText("successtrue");
  await page.getByRole("button", { name: "Log", exact: true }).click();
  await expect(page.getByRole("region", { name: "Fields" })).toBeHidden();
});

test("a served node run survives a bad file, and Back returns to it", async ({ cluster, page }) => {
  await page.goto("/?file=runs/failed.jsonl");
  await expect(page.getByRole("heading", HEADLINE)).toBeVisible();
  await dropFile(page, FILE.split("\n").slice(0, -3).join("\n"));
  await expect(page.getByRole("alert")).toContainText(/cannot be opened.*Step \d+ is missing/);
  await expect(page.getByRole("heading", HEADLINE)).toBeVisible();
  await page.getByRole("button", { name: "Lab" }).click();
  await expect(cluster.leaderGlyph().first()).toBeVisible();
  await page.goBack();
  await expect(page.getByRole("heading", HEADLINE)).toBeVisible();
});

for (const [colorScheme, width, height] of [
  ["light", 1280, 720],
  ["dark", 390, 844],
] as const) {
  test(`a node run has no axe violations (${colorScheme}, ${width} px)`, async ({ page }) => {
    await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
    await page.setViewportSize({ width, height });
    await page.goto("/?file=runs/failed.jsonl");
    for (const name of ["Cluster", "Log", "History", "Why?"]) {
      await page.getByRole("button", { name, exact: true }).click();
      await expectNoAxeViolations(page, name);
    }
  });
}
