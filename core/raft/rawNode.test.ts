import { describe, expect, test } from "vitest";
import { index, term } from "../base/ids.ts";
import type { RaftTrace } from "./trace.ts";
import { describeTrace, traceLevel } from "./traceText.ts";
import { bytes, Cluster, text } from "./testing/cluster.ts";
import { write } from "./testing/disk.ts";
import { from, hardState, logOfTerms, TestNode } from "./testing/testNode.ts";

describe("Ready and advance", () => {
  test("a second Ready is rejected, even if the first needed no acknowledgment", () => {
    const { node } = new TestNode(3);
    node.ready();
    expect(() => node.ready()).toThrow("two accepted Ready structs without call to Advance");
  });

  test("advance accepts only the open Ready", () => {
    const { node } = new TestNode(3);
    expect(() => node.advance({} as never)).toThrow("advance without an open Ready");
    const ready = node.ready();
    expect(() => node.advance({ ...ready })).toThrow("a Ready other than the open one");
    node.advance(ready);
    expect(() => node.advance(ready)).toThrow("advance without an open Ready");
  });

  test("advance detects entries that were not stored", () => {
    const { node } = new TestNode(3);
    node.step(from(2, "MsgApp", { term: 1, entries: logOfTerms(1) }));
    const ready = node.ready();
    expect(() => node.advance(ready)).toThrow("advance without storing the entries");
  });

  test("advance detects outdated entries in storage", () => {
    const testNode = new TestNode(3, { log: [1, 1] });
    const entries = logOfTerms(1, 2).slice(1);
    testNode.node.step(from(2, "MsgApp", { term: 2, index: 1, logTerm: 1, entries }));
    const ready = testNode.node.ready();
    expect(() => testNode.node.advance(ready)).toThrow(
      "storage returned 1 for the term at index 2, expected 2",
    );
  });

  test("advance detects a snapshot that was not stored", () => {
    const testNode = new TestNode(2);
    const snapshot = {
      metadata: { confState: testNode.node.status().confState, index: index(5), term: term(1) },
      data: bytes(""),
    };
    testNode.node.step(from(2, "MsgHeartbeat", { term: 1 }));
    testNode.work();
    testNode.node.step(from(2, "MsgSnap", { term: 1, snapshot }));
    const ready = testNode.node.ready();
    expect(ready.snapshot).toBe(snapshot);
    expect(ready.mustSync).toBe(true);
    expect(() => testNode.node.advance(ready)).toThrow("advance without storing the snapshot");
  });

  test("a node accepts messages, ticks and proposals while a Ready is open", () => {
    const testNode = new TestNode(1);
    testNode.lead();
    testNode.node.propose(bytes("a"));
    const ready = testNode.node.ready();
    testNode.node.propose(bytes("b"));
    testNode.node.tick();
    expect(ready.entries.map((entry) => text(entry.data))).toEqual(["a"]);
    write(testNode.storage, ready);
    testNode.node.advance(ready);
    expect(testNode.node.ready().entries.map((entry) => text(entry.data))).toEqual(["b"]);
  });

  test("entries that a new leader replaces during the write are written again", () => {
    const testNode = new TestNode(3, { log: [1] });
    const old = logOfTerms(1, 2, 2).slice(1);
    testNode.node.step(from(2, "MsgApp", { term: 2, index: 1, logTerm: 1, entries: old }));
    const first = testNode.node.ready();
    const fresh = logOfTerms(1, 3).slice(1);
    testNode.node.step(from(3, "MsgApp", { term: 3, index: 1, logTerm: 1, entries: fresh }));
    write(testNode.storage, first);
    testNode.node.advance(first);
    const second = testNode.node.ready();
    expect(second.entries).toEqual(fresh);
    write(testNode.storage, second);
    testNode.node.advance(second);
    expect(testNode.storage.lastIndex()).toBe(2);
    expect(testNode.storage.term(index(2))).toBe(3);
  });

  test("a suffix that a new leader replaces during the write is written again", () => {
    const testNode = new TestNode(3, { log: [1] });
    const old = logOfTerms(1, 2, 2, 2).slice(1);
    testNode.node.step(from(2, "MsgApp", { term: 2, index: 1, logTerm: 1, entries: old }));
    const first = testNode.node.ready();
    const fresh = logOfTerms(1, 2, 3, 3).slice(2);
    testNode.node.step(from(3, "MsgApp", { term: 3, index: 2, logTerm: 2, entries: fresh }));
    write(testNode.storage, first);
    testNode.node.advance(first);
    expect(testNode.node.ready().entries).toEqual(fresh);
  });

  test("a completed write does not mark entries of another term as stable", () => {
    const testNode = new TestNode(3, { log: [1] });
    const old = logOfTerms(1, 2, 2).slice(1);
    testNode.node.step(from(2, "MsgApp", { term: 2, index: 1, logTerm: 1, entries: old }));
    testNode.node.step(from(3, "MsgHeartbeat", { term: 3 }));
    // This Ready is taken in term 3, but its entries are from term 2.
    const first = testNode.node.ready();
    const fresh = logOfTerms(1, 3, 3).slice(1);
    testNode.node.step(from(3, "MsgApp", { term: 3, index: 1, logTerm: 1, entries: fresh }));
    write(testNode.storage, first);
    testNode.node.advance(first);
    expect([2, 3].map((i) => testNode.node.termAt(index(i)))).toEqual([3, 3]);
    expect(testNode.node.ready().entries).toEqual(fresh);
  });

  test("a Ready is numbered and contains only changes", () => {
    const testNode = new TestNode(3);
    testNode.node.step(from(2, "MsgHeartbeat", { term: 1 }));
    const first = testNode.node.ready();
    expect(first).toMatchObject({ number: 1, softState: { lead: 2, role: "follower" } });
    expect(first.hardState).toEqual({ term: 1, vote: 0, commit: 0 });
    testNode.node.advance(first);
    expect(testNode.node.hasReady()).toBe(false);
    testNode.node.step(from(2, "MsgHeartbeat", { term: 1 }));
    const second = testNode.node.ready();
    expect(second).toMatchObject({ number: 2, softState: null, hardState: null, mustSync: false });
    expect(second.persistedMessages.map((m) => m.type)).toEqual(["MsgHeartbeatResp"]);
  });

  test("only a leader has messages that may be sent before the write", () => {
    const testNode = new TestNode(3);
    testNode.lead();
    testNode.node.step(from(3, "MsgVote", { term: 1 }));
    const ready = testNode.node.ready();
    expect(ready.messages.map((m) => m.type)).toEqual(["MsgApp", "MsgApp"]);
    expect(ready.persistedMessages.map((m) => m.type)).toEqual(["MsgVoteResp"]);
  });

  test("a new commit index alone needs no sync", () => {
    const testNode = new TestNode(3, { log: [1], hardState: hardState(1, 0, 0) });
    testNode.node.step(from(2, "MsgHeartbeat", { term: 1, commit: 1 }));
    const ready = testNode.node.ready();
    expect(ready).toMatchObject({ mustSync: false, hardState: { commit: 1 } });
    expect(ready.committedEntries).toHaveLength(1);
  });

  test("a Ready contains committed entries up to the size limit, and the rest follow once those are applied", () => {
    const testNode = new TestNode(
      3,
      { log: [1, 1, 1], hardState: hardState(1, 0, 3) },
      { maxCommittedSizePerReadyBytes: 1 },
    );
    const seen: number[] = [];
    while (testNode.node.hasReady()) {
      const ready = testNode.node.ready();
      seen.push(ready.committedEntries.length);
      testNode.node.step(from(2, "MsgHeartbeat", { term: 1 }));
      testNode.node.advance(ready);
      if (seen.length > 5) break;
    }
    expect(seen.slice(0, 3)).toEqual([1, 1, 1]);
    expect(testNode.node.applied).toBe(3);
  });
});

describe("a restarted node", () => {
  test("returns each unapplied committed entry once", () => {
    const stored = { log: [1, 1, 1], hardState: hardState(1, 0, 3) };
    expect(new TestNode(3, stored).node.ready().committedEntries).toHaveLength(3);
    const rest = new TestNode(3, stored, { applied: index(2) }).node.ready();
    expect(rest.committedEntries.map((entry) => entry.index)).toEqual([3]);
  });

  test("rejects a hard state whose commit index refers to missing entries", () => {
    expect(() => new TestNode(3, { log: [1], hardState: hardState(1, 0, 2) })).toThrow(
      "1 state.commit 2 is out of range [0, 1]",
    );
  });

  test("raises a lost commit index to the applied index, and stores it with the first Ready", () => {
    const stored = { log: [1, 1, 1], hardState: hardState(1, 0, 1) };
    const ready = new TestNode(3, stored, { applied: index(2) }).node.ready();
    expect(ready).toMatchObject({ hardState: hardState(1, 0, 2), committedEntries: [] });
  });

  test.each([
    [3, "is beyond the last entry, 2. Check"],
    [2, "names an entry that is newer than the stored term, 1. Check"],
    [1.5, "must be an integer"],
  ])("rejects the applied index %d, which the storage contradicts", (applied, problem) => {
    const stored = { log: [1, 2], hardState: hardState(1, 0, 1) };
    expect(() => new TestNode(3, stored, { applied: index(applied) })).toThrow(
      `applied(${applied}) is out of range [prevApplied(0), committed(1)]: the option "applied" ${problem}`,
    );
  });

  test("rejoins the group and catches up", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    cluster.member(2).crash();
    cluster.node(1).propose(bytes("x"));
    cluster.settle();
    cluster.member(2).restart();
    cluster.node(1).tick();
    cluster.settle();
    expect(cluster.logOf(2)).toEqual(["1:", "1:x"]);
  });
});

describe("step", () => {
  test("rejects local messages", () => {
    const { node } = new TestNode(3);
    for (const type of ["MsgHup", "MsgBeat", "MsgCheckQuorum", "MsgStorageAppendResp"] as const) {
      expect(node.step(from(2, type))).toBe("stepLocalMessage");
    }
  });

  test("rejects responses from non-members", () => {
    const { node } = new TestNode(3);
    expect(node.step(from(9, "MsgAppResp", { term: 1 }))).toBe("stepPeerNotFound");
    expect(node.term).toBe(0);
  });

  test("drops a proposal with an undecodable membership change", () => {
    const testNode = new TestNode(1);
    testNode.lead();
    const entries = logOfTerms(1).map((entry) => ({ ...entry, type: "EntryConfChange" as const }));
    expect(testNode.node.step(from(1, "MsgProp", { entries }))).toBe("proposalDropped");
  });

  test("throws on an empty proposal", () => {
    const testNode = new TestNode(1);
    testNode.lead();
    expect(() => testNode.node.proposeBatch([])).toThrow("1 stepped empty MsgProp");
  });
});

describe("configuration validation", () => {
  test.each([
    [{ heartbeatTicks: 0 }, "heartbeat tick must be greater than 0"],
    [{ electionTicks: 1 }, "election tick must be greater than heartbeat tick"],
    [{ maxInflightMessages: 0 }, "max inflight messages must be greater than 0"],
    [{ random: () => 10 }, "random(n) must return an integer in [0, n)"],
  ])("rejects %o", (options, text) => {
    expect(() => new TestNode(3, {}, options)).toThrow(text);
  });
});

describe("inspecting a node", () => {
  test("returns entries by reference, stable or not", () => {
    const testNode = new TestNode(1, { log: [1, 1], hardState: hardState(1, 0, 0) });
    testNode.lead();
    const { node } = testNode;
    node.propose(bytes("x"));
    expect([node.firstIndex, node.lastIndex, node.commit, node.applied]).toEqual([1, 4, 3, 3]);
    expect([0, 2, 3, 5].map((i) => node.termAt(index(i)))).toEqual([0, 1, 2, "unavailable"]);
    const entries = node.entries(index(2), index(5));
    expect(entries).toHaveLength(3);
    expect(entries[0]).toBe((node.entries(index(2), index(3)) as readonly unknown[])[0]);
  });

  test("returns the status as plain data", () => {
    const cluster = new Cluster(3);
    cluster.elect(2);
    const status = cluster.node(2).status();
    expect(structuredClone(status)).toEqual(status);
    expect(status).toMatchObject({ id: 2, role: "leader", term: 1, vote: 2, commit: 1, lead: 2 });
    expect(status.progress.map((p) => [p.id, p.match, p.next, p.state])).toEqual([
      [1, 1, 2, "replicate"],
      [2, 1, 2, "replicate"],
      [3, 1, 2, "replicate"],
    ]);
    expect(cluster.node(1).status().progress).toEqual([]);
  });

  test("reports etcd's log events to the trace callback", () => {
    const lines: string[] = [];
    const trace: RaftTrace = {
      event: (e) => lines.push(`${e.node} ${traceLevel(e)} ${describeTrace(e)}`),
    };
    new TestNode(1, { log: [1], hardState: hardState(1, 0, 1) }, { trace }).lead();
    expect(lines).toEqual([
      "1 info 1 switched to configuration voters=(1)",
      "1 info 1 became follower at term 1",
      "1 info newRaft 1 [peers: [1], term: 1, commit: 1, applied: 0, lastindex: 1, lastterm: 1]",
      "1 info 1 is starting a new election at term 1",
      "1 info 1 became candidate at term 2",
      "1 info 1 received MsgVoteResp from 1 at term 2",
      "1 info 1 has received 1 MsgVoteResp votes and 0 vote rejections",
      "1 info 1 became leader at term 2",
    ]);
  });
});
