import { readFileSync } from "node:fs";
import { afterEach, expect, test, vi } from "vitest";
import { NO_INDEX } from "../../../core/base/ids.ts";
import { ReplicaLog } from "../../../core/broker/replicas/replicaLog.ts";
import { RecoveredGroup } from "../../../core/broker/storage/recoveredGroup.ts";
import { RecoveredReplicas } from "../../../core/broker/storage/recoveredReplicas.ts";
import { WalStorage } from "../../../core/broker/storage/walStorage.ts";
import { isConfChange } from "../../../core/raft/message.ts";
import { WalWriter } from "../../../core/wal/index.ts";
import { WalIndex } from "../../../core/wal/walIndex.ts";
import type { ActionBody } from "../../../core/actions/actions.ts";
import { DEFAULT_RUN_OPTIONS } from "../../../core/machines/options/runOptions.ts";
import type { RunOptions } from "../../../core/machines/options/runOptions.ts";
import { scriptedRun } from "../../../core/scenario/scriptedRun.ts";
import { AuditedWorld, RECOVERY_BYTES } from "../auditedWorld.ts";
import { entriesOf } from "./recoveredState.ts";

const SECOND_US = 1_000_000;
const CREATE = {
  kind: "createTopic",
  topic: "orders",
  partitionCount: 1,
  replicationFactor: 1,
  minInsyncReplicas: 1,
} as const;
const PRODUCE: ActionBody = {
  kind: "produce",
  node: null,
  topic: "orders",
  partition: 0,
  key: "k",
  value: "v".repeat(500),
  acks: -1,
};

afterEach(() => void vi.restoreAllMocks());

function cluster(options: Partial<RunOptions>, recoveryBytes = 0, seed = 1): AuditedWorld {
  const all = {
    ...DEFAULT_RUN_OPTIONS,
    checkProgress: true,
    checkSpecifications: true,
    nodeCount: 1,
    segmentBytes: 512,
    ...options,
  };
  const world = new AuditedWorld(
    { seed, options: all, actions: [] },
    { keepRecent: false },
    recoveryBytes,
  );
  play(world, 3, CREATE);
  return world;
}

function play(world: AuditedWorld, seconds: number, ...actions: ActionBody[]): string | undefined {
  for (const action of actions) world.act(action);
  world.runUntil(world.nowUs + seconds * SECOND_US);
  return world.violation?.text;
}

/** One node that fills and releases WAL segments, and never crashes. */
function violation(): string | undefined {
  const world = cluster({ snapshotEntries: 4 }, 6_000, 2);
  return play(world, 3, ...Array.from({ length: 12 }, () => PRODUCE));
}

test("the shipped code recovers every copy and removes its obsolete files", () => {
  expect(violation()).toBeUndefined();
});

test.each(["replacedEntryReleased", "truncatedRecordReleased"])(
  "the scenario file %s leaves no obsolete WAL segment",
  (name) => {
    const url = new URL(`../../../core/stories/disk/${name}.story.txt`, import.meta.url);
    const directives = readFileSync(url, "utf8").match(/^(?!rules$).+(?=\n----$)/gm)!;
    const { run, endsAtUs } = scriptedRun(directives.join("\n"));
    const options = { ...run.options, checkSpecifications: true };
    const world = new AuditedWorld({ ...run, options }, {}, RECOVERY_BYTES);
    world.runUntil(endsAtUs);
    expect(world.violation).toBeNull();
  },
);

/** The third node receives several membership changes at once, and syncs them before its commit index. */
function violationWhileGrowing(): string | undefined {
  const world = cluster({}, 60_000);
  return play(world, 1, { kind: "addNode" }) ?? play(world, 1, { kind: "addNode" });
}

test("a recovery may commit a membership change that has a later one", () => {
  expect(violationWhileGrowing()).toBeUndefined();
});

test("finds a recovery that commits the last membership change too", () => {
  const finish: RecoveredGroup["finish"] = Reflect.get(RecoveredGroup.prototype, "finish");
  vi.spyOn(RecoveredGroup.prototype, "finish").mockImplementation(function (
    this: RecoveredGroup,
    ...args
  ) {
    const result = finish.apply(this, args);
    if (!result.ok) return result;
    const { hardState } = result.storage.initialState();
    const last = entriesOf(result.storage).findLast(isConfChange)?.index ?? NO_INDEX;
    if (hardState?.commit === NO_INDEX && result.storage.lastIndex() > 8)
      result.storage.setHardState({ ...hardState, commit: last });
    return result;
  });
  expect(violationWhileGrowing()).toMatch(/would recover the metadata log with commit index/);
});

test("finds lost records without a crash", () => {
  vi.spyOn(RecoveredReplicas.prototype, "produce").mockReturnValue();
  expect(violation()).toMatch(/^If .*, n1 would recover orders-0 up to offset \d+ instead of/);
});

test("finds a forgotten high watermark without a crash", () => {
  vi.spyOn(ReplicaLog.prototype, "restoreHighWatermark").mockReturnValue();
  expect(violation()).toMatch(/^If .*, n1 would recover orders-0 with high watermark 0 instead of/);
});

test("finds a forgotten term without a crash", () => {
  vi.spyOn(WalStorage.prototype, "carryOver").mockReturnValue();
  expect(violation()).toMatch(/^If .*, n1 would recover the metadata log /);
});

test("finds a recovery that rejects a healthy disk", () => {
  vi.spyOn(WalIndex.prototype, "accepts").mockReturnValue(false);
  expect(violation()).toMatch(/^If its power failed now, n1 would not start: /);
});

test("finds a recovery that loses a field that brokers do not use", () => {
  const entry: RecoveredGroup["entry"] = Reflect.get(RecoveredGroup.prototype, "entry");
  vi.spyOn(RecoveredGroup.prototype, "entry").mockImplementation(function (
    this: RecoveredGroup,
    record,
  ) {
    entry.call(this, { ...record, context: null });
  });
  expect(violation()).toMatch(/^If its WAL ended with .*entry 1.*, n1 would recover other records/);
});

test("finds WAL segments that are never removed", () => {
  vi.spyOn(WalWriter.prototype, "releaseBefore").mockReturnValue();
  expect(violation()).toMatch(/^n1 has kept \d+ WAL segments/);
});

test("finds a writer that miscounts its closed segments", () => {
  vi.spyOn(WalWriter.prototype, "closedBytes", "get").mockReturnValue(0);
  expect(violation()).toMatch(/^n1 misjudges the size of its WAL/);
});

test("a broker that has many small WAL segments to write misses no deadline", () => {
  const world = cluster({ segmentBytes: 100, syncMinUs: 100_000, syncMaxUs: 100_000 });
  expect(play(world, 13, { ...CREATE, topic: "wide", partitionCount: 60 })).toBeUndefined();
});
