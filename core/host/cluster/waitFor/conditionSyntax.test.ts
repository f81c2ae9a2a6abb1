import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { startCluster } from "../../cluster.ts";
import type { Cluster } from "../../cluster.ts";

const NOW = { timeoutMs: 0 };
let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster({ topics: { orders: { partitions: 2 } } });
});
afterAll(() => cluster.stop());

test("accepts broker ids as well as names, and an ISR in any order", async () => {
  const leader = await cluster.leaderOf("orders", 1);
  await cluster.waitFor(`orders-1 leader=${leader} isr=(n1 n2 n3) isr=(3, 2, 1)`, NOW);
  await expect(cluster.waitFor(`orders-1 leader!=${leader}`, NOW)).rejects.toThrow(
    `leader is n${leader}, expected !=n${leader}.`,
  );
});

test.each([
  ["orders-0 leeder=n1", 'unknown fact "leeder"'],
  ["n1 rolle=leader", 'unknown fact "rolle"'],
  ["orders-0 isrSize>2 epoch=0", "the operators are =, !=, >= and <="],
  ["group billing lags=0", 'unknown fact "lags"'],
  ["cluster topics>=1", "topics is not a number"],
  ["group lag=0", "expected a group id"],
  ["group billing state=stable", "a group's state is one of Stable, "],
  ["orders-0", "expected a value"],
])("rejects %s without waiting", async (condition, reason) => {
  await expect(cluster.waitFor(condition)).rejects.toThrow(`"${condition}": ${reason}`);
});

test("waits for a group's members and lag, but a group that has not joined has no lag", async () => {
  await cluster.seed("orders", ["a", "b", "c"]);
  await cluster.waitFor("group billing state=Dead members=0", NOW);
  await expect(cluster.waitFor("group billing lag=0", NOW)).rejects.toThrow("does not exist");
  await cluster.startConsumer({ client: 2, topic: "orders", group: "billing" });
  await cluster.waitFor("group billing state=Stable members=1 lag=0");
  await cluster.stopClient({ client: 2, crash: false });
  await cluster.seed("orders", ["d", "e"]);
  await cluster.waitFor("group billing state=Empty members=0 lag=2", NOW);
  expect(await cluster.group("billing")).toMatchObject({ state: "Empty", lag: 2 });
});

test("rejects if a predicate throws later or returns a promise, and the cluster keeps running", async () => {
  let calls = 0;
  const failing = cluster.waitFor(() => {
    if (++calls > 1) throw new Error("Broken predicate.");
    return false;
  });
  await expect(failing).rejects.toThrow("Broken predicate.");
  // @ts-expect-error -- A promise is always truthy.
  await expect(cluster.waitFor(async () => false)).rejects.toThrow("not a promise");
  await cluster.waitFor(() => ++calls > 5, { timeoutMs: Infinity });
});

test("times out, and keeps the cluster running, under fake timers", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  await expect(cluster.waitFor("n1 term=99", { timeoutMs: 20 })).rejects.toThrow("Timed out");
  await cluster.kill(1);
  await cluster.restart(1);
});
