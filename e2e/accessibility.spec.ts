import type { Page } from "@playwright/test";
import { expectNoAxeViolations } from "./axe.ts";
import { expect, test, type Cluster } from "./cluster.ts";
import { openMenu, runInPalette, settled } from "./input.ts";
import { IS_EXHAUSTIVE } from "./sweeps.ts";

// Running every axe rule on every element is slow.
test.describe.configure({ timeout: 180_000 });

const COLOR_RULES = ["color-contrast", "link-in-text-block"];
const DESKTOP = { width: 1440, height: 900 };
const PHONE = { width: 390, height: 844 };
const LOOKS = [
  ["light", "light", DESKTOP],
  ["dark", "dark", DESKTOP],
  ["phone", "light", PHONE],
] as const;

for (const [name, colorScheme, viewport] of IS_EXHAUSTIVE ? LOOKS : LOOKS.slice(0, 1)) {
  const open = async (cluster: Cluster, page: Page, address = "?seed=1042"): Promise<void> => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(viewport);
    await page.goto(`/${address}`);
    await expect(cluster.leaderGlyph().first()).toBeVisible({ timeout: 30_000 });
    // The first leader appears while the rest of the run is still being simulated.
    await settled(page);
  };

  test(`no panel has axe violations (${name})`, async ({ cluster, page }) => {
    await open(cluster, page);
    await expectAccessible(page, "the initial page");
    await page.keyboard.press("1");
    await expect(cluster.region("Actions on n1")).toBeVisible();
    // Entries fade in, and have their contrast only afterward.
    await expect(page.locator(".mark-appears[data-ref^='entry:']").last()).toHaveCSS(
      "opacity",
      "1",
    );
    await expectAccessible(page, "a log");
    await page.keyboard.press("d");
    await expect(cluster.diskRecords().first()).toBeVisible();
    await expectAccessible(page, "a disk");
    await page.keyboard.press("d");
    await expect(cluster.region("Ready")).toBeVisible();
    await expectAccessible(page, "a Ready");

    await page.keyboard.press("c");
    const clients = cluster.region("Clients");
    await clients.getByRole("button", { name: "Start producer" }).click();
    await expect(clients.getByRole("list", { name: "Running clients" })).toBeVisible();
    await expectAccessible(page, "clients");
    await page.keyboard.press("a");
    await cluster.adminCommand("list-nodes");
    await expect(page.getByRole("table", { name: "Response to list nodes" })).toBeVisible();
    await expectAccessible(page, "admin");
    await page.keyboard.press("Escape");

    await page.keyboard.press("n");
    await page.getByRole("button", { name: "Send a record", exact: true }).click();
    await expectAccessible(page, "a partition");
    await cluster
      .requests()
      .filter({ hasText: "Produce" })
      .first()
      .getByRole("button")
      .first()
      .click();
    await expect(cluster.region("Request").getByRole("listbox").first()).toBeVisible();
    await expectAccessible(page, "a request");
    await expectNoSidewaysScroll(page);
  });

  test(`no menu or dialog has axe violations (${name})`, async ({ cluster, page }) => {
    await open(cluster, page);
    const { name: leader } = await cluster.leader();
    await openMenu(page, "keyboard", cluster.node(leader));
    await expectAccessible(page, "a menu");
    await page.keyboard.press("Escape");
    await page.keyboard.press("Control+k");
    await expect(page.getByRole("dialog", { name: "Commands" })).toBeVisible();
    await expectAccessible(page, "the palette");
    await page.keyboard.press("Escape");
    for (const [key, dialog] of [
      ["?", "Help"],
      ["s", "Share"],
    ] as const) {
      await page.keyboard.press(key);
      await expect(page.getByRole("dialog", { name: dialog })).toBeVisible();
      await expectAccessible(page, dialog);
      await page.keyboard.press("Escape");
    }
    await page.keyboard.press("m");
    await expect(cluster.region("Comparison")).toBeVisible();
    await expectAccessible(page, "an empty comparison");
    await runInPalette(page, "Scorecard: run the planned tests");
    await expect(page.getByRole("button", { name: /^Watch: / }).first()).toBeVisible();
    await expectAccessible(page, "the scorecard");
  });

  test(`the views of faults, past states and branch comparisons have no axe violations (${name})`, async ({
    cluster,
    page,
  }) => {
    await open(cluster, page);
    const { name: leader } = await cluster.leader();
    const [follower = ""] = await cluster.followers();
    await cluster.kill(leader);
    await cluster.pause(follower);
    await cluster.pauseTime();
    await expectAccessible(page, "trouble");
    await page.keyboard.press("Home");
    await expect.poll(() => cluster.seconds()).toBe(0);
    await page.keyboard.press("End");
    await expect.poll(() => cluster.seconds()).toBeGreaterThan(0);
    await page.getByRole("button", { name: "Previous event", exact: true }).click();
    // Two events can be less than a millisecond apart, so the clock may not change.
    await expect(page.getByText("an action forks")).toBeAttached();
    await page.keyboard.press("f");
    await expect(page.getByText("You are now on branch B.")).toBeVisible();
    await expectAccessible(page, "a branch");
    await cluster.compareWith("A");
    await expect(cluster.region("Comparison")).toBeVisible();
    await expectAccessible(page, "a comparison");
  });

  test(`the page has no axe violations with nine brokers and a hundred partitions (${name})`, async ({
    cluster,
    page,
  }) => {
    await open(cluster, page, "?scenario=hundred-partitions&paused=1");
    expect(await cluster.seconds()).toBeGreaterThan(11);
    await expectAccessible(page, "hundred partitions");
    await expectNoSidewaysScroll(page);
  });
}

test("an embedded page has no axe violations", async ({ cluster, page }) => {
  await page.goto("/?seed=1042&embed=1&panels=cluster,log,ready,partitions,time,events");
  await expect(cluster.leaderGlyph()).toBeVisible();
  await expectAccessible(page, "embedded");
});

async function expectAccessible(page: Page, where: string): Promise<void> {
  const isDark = await page.evaluate(() => matchMedia("(prefers-color-scheme: dark)").matches);
  // The dark theme differs only in its colors.
  await expectNoAxeViolations(page, where, (axe) => (isDark ? axe.withRules(COLOR_RULES) : axe));
}

async function expectNoSidewaysScroll(page: Page): Promise<void> {
  const overflow = await page.evaluate(
    () => document.documentElement.scrollWidth - window.innerWidth,
  );
  expect(overflow).toBeLessThanOrEqual(0);
}
