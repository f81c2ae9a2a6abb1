import { expect, test } from "./cluster.ts";

/** Tests the handles that the fixture's `produce` and `readBack` return. */

const PAUSED = "?seed=1042&paused=1";

test("a raft mode partition keeps its records if its leader is killed during a move", async ({
  cluster,
}) => {
  await cluster.open("?scenario=five-brokers&seed=7&paused=1");
  await cluster.createTopic("payments", { replicationMode: "raft" });
  await cluster.follow("payments-0");
  await cluster.runUntil(async () => (await cluster.leader()).term > 0);
  const old = await cluster.leader();
  const first = await cluster.produce({ topic: "payments", key: "a", value: "1" });
  expect(await first.result()).toMatchObject({ state: "acknowledged", offset: 0, node: old.name });

  const { voters } = await cluster.members();
  const added = ["n1", "n2", "n3", "n4", "n5"].find((name) => !voters.includes(name))!;
  const target = [...voters.filter((name) => name !== old.name), added].toSorted();
  await cluster.adminCommand(`reassign payments-0 ${target.map((name) => name.slice(1)).join()}`);
  expect((await cluster.members()).voters).toEqual(voters);
  await cluster.kill(old.name);

  const read = await (await cluster.readBack("payments-0")).result();
  expect(read).toMatchObject({ state: "done", records: [{ offset: 0, key: "a", value: "1" }] });
  expect(target).toContain(read.node);
  await cluster.runUntil(async () => !(await cluster.members()).voters.includes(old.name));
  expect((await cluster.members()).voters).toEqual(target);
  const second = await cluster.produce({ topic: "payments", key: "b", value: "2" });
  expect(await second.result()).toMatchObject({ state: "acknowledged", offset: 1 });
});

test("a leader that is cut off serves a stale read", async ({ cluster }) => {
  await cluster.open(PAUSED);
  const old = await cluster.leaderOf("orders", 0);
  await (await cluster.produce({ topic: "orders", value: "old" })).result();
  await cluster.cut(old);
  await cluster.runUntil(async () => ![old, "nobody"].includes(await cluster.leaderOf("orders")));

  const to = await cluster.leaderOf("orders", 0);
  const write = await cluster.produce({ topic: "orders", value: "new", to });
  expect(await write.result()).toMatchObject({ state: "acknowledged", offset: 1, node: to });
  const read = await cluster.readBack("orders-0");
  expect(await read.result()).toEqual({
    state: "done",
    node: old,
    error: null,
    records: [{ offset: 0, key: "", value: "old" }],
  });
});

test("each handle has its own outcome, and advances time only while it waits", async ({
  cluster,
}) => {
  await cluster.open(PAUSED);
  const leader = await cluster.leaderOf("orders", 0);
  const other = leader === "n1" ? "n2" : "n1";
  const record = { topic: "orders", value: "v" };
  const start = await cluster.seconds();
  const stored = await cluster.produce({ ...record, idempotent: true });
  const rejected = await cluster.produce({ ...record, to: other });
  const sent = await cluster.produce({ ...record, partition: 1, acks: 0 });
  expect(await cluster.seconds()).toBe(start);

  const common = { partition: "orders-0", offset: null, attempts: 1, error: null };
  expect(await Promise.all([stored.result(), rejected.result(), sent.result()])).toEqual([
    { ...common, state: "acknowledged", node: leader, offset: 0 },
    { ...common, state: "failed", node: other, error: "NOT_LEADER_OR_FOLLOWER" },
    { ...common, state: "sent", node: await cluster.leaderOf("orders", 1), partition: "orders-1" },
  ]);
  const hash = await cluster.hash();
  await stored.result();
  expect(await cluster.hash()).toBe(hash);

  await cluster.at(start - 1);
  await expect(stored.result()).rejects.toThrow("does not have this request");
});

test("result() waits for retries, reports a client that gives up, and resumes playback", async ({
  cluster,
  page,
}) => {
  await cluster.open();
  await cluster.injectFault({ api: "Produce", effect: "dropResponse" });
  const retried = await cluster.produce({ topic: "orders", value: "v" });
  expect(await retried.result()).toMatchObject({ offset: 1, attempts: 2, error: null });

  await cluster.powerCut();
  const write = await cluster.produce({ topic: "orders", value: "v" });
  const read = await cluster.readBack("orders-0");
  expect(await write.result()).toMatchObject({ state: "failed", offset: null, error: null });
  expect(await read.result()).toMatchObject({ state: "failed", records: [], error: null });
  await expect(page.getByRole("button", { name: "Pause", exact: true })).toBeVisible();
});

test("result() throws while a record waits in Manual mode, and works after its delivery", async ({
  cluster,
}) => {
  await cluster.open("?scenario=paper-manual&speed=10");
  await cluster.timeOut("n1");
  await cluster.deliverUntilQuiet();
  const write = await cluster.produce({ partition: "orders-0", key: "a", value: "1" });
  await expect(write.result()).rejects.toThrow("no result after 30 simulated seconds");
  await cluster.deliverUntilQuiet();
  expect(await write.result()).toMatchObject({ state: "acknowledged", offset: 0, node: "n1" });
});
