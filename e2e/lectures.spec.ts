import type { Page } from "@playwright/test";
import { expect, test } from "./cluster.ts";
import { auditText, scrollingElements } from "./lessonAudit.ts";
import { replayedHash } from "./runningBrokers.ts";
import { IS_EXHAUSTIVE } from "./sweeps.ts";

// A commit line would cross the labels while it slides.
test.use({ viewport: { width: 1280, height: 720 }, contextOptions: { reducedMotion: "reduce" } });

const headline = (page: Page) => page.getByRole("heading", { level: 1 });
const shown = (page: Page) => page.locator("main.stage-screen[aria-busy=false]").waitFor();

/** The chapter and step in the address bar, such as "safety 2-result". */
const placeOf = (page: Page): Promise<string> =>
  page.evaluate(() => {
    const query = new URLSearchParams(location.search);
    return `${query.get("chapter")} ${query.get("step") ?? 1}`;
  });

async function press(page: Page, key: string, times = 1): Promise<void> {
  for (let count = 0; count < times; count++) await page.keyboard.press(key);
  await shown(page);
}

/** The words with which the stage judges a message or an entry. */
const VERDICT =
  /would|differs|must reach|not committed|rejected|refused|replaced|granted|voted for/i;

/** The first has both the ring and the table, and `src/lessons/lectures` tests every chapter without a browser. */
const LECTURES = [
  ["Lecture 1", { election: 6, replication: 8, safety: 6 }],
  ["Lecture 2", { membership: 9, compaction: 5, clients: 6 }],
] as const;

for (const [lecture, stepCounts] of IS_EXHAUSTIVE ? LECTURES : LECTURES.slice(0, 1)) {
  test(`presents ${lecture} with Page Down and Page Up alone`, async ({ cluster, page }) => {
    test.slow();
    const places = Object.entries(stepCounts).flatMap(([chapter, length]) =>
      Array.from({ length }, (_, at) => [
        `${chapter} ${at + 1}`,
        `${chapter} ${at + 1}-result`,
      ]).flat(),
    );
    await page.goto("/?lessons");
    await page.getByRole("link", { name: lecture }).click();
    await shown(page);
    const first = await headline(page).innerText();
    for (const [at, place] of places.entries()) {
      if (at > 0) await press(page, "PageDown");
      expect(await placeOf(page)).toBe(place);
      expect
        .soft([...(await auditText(page, 20)), ...(await scrollingElements(page))], place)
        .toEqual([]);
      const isQuestion = !place.endsWith("result");
      expect.soft(await headline(page).innerText(), place).toMatch(isQuestion ? /\?$/ : /\.$/);
      if (!isQuestion) continue;
      expect.soft(await page.locator(".stage-picture").innerText(), place).not.toMatch(VERDICT);
      await expect(page.getByRole("button", { name: /^Why\?/ })).toHaveCount(0);
    }

    await press(page, "PageDown");
    expect(await placeOf(page)).toMatch(/ end$/);
    await expect(headline(page)).toContainText(lecture);
    expect([...(await auditText(page, 20)), ...(await scrollingElements(page))]).toEqual([]);
    await press(page, "PageUp");

    await page.keyboard.press("Escape");
    await expect(page).toHaveURL(/view=lab/);
    expect(replayedHash(await cluster.link())).toBe(await cluster.hash());
    await page.goBack();
    await shown(page);

    await press(page, "PageUp", places.length - 1);
    expect(await placeOf(page)).toBe(places[0]);
    await expect(headline(page)).toHaveText(first);
  });
}

test.describe("with motion", () => {
  test.use({ contextOptions: { reducedMotion: "no-preference" } });

  /** The vertical positions of a moving message on every frame, until it arrives. */
  const pathOf = (page: Page, name: string): Promise<number[]> =>
    page.evaluate(async (label) => {
      const path: number[] = [];
      for (;;) {
        await new Promise(requestAnimationFrame);
        const message = document.querySelector(`[data-moving] > [aria-label*="${label}"]`);
        if (message !== null) path.push(message.getBoundingClientRect().y);
        else if (path.length > 0) return path;
      }
    }, name);

  for (const [picture, place, name] of [
    ["ring", "election&step=2", "from n3 to n1"],
    ["table", "replication&step=3", "from n3 to n1"],
  ] as const) {
    test(`moves a response up to n1 in the ${picture}, and then shows the result`, async ({
      page,
    }) => {
      await page.goto(`/?chapter=${place}&projector=1`);
      await shown(page);
      const [path] = await Promise.all([pathOf(page, name), page.keyboard.press("PageDown")]);
      expect(path).toEqual(path.toSorted((one, other) => other - one));
      expect(path[0]! - path.at(-1)!).toBeGreaterThan(40);
      await shown(page);
      await expect(headline(page)).toHaveText(/\.$/);
      await expect(page.locator(".round-message[data-moving]")).toHaveCount(0);
    });
  }
});
