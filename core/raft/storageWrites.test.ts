import { describe, expect, test, vi } from "vitest";
import { index } from "../base/ids.ts";
import { entrySizeBytes } from "./log/entrySize.ts";
import { LOCAL_APPEND_THREAD, LOCAL_APPLY_THREAD } from "./message.ts";
import type { Message } from "./message.ts";
import type { Ready } from "./ready.ts";
import { bytes, text } from "./testing/cluster.ts";
import type { Options } from "./testing/cluster.ts";
import { write } from "./testing/disk.ts";
import { from, hardState, logOfTerms, TestNode } from "./testing/testNode.ts";

const to = (ready: Ready, thread: number): Message => {
  const m = ready.messages.find((each) => each.to === thread);
  if (m === undefined) throw new Error("no message for that thread");
  return m;
};

/** Handles one message for the append thread and steps the responses. */
function append(testNode: TestNode, m: Message): Message[] {
  const { term, vote, commit, entries, snapshot } = m;
  write(testNode.storage, {
    entries,
    snapshot,
    hardState: term > 0 ? { term, vote, commit } : null,
  });
  for (const response of m.responses) if (response.to === 1) testNode.node.step(response);
  return m.responses.filter((response) => response.to !== 1);
}

describe("async storage writes (etcd)", () => {
  const options: Options = { storageWrites: "async" };

  test("come last among a Ready's messages and carry the responses that depend on them", () => {
    const { node } = new TestNode(3, {}, options);
    node.step(from(2, "MsgApp", { term: 1, commit: 1, entries: logOfTerms(1) }));
    const ready = node.ready();
    expect(ready.persistedMessages).toEqual([]);
    expect(ready.messages).toMatchObject([
      {
        type: "MsgStorageAppend",
        to: LOCAL_APPEND_THREAD,
        term: 1,
        commit: 1,
        entries: [{ index: 1 }],
        responses: [
          { type: "MsgAppResp", to: 2, index: 1 },
          { type: "MsgStorageAppendResp", to: 1, term: 1, index: 1, logTerm: 1 },
        ],
      },
    ]);
  });

  test("ignore a response of the apply thread without entries", () => {
    const { node } = new TestNode(3, {}, options);
    expect(node.step(from(LOCAL_APPLY_THREAD, "MsgStorageApplyResp", {}))).toBe("ok");
  });

  test("delay the vote requests of a candidate until the entries that they name are durable", () => {
    const testNode = new TestNode(3, {}, options);
    const { node } = testNode;
    node.step(from(2, "MsgApp", { term: 1, entries: logOfTerms(1) }));
    const first = to(node.ready(), LOCAL_APPEND_THREAD);
    node.campaign();
    const ready = node.ready();
    expect(ready.messages.map((m) => m.type)).toEqual(["MsgStorageAppend"]);
    append(testNode, first);
    expect(append(testNode, to(ready, LOCAL_APPEND_THREAD))).toMatchObject([
      { type: "MsgVote", to: 2, index: 1 },
      { type: "MsgVote", to: 3, index: 1 },
    ]);
    node.campaign();
    expect(node.ready().messages.filter((m) => m.type === "MsgVote")).toHaveLength(2);
  });

  test("allow the next Ready before they complete", () => {
    const { node } = new TestNode(3, {}, options);
    node.step(from(2, "MsgApp", { term: 1, entries: logOfTerms(1) }));
    node.ready();
    const more = logOfTerms(1, 1).slice(1);
    node.step(from(2, "MsgApp", { term: 1, index: 1, logTerm: 1, entries: more }));
    expect(node.ready().entries.map((entry) => entry.index)).toEqual([2]);
  });

  test("complete before their entries appear in a MsgStorageApply", () => {
    const testNode = new TestNode(3, {}, options);
    testNode.node.step(from(2, "MsgApp", { term: 1, commit: 1, entries: logOfTerms(1) }));
    const first = testNode.node.ready();
    expect(first.committedEntries).toEqual([]);
    expect(append(testNode, to(first, LOCAL_APPEND_THREAD)).map((m) => m.type)).toEqual([
      "MsgAppResp",
    ]);
    const apply = to(testNode.node.ready(), LOCAL_APPLY_THREAD);
    expect(apply).toMatchObject({ type: "MsgStorageApply", entries: [{ index: 1 }] });
    expect(testNode.node.applied).toBe(0);
    testNode.node.step(apply.responses[0]!);
    expect(testNode.node.applied).toBe(1);
  });

  test("let a leader count its own copy only after the write completes", () => {
    const testNode = new TestNode(1, {}, options);
    testNode.node.campaign();
    append(testNode, to(testNode.node.ready(), LOCAL_APPEND_THREAD));
    expect(testNode.node.role).toBe("leader");
    const written = to(testNode.node.ready(), LOCAL_APPEND_THREAD);
    expect(testNode.node.commit).toBe(0);
    append(testNode, written);
    expect(testNode.node.commit).toBe(1);
  });

  test("from an earlier term do not mark entries as stable, because the entries may have changed", () => {
    const testNode = new TestNode(3, {}, options);
    // ABA: while an entry from term 1 is being written, the leader of term 2 replaces it, and the leader of
    // term 3 restores it. The late response to the first write must not mark the restored entry as stable.
    testNode.node.step(from(2, "MsgApp", { term: 1, entries: logOfTerms(1) }));
    const first = to(testNode.node.ready(), LOCAL_APPEND_THREAD);
    testNode.node.step(from(3, "MsgApp", { term: 2, entries: logOfTerms(2) }));
    const second = to(testNode.node.ready(), LOCAL_APPEND_THREAD);
    testNode.node.step(from(2, "MsgApp", { term: 3, entries: logOfTerms(1) }));
    const third = to(testNode.node.ready(), LOCAL_APPEND_THREAD);

    append(testNode, first);
    append(testNode, second);
    // Otherwise the node would now read the entry from Storage.
    expect(testNode.node.termAt(index(1))).toBe(1);
    append(testNode, third);
    expect(testNode.node.termAt(index(1))).toBe(1);
    expect(testNode.storage.term(index(1))).toBe(1);
  });

  test("from an earlier term are reported with the term of the write, not that of its entries", () => {
    const event = vi.fn();
    const testNode = new TestNode(3, {}, { ...options, trace: { event } });
    testNode.node.step(from(2, "MsgApp", { term: 2, entries: logOfTerms(1) }));
    const written = to(testNode.node.ready(), LOCAL_APPEND_THREAD);
    testNode.node.step(from(3, "MsgHeartbeat", { term: 3 }));
    append(testNode, written);
    const kind = "lowerTermAppendIgnored";
    expect(event).toHaveBeenCalledWith({ kind, node: 1, term: 3, messageTerm: 2 });
  });

  test("carry the whole hard state or none of it", () => {
    const testNode = new TestNode(3, { hardState: hardState(4, 2, 0) }, options);
    testNode.node.step(from(2, "MsgApp", { term: 4, entries: logOfTerms(1) }));
    expect(to(testNode.node.ready(), LOCAL_APPEND_THREAD)).toMatchObject({ term: 0, vote: 0 });
    testNode.node.step(from(3, "MsgVote", { term: 5, index: 9, logTerm: 4 }));
    expect(to(testNode.node.ready(), LOCAL_APPEND_THREAD)).toMatchObject({ term: 5, vote: 3 });
  });

  test("need no response if they only update the commit index", () => {
    const testNode = new TestNode(3, { log: [1], hardState: hardState(1, 0, 0) }, options);
    testNode.node.step(from(2, "MsgHeartbeat", { term: 1, commit: 1 }));
    const m = to(testNode.node.ready(), LOCAL_APPEND_THREAD);
    expect(m).toMatchObject({ commit: 1, responses: [] });
  });

  test("may include a snapshot, which counts as applied when it is stored", () => {
    const testNode = new TestNode(3, {}, options);
    const { confState } = testNode.node.status();
    const metadata = { confState, index: index(5), term: hardState(1, 0, 0).term };
    const snapshot = { metadata, data: bytes("") };
    testNode.node.step(from(2, "MsgSnap", { term: 1, snapshot }));
    const m = to(testNode.node.ready(), LOCAL_APPEND_THREAD);
    expect(m.snapshot).toBe(snapshot);
    append(testNode, m);
    expect(testNode.node.applied).toBe(5);
  });

  test("cannot be mixed with calls that belong to other modes", () => {
    const { node } = new TestNode(3, {}, options);
    const ready = node.ready();
    expect(() => node.advance(ready)).toThrow("must not be called when using AsyncStorageWrites");
    expect(() => node.advanceAppend(ready)).toThrow('in "pipelined" mode only');
  });

  test("require responses to come from local threads, and other modes reject such responses", () => {
    const ack = { from: LOCAL_APPLY_THREAD, entries: logOfTerms(1) };
    const stored = { log: [1], hardState: hardState(1, 0, 1) };
    const sync = new TestNode(3, stored);
    expect(sync.node.step(from(2, "MsgStorageApplyResp", ack))).toBe("stepLocalMessage");
    const { node } = new TestNode(3, stored, options);
    expect(node.step(from(2, "MsgStorageApplyResp", { entries: ack.entries, term: 1 }))).toBe(
      "stepLocalMessage",
    );
    // Local threads must not send any other message types.
    expect(node.step(from(2, "MsgHup", { from: LOCAL_APPEND_THREAD }))).toBe("stepLocalMessage");
    expect(node.applied).toBe(0);
  });
});

describe("pipelined storage writes (raft-rs)", () => {
  const options: Options = { storageWrites: "pipelined" };

  test("are completed one by one with advanceAppend, which returns the resulting work", () => {
    const testNode = new TestNode(1, {}, options);
    testNode.node.campaign();
    const vote = testNode.node.ready();
    expect(testNode.node.advanceAppend(vote)).toEqual({
      commit: null,
      committedEntries: [],
      messages: [],
    });
    const first = testNode.node.ready();
    testNode.storage.append(first.entries);
    const light = testNode.node.advanceAppend(first);
    expect(light.commit).toBe(1);
    expect(light.committedEntries.map((entry) => entry.index)).toEqual([1]);
    // The commit index was already returned and need not be stored.
    expect(testNode.node.hasReady()).toBe(false);
    expect(testNode.node.applied).toBe(0);
    testNode.node.advanceApply();
    expect(testNode.node.applied).toBe(1);
  });

  test("let a leader send messages immediately, while a follower waits for the next write", () => {
    const leader = new TestNode(3, {}, options);
    leader.node.campaign();
    const vote = leader.node.ready();
    leader.storage.append(vote.entries);
    leader.node.advanceAppend(vote);
    leader.node.step(from(2, "MsgVoteResp", { term: 1 }));
    const first = leader.node.ready();
    expect(first.messages.map((m) => m.type)).toEqual(["MsgApp", "MsgApp"]);
    leader.storage.append(first.entries);
    leader.node.step(from(2, "MsgAppResp", { term: 1, index: 1 }));
    // The leader's now durable copy and node 2's copy form a majority.
    const light = leader.node.advanceAppend(first);
    expect(light.commit).toBe(1);
    // Node 3 has not responded to its probe yet.
    expect(light.messages).toMatchObject([{ type: "MsgApp", to: 2, commit: 1 }]);

    const follower = new TestNode(3, {}, options);
    const ready = follower.node.ready();
    follower.node.step(from(2, "MsgHeartbeat", { term: 1 }));
    expect(follower.node.advanceAppend(ready).messages).toEqual([]);
    expect(follower.node.ready().persistedMessages.map((m) => m.type)).toEqual([
      "MsgHeartbeatResp",
    ]);
  });

  test("may overlap, and a durable write implies that all earlier ones are durable", () => {
    const testNode = new TestNode(1, {}, options);
    testNode.node.campaign();
    testNode.node.advanceAppend(testNode.node.ready());
    for (const each of ["a", "b", "c"]) {
      const ready = testNode.node.ready();
      testNode.storage.append(ready.entries);
      testNode.node.advanceAppendAsync(ready);
      testNode.node.propose(bytes(each));
    }
    expect(testNode.node.commit).toBe(0);
    testNode.node.onPersistReady(3);
    expect(testNode.node.commit).toBe(2);
    const applied = testNode.node.ready();
    expect(applied.committedEntries.map((entry) => text(entry.data))).toEqual(["", "a"]);
    // An earlier number has no effect.
    testNode.node.onPersistReady(1);
    expect(testNode.node.commit).toBe(2);
    expect(() => testNode.node.onPersistReady(5)).toThrow("only Readys up to 4 were advanced");
  });

  test("release entries for application only once they are durable", () => {
    const testNode = new TestNode(3, {}, options);
    testNode.node.step(from(2, "MsgApp", { term: 1, commit: 1, entries: logOfTerms(1) }));
    const ready = testNode.node.ready();
    expect(ready.committedEntries).toEqual([]);
    write(testNode.storage, ready);
    testNode.node.advanceAppendAsync(ready);
    expect(testNode.node.hasReady()).toBe(false);
    testNode.node.onPersistReady(1);
    expect(testNode.node.ready().committedEntries).toHaveLength(1);
  });

  test("allow entries to be applied incrementally, across batch boundaries", () => {
    const stored = { log: [1, 1, 1, 1], hardState: hardState(1, 0, 4) };
    const one = entrySizeBytes(logOfTerms(1)[0]!);
    const testNode = new TestNode(3, stored, {
      ...options,
      maxCommittedSizePerReadyBytes: 3 * one,
    });
    const first = testNode.node.ready();
    expect(first.committedEntries).toHaveLength(3);
    testNode.node.advanceAppend(first);
    expect(() => testNode.node.advanceApplyTo(index(4))).toThrow(
      "applied(4) is out of range [prevApplied(0), applying(3)]",
    );
    testNode.node.advanceApplyTo(index(2));
    expect(testNode.node.applied).toBe(2);
    // There is room for one more message now.
    const second = testNode.node.ready();
    expect(second.committedEntries.map((entry) => entry.index)).toEqual([4]);
    testNode.node.advanceAppend(second);
    testNode.node.advanceApplyTo(index(4));
    expect(testNode.node.applied).toBe(4);
    expect(() => testNode.node.advanceApplyTo(index(3))).toThrow("applied(3) is out of range");
  });

  test("must be readable from Storage before the host advances, and cannot be mixed with calls that belong to other modes", () => {
    const testNode = new TestNode(3, {}, options);
    testNode.node.step(from(2, "MsgApp", { term: 1, entries: logOfTerms(1) }));
    const ready = testNode.node.ready();
    expect(() => testNode.node.advance(ready)).toThrow("use advanceAppend");
    expect(() => testNode.node.advanceAppendAsync(ready)).toThrow("without storing the entries");
    expect(() => testNode.node.ready()).toThrow("two accepted Ready structs");
  });
});

describe("the context of a proposal", () => {
  test("is returned with its entry on every node", () => {
    const testNode = new TestNode(2);
    testNode.lead();
    testNode.work();
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 1 }));
    testNode.work();
    testNode.node.propose(bytes("x"), bytes("trace 7"));
    const ready = testNode.node.ready();
    expect(ready.entries).toMatchObject([{ data: bytes("x"), context: bytes("trace 7") }]);
    expect(ready.messages[0]!.entries).toMatchObject([{ context: bytes("trace 7") }]);
    // The context counts toward size limits.
    expect(entrySizeBytes(ready.entries[0]!)).toBe(24 + 1 + 7);
  });

  test("is undefined if none was given", () => {
    const testNode = new TestNode(1);
    testNode.lead();
    testNode.node.propose(bytes("x"));
    expect(testNode.node.ready().entries.every((entry) => !("context" in entry))).toBe(true);
  });
});

describe("ping", () => {
  test("sends a leader's heartbeats immediately", () => {
    const testNode = new TestNode(3);
    testNode.node.ping();
    expect(testNode.node.ready().persistedMessages).toEqual([]);
  });

  test("resets the followers' election timers", () => {
    const testNode = new TestNode(3);
    testNode.lead();
    testNode.work();
    testNode.node.ping();
    expect(testNode.work().map((m) => [m.type, m.to])).toEqual([
      ["MsgHeartbeat", 2],
      ["MsgHeartbeat", 3],
    ]);
  });
});

describe("maxInflightBytes", () => {
  function leaderOfTwo(options: Options): TestNode {
    const testNode = new TestNode(2, {}, options);
    testNode.lead();
    testNode.work();
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 1 }));
    testNode.work();
    return testNode;
  }

  test("may be exceeded by one message, so that any entry can be replicated", () => {
    const testNode = leaderOfTwo({ maxSizePerMsgBytes: 0, maxInflightBytes: 10 });
    for (const each of ["12345678", "a very long command", "x"]) testNode.node.propose(bytes(each));
    expect(testNode.work().flatMap((m) => m.entries)).toHaveLength(2);
    expect(testNode.node.status().progress[1]).toMatchObject({
      inflightFull: true,
      inflightMessages: 2,
    });
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 2 }));
    // 19 bytes are still in flight.
    expect(testNode.work().flatMap((m) => m.entries)).toEqual([]);
    testNode.node.step(from(2, "MsgAppResp", { term: 1, index: 3 }));
    expect(testNode.work().flatMap((m) => m.entries)).toHaveLength(1);
  });

  test("allows one empty message for each heartbeat response when the window is full", () => {
    const testNode = leaderOfTwo({ maxInflightMessages: 1 });
    testNode.node.propose(bytes("a"));
    testNode.node.propose(bytes("b"));
    testNode.work();
    testNode.node.step(from(2, "MsgHeartbeatResp", { term: 1 }));
    const probes = testNode.work();
    expect(probes.map((m) => [m.type, m.index, m.entries.length])).toEqual([["MsgApp", 2, 0]]);
    testNode.node.step(from(2, "MsgHeartbeatResp", { term: 1 }));
    expect(testNode.work()).toHaveLength(1);
  });
});

test("a pipelined Ready stores a LightReady's commit index with the next membership change", () => {
  const { node, storage } = new TestNode(1, {}, { storageWrites: "pipelined" });
  const work = (): void => {
    while (node.hasReady()) {
      const ready = node.ready();
      write(storage, ready);
      node.advanceAppend(ready);
      node.advanceApply();
    }
  };
  node.campaign();
  work();
  for (const id of [1, 2]) {
    node.proposeConfChange({
      id,
      type: "ConfChangeUpdateNode",
      nodeId: node.id,
      context: bytes(""),
    });
    work();
  }
  expect(storage.lastIndex()).toBe(3);
  expect(storage.initialState().hardState?.commit).toBe(2);
});
