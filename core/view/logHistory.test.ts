import { expect, test } from "vitest";
import { scriptedRun } from "../scenario/scriptedRun.ts";
import type { WorldView } from "./model/world.ts";
import { projectedWorld } from "./testing/projectedWorld.contract.ts";

function viewAfter(script: string): WorldView {
  const { run, endsAtUs } = scriptedRun(script);
  const { world, view } = projectedWorld(run);
  world.runUntil(endsAtUs);
  return view();
}

const STALE_LEADER = `
  cluster seed=7 checkQuorum=false brokerSessionTimeoutUs=60s snapshotTrailingEntries=0
  timeOut n1
  run until=2s
  cut n1
  createTopic orders node=n1
  run until=4500ms`;

test("without CheckQuorum, an isolated leader keeps its role and its entry", () => {
  const { nodes, log, logs } = viewAfter(STALE_LEADER);
  expect([nodes["n1"]?.role, nodes["n2"]?.role]).toEqual(["leader", "leader"]);
  expect(log.leaders).toEqual({ 1: "n1", 2: "n2" });
  expect(logs["n1"]?.cells.at(-1)?.label).toBe("create orders");
  expect(logs["n3"]?.history?.vote).toMatchObject({ candidate: "n2", term: 2, refusal: null });
});

test("records a truncation, and does not retry a request that names its node", () => {
  const { logs, requests } = viewAfter(`${STALE_LEADER}\nheal\nrun 2s`);
  expect(logs["n1"]?.history?.truncation).toMatchObject({ fromIndex: 8, toIndex: 8 });
  expect(logs["n1"]).toMatchObject({ lastTerm: 2, topics: [] });
  expect(requests).toMatchObject([{ to: "n1", errorName: "NOT_CONTROLLER" }]);
});

test("records an installed snapshot, and the topics that it contained", () => {
  const script = "run 2s\ncreateTopic users node=n2\nrun 1s\nsnapshot n2\nrun 100ms\nheal\nrun 1s";
  const log = viewAfter(`${STALE_LEADER}\n${script}`).logs["n1"];
  expect(log?.history?.install).toMatchObject({ from: "n2", index: 10 });
  expect(log).toMatchObject({ snapshotIndex: 10, topics: ["users"] });
});
