import { describe, expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import type { ActionBody } from "../../actions/actions.ts";
import { scriptedActions } from "../../sim/actions.ts";
import { DEFAULT_RUN_OPTIONS } from "../options/runOptions.ts";
import type { RunOptions } from "../options/runOptions.ts";
import { threeBrokers } from "../../run/scenario.ts";
import { replay } from "../../world/world.ts";
import type { World } from "../../world/world.ts";

const READY_US = 4_000_000;
const START_MS = 1_700_000_000_000;

const ready = (options: Partial<RunOptions> = {}): World =>
  replay({ ...threeBrokers(1), options: { ...DEFAULT_RUN_OPTIONS, ...options } }, READY_US);

function act(world: World, body: ActionBody): void {
  expect(world.act(body)).toEqual({ ok: true });
}

const filesOf = (world: World, node: number): unknown[] =>
  world.disk(nodeId(node)).files.map(({ name, bytes }) => [name, bytes]);

describe("the wall clock", () => {
  test("starts at wallClockStartMs, and can be moved on a single node", () => {
    const world = ready({ wallClockStartMs: START_MS });
    act(world, { kind: "moveWallClock", node: 2, byMs: -60_000 });
    const offsetsUs = world.processes.map(({ broker }) => broker!.config.wallClockOffsetUs!());
    expect(offsetsUs).toEqual([START_MS * 1_000, (START_MS - 60_000) * 1_000, START_MS * 1_000]);
  });

  test("can jump without causing sessions or election timers to expire", () => {
    const world = ready();
    const state = (): unknown[] => world.processes.map(({ broker }) => broker!.raft!.term);
    const before = state();
    for (const node of [1, 2, 3]) act(world, { kind: "moveWallClock", node, byMs: START_MS });
    world.runUntil(READY_US + 3_000_000);
    expect(state()).toEqual(before);
  });

  test("can be moved back by a scenario file directive", () => {
    const { actions } = scriptedActions("moveWallClock n2 byMs=-500", 0);
    expect(actions).toMatchObject([{ kind: "moveWallClock", node: 2, byMs: -500 }]);
  });

  test("cannot be moved to before 1970", () => {
    expect(ready().act({ kind: "moveWallClock", node: 1, byMs: -4_001 })).toEqual({
      ok: false,
      message: "Moving n1's wall clock by -4001 ms would take it outside the years 1970 to 2199.",
    });
  });
});

describe("replacing a disk", () => {
  test("wipeDisk leaves the node down, with no files", () => {
    const world = ready();
    act(world, { kind: "wipeDisk", node: 2 });
    world.runUntil(READY_US + 1_000_000);
    expect(world.processes[1]).toMatchObject({ state: "crashed", hasPower: false });
    expect(filesOf(world, 2)).toEqual([]);
  });

  test("restoreDisk durably restores the backed-up files, and can be repeated", () => {
    const world = ready();
    const backedUp = filesOf(world, 2);
    act(world, { kind: "backUpDisk", node: 2 });
    act(world, { kind: "snapshot", node: 2 });
    world.runUntil(READY_US + 1_000_000);
    expect(filesOf(world, 2)).not.toEqual(backedUp);
    act(world, { kind: "restoreDisk", node: 2 });
    act(world, { kind: "wipeDisk", node: 2 });
    act(world, { kind: "restoreDisk", node: 2 });
    expect(filesOf(world, 2)).toEqual(backedUp);
    for (const file of world.disk(nodeId(2)).files) {
      expect(file).toMatchObject({ durableBytes: file.sizeBytes, isNameDurable: true });
    }
    expect(replay(world.run, world.nowUs).traceHash()).toBe(world.traceHash());
  });

  test("an out-of-service broker cannot be forced to campaign", () => {
    const world = ready();
    act(world, { kind: "kill", node: 3 });
    act(world, { kind: "wipeDisk", node: 2 });
    act(world, { kind: "restart", node: 2 });
    world.runUntil(READY_US + 4_000_000);
    expect(world.act({ kind: "timeOut", node: 2 })).toEqual({
      ok: false,
      message: "n2 is out of service until its disk is confirmed or replaced.",
    });
  });

  test("restoreDisk is rejected without a backup", () => {
    expect(ready().act({ kind: "restoreDisk", node: 2 })).toEqual({
      ok: false,
      message: "n2's disk has no backup to restore. Back it up first.",
    });
  });
});
