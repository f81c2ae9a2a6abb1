import { describe, expect, test } from "vitest";
import { InvariantError } from "../base/assert.ts";
import { nodeId } from "../base/ids.ts";
import { entrySizeBytes } from "./log/entrySize.ts";
import { bytes, Cluster } from "./testing/cluster.ts";
import { write } from "./testing/disk.ts";
import { from, logOfTerms, TestNode } from "./testing/testNode.ts";

describe("the election timeout", () => {
  test.each([
    [{}, 10, 19],
    [{ maxElectionTicks: 11 }, 10, 10],
    [{ maxElectionTicks: 40 }, 10, 39],
  ])("with %j is drawn from %d to %d ticks", (options, shortest, longest) => {
    const timeouts = [0, 1].map((end) => {
      const random = (n: number): number => end * (n - 1);
      return new TestNode(3, {}, { ...options, random }).node.status()
        .randomizedElectionTimeoutTicks;
    });
    expect(timeouts).toEqual([shortest, longest]);
  });

  test("must have an upper bound above electionTicks", () => {
    expect(() => new TestNode(3, {}, { maxElectionTicks: 10 })).toThrow(
      "max election tick must be greater than election tick",
    );
  });
});

describe("options that may change at run time", () => {
  test("checkQuorum: an isolated leader steps down only after the option is enabled", () => {
    const testNode = new TestNode(3, {}, { checkQuorum: true });
    testNode.lead();
    testNode.node.setCheckQuorum(false);
    for (let i = 0; i < 30; i++) testNode.node.tick();
    expect(testNode.node.role).toBe("leader");
    testNode.node.setCheckQuorum(true);
    for (let i = 0; i < 30; i++) testNode.node.tick();
    expect(testNode.node.role).not.toBe("leader");
  });

  test("groupCommit: is consistent only once two groups have all committed entries", () => {
    const testNode = new TestNode(3);
    const { node } = testNode;
    const acknowledge = (id: number, at: number): void => {
      node.step(from(id, "MsgAppResp", { term: node.status().term, index: at }));
      testNode.work();
    };
    testNode.lead();
    node.propose(bytes("a"));
    testNode.work();
    acknowledge(2, 2);
    acknowledge(3, 1);
    node.assignCommitGroups([1, 1, 2].map((group, at) => [nodeId(at + 1), group]));
    node.enableGroupCommit(true);
    expect(node.checkGroupCommitConsistent()).toBe(false);
    acknowledge(3, 2);
    expect(node.checkGroupCommitConsistent()).toBe(true);
  });

  test("checkQuorum cannot be disabled with lease-based reads", () => {
    const { node } = new TestNode(3, {}, { checkQuorum: true, readOnly: "leaseBased" });
    expect(() => node.setCheckQuorum(false)).toThrow(InvariantError);
    node.setCheckQuorum(true);
  });

  test("batchAppend: separate proposals are sent in one message", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    const appends = (): number => {
      const leader = cluster.node(1);
      for (const command of ["a", "b", "c"]) leader.propose(bytes(command));
      cluster.member(1).workAll();
      const sent = cluster.inFlight.filter((m) => m.type === "MsgApp" && m.to === 2).length;
      cluster.settle();
      return sent;
    };
    expect(appends()).toBe(3);
    cluster.node(1).setBatchAppend(true);
    expect(appends()).toBe(1);
  });

  test("skipBroadcastCommit: followers learn the commit index from the next heartbeat", () => {
    const cluster = new Cluster(3);
    cluster.elect(1);
    cluster.node(1).setSkipBroadcastCommit(true);
    cluster.node(1).propose(bytes("a"));
    cluster.settle();
    const { commit } = cluster.node(1);
    expect(cluster.node(2).commit).toBe(commit - 1);
    cluster.node(1).ping();
    cluster.settle();
    expect(cluster.node(2).commit).toBe(commit);
  });

  test("maxCommittedSizePerReadyBytes limits the total size of the entries being applied", () => {
    const testNode = new TestNode(3, {}, { maxCommittedSizePerReadyBytes: 1 });
    const { node } = testNode;
    const entries = [1, 2, 3, 4].map((i) => ({
      term: 1,
      index: i,
      type: "EntryNormal" as const,
      data: bytes("x"),
    }));
    node.step(from(2, "MsgApp", { term: 1, entries: entries as never, commit: 4 }));
    const handedOut: number[] = [];
    const workOnce = (): void => {
      const ready = node.ready();
      handedOut.push(ready.committedEntries.length);
      testNode.storage.append(ready.entries);
      if (ready.hardState !== null) testNode.storage.setHardState(ready.hardState);
      node.advance(ready);
    };
    workOnce();
    node.setMaxCommittedSizePerReadyBytes(2 * entrySizeBytes(entries[0] as never));
    workOnce();
    node.setMaxCommittedSizePerReadyBytes(1);
    workOnce();
    expect(handedOut).toEqual([1, 2, 1]);
    expect(() => node.setMaxCommittedSizePerReadyBytes(0)).toThrow(InvariantError);
  });

  test("maxCommittedSizePerReadyBytes: a higher limit releases waiting entries", () => {
    const options = { storageWrites: "pipelined", maxCommittedSizePerReadyBytes: 1 } as const;
    const { node, storage } = new TestNode(3, {}, options);
    node.step(from(2, "MsgApp", { term: 1, entries: logOfTerms(1, 1), commit: 2 }));
    const ready = node.ready();
    write(storage, ready);
    const light = node.advanceAppend(ready);
    expect(light.committedEntries.map((entry) => entry.index)).toEqual([1]);
    expect(node.hasReady()).toBe(false);
    node.setMaxCommittedSizePerReadyBytes(1 << 20);
    expect(node.ready().committedEntries.map((entry) => entry.index)).toEqual([2]);
  });
});
