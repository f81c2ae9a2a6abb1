import { expect, test, type Cluster } from "./cluster.ts";

test(
  "an acknowledged record survives a crash of its leader",
  { tag: "@quick" },
  async ({ cluster }) => {
    await cluster.open("?seed=1042&paused=1");
    const first = await cluster.leader();

    // Pick a partition that the controller leads, so that one crash forces both leaders to change.
    const partition = await partitionLedBy(cluster, first.name);
    await cluster.produce({ to: first.name, partition, key: "k1", value: "before the crash" });
    await cluster.runFor(1);
    await expect(cluster.requests().first()).toContainText("offset 0");

    await cluster.kill(first.name);
    await expect(cluster.node(first.name)).toHaveAccessibleName(/ without power /);
    await cluster.runFor(10);
    await expect(cluster.leaderGlyph()).toBeVisible();
    const second = await cluster.leader();
    expect(second.name).not.toBe(first.name);
    expect(second.term).toBeGreaterThan(first.term);

    const newLeader = await cluster.partitionLeader(partition);
    expect(newLeader).not.toBe(first.name);
    await cluster.produce({ to: newLeader, partition, key: "k2", value: "after the crash" });
    await cluster.runFor(1);
    await expect(cluster.requests().first()).toContainText("offset 1");

    await cluster.readBack(partition);
    await cluster.runFor(1);
    await expect(cluster.requests().first()).toContainText("before the crash");
    await expect(cluster.requests().first()).toContainText("after the crash");

    await cluster.restart(first.name);
    await cluster.runFor(5);
    await expect(cluster.node(first.name)).toHaveAccessibleName(
      new RegExp(`^${first.name}, follower in term ${second.term}`),
    );
    expect(await cluster.logFacts(first.name)).toBe(await cluster.logFacts(second.name));
    const [old, current] = await Promise.all([
      logEntries(cluster, first.name),
      logEntries(cluster, second.name),
    ]);
    expect(old.length).toBeGreaterThan(4);
    expect(old).toEqual(current);
  },
);

test("a follower rejects a produce request and names the leader", async ({ cluster }) => {
  await cluster.open();
  await cluster.runFast();
  const leader = await cluster.partitionLeader("orders-0");
  const follower = leader === "n1" ? "n2" : "n1";
  await cluster.produce({ to: follower, partition: "orders-0", key: "k", value: "v" });
  const row = cluster.requests().first();
  await expect(row).toContainText("NOT_LEADER_OR_FOLLOWER (6)");
  await expect(row).toContainText(`${leader} is the partition leader`);
});

async function partitionLedBy(cluster: Cluster, node: string): Promise<string> {
  for (const name of ["orders-0", "orders-1", "orders-2"]) {
    if ((await cluster.partitionLeader(name)) === node) return name;
  }
  throw new Error(`${node} leads no partition`);
}

async function logEntries(cluster: Cluster, name: string): Promise<string[]> {
  const labels = await cluster
    .entries(name)
    .evaluateAll((cells) => cells.map((cell) => cell.getAttribute("aria-label") ?? ""));
  return labels.map((label) => label.replace(` on ${name}`, ""));
}
