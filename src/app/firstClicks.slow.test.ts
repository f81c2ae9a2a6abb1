import { afterEach, describe, expect, test } from "vitest";
import type { ActionBody } from "@chronik/core/sim";
import {
  app,
  frame,
  frames,
  openTabForEachTest,
  reload,
  search,
  start,
  tab,
} from "../testing/runningApp.ts";

openTabForEachTest();

// Each action builds a link, which needs the tab.
afterEach(linked);

const state = () => app.store.pending();
const world = () => state().world!;
const aim = () => world().partitions[state().selectedPartition!]!;
const idOf = (name: string | null): number => world().nodes[name!]!.id;

async function linked(): Promise<void> {
  app.dispatch({ kind: "pause" });
  await expect.poll(() => (frame(), state().scenario.link)).not.toBe("");
}

/** Takes an action, and returns every partition that the form aims at in the next six seconds. */
function aimsAfter(action: ActionBody): (string | null)[] {
  app.dispatch({ kind: "act", action });
  const aims = Array.from({ length: 30 }, () => {
    app.dispatch({ kind: "runFor", spanUs: 200_000 });
    frames(2);
    return state().selectedPartition;
  });
  return [...new Set(aims)];
}

test("Open the Lab opens three acknowledged records, playing and with no action of the user", async () => {
  await start("?lessons");
  app.dispatch({ kind: "navigate", to: { screen: "lab" } });
  frames(2);
  expect(search()).toBe("?scenario=failover&seed=1042");
  expect(world().sent).toMatchObject(
    ["a", "b", "c"].map((key) => ({ key, state: "acknowledged" })),
  );
  expect(world().timeline).toBeNull();
  expect(state().playback).toMatchObject({ mode: "live", speed: 1 / 4 });
});

test("the bare URL opens the same scenario for a returning visitor", async () => {
  await start("");
  expect(search()).toBe("?scenario=failover&seed=1042");
});

describe("Send a record", () => {
  test.each([1042, 0, 1])("aims at a partition of the Raft leader with seed %i", async (seed) => {
    await start(`?scenario=failover&seed=${seed}&paused=1`);
    expect(aim().leader).toBe(world().summary.leader);
  });

  test.each(["kill", "cut"])(
    "keeps its aim through a %s of the leader and a reload",
    async (kind) => {
      await start("?scenario=failover&paused=1");
      const { name, leader } = aim();
      const node = idOf(leader);
      const fault: ActionBody = kind === "cut" ? { kind, nodes: [node] } : { kind: "kill", node };
      expect(aimsAfter(fault)).toEqual([name]);
      expect(aim().leader).not.toBe(leader);
      await linked();
      await expect.poll(() => (frame(), tab.url)).toContain("#run=");
      await reload();
      expect(aim().name).toBe(name);
    },
  );

  test("aims at the next Raft leader once the cluster has recovered", async () => {
    await start("?scenario=failover&paused=1");
    const node = idOf(aim().leader);
    aimsAfter({ kind: "kill", node });
    expect(aim().leader).not.toBe(world().summary.leader);
    aimsAfter({ kind: "restart", node });
    expect(aim().leader).toBe(world().summary.leader);
  });

  test("stays with the partition that the user chose", async () => {
    await start("?scenario=failover&paused=1");
    app.dispatch({ kind: "selectPartition", partition: "orders-2" });
    expect(aimsAfter({ kind: "snapshot", node: 1 })).toEqual(["orders-2"]);
    await start("?scenario=failover&paused=1&select=partition:orders-0");
    expect(aimsAfter({ kind: "snapshot", node: 1 })).toEqual(["orders-0"]);
  });

  test.each(["?seed=1042", "?scenario=three-brokers", "?scenario=five-brokers"])(
    "aims at the first partition in %s, as users' tests expect",
    async (address) => {
      await start(address);
      expect(aim().name).toBe("orders-0");
    },
  );
});
