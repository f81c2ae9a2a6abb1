import { expect, test } from "vitest";
import type { ActionBody } from "../../actions/actions.ts";
import { replay } from "../../world/world.ts";
import { HEALTHY_LINK } from "../../machines/network/linkFaults.ts";
import { threeBrokers } from "../../run/scenario.ts";
import { remediesOf } from "./remedies.ts";

test("every fault has a remedy that the world accepts, and that ends it", () => {
  const world = replay(threeBrokers(1), 0);
  expect([...remediesOf(world)]).toEqual([]);
  const findPeerMessage = () =>
    world.flights().find((one) => one.payload.kind === "raft" && one.arrivesAtUs > world.nowUs);
  while (findPeerMessage() === undefined) world.stepTimestamp();
  const faults: ActionBody[] = [
    { kind: "holdMessage", message: findPeerMessage()!.id },
    { kind: "injectFault", effect: "disconnect" },
    { kind: "setNetwork", latencyMinUs: 10, latencyMaxUs: 20, lossPercent: 5 },
    { kind: "diskFault", node: 1, fault: "lyingSync", on: true },
    { kind: "limitDisk", node: 1, capacityBytes: 1_000_000 },
    { kind: "cut", nodes: [1] },
    { kind: "setLink", from: 1, to: 2, ...HEALTHY_LINK, isCut: true },
    { kind: "skewClock", node: 2, percent: 50 },
    { kind: "moveWallClock", node: 2, byMs: 5_000 },
    { kind: "holdStage", node: 2, stage: "persist", on: true },
    { kind: "pause", node: 2 },
    { kind: "kill", node: 3 },
  ];
  for (const fault of faults) expect(world.act(fault), fault.kind).toEqual({ ok: true });
  expect([...remediesOf(world)]).toHaveLength(faults.length);

  for (const { action } of remediesOf(world)) {
    expect(world.act(action), action.kind).toEqual({ ok: true });
  }
  expect(world.requestFaults.map(({ isActive }) => isActive)).toEqual([false]);
  expect([...remediesOf(world)]).toEqual([{ node: null, action: { kind: "clearFaults" } }]);
});
