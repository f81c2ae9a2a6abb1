import type { Page } from "@playwright/test";
import { expectNoAxeViolations } from "./axe.ts";
import { expect, test } from "./cluster.ts";
import { runInPalette } from "./input.ts";
import { auditText, scrollingElements } from "./lessonAudit.ts";
import { IS_EXHAUSTIVE } from "./sweeps.ts";

test.use({ viewport: { width: 1280, height: 720 }, contextOptions: { reducedMotion: "reduce" } });

const headline = (page: Page) => page.getByRole("heading", { level: 1 });
const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const shown = (page: Page) => page.locator("main.stage-screen[aria-busy=false]").waitFor();

async function open(page: Page, lesson: string, step: string): Promise<void> {
  await page.goto(`/?lesson=${lesson}&step=${step}&projector=1`);
  await shown(page);
}

async function expectLargeAndWhole(page: Page, what: string): Promise<void> {
  const small = (await auditText(page, 20)).filter((one) => one.startsWith("only"));
  expect.soft([...small, ...(await scrollingElements(page))], what).toEqual([]);
}

test("a key blanks the screen, and the press that ends it does nothing else", async ({ page }) => {
  await open(page, "copies-are-not-enough", "2");
  const [question, url] = [await headline(page).innerText(), page.url()];
  const blank = page.getByRole("dialog", { name: "Blank screen" });
  for (const [start, end] of [
    [".", "."],
    ["b", "PageDown"],
    [".", "Escape"],
  ] as const) {
    await page.keyboard.press(start);
    expect(await blank.boundingBox()).toEqual({ x: 0, y: 0, width: 1280, height: 720 });
    await page.keyboard.press(end);
    await expect(blank).toBeHidden();
  }
  await page.keyboard.press(".");
  await page.locator(".stage-forward").click({ force: true });
  await expect(blank).toBeHidden();
  await shown(page);
  expect([await headline(page).innerText(), page.url()]).toEqual([question, url]);
});

test("a key that is pressed while the stage downloads takes effect", async ({ page }) => {
  let release!: () => void;
  const isPressed = new Promise<void>((resolve) => (release = resolve));
  await page.route(/\/Stage-[^/]*\.js$/, async (route) => {
    await isPressed;
    await route.continue();
  });
  await page.goto("/?lesson=the-life-of-an-entry&step=2&projector=1");
  await page.keyboard.press("PageDown");
  release();
  await expect(page.locator("main.stage-screen")).toHaveAttribute("data-step", "2-result");
});

test("one press returns to the script, with a sign while the worker is slow", async ({ page }) => {
  await open(page, "the-life-of-an-entry", "2");
  const question = await headline(page).innerText();
  const position = page.getByRole("region", { name: "Lecture" }).getByText(/^2 of \d+$/);
  await button(page, "Send a record").click();
  await button(page, "Back to the script").click();
  await expect(position).toBeVisible();

  await button(page, "Send a record").click();
  await expect(position).toBeHidden();
  await shown(page);
  const resume = await page.evaluateHandle(() => {
    const { postMessage } = Object.getOwnPropertyDescriptors(Worker.prototype);
    const held: [Worker, unknown][] = [];
    Worker.prototype.postMessage = function (message: unknown) {
      held.push([this, message]);
    };
    return () => {
      Object.defineProperties(Worker.prototype, { postMessage });
      for (const [worker, message] of held) worker.postMessage(message, []);
    };
  });
  await page.keyboard.press("Home");
  await expect(page.getByText("Loading…")).toBeVisible();
  await resume.evaluate((run) => run());
  await expect(headline(page)).toHaveText(question);
  await expect(page.getByText("Loading…")).toBeHidden();
});

test("a presenter records the class's vote, and leaves to the same step", async ({ page }) => {
  await page.goto("/?lesson=any-leader-at-any-price&step=3");
  await button(page, "Present").click();
  const vote = page.getByRole("button", { name: /n2 fetches them from n1/ });
  await vote.click();
  await expect(vote).toHaveAttribute("aria-pressed", "true");
  await expectNoAxeViolations(page);
  await page.keyboard.press("Space");
  await button(page, "Skip to the result").click();
  const words = page.locator(".stage-recap");
  await expect(words.locator("[data-grade=right]")).toHaveText("B Both records are lost.");
  await expect(words.locator("[data-grade=wrong]")).toContainText("n2 fetches them");
  await expect(page.getByRole("paragraph").filter({ hasText: "never fetches" })).toBeVisible();
  await expect(page.getByRole("status", { name: "Announcements" })).toContainText("Answer B");
  await expectLargeAndWhole(page, "a wrong vote");
  await expectNoAxeViolations(page);

  await button(page, "Exit to self-study").click();
  await expect(headline(page)).toHaveText("Not quite");
  await runInPalette(page, "Present this lesson");
  await button(page, "Try it yourself").press("Enter");
  await expect(page.getByRole("list", { name: "Goals" })).toBeVisible();
  await expect(headline(page)).toBeFocused();
  await page.keyboard.press("Escape");
  await expect(headline(page)).toHaveText("Your turn");
});

test("the title lists the other lessons, and a teacher's record replaces the ring with the table", async ({
  page,
}) => {
  await open(page, "the-old-leader-returns", "1");
  await page.getByTitle("Lessons").click();
  await page.getByRole("menu").getByText("Elections and RequestVote").click();
  await expect(page).toHaveURL(/lesson=a-leader-is-elected&projector=1/);
  await open(page, "a-leader-is-elected", "2-result");
  await expect(page.locator("[data-scene=cluster]")).toBeVisible();
  await button(page, "Send a record").click();
  await expect(page.locator("[data-scene=log]")).toBeVisible();
  await button(page, "Back to the script").click();
  await expect(page.locator("[data-scene=cluster]")).toBeVisible();
});

for (const [layout, mode] of [
  ["self-study", ""],
  ["the stage", "&projector=1"],
]) {
  test(`an exercise in Manual mode has buttons for its rounds in ${layout}`, async ({ page }) => {
    await page.goto(`/?lesson=a-leader-is-elected&step=exercise${mode}`);
    const [round, untilQuiet] = ["Deliver a round", "Deliver until quiet"].map((name) =>
      button(page, name),
    );
    await expect(round!).toBeDisabled();
    await expect(page.getByRole("timer").or(button(page, "Play"))).toHaveCount(0);
    await page.getByRole("button", { name: /^n2, / }).press("Enter");
    await page.getByRole("menuitem", { name: /^Time out/ }).click();
    await round!.click();
    await untilQuiet!.click();
    await expect(page.getByRole("listitem").filter({ hasText: /^Done/ })).toHaveCount(1);
    if (mode !== "") await expectLargeAndWhole(page, "the exercise");
  });
}

test("an ending links to its homework, and the browser's Back returns to it", async ({ page }) => {
  await page.goto("/?chapter=safety&step=end");
  await page.getByRole("link", { name: "Find the majority index" }).click();
  await expect(page).toHaveTitle(/^Find the majority index/);
  await page.goBack();
  await expect(page.getByRole("list", { name: "Rules" })).toContainText("§5.4.2");
});

test("help, tools and the diagram of an answer are large, and do not scroll", async ({ page }) => {
  test.slow();
  await open(page, "the-last-common-entry", "1-result");
  for (const [key, sign] of [
    ["?", page.getByRole("region", { name: "Remote" })],
    ["Control+k", page.getByRole("listbox")],
    ["s", page.getByRole("dialog", { name: "Share" })],
    ["a", page.getByRole("heading", { name: "Voters" })],
    ["c", page.getByRole("heading", { name: "Latest value" })],
    ["m", page.getByRole("region", { name: "Comparison" })],
    ["d", page.getByRole("region", { name: "Disk" })],
    ["w", page.getByRole("img", { name: /^Messages between the steps/ })],
  ] as const) {
    await page.keyboard.press(key);
    await expect(sign).toBeVisible();
    await expectLargeAndWhole(page, key);
    if (key === "w") break;
    await page.keyboard.press("Escape");
    await expect(sign).toBeHidden();
  }
  const second = page.getByRole("list", { name: "Steps" }).getByRole("listitem").nth(1);
  const { y, height } = (await second.boundingBox())!;
  await page.mouse.click(80, y + 0.9 * height);
  await expect(second.locator("[aria-current=step]")).toBeVisible();

  // That step is in the past, so the run can fork.
  await runInPalette(page, "Fork the run here");
  await runInPalette(page, "Compare with branch A");
  await expect(page.getByRole("table", { name: "Outcome" })).toBeVisible();
  await expectLargeAndWhole(page, "a comparison");
});

for (const viewport of [
  { width: 390, height: 844 },
  { width: 844, height: 390 },
]) {
  test.describe(`on a phone of ${viewport.width} × ${viewport.height}`, () => {
    test.use({ viewport, hasTouch: true });

    test("a notice leaves the presenter's buttons in reach", async ({ page }) => {
      await open(page, "save-first-then-answer", "3");
      await page.getByRole("button", { name: /^n2, / }).first().tap();
      await page.getByRole("menuitem", { name: /^Power off n2/ }).tap();
      await button(page, "Back to the script").waitFor();
      const toast = page.locator(".toast");
      await expect(async () => {
        await page.locator(".stage-forward").tap();
        await expect(toast).toContainText("No new events", { timeout: 1_000 });
      }).toPass();
      const { y, height } = (await toast.boundingBox())!;
      expect(y + height).toBeLessThanOrEqual((await page.locator(".stage-bar").boundingBox())!.y);
    });

    test("a step's button is in view with its result", async ({ page }) => {
      test.slow();
      const forward = page.locator(".stage-forward");
      const whole = { ratio: 1 };
      // The ring, the table with seven rows, and the tables of the second lecture.
      const lessons = [
        "two-ask-at-once",
        "the-last-common-entry",
        "membership-changes",
        "snapshots",
      ];
      for (const lesson of IS_EXHAUSTIVE ? lessons : lessons.slice(0, 2)) {
        await open(page, lesson, "2");
        const picture = await page.locator(".stage-picture").boundingBox();
        await forward.tap();
        await expect(page).toHaveURL(/step=2-result/);
        for (const part of [headline(page), page.locator(".stage-picture"), forward])
          await expect(part, lesson).toBeInViewport(whole);
        expect(await scrollingElements(page), lesson).toEqual([]);
        expect(await page.locator(".stage-picture").boundingBox(), lesson).toEqual(picture);
      }
      await page.goto("/?scenario=figure-8");
      await expect(page.getByRole("button", { name: /^Deliver all$/ })).toBeInViewport(whole);
      await expect(headline(page)).toBeInViewport(whole);
    });
  });
}
