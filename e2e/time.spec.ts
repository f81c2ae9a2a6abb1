import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "./cluster.ts";

test("an action taken at a time before a crash forks the run", async ({ cluster, page }) => {
  await cluster.open();
  await cluster.pauseTime();
  const before = await cluster.seconds();
  const first = await cluster.leader();
  await cluster.resumeTime();
  await cluster.runFast();
  await cluster.kill(first.name);
  await expect(cluster.node(first.name)).toHaveAccessibleName(/ without power /);
  await expect(cluster.leaderGlyph()).toBeVisible();
  await cluster.pauseTime();

  // Rewind to before the crash, when the node was still the leader.
  await cluster.dragBackTo(before);
  await expect(cluster.node(first.name)).toHaveAccessibleName(/leader of term/);

  const other = first.name === "n1" ? "n2" : "n1";
  await cluster.kill(other);
  await expect(page.getByText("You are now on branch B.")).toBeVisible();
  await expect(cluster.node(other)).toHaveAccessibleName(/ without power /);
  await expect(cluster.node(first.name)).toHaveAccessibleName(/leader of term/);
});

test("steps forward and backward by event", async ({ cluster, page }) => {
  await cluster.open();
  await cluster.pauseTime();
  const time = () => cluster.seconds();
  const start = await time();
  // Events can be less than a millisecond apart.
  await expect(async () => {
    await page.getByRole("button", { name: "Next event" }).click();
    expect(await time()).toBeGreaterThan(start);
  }).toPass();
  const later = await time();
  await expect(async () => {
    await page.getByRole("button", { name: "Previous event" }).click();
    expect(await time()).toBeLessThan(later);
  }).toPass();
});

test("shortcuts act on the clicked node, and Space still toggles playback", async ({
  cluster,
  page,
}) => {
  await cluster.open();
  const { name } = await cluster.leader();
  await cluster.node(name).click();
  await page.keyboard.press("k");
  await expect(cluster.node(name)).toHaveAccessibleName(/ without power /);
  await page.keyboard.press("Space");
  await expect(page.getByRole("button", { name: "Play" })).toBeVisible();
  await page.getByRole("slider", { name: "Speed" }).click();
  await page.keyboard.press("Space");
  await expect(page.getByRole("button", { name: "Pause" })).toBeVisible();
});

test("the event list is searched, jumps to an event, and explains it", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  const end = await cluster.seconds();
  await page.keyboard.press("/");
  await expect(page.getByRole("searchbox", { name: "Find an event" })).toBeFocused();
  await page.keyboard.type("started a pre-vote");
  await expect(cluster.events()).toHaveCount(1);
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await expect.poll(() => cluster.seconds()).toBeLessThan(end);

  await cluster
    .events()
    .getByRole("button", { name: /^Why\?/ })
    .click();
  await expect(page).toHaveURL(/select=why:event:/);
  await expect(page.getByRole("tabpanel", { name: "Events" })).toBeHidden();
  await expect(cluster.events().first()).toContainText("started a pre-vote");
});

test("the speed menu sets the speed and the step unit", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1");
  const speed = page.getByRole("slider", { name: "Speed" });
  await speed.click();
  const menu = page.getByRole("dialog", { name: "Time options" });
  await menu.getByText("2×", { exact: true }).click();
  await menu.getByText("tick", { exact: true }).click();
  await expect(speed).toHaveText("2×");
  await expect(page.getByRole("button", { name: "Next tick" })).toBeVisible();
  await speed.press("ArrowRight");
  await expect(menu.getByRole("radio", { name: "5×", exact: true })).toBeChecked();
  await speed.press("Escape");
  await speed.press("Space");
  await expect(page.getByRole("button", { name: "Pause", exact: true })).toBeVisible();
  await expect(menu).toBeHidden();
  await speed.press("Enter");
  await expect(menu).toBeVisible();
});

test(
  "a run has the same trace in Chromium and in Node.js",
  { tag: "@quick" },
  async ({ cluster }) => {
    await cluster.open("?seed=20&paused=1");
    const { name } = await cluster.leader();
    await cluster.kill(name);
    await expect(cluster.node(name)).toHaveAccessibleName(/ without power /);
    await cluster.runFor(5);
    await expect(cluster.leaderGlyph()).toBeVisible();
    await cluster.restart(name);
    await cluster.produce({ to: "n1", partition: "orders-0", key: "k", value: "v" });
    await cluster.runFor(2);
    await expect(cluster.requests().first()).toContainText(/offset|NOT_LEADER/);

    const inChromium = await cluster.hash();
    const link = await cluster.link();
    const inNode = promisify(execFile)("npm", ["run", "--silent", "replay", "--", link]);

    // Replay in Chromium from the link alone.
    await cluster.page.goto("about:blank");
    await cluster.open(link);
    expect(await cluster.hash()).toBe(inChromium);
    expect((await inNode).stdout).toContain(`trace hash ${inChromium}`);
  },
);

test("a long replay shows its progress and can be canceled", async ({ cluster, page }) => {
  const link = { v: 1, seed: 7, options: { nodeCount: 9 }, actions: [], at: 1_800_000_000 };
  const run = Buffer.from(JSON.stringify(link)).toString("base64url");
  await page.goto(`/?seed=7#run=${run}`);
  const progress = page.getByRole("progressbar", { name: "Replay" });
  const comeToUs = async () => Number(await progress.getAttribute("value"));
  await expect.poll(comeToUs).toBeGreaterThan(5_000_000);
  await expect(progress).toHaveAttribute("max", "1800000000");
  await page.getByRole("button", { name: "Cancel the replay" }).click();
  await expect(page.getByText("Stopped.")).toBeVisible();
  await expect(progress).toHaveCount(0);
  await expect(cluster.leaderGlyph()).toBeVisible();
  const stoppedAt = await cluster.seconds();
  expect(stoppedAt).toBeGreaterThan(5);
  expect(stoppedAt).toBeLessThan(1_800);
  await cluster.resumeTime();
  await expect.poll(() => cluster.seconds()).toBeGreaterThan(stoppedAt);
});

test("the run survives a reload and the browser's Back button", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1");
  await cluster.kill("n1");
  await expect(page).toHaveURL(/#run=/);
  await page.reload();
  await expect(cluster.node("n1")).toHaveAccessibleName(/ without power /);

  // The fixture does not use the mouse in the palette.
  await page.keyboard.press("Control+k");
  await page.getByRole("combobox", { name: "Command" }).fill("scenario five-brokers");
  await page.getByRole("option", { name: "Open scenario five-brokers", exact: true }).click();
  await expect(cluster.node("n5")).toBeVisible();
  await page.goBack();
  await expect(cluster.node("n5")).toBeHidden();
  await expect(cluster.node("n1")).toHaveAccessibleName(/ without power /);
});
