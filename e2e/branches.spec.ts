import { expect, test } from "./cluster.ts";
import { expectReplayed } from "./replayed.ts";

test("an action in the past forks a branch that can be compared and undone", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  const before = await cluster.seconds();
  const { name: leader } = await cluster.leader();
  const [follower = ""] = await cluster.followers();
  await cluster.kill(leader);
  await cluster.runUntil(async () => (await cluster.leaderGlyph().count()) === 1);
  const end = await cluster.seconds();

  await cluster.at(before - 0.001);
  await cluster.pause(follower);
  await expect(page.getByText("You are now on branch B.")).toBeVisible();
  await cluster.runUntil(async () => (await cluster.seconds()) >= end);
  await expectReplayed(cluster);

  await cluster.compareWith("A");
  const comparison = cluster.region("Comparison");
  await expect(comparison.getByRole("table", { name: "Nodes" })).toContainText(leader);
  await expect(comparison).toContainText("down → Raft leader");
  const down = comparison.getByRole("row", { name: "Nodes down" }).getByRole("cell");
  await expect(down).toHaveText(["1", "0"]);
  await page.keyboard.press("Escape");

  await cluster.undo();
  await expect(cluster.node(follower)).not.toHaveAccessibleName(/paused/);
  await expectReplayed(cluster);
});

test("Undo survives a reload, and Redo reverses it", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1");
  await cluster.kill("n2");
  await cluster.runFor(3);
  await expect(page).toHaveURL(/#run=/);
  await page.reload();
  await expect(cluster.node("n2")).toHaveAccessibleName(/without power/);

  await page.keyboard.press("z");
  await expect(cluster.node("n2")).not.toHaveAccessibleName(/without power/);
  await expectReplayed(cluster);
  await page.keyboard.press("z");
  await expect(page.getByText("There is nothing to undo.").first()).toBeVisible();

  await page.keyboard.press("Shift+Z");
  await expect(cluster.node("n2")).toHaveAccessibleName(/without power/);
  await expectReplayed(cluster);
});

test("without another branch, the comparison says how to create one", async ({ cluster, page }) => {
  await cluster.open("?seed=1042&paused=1&select=compare");
  const comparison = cluster.region("Comparison");
  await expect(page.getByRole("group", { name: "Metrics" })).toBeVisible();
  await expect(comparison).toContainText("To compare two branches");
  await expect(comparison.getByRole("table")).toHaveCount(0);
  await page.keyboard.press("m");
  await expect(comparison).toBeHidden();
});

test("Show metrics compares the outcome with the newest other branch", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1");
  await cluster.startProducer({ topic: "orders" });
  const consumer = await cluster.startConsumer({ topic: "orders", workMs: 50 });
  await cluster.runFor(8.5);
  const crashedAt = await cluster.seconds();
  await consumer.crash();
  await consumer.restart();
  await cluster.runFor(1);
  await cluster.at(crashedAt - 0.001);
  await consumer.restart();
  await cluster.runFor(12);
  await cluster.runCommand("Show metrics");
  const comparison = cluster.region("Comparison");
  const repeats = comparison.getByRole("row", { name: "Processed twice" }).getByRole("cell");
  await expect(repeats).toHaveText([/^[1-9]/, "0"]);
  await expect(comparison).toContainText("The same in both: no record lost, duplicated or skipped");
  await expect(
    comparison.getByRole("img", { name: /^Offsets of Branch [AB], orders-\d/ }),
  ).toHaveCount(2);
  await expect(comparison.getByRole("table", { name: "Nodes" })).toHaveCount(0);
  await page.keyboard.press("m");
  await expect(comparison).toBeHidden();
  const compare = page.getByRole("button", { name: "Compare with branch A" });
  await expect(compare).toHaveAttribute("aria-pressed", "false");
});
