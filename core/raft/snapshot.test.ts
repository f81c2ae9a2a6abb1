import { expect, test } from "vitest";
import { index, nodeId, term } from "../base/ids.ts";
import { decodeConfChange, encodeConfChange } from "./membership/confChange.ts";
import { confStateOf } from "./log/memoryStorage.ts";
import type { Entry, Snapshot } from "./message.ts";
import { RawNode } from "./rawNode.ts";
import { write } from "./testing/disk.ts";
import { configOf, from, hardState, logOfTerms, TestNode } from "./testing/testNode.ts";

const snapshotAt = (i: number): Snapshot => ({
  metadata: { confState: confStateOf([1, 2, 3].map(nodeId)), index: index(i), term: term(1) },
  data: new Uint8Array(0),
});

const addFour: Entry = {
  term: term(1),
  index: index(1),
  ...encodeConfChange({
    transition: "auto",
    changes: [{ type: "ConfChangeAddNode", nodeId: nodeId(4) }],
    context: new Uint8Array(0),
  }),
};

test("a snapshot is ignored while a membership change is being applied", () => {
  const { node, storage } = new TestNode(3);
  node.step(from(2, "MsgApp", { term: 1, entries: [addFour], commit: 1 }));
  const ready = node.ready();
  expect(ready.committedEntries).toHaveLength(1);
  node.step(from(2, "MsgSnap", { term: 1, snapshot: snapshotAt(5) }));

  write(storage, ready);
  const change = decodeConfChange(ready.committedEntries[0]!);
  if ("error" in change) throw new Error(change.error);
  expect(node.applyConfChange(change).voters).toEqual([1, 2, 3, 4]);
  node.advance(ready);
  expect([node.commit, node.applied]).toEqual([1, 1]);

  // The leader's next snapshot is restored, and contains the current configuration.
  node.step(from(2, "MsgSnap", { term: 1, snapshot: snapshotAt(5) }));
  expect(node.status().confState.voters).toEqual([1, 2, 3]);
});

test("a new snapshot replaces one that is not stored yet", () => {
  const { node, storage } = new TestNode(3);
  node.step(from(2, "MsgApp", { term: 1, entries: logOfTerms(1, 1), commit: 2 }));
  const ready = node.ready();
  node.step(from(2, "MsgSnap", { term: 1, snapshot: snapshotAt(5) }));
  node.step(from(2, "MsgSnap", { term: 1, snapshot: snapshotAt(9) }));
  write(storage, ready);
  node.advance(ready);
  expect(node.ready().snapshot?.metadata.index).toBe(9);
});

test("a snapshot that arrives during the write of an earlier one gets its own Ready", () => {
  const { node, storage } = new TestNode(3);
  node.step(from(2, "MsgSnap", { term: 1, snapshot: snapshotAt(5) }));
  const ready = node.ready();
  node.step(from(2, "MsgSnap", { term: 1, snapshot: snapshotAt(9) }));
  write(storage, ready);
  node.advance(ready);
  expect(node.ready().snapshot?.metadata.index).toBe(9);
});

test("pipelined: entries replaced by a snapshot no longer count toward the apply limit", () => {
  const options = { storageWrites: "pipelined", maxCommittedSizePerReadyBytes: 1 } as const;
  const { node, storage } = new TestNode(3, {}, options);
  const finish = (): readonly Entry[] => {
    const ready = node.ready();
    write(storage, ready);
    return [...ready.committedEntries, ...node.advanceAppend(ready).committedEntries];
  };
  node.step(from(2, "MsgApp", { term: 1, entries: logOfTerms(1, 1), commit: 2 }));
  expect(finish().map((entry) => entry.index)).toEqual([1]);
  // Entry 1 is still being applied when a snapshot replaces it.
  node.step(from(2, "MsgSnap", { term: 1, snapshot: snapshotAt(5) }));
  finish();
  expect(node.applied).toBe(5);
  node.advanceApplyTo(index(1));

  const entries = [{ ...addFour, index: index(6), type: "EntryNormal" as const }];
  node.step(from(2, "MsgApp", { term: 1, logTerm: 1, index: 5, entries, commit: 6 }));
  expect(finish().map((entry) => entry.index)).toEqual([6]);
});

test("a stored commit index below the snapshot is accepted", () => {
  const { storage } = new TestNode(3);
  storage.applySnapshot(snapshotAt(5));
  storage.setHardState(hardState(1, 2, 3));
  const { term: at, vote, commit } = new RawNode(configOf(storage));
  expect([at, vote, commit]).toEqual([1, 2, 5]);
});

test("a leader does not send a snapshot that predates the recipient's membership", () => {
  const one = new TestNode(1, { log: [1, 1, 1], hardState: hardState(1, 0, 3) });
  one.work();
  const { node, storage } = one;
  node.applyConfChange({
    transition: "auto",
    changes: [{ type: "ConfChangeAddLearnerNode", nodeId: nodeId(2) }],
    context: new Uint8Array(0),
  });
  node.campaign();
  one.work();
  storage.createSnapshot(index(3), new Uint8Array(0), confStateOf([nodeId(1)]));
  storage.compact(index(3));
  const heartbeat = from(2, "MsgHeartbeatResp", { term: 2 });
  const reject = from(2, "MsgAppResp", { term: 2, index: 3, reject: true, rejectHint: 0 });
  node.step(heartbeat);
  node.step(reject);
  const types = (): readonly string[] => one.work().map(({ type }) => type);
  expect(types()).not.toContain("MsgSnap");
  storage.createSnapshot(index(4), new Uint8Array(0), node.status().confState);
  node.step(heartbeat);
  expect(types()).toContain("MsgSnap");
});

test("a leader responds to a follower's snapshot request with a snapshot", () => {
  const leader = new TestNode(3, { log: [1, 1, 1], hardState: hardState(1, 0, 3) });
  leader.work();
  leader.storage.createSnapshot(index(3), new Uint8Array(0));
  leader.lead();
  leader.work();
  const rejection = from(2, "MsgAppResp", { term: 2, index: 3, reject: true, rejectHint: 3 });
  leader.node.step({ ...rejection, requestSnapshot: index(3) });
  expect(leader.work()).toMatchObject([{ type: "MsgSnap", to: 2 }]);
});
