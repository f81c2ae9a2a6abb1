import type { Page } from "@playwright/test";
import { expectNoAxeViolations } from "./axe.ts";
import { expect, test } from "./cluster.ts";

const headline = (page: Page) => page.getByRole("heading", { level: 1 });
const slowly = { timeout: 60_000 };

/** Opens the result's "Why?", goes to its first step, and closes it. */
async function explainResult(page: Page): Promise<void> {
  const clock = page.locator("[role=timer]");
  const resultTime = await clock.textContent();
  const why = page.getByRole("button", { name: "Why was record a acknowledged?" });
  await why.press("Enter");
  const dialog = page.getByRole("dialog", { name: "Why was record a acknowledged?" });
  await dialog.getByRole("listitem").first().click();
  await expect(clock).not.toHaveText(resultTime ?? "");
  await page.keyboard.press("Escape");
  await expect(clock).toHaveText(resultTime ?? "");
  await expect(why).toBeFocused();
}

/** Runs in the page. Records every position of the handle, with the end of the bar's filled part. */
function recordTimeBar(slider: HTMLElement): { handle: number; filled: number }[] {
  const bar = slider.previousElementSibling as SVGSVGElement;
  const samples: { handle: number; filled: number }[] = [];
  new MutationObserver(() => {
    const empty = Number.parseFloat(bar.style.clipPath.split(" ")[1] ?? "0");
    const handle = new DOMMatrix(slider.style.transform).e;
    samples.push({ handle, filled: bar.width.baseVal.value - empty });
  }).observe(slider, { attributeFilter: ["style"] });
  return samples;
}

test(
  "a first-time visitor predicts the election, sends a record and sees it acknowledged",
  { tag: "@quick" },
  async ({ page }) => {
    await page.goto("/");
    await expect(headline(page)).toContainText("Raft");
    const timeBar = await page.getByRole("slider", { name: "Time" }).evaluateHandle(recordTimeBar);
    await page.getByRole("radio", { name: "n2", exact: true }).click();
    await expect(headline(page)).toHaveText("Correct", slowly);
    await expect(headline(page)).toBeFocused();
    const samples = await timeBar.jsonValue();
    const positions = samples.map(({ handle }) => handle);
    expect(positions.at(-1)).toBeGreaterThan(positions[0]!);
    expect(positions, "the handle never moves back").toEqual(positions.toSorted((a, b) => a - b));
    expect(samples.filter(({ handle, filled }) => handle > filled + 1)).toEqual([]);
    await page.keyboard.press("Enter");
    await expect(page.getByRole("img", { name: "Question 2 of 4" })).toBeVisible();
    await page.keyboard.press("ArrowDown");
    await expect(page.getByRole("radio", { name: /^One/ })).toBeChecked();
    await page.keyboard.press("Enter");
    await expect(headline(page)).toHaveText("Not quite", slowly);
    await expect(page.getByRole("definition")).toContainText(["One", "Two of the three"]);
    await explainResult(page);
    await page.keyboard.press("Backspace");
    await expect(page.getByRole("radiogroup", { name: "How many disks" })).toBeVisible();
  },
);

test("the second click of a double click presses nothing", async ({ page }) => {
  await page.goto("/?lesson=first-visit&step=2");
  await page.getByRole("radio", { name: /^One/ }).click();
  await page.getByRole("radio", { name: /^Two/ }).hover();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await page.keyboard.press("Enter");
  await expect(headline(page)).toHaveText("Not quite", slowly);
});

test("switching to the Lab keeps the current time and the open question", async ({ page }) => {
  await page.goto("/?lesson=any-leader-at-any-price");
  const question = page.getByRole("radiogroup", { name: /\?$/ });
  await expect(question).toBeVisible();
  const clock = page.getByRole("timer", { name: "Simulated time" });
  const moment = await clock.textContent();
  await page.keyboard.press("o");
  await expect(page.getByRole("region", { name: "Partitions" })).toBeVisible();
  await expect(question).toBeVisible();
  await expect(clock).toHaveText(moment ?? "");
  await page.getByRole("button", { name: "Back to the lesson" }).click();
  await expect(headline(page)).toHaveText("Both replicas are down.");
  await expect(clock).toHaveText(moment ?? "");
});

test("in a lesson, a node has a short menu, and “More…” opens the full one", async ({
  cluster,
  page,
}) => {
  await page.goto("/?lesson=first-visit&step=2-result");
  await cluster.node("n3").click();
  await expect(page.getByRole("menuitem").last()).toHaveText("More…");
  await page.getByRole("menuitem", { name: "Power off n3" }).click();
  const node = page.getByRole("button", { name: /^n3, (without power|powered off)/ });
  await node.click();
  await page.getByRole("menuitem", { name: "More…" }).click();
  await page.getByRole("menuitem", { name: "Restart n3" }).click();
  await expect(node).toHaveCount(0);
  // A Kafka lesson can inspect a disk, which switches to the Lab.
  await page.goto("/?lesson=too-few-copies");
  await page.getByRole("button", { name: /^n1, / }).first().press("Enter");
  await page.getByRole("menuitem", { name: "Inspect n1’s disk" }).click();
  await expect(page.getByRole("region", { name: "Disk" })).toBeVisible();
});

for (const [name, width, height, about] of [
  ["a window", 1280, 720, "What is this?"],
  ["a phone", 390, 844, "Menu"],
] as const) {
  test(`a lesson explains Raft and Chronik, and has no axe violations, in ${name}`, async ({
    page,
  }) => {
    await page.setViewportSize({ width, height });
    await page.goto("/?lesson=first-visit&step=3");
    await expect(page.getByRole("radiogroup", { name: "n2 loses power" })).toBeVisible();
    await page.getByRole("button", { name: about }).click();
    await expect(page.getByRole("dialog", { name: about })).toContainText(/Raft is.*Chronik is/);
    await expectNoAxeViolations(page);
  });
}
