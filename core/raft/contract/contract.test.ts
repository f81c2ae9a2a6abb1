import { index, nodeId } from "../../base/ids.ts";
import { assert } from "../../base/assert.ts";
import { confStateOf, MemoryStorage } from "../log/memoryStorage.ts";
import type { Message } from "../message.ts";
import type { Ready } from "../ready.ts";
import { bytes } from "../testing/cluster.ts";
import { configOf, from, hardState, logOfTerms } from "../testing/testNode.ts";
import { addNode, ContractFixture, snapshotAt, withChanges, withCommitted } from "./fixture.ts";
import { cases } from "./cases.contract.ts";
import { CheckedRawNode } from "./checkedRawNode.ts";
import type { ConfChange } from "../membership/confChange.ts";

/*
 * Covers every rule that a host might violate. Each case gives the host's behavior, the expected rule, the
 * call that reports the violation, and the message of the corresponding etcd or raft-rs check.
 */

cases("one Ready at a time", [
  {
    does: "takes a second Ready while the first is open",
    act: () => {
      const { node } = new ContractFixture(3);
      node.campaign();
      node.ready();
      node.ready();
    },
    rule: "ready-taken-twice",
    step: "ready()",
    says: "(two accepted Ready structs without call to Advance)",
  },
  {
    does: "takes a second Ready after one without self-addressed messages (undetected by etcd)",
    act: () => {
      const { node } = new ContractFixture(3);
      node.ready();
      node.ready();
    },
    rule: "ready-taken-twice",
    step: "ready()",
  },
  {
    does: "advances before any Ready",
    act: () => new ContractFixture(3).node.advance({ number: 1 } as Ready),
    rule: "no-open-ready",
    step: "advance(Ready 1)",
  },
  {
    does: "advances twice",
    act: () => {
      const fixture = new ContractFixture(3).follow();
      const ready = fixture.storeReady();
      fixture.node.advance(ready);
      fixture.node.advance(ready);
    },
    rule: "no-open-ready",
    step: "advance(Ready 1)",
  },
  {
    does: "advances a copy",
    act: () => {
      const fixture = new ContractFixture(3).follow();
      fixture.node.advance({ ...fixture.storeReady() });
    },
    rule: "ready-altered",
    step: "advance(Ready 1)",
    says: "a Ready other than the open one",
  },
  {
    does: "removes the messages of a Ready",
    act: () => {
      const fixture = new ContractFixture(3).follow();
      const ready = fixture.storeReady();
      (ready.persistedMessages as Message[]).length = 0;
      fixture.node.advance(ready);
    },
    rule: "ready-altered",
    step: "advance(Ready 1)",
  },
  {
    does: "replaces a field of a Ready",
    act: () => {
      const fixture = new ContractFixture(3).follow();
      const ready = fixture.storeReady();
      fixture.node.advance(Object.assign(ready, { hardState: null }));
    },
    rule: "ready-altered",
    step: "advance(Ready 1)",
  },
  {
    does: "advances the previous Ready again instead of the open one",
    act: () => {
      const fixture = new ContractFixture(3).follow();
      const first = fixture.storeReady();
      fixture.node.advance(first);
      fixture.node.step(from(2, "MsgApp", { term: 1, index: 1, logTerm: 1, commit: 1 }));
      fixture.node.ready();
      fixture.node.advance(first);
    },
    rule: "ready-altered",
    step: "advance(Ready 1)",
  },
  {
    does: "calls advance in async mode",
    act: () => {
      const { node } = new ContractFixture(3, { storageWrites: "async" }).follow();
      node.advance(node.ready());
    },
    rule: "wrong-mode",
    step: "advance(Ready 1)",
    says: "(Advance must not be called when using AsyncStorageWrites)",
  },
  {
    does: "calls advance in pipelined mode",
    act: () => {
      const fixture = new ContractFixture(3, { storageWrites: "pipelined" }).follow();
      fixture.node.advance(fixture.storeReady());
    },
    rule: "wrong-mode",
    step: "advance(Ready 1)",
  },
  {
    does: "uses raft-rs's calls in sync mode",
    act: () => {
      const fixture = new ContractFixture(3).follow();
      fixture.node.advanceAppend(fixture.storeReady());
    },
    rule: "wrong-mode",
    step: "advanceAppend(Ready 1)",
  },
]);

cases("store first", [
  {
    does: "advances without storing the entries (undetected by raft-rs)",
    act: () => {
      const { node, storage } = new ContractFixture(3).follow();
      const ready = node.ready();
      storage.setHardState(ready.hardState!);
      node.advance(ready);
    },
    rule: "entries-not-stored",
    step: "advance(Ready 1)",
    says: "storage returned unavailable for the term at index 1, expected 1",
  },
  {
    does: "advances without storing anything",
    act: () => {
      const { node } = new ContractFixture(3).follow();
      node.advance(node.ready());
    },
    rule: "entries-not-stored",
    step: "advance(Ready 1)",
  },
  {
    does: "advances without storing the snapshot",
    act: () => {
      const { node, storage } = new ContractFixture(3);
      node.step(from(2, "MsgSnap", { term: 1, snapshot: snapshotAt(5) }));
      const ready = node.ready();
      storage.setHardState(ready.hardState!);
      node.advance(ready);
    },
    rule: "snapshot-not-stored",
    step: "advance(Ready 1)",
  },
  {
    does: "advances without storing the hard state (undetected by raft-rs)",
    act: () => {
      const { node, storage } = new ContractFixture(3).follow();
      const ready = node.ready();
      storage.append(ready.entries);
      node.advance(ready);
    },
    rule: "hard-state-not-stored",
    step: "advance(Ready 1)",
    says: "storage has none, but the Ready has term 1, vote 0",
  },
  {
    does: "stores the term but not the vote",
    act: () => {
      const { node, storage } = new ContractFixture(3);
      node.campaign();
      const ready = node.ready();
      storage.setHardState(hardState(1, 0, 0));
      node.advance(ready);
    },
    rule: "hard-state-not-stored",
    step: "advance(Ready 1)",
    says: "storage has term 1, vote 0, but the Ready has term 1, vote 1",
  },
  {
    does: "overwrites a hard state with an older one",
    act: () => {
      const fixture = new ContractFixture(3);
      fixture.node.campaign();
      const ready = fixture.storeReady();
      fixture.node.advance(ready);
      fixture.storage.setHardState(hardState(0, 0, 0));
      fixture.node.step(from(2, "MsgHeartbeat", { term: 1 }));
      fixture.node.ready();
    },
    rule: "hard-state-went-back",
    step: "ready()",
  },
  {
    does: "overwrites the vote of a term",
    act: () => {
      const fixture = new ContractFixture(3);
      fixture.node.campaign();
      fixture.work();
      fixture.storage.setHardState(hardState(1, 2, 0));
      fixture.node.step(from(2, "MsgHeartbeat", { term: 1 }));
      fixture.node.ready();
    },
    rule: "hard-state-went-back",
    step: "ready()",
  },
  {
    does: "advances before the write is durable",
    act: () => {
      const fixture = new ContractFixture(3);
      fixture.node.noteDurable(0);
      fixture.node.campaign();
      fixture.node.advance(fixture.storeReady());
    },
    rule: "counted-before-durable",
    step: "advance(Ready 1)",
  },
  {
    does: "reports a Ready as durable that was never taken",
    act: () => new ContractFixture(3).node.noteDurable(1),
    rule: "durable-out-of-order",
    step: "noteDurable(1)",
  },
  {
    does: "reports Readys as durable out of order",
    act: () => {
      const fixture = new ContractFixture(3).lead();
      fixture.node.noteDurable(2);
      fixture.node.noteDurable(1);
    },
    rule: "durable-out-of-order",
    step: "noteDurable(1)",
  },
]);

cases("then send", [
  {
    does: "sends a response before the write is durable",
    act: () => {
      const fixture = new ContractFixture(3).follow();
      fixture.node.noteSent(fixture.storeReady().persistedMessages[0]!);
    },
    rule: "sent-before-durable",
    step: "send(MsgAppResp to 2)",
    says: "it depends on Ready 1",
  },
  {
    does: "modifies the term of a message",
    act: () => {
      const fixture = new ContractFixture(3).follow();
      const [answer] = fixture.storeReady().persistedMessages;
      fixture.node.noteDurable(1);
      fixture.node.noteSent({ ...answer!, commit: index(7) });
    },
    rule: "message-invented",
    step: "send(MsgAppResp to 2)",
  },
]);

cases("then apply", [
  {
    does: "applies an entry twice",
    act: () => {
      const { node, committed } = withCommitted();
      node.noteApplied(committed[0]!);
      node.noteApplied(committed[0]!);
    },
    rule: "applied-out-of-order",
    step: "apply(entry 1)",
    says: "expected entry 2",
  },
  {
    does: "skips an entry",
    act: () => {
      const { node, committed } = withCommitted();
      node.noteApplied(committed[1]!);
    },
    rule: "applied-out-of-order",
    step: "apply(entry 2)",
    says: "expected entry 1",
  },
  {
    does: "applies an entry that no Ready returned",
    act: () => new ContractFixture(3).node.noteApplied(logOfTerms(1)[0]!),
    rule: "applied-out-of-order",
    step: "apply(entry 1)",
    says: "no entry is pending",
  },
  {
    does: "applies the entries of a Ready before that Ready is durable",
    act: () => {
      const fixture = new ContractFixture(3);
      fixture.node.step(from(2, "MsgApp", { term: 1, entries: logOfTerms(1), commit: 1 }));
      fixture.node.noteApplied(fixture.storeReady().committedEntries[0]!);
    },
    rule: "applied-before-durable",
    step: "apply(entry 1)",
    says: "it depends on Ready 1",
  },
  {
    does: "advances without applying the last entry",
    act: () => {
      const { node, ready, committed } = withCommitted();
      node.noteApplied(committed[0]!);
      node.advance(ready);
    },
    rule: "committed-not-applied",
    step: "advance(Ready 1)",
    says: "applied up to 1, expected 2",
  },
  {
    does: "skips a committed membership change",
    act: () => {
      const { node, ready } = withChanges(addNode(4));
      node.advance(ready);
    },
    rule: "conf-change-not-applied",
    step: "advance(Ready 1)",
    says: "the change at index 1",
  },
  {
    does: "applies two membership changes in the wrong order",
    act: () => {
      const { node } = withChanges(addNode(4), addNode(5));
      node.applyConfChange(addNode(5));
    },
    rule: "conf-change-out-of-order",
    step: "applyConfChange(change)",
    says: "the next change is at index 1",
  },
  {
    does: "applies a membership change that is not committed",
    act: () => new ContractFixture(3).node.applyConfChange(addNode(4)),
    rule: "conf-change-out-of-order",
    step: "applyConfChange(change)",
    says: "no change is pending",
  },
  {
    does: "removes the last voter",
    act: () => {
      const remove = { ...addNode(1), type: "ConfChangeRemoveNode" as const };
      const second = { ...remove, nodeId: nodeId(2) };
      const { node } = withChanges(second, remove);
      node.applyConfChange(second);
      node.applyConfChange(remove);
    },
    rule: "conf-change-illegal",
    step: "applyConfChange(change)",
    says: "(removed all voters)",
  },
  {
    does: "leaves a joint configuration that it is not in",
    act: () => {
      const leave: ConfChange = { transition: "auto", changes: [], context: bytes("") };
      const { node } = withChanges(leave);
      node.applyConfChange(leave);
    },
    rule: "conf-change-illegal",
    step: "applyConfChange(change)",
    says: "(can't leave a non-joint config)",
  },
]);

cases("calls to the node", [
  {
    does: "proposes an empty batch",
    act: () => new ContractFixture(3).lead().node.proposeBatch([]),
    rule: "empty-proposal",
    step: "proposeBatch(batch)",
    says: "(1 stepped empty MsgProp)",
  },
  {
    does: "creates a node with ID 0",
    act: () => new CheckedRawNode({ ...configOf(new MemoryStorage()), id: nodeId(0) }),
    rule: "config-invalid",
    step: "new RawNode(config)",
    says: "(cannot use none as id)",
  },
  {
    does: "sets maxInflightMessages to 0",
    act: () => new ContractFixture(3, { maxInflightMessages: 0 }),
    rule: "config-invalid",
    step: "new RawNode(config)",
    says: "(max inflight messages must be greater than 0)",
  },
  {
    does: "sets an election timeout as short as the heartbeat interval",
    act: () => new ContractFixture(3, { electionTicks: 1 }),
    rule: "config-invalid",
    step: "new RawNode(config)",
    says: "(election tick must be greater than heartbeat tick)",
  },
]);

cases("contents of Storage", [
  {
    does: "restarts with a hard state whose entries were not stored",
    act: () => {
      const storage = new MemoryStorage(confStateOf([nodeId(1)]));
      storage.setHardState(hardState(1, 1, 3));
      return new CheckedRawNode(configOf(storage));
    },
    rule: "commit-beyond-log",
    step: "new RawNode(config)",
    says: "(1 state.commit 3 is out of range [0, 0])",
  },
  {
    does: "restarts with a state machine that is ahead of the log",
    act: () => new ContractFixture(3, { applied: index(3) }, {}, 2),
    rule: "applied-out-of-range",
    step: "new RawNode(config)",
    says: '(applied(3) is out of range [prevApplied(0), committed(2)]: the option "applied" is beyond',
  },
  {
    does: "starts with an impossible ConfState",
    act: () => {
      const learnersNext = [nodeId(2)];
      const storage = new MemoryStorage({ ...confStateOf([]), votersOutgoing: [], learnersNext });
      return new CheckedRawNode(configOf(storage));
    },
    rule: "storage-contradicts-itself",
    step: "new RawNode(config)",
    says: "unable to restore config",
  },
  {
    does: "restarts with an empty disk, and the leader commits entries that it had acknowledged",
    act: () => new ContractFixture(3).node.step(from(2, "MsgHeartbeat", { term: 1, commit: 2 })),
    rule: "log-lost",
    step: "step(MsgHeartbeat from 2)",
    says:
      "(tocommit(2) is out of range [lastIndex(0)]. " +
      "Was the raft log corrupted, truncated, or lost?)",
  },
  {
    does: "loses committed entries that are not applied",
    act: () => {
      const { node, storage } = new ContractFixture(2, {}, {}, 3);
      storage.applySnapshot(snapshotAt(2));
      node.ready();
    },
    rule: "storage-contradicts-itself",
    step: "ready()",
  },
  {
    does: "appends entries that leave a gap",
    act: () => {
      const { node, storage } = new ContractFixture(3);
      node.during("store(Ready 1)", () => storage.append(logOfTerms(1, 1, 1).slice(2)));
    },
    rule: "log-gap",
    step: "store(Ready 1)",
    says: "(missing log entry [last: 0, append at: 3])",
  },
  {
    does: "compacts beyond the log",
    act: () => {
      const { node, storage } = new ContractFixture(3);
      node.during("compact(5)", () => storage.compact(index(5)));
    },
    rule: "storage-out-of-bound",
    step: "compact(5)",
    says: "(compact 5 is out of bound lastindex(0))",
  },
  {
    does: "creates a snapshot beyond the log",
    act: () => {
      const { node, storage } = new ContractFixture(3);
      node.during("snapshot(5)", () => storage.createSnapshot(index(5), bytes("")));
    },
    rule: "storage-out-of-bound",
    step: "snapshot(5)",
    says: "(snapshot 5 is out of bound lastindex(0))",
  },
  {
    does: "reads beyond the stored log",
    act: () => {
      const { node, storage } = new ContractFixture(3);
      node.during("read", () => storage.entries(index(1), index(9), 0));
    },
    rule: "storage-out-of-bound",
    step: "read",
    says: "(entries' hi(9) is out of bound lastindex(0))",
  },
]);

// Rules that a checked host cannot violate, because another check fires first or Raft itself prevents it.
cases("errors from Raft itself", [
  {
    does: "receives a conflicting entry at a committed index",
    act: () => guard("entry 2 conflict with committed entry [committed(2)]"),
    rule: "committed-conflict",
    step: "step",
  },
  {
    does: "reaches an assertion without a rule",
    act: () => guard("cannot add into a Full inflights"),
    rule: "internal",
    step: "step",
    says: "(cannot add into a Full inflights)",
  },
]);

function guard(text: string): void {
  new ContractFixture(3).node.during("step", () => assert(false, text));
}
