import { expect, test } from "vitest";
import { NO_BYTES } from "../../base/bytes.ts";
import { index, leaderEpoch, nodeId, offset, term } from "../../base/ids.ts";
import { encodeConfChange } from "../../raft/index.ts";
import { freshWal, WalWriter } from "../../wal/index.ts";
import type { WalRecord } from "../../wal/index.ts";
import { PlainDisk } from "../../wal/testing/plainDisk.ts";
import { Broker, DEFAULT_BROKER_CONFIG } from "../index.ts";
import { batchAt } from "../segments/testing/replicasUnderTest.ts";

/** A broker started from a disk with these WAL records. */
function startedOn(records: readonly WalRecord[]): Broker {
  const disk = new PlainDisk();
  let lastId = 0;
  const wal = new WalWriter(freshWal({ node: nodeId(1) }), {
    segmentBytesMax: 1_000_000,
    nextOperationId: () => ++lastId,
    carryOver: () => [],
  });
  for (const record of records) wal.append(record);
  wal.requestSync();
  for (let next = wal.nextOperation(); next !== null; next = wal.nextOperation()) {
    wal.complete(disk.complete(next));
  }
  const who = { id: nodeId(1), peers: [1, 2, 3].map(nodeId), random: () => 0, events: true };
  return new Broker({ ...DEFAULT_BROKER_CONFIG, ...who }, disk.crash(), 0);
}

function batch(at: number): WalRecord {
  const offsets = { baseOffset: offset(at), lastOffset: offset(at), recordCount: 1 };
  const place = { topic: "orders", partition: 0, leaderEpoch: leaderEpoch(0) };
  return { kind: "produce", ...place, ...offsets, batch: batchAt(at, 1, 0, at) };
}

test.each([
  [
    "a batch",
    [batch(1)],
    "orders-0: all segment files (orders-0.00000000.*.log) are missing. Record 0 of orders-0 is missing from the log.",
  ],
  [
    "a snapshot",
    [{ kind: "snapshot", group: 0, index: index(7), term: term(1), installed: false }],
    "The log refers to a snapshot up to entry 7, but that snapshot is missing.",
  ],
] as const)("a broker does not start from an intact WAL that lacks %s", (_, records, sentence) => {
  const broker = startedOn(records);
  const reason = `${sentence} This node does not serve or vote until it is repaired.`;
  expect(broker.stopped).toBe(reason);
  expect(broker.damage).toEqual({ sentence: reason, wal: null });
  expect([broker.raft, broker.storage, broker.wal, broker.generation]).toEqual([
    null,
    null,
    null,
    0,
  ]);
  expect(broker.takeOutputs()).toEqual([
    { kind: "event", event: { kind: "damageFound", sentence: reason } },
    { kind: "event", event: { kind: "stopped", reason } },
  ]);
});

test("a complete WAL is recovered, and all of its records are durable", () => {
  const broker = startedOn([batch(0), batch(1)]);
  expect([broker.stopped, broker.damage]).toEqual([null, null]);
  const log = broker.replicas.get("orders-0")!;
  expect([log.durableEndOffset, log.highWatermark]).toEqual([2, 0]);
});

test("a member of a cluster does not start from a standalone node's disk", () => {
  const entry = { group: 0, term: term(0), index: index(1), context: null, data: Uint8Array.of(1) };
  expect(startedOn([{ kind: "entry", entryType: "EntryNormal", ...entry }]).stopped).toContain(
    "The disk belongs to a standalone node, but this is a member of a cluster.",
  );
});

test("a membership change is committed if the log has a later one, although a torn write lost the commit index", () => {
  const changes = [4, 5].map((node, at): WalRecord => {
    const change = {
      id: 0,
      type: "ConfChangeAddNode",
      nodeId: nodeId(node),
      context: NO_BYTES,
    } as const;
    const { type: entryType, data } = encodeConfChange(change);
    return {
      kind: "entry",
      group: 0,
      term: term(1),
      index: index(at + 1),
      entryType,
      data,
      context: null,
    };
  });
  const hardState = { group: 0, term: term(1), vote: nodeId(2), commit: index(0) };
  const broker = startedOn([{ kind: "hardState", ...hardState }, ...changes]);
  expect(broker.raft?.status().confState.voters).toEqual([1, 2, 3, 4]);
});
