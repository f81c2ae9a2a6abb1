import { expect, test } from "./cluster.ts";
import { runInPalette } from "./input.ts";
import { expectReplayed } from "./replayed.ts";

const ADDRESS = "?seed=1042&paused=1";

test("produces a record and reads it back", async ({ cluster }) => {
  await cluster.open(ADDRESS);
  const write = await cluster.produce({ partition: "orders-1", key: "k1", value: "paid" });
  expect((await write.result()).offset).toBe(0);
  const read = await cluster.readBack("orders-1");
  expect((await read.result()).records).toEqual([{ offset: 0, key: "k1", value: "paid" }]);
  await expectReplayed(cluster);
});

test("reassigns a partition from its menu and elects the preferred leader", async ({
  cluster,
  page,
}) => {
  await cluster.open(ADDRESS);
  const before = await cluster.partitionLeader("orders-0");
  await cluster.partition("orders-0").click({ button: "right" });
  await page.getByRole("menuitem", { name: /^Reassign orders-0 to/ }).click();
  await cluster.runFor(2);
  await runInPalette(page, "Elect preferred leaders for orders");
  await cluster.runUntil(async () => (await cluster.partitionLeader("orders-0")) !== before);
  await expectReplayed(cluster);
});

test("moves a raft-mode partition from its menu, shows what the move waits for, and cancels it", async ({
  cluster,
  page,
}) => {
  await cluster.open(ADDRESS);
  await runInPalette(
    page,
    "Create topic ledger with 1 partition",
    "create topic ledger 1, 1 replica, raft",
  );
  await cluster.runFor(2);
  const ledger = cluster.partition("ledger-0");
  const from = await cluster.partitionLeader("ledger-0");
  const [to = ""] = (await cluster.followers()).filter((node) => node !== from);
  const move = async (): Promise<void> => {
    await ledger.click({ button: "right" });
    await page.getByRole("menuitem", { name: "Move ledger-0", exact: true }).click();
    await page.getByRole("menuitem", { name: `Move ledger-0 from ${from} to ${to}` }).click();
    await cluster.runFor(8);
  };
  await cluster.kill(to);
  await move();
  await expect(page.getByRole("img", { name: `${to}: Learner` })).toBeVisible();
  await expect(page.getByText(`Waiting for ${to} to come online.`)).toBeVisible();
  await page.getByRole("button", { name: "Cancel the move" }).click();
  await cluster.runFor(2);
  await expect(ledger).toHaveAccessibleName(
    `ledger-0, led by ${from}, in sync ${from}, a Raft group`,
  );
  await cluster.restart(to);
  await move();
  await expect(ledger).toHaveAccessibleName(`ledger-0, led by ${to}, in sync ${to}, a Raft group`);
  await expectReplayed(cluster);
});

test("with racks, a consumer fetches from the replica in its own rack", async ({
  cluster,
  page,
}) => {
  await cluster.open({ options: { rackCount: 3 }, topics: { orders: { partitions: 3 } } });
  await cluster.showPanel("Admin");
  await page.getByRole("button", { name: "Broker options", exact: true }).click();
  const brokers = page.getByRole("form", { name: "Brokers" });
  await brokers.getByRole("checkbox", { name: "fetch from the local rack" }).check();
  await brokers.getByRole("button", { name: "Restart with these options" }).click();
  await expect(page.getByRole("button", { name: "Scenario: 3 brokers in 3 racks" })).toBeVisible();
  await expect(cluster.node("n2")).toHaveAccessibleName(/in rack B/);
  await cluster.runFor(5);
  await cluster.showPanel("Clients");
  const consumer = page.getByRole("form", { name: "New consumer" });
  await page.getByRole("button", { name: "Change: Consumer", exact: true }).click();
  await consumer.getByRole("radio", { name: "B" }).check({ force: true });
  await consumer.getByRole("button", { name: "Start consumer" }).click();
  await cluster.runUntil(
    async () => (await page.getByText(/redirected a consumer of orders-\d to n2/).count()) > 0,
  );
  await expectReplayed(cluster);
});

test("a single node runs without Raft", async ({ cluster, page }) => {
  await cluster.open(ADDRESS);
  await cluster.showPanel("Admin");
  await page.getByRole("button", { name: "Broker options", exact: true }).click();
  const brokers = page.getByRole("form", { name: "Brokers" });
  await brokers.getByRole("checkbox", { name: "single node without Raft" }).check();
  await brokers.getByRole("button", { name: "Restart with these options" }).click();
  await expect(cluster.node("n1")).toHaveAccessibleName(/^n1, standalone, /);
  await expect(cluster.nodes()).toHaveCount(1);
  await cluster.showPanel("Partitions");
  await cluster.runUntil(async () => (await cluster.partition("orders-2").count()) > 0);
  const write = await cluster.produce({ partition: "orders-1", key: "k1", value: "paid" });
  expect((await write.result()).offset).toBe(0);
});

test("a replica removed from the ISR with the form rejoins automatically", async ({
  cluster,
  page,
}) => {
  await cluster.open(ADDRESS);
  await cluster.showPanel("Admin");
  await page.getByRole("button", { name: "Topics", exact: true }).click();
  const form = page.getByRole("form", { name: "ISR", exact: true });
  const replica = form.getByRole("checkbox", { disabled: false }).first();
  await replica.uncheck();
  await form.getByRole("button", { name: "Change ISR" }).click();
  await cluster.runFor(2);
  await expect(page.getByRole("log", { name: "Console output" })).toContainText(
    /^alter isr orders-0 .*left: n\d$/,
  );
  for (const what of ["left the ISR of orders-0", "joined the ISR of orders-0"]) {
    await expect(cluster.events().filter({ hasText: what })).toHaveCount(1);
  }
  await expect(replica).toBeChecked();
  await expectReplayed(cluster);
});

test("the network and timers can be configured, and the page assesses the timer settings", async ({
  cluster,
  page,
}) => {
  await cluster.open(ADDRESS);
  await cluster.runCommand("Configure the network and timers");
  const dials = page.getByRole("form", { name: "Network" });
  await dials.getByRole("spinbutton", { name: "min latency (ms)" }).fill("100");
  await dials.getByRole("spinbutton", { name: "max latency (ms)" }).fill("200");
  await dials.getByRole("spinbutton", { name: "loss %" }).fill("5");
  await dials.getByRole("button", { name: "Set network" }).click();
  await cluster.runFor(1);
  await expectReplayed(cluster);

  await page.getByRole("button", { name: "Timers", exact: true }).click();
  const timers = page.getByRole("form", { name: "Timers" });
  await timers.getByRole("spinbutton", { name: "election ticks" }).fill("12");
  await expect(timers.getByRole("status", { name: "Verdict" })).not.toBeEmpty();
  await timers.getByRole("button", { name: "Restart with these timers" }).click();
  await expect(dials.getByRole("spinbutton", { name: "loss %" })).toHaveValue("0");
  await page.getByRole("button", { name: /^Scenario:/ }).click();
  await page.getByRole("button", { name: "New cluster…" }).click();
  await page.getByRole("spinbutton", { name: "brokers" }).fill("5");
  await page.getByRole("button", { name: "Start a new run" }).click();
  await expect(cluster.nodes()).toHaveCount(5);
  await expect(timers.getByRole("spinbutton", { name: "election ticks" })).toHaveValue("12");
});
