import { describe, expect, test } from "vitest";
import { index, nodeId, term } from "../../base/ids.ts";
import { metadataHash } from "../../metadata/index.ts";
import { message } from "../../raft/message.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { Broker } from "../index.ts";
import { adminResult, produceResult, TestCluster, topicRequest } from "../testing/testCluster.ts";
import type { TestRequest } from "../testing/testCluster.ts";

function createCluster(nodeCount = 3, config = {}): TestCluster {
  const cluster = new TestCluster(nodeCount, config);
  cluster.boot();
  cluster.createTopic("orders", 3, 3, 2);
  return cluster;
}

/** A follower in the metadata log that leads no partition. */
function bystander(cluster: TestCluster): number {
  const leaders = [...cluster.controller.metadata.partitions.values()].map(({ leader }) => leader);
  const free = cluster.alive.find(
    ({ id }) => id !== cluster.controller.id && !leaders.includes(id),
  );
  return (free ?? cluster.alive.find(({ id }) => id !== cluster.controller.id)!).id;
}

/** The result of a removal. */
function removalResult(pending: TestRequest) {
  const { errorCode, errorMessage, controllerId, result } = adminResult(pending);
  const generation = result?.facts.find(({ name }) => name === "generation")?.value;
  return { errorCode, errorMessage, controllerId, generation: Number(generation ?? 0) };
}

function stateOf({ metadata }: Broker, id: number): string {
  const known = metadata.nodes.get(nodeId(id));
  return known === undefined ? "unknown" : `${known.state} ${known.generation}`;
}

/** Whether the node is a member with this disk generation, a voter, and in every ISR. */
function isWhole(cluster: TestCluster, id: number, generation: number): boolean {
  return cluster.alive.every((broker) => {
    if (stateOf(broker, id) !== `member ${generation}`) return false;
    if (!broker.raft!.status().confState.voters.includes(nodeId(id))) return false;
    const partitions = [...broker.metadata.partitions.values()];
    return partitions.every(({ isr, replicas }) => isr.length === replicas.length);
  });
}

/** Removes a node through the admin API and returns the generation of its next disk. */
function removeAndWipe(cluster: TestCluster, id: number): number {
  const pending = cluster.removeNode(id);
  cluster.runUntil(() => pending.response !== null);
  const { errorCode, errorMessage, generation } = removalResult(pending);
  expect([errorCode, errorMessage]).toEqual([ErrorCode.NONE, null]);
  const { voters } = cluster.controller.raft!.status().confState;
  expect(voters).not.toContain(id);
  cluster.wipe(id, generation);
  return generation;
}

function repair(cluster: TestCluster, id: number): void {
  const generation = removeAndWipe(cluster, id);
  cluster.restart(id);
  cluster.runUntil(() => isWhole(cluster, id, generation), 30_000_000);
}

/** Expects all brokers to be running with the same metadata and records. */
function expectEqual(cluster: TestCluster): void {
  cluster.run(1_000_000);
  const [first, ...rest] = cluster.alive;
  for (const broker of cluster.alive) expect(broker.stopped).toBe(null);
  const logs = (broker: Broker): unknown =>
    new Map([...broker.replicas].map(([key, { batches }]) => [key, batches.map(bytesOf)]));
  for (const broker of rest) {
    expect(metadataHash(broker.metadata)).toBe(metadataHash(first!.metadata));
    if (cluster.alive.length === 3) expect(logs(broker)).toEqual(logs(first!));
  }
}

function produceToAll(cluster: TestCluster, value: string): void {
  for (const partition of [0, 1, 2]) {
    const { leader } = cluster.controller.metadata.partitions.get(`orders-${partition}`)!;
    const pending = cluster.produce(leader, "orders", partition, value, -1);
    cluster.runUntil(() => pending.response !== null);
    expect(produceResult(pending).errorCode).toBe(ErrorCode.NONE);
  }
}

describe("a node with a corrupt disk", () => {
  test("stops serving, is replaced, and recovers all records", () => {
    const cluster = createCluster();
    produceToAll(cluster, "before");
    const id = bystander(cluster);
    cluster.damage(id);
    const stopped = cluster.restart(id);
    expect(stopped.stopped).toContain("does not serve or vote until it is repaired");
    expect(stopped.damage!.wal).toMatchObject({ outcome: "damaged", segment: 1 });
    cluster.run(4_000_000);
    produceToAll(cluster, "meanwhile");
    repair(cluster, id);
    expect(cluster.broker(id).generation).toBe(1);
    produceToAll(cluster, "after");
    expectEqual(cluster);
    expect(cluster.broker(id).replicas.get("orders-0")!.logEndOffset).toBe(3);
  });

  test("is replaced after other nodes have taken over all of its partitions", () => {
    const cluster = createCluster();
    produceToAll(cluster, "before");
    const old = cluster.controller.id;
    cluster.damage(old);
    cluster.runUntil(() => cluster.alive.some(({ raft }) => raft!.role === "leader"));
    repair(cluster, old);
    produceToAll(cluster, "after");
    expectEqual(cluster);
  });

  test("is replaced a second time, with the next disk generation", () => {
    const cluster = createCluster();
    const id = bystander(cluster);
    for (const generation of [1, 2]) {
      produceToAll(cluster, `before ${generation}`);
      cluster.damage(id);
      repair(cluster, id);
      expect(cluster.broker(id).generation).toBe(generation);
      cluster.restart(id);
      expect(cluster.broker(id).generation).toBe(generation);
      cluster.runUntil(() => isWhole(cluster, id, generation));
    }
    expectEqual(cluster);
  });

  test("is replaced by a controller whose own disk was replaced earlier", () => {
    const cluster = createCluster();
    const first = bystander(cluster);
    cluster.damage(first);
    repair(cluster, first);
    // Prevents other nodes from campaigning.
    cluster.fateOf = (from, _, sent) =>
      sent.kind === "raft" && sent.message.type === "MsgPreVote" && from !== first
        ? "lost"
        : "arrives";
    const second = cluster.controller.id;
    cluster.damage(second);
    cluster.runUntil(() => cluster.alive.some(({ raft }) => raft!.role === "leader"));
    expect(cluster.controller.id).toBe(first);
    repair(cluster, second);
    expect(cluster.broker(second).generation).toBe(1);
    expect(cluster.controller.id).toBe(first);
    expectEqual(cluster);
  });

  test("is replaced even if its new disk is lost while it joins", () => {
    const cluster = createCluster();
    const id = bystander(cluster);
    cluster.damage(id);
    removeAndWipe(cluster, id);
    cluster.restart(id);
    cluster.runUntil(() => stateOf(cluster.controller, id) === "joining 1");
    cluster.kill(id);
    repair(cluster, id);
    expect(cluster.broker(id).generation).toBe(2);
    expectEqual(cluster);
  });

  test("delays the replica assignment of topics that need it until it has rejoined", () => {
    const cluster = createCluster();
    const id = bystander(cluster);
    cluster.damage(id);
    cluster.run(4_000_000);
    const { controller } = cluster;
    // Both entries are in the log before either is applied.
    cluster.request(controller.id, { ...topicRequest("wide", 2, 3), timeoutMs: 60_000 });
    removeAndWipe(cluster, id);
    cluster.run(1_000_000);
    expect(controller.stopped).toBe(null);
    expect(controller.metadata.topics.has("wide")).toBe(true);
    expect(controller.metadata.partitions.has("wide-0")).toBe(false);
    cluster.restart(id);
    cluster.runUntil(() => isWhole(cluster, id, 1), 30_000_000);
    cluster.runUntil(() => controller.metadata.partitions.has("wide-1"));
    expectEqual(cluster);
  });

  test("is removed only once, even if the removal is requested several times", () => {
    const cluster = createCluster();
    const id = bystander(cluster);
    cluster.damage(id);
    const both = [cluster.removeNode(id), cluster.removeNode(id)];
    cluster.runUntil(() => both.every(({ response }) => response !== null));
    const later = cluster.removeNode(id);
    cluster.run(1_000);
    for (const pending of [...both, later]) {
      expect(removalResult(pending)).toMatchObject({ errorCode: ErrorCode.NONE, generation: 1 });
    }
    expect(stateOf(cluster.controller, id)).toBe("removed 1");
    const removals = cluster.events.filter(({ node, event }) => {
      const isHere = node === cluster.controller.id && event.kind === "commandApplied";
      return isHere && event.command.kind === "removeNode";
    });
    expect(removals).toHaveLength(1);
  });
});

describe("a removal is rejected", () => {
  test("while the node is alive, even if it leads no partitions", () => {
    const cluster = new TestCluster(3);
    cluster.boot();
    cluster.createTopic("orders", 1, 3, 2);
    const id = bystander(cluster);
    expect(cluster.controller.metadata.partitions.get("orders-0")!.leader).not.toBe(id);
    const pending = cluster.removeNode(id, cluster.controller.id, 1_000);
    cluster.run(900_000);
    expect(pending.response).toBe(null);
    cluster.run(200_000);
    expect(removalResult(pending)).toMatchObject({
      errorCode: ErrorCode.REQUEST_TIMED_OUT,
      errorMessage: `Node ${id} is still running. Stop it first.`,
      generation: 0,
    });
    expect(stateOf(cluster.controller, id)).toBe("member 0");
  });

  test("for the controller itself", () => {
    const cluster = createCluster();
    const pending = cluster.removeNode(cluster.controller.id, cluster.controller.id, 1_000);
    cluster.run(1_100_000);
    expect(removalResult(pending).errorMessage).toContain("is still running");
  });

  test("while the node is the only in-sync replica of a partition", () => {
    const cluster = createCluster();
    const soleReplica = [1, 2, 3].find((id) => id !== cluster.controller.id)!;
    cluster.createTopic("lonely", 3, 1, 1);
    const key = [...cluster.controller.metadata.partitions].find(
      ([name, { leader }]) => name.startsWith("lonely") && leader === soleReplica,
    )![0];
    cluster.damage(soleReplica);
    const pending = cluster.removeNode(soleReplica);
    cluster.runUntil(() => pending.response !== null);
    expect(removalResult(pending)).toMatchObject({
      errorCode: ErrorCode.REQUEST_TIMED_OUT,
      errorMessage: `Node ${soleReplica} has the only in-sync copy of ${key}, so removing it would lose records. Restore that disk, or delete the topic with "delete-topic lonely".`,
    });
    expect(stateOf(cluster.controller, soleReplica)).toBe("member 0");
  });

  test("for an unknown node, or by a broker that is not the controller", () => {
    const cluster = createCluster();
    const unknown = cluster.removeNode(9);
    cluster.run(1_000);
    expect(removalResult(unknown)).toMatchObject({
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: "Node 9 does not exist.",
    });
    const elsewhere = cluster.removeNode(bystander(cluster), bystander(cluster));
    cluster.run(1_000);
    expect(removalResult(elsewhere)).toMatchObject({
      errorCode: ErrorCode.NOT_CONTROLLER,
      controllerId: cluster.controller.id,
    });
  });
});

describe("a new controller continues the replacement of a node", () => {
  const isVoter = (broker: Broker, id: number): boolean =>
    broker.raft!.status().confState.voters.includes(nodeId(id));
  const isLearner = (broker: Broker, id: number): boolean =>
    broker.raft!.status().confState.learners.includes(nodeId(id));
  const steps: readonly [string, (broker: Broker, id: number) => boolean][] = [
    ["removed", (broker, id) => stateOf(broker, id) === "removed 1"],
    ["no longer a voter", (broker, id) => !isVoter(broker, id)],
    ["admitted", (broker, id) => stateOf(broker, id) === "joining 1"],
    ["a learner", (broker, id) => isLearner(broker, id)],
    ["a voter again", (broker, id) => isVoter(broker, id) && stateOf(broker, id) === "joining 1"],
    ["a member again", (broker, id) => stateOf(broker, id) === "member 1"],
  ];

  test.each(steps)("if the old controller dies as soon as the node is %s", (_, isReached) => {
    const cluster = createCluster(5);
    produceToAll(cluster, "before");
    const { leader } = cluster.controller.metadata.partitions.get("orders-0")!;
    const id = leader === cluster.controller.id ? bystander(cluster) : leader;
    cluster.damage(id);
    cluster.runUntil(() => cluster.controller.metadata.partitions.get("orders-0")!.leader !== id);
    const old = cluster.controller.id;
    let pending = cluster.removeNode(id);
    let isDead = false;
    let isWiped = false;
    cluster.runUntil(() => {
      if (!isDead && isReached(cluster.broker(old), id)) {
        cluster.kill(old);
        isDead = true;
      }
      const hasController = cluster.alive.some(({ raft }) => raft!.role === "leader");
      if (isWiped || !hasController)
        return isWiped && isDead && stateOf(cluster.alive[0]!, id) === "member 1";
      if (pending.response === null && isDead) pending = cluster.removeNode(id);
      if (pending.response === null) return false;
      const { errorCode, generation } = removalResult(pending);
      if (errorCode !== ErrorCode.NONE) {
        pending = cluster.removeNode(id);
        return false;
      }
      expect(generation).toBe(1);
      cluster.wipe(id, generation);
      cluster.restart(id);
      isWiped = true;
      return false;
    }, 60_000_000);
    cluster.restart(old);
    cluster.runUntil(() => isWhole(cluster, id, 1), 30_000_000);
    produceToAll(cluster, "after");
    expectEqual(cluster);
  });
});

describe("a node that asks to join", () => {
  function requestJoin(cluster: TestCluster, id: number, generation: number): void {
    const request = { api: "join", node: nodeId(id), address: "n:1", generation } as const;
    const sent = { kind: "request", correlationId: 1, request, generation: 9 } as const;
    cluster.step(cluster.controller.id, { kind: "peerMessage", from: nodeId(id), message: sent });
  }

  test("is not admitted until its old disk has been removed from the voters", () => {
    const cluster = createCluster();
    const id = bystander(cluster);
    cluster.damage(id);
    cluster.removeNode(id);
    cluster.runUntil(() => stateOf(cluster.controller, id) === "removed 1");
    const { controller } = cluster;
    const isVoter = (): boolean => controller.raft!.status().confState.voters.includes(nodeId(id));
    expect(isVoter()).toBe(true);
    requestJoin(cluster, id, 1);
    cluster.runUntil(() => !isVoter());
    expect(stateOf(controller, id)).toBe("removed 1");
    cluster.run(500_000);
    expect(stateOf(controller, id)).toBe("removed 1");
    requestJoin(cluster, id, 1);
    cluster.runUntil(() => stateOf(controller, id) === "joining 1");
  });

  test("is not admitted with an unexpected disk generation", () => {
    const cluster = createCluster();
    const id = bystander(cluster);
    cluster.damage(id);
    removeAndWipe(cluster, id);
    cluster.events.length = 0;
    requestJoin(cluster, id, 0);
    requestJoin(cluster, id, 2);
    cluster.run(1_000_000);
    expect(cluster.events.filter(({ event }) => event.kind === "entryProposed")).toEqual([]);
    expect(stateOf(cluster.controller, id)).toBe("removed 1");
  });
});

describe("a late message", () => {
  test("from the old disk is dropped, whenever it arrives", () => {
    for (const stage of ["removed", "joining", "member"]) {
      const cluster = createCluster();
      produceToAll(cluster, "before");
      const id = bystander(cluster);
      cluster.fateOf = (from) => (from === id ? "held" : "arrives");
      // The old disk's acknowledgments and vote requests are still in flight.
      cluster.step(id, { kind: "timeOut" });
      for (const partition of [0, 1, 2]) {
        const { leader } = cluster.controller.metadata.partitions.get(`orders-${partition}`)!;
        if (leader !== id) cluster.produce(leader, "orders", partition, "held", -1);
      }
      cluster.run(1_000_000);
      cluster.damage(id);
      cluster.fateOf = () => "arrives";
      removeAndWipe(cluster, id);
      const others = cluster.alive;
      if (stage !== "removed") {
        cluster.restart(id);
        cluster.runUntil(() => stateOf(cluster.controller, id) === `${stage} 1`);
      }
      const facts = (): string[] =>
        others.map(({ raft, metadata, led }) =>
          JSON.stringify([
            raft!.term,
            raft!.role,
            metadataHash(metadata),
            raft!.status().progress.map(({ match, recentActive }) => [match, recentActive]),
            [...led.values()].map(({ log, followers }) => [log.highWatermark, [...followers]]),
          ]),
        );
      const before = facts();
      cluster.deliverHeld();
      cluster.run(0);
      expect(facts()).toEqual(before);
      if (stage === "removed") cluster.restart(id);
      cluster.runUntil(() => isWhole(cluster, id, 1), 30_000_000);
      expectEqual(cluster);
    }
  });

  test("to the old disk is not handled by the new one", () => {
    for (const stage of ["empty", "joining", "member"]) {
      const cluster = createCluster();
      produceToAll(cluster, "before");
      const id = bystander(cluster);
      cluster.fateOf = (_, to) => (to === id ? "held" : "arrives");
      for (const partition of [0, 1, 2]) {
        const { leader } = cluster.controller.metadata.partitions.get(`orders-${partition}`)!;
        if (leader !== id) cluster.produce(leader, "orders", partition, "held", 1);
      }
      cluster.run(1_000_000);
      cluster.damage(id);
      cluster.fateOf = () => "arrives";
      removeAndWipe(cluster, id);
      const broker = cluster.restart(id);
      if (stage !== "empty") {
        cluster.runUntil(() => stateOf(cluster.controller, id) === `${stage} 1`);
      }
      const before = [broker.storage!.lastIndex(), broker.raft!.term, broker.raft!.lead];
      cluster.deliverHeld();
      cluster.run(0);
      expect(broker.stopped).toBe(null);
      expect([broker.storage!.lastIndex(), broker.raft!.term, broker.raft!.lead]).toEqual(before);
      cluster.runUntil(() => isWhole(cluster, id, 1), 30_000_000);
      expectEqual(cluster);
    }
  });
});

describe("a node with an empty disk", () => {
  test("neither votes nor campaigns until its log has caught up to its disk generation", () => {
    const cluster = createCluster();
    const id = bystander(cluster);
    cluster.damage(id);
    const controller = cluster.controller.id;
    removeAndWipe(cluster, id);
    const sentTypes: string[] = [];
    cluster.fateOf = (from, to, sent) => {
      if (from === id && sent.kind === "raft") sentTypes.push(sent.message.type);
      // The node does not learn that its old disk was removed.
      return to === id || from === id ? "lost" : "arrives";
    };
    const broker = cluster.restart(id);
    cluster.run(5_000_000);
    cluster.step(id, { kind: "timeOut" });
    for (const type of ["MsgPreVote", "MsgVote", "MsgTimeoutNow"] as const) {
      // A vote request from a candidate with a longer log.
      const position = { index: index(1_000), logTerm: term(1_000), term: term(1_000) };
      const asking = { ...message(type, nodeId(id)), from: nodeId(controller), ...position };
      cluster.step(id, {
        kind: "peerMessage",
        from: nodeId(controller),
        message: { kind: "raft", group: 0, message: asking, generation: 0, toGeneration: 1 },
      });
    }
    cluster.run(5_000_000);
    expect(sentTypes).toEqual([]);
    expect(broker.raft!.role).toBe("follower");
    expect(cluster.events.filter(({ event }) => event.kind === "joinAsked").length).toBeGreaterThan(
      5,
    );
    cluster.fateOf = () => "arrives";
    cluster.runUntil(() => isWhole(cluster, id, 1), 30_000_000);
  });

  test("can recover from a crash at any point during the join", () => {
    let isDone = false;
    let crashes = 0;
    for (let at = 0; !isDone; at += 3) {
      const cluster = createCluster(3, { snapshotEntries: 8, snapshotTrailingEntries: 2 });
      const id = bystander(cluster);
      cluster.damage(id);
      removeAndWipe(cluster, id);
      let count = 0;
      let mustCrash = false;
      cluster.onOutput = (node, output) => {
        if (node === id && output.kind === "disk" && count++ === at) mustCrash = true;
      };
      cluster.restart(id);
      cluster.runUntil(() => {
        if (mustCrash) {
          cluster.kill(id, at % 2 === 0 ? 0 : 7);
          cluster.restart(id);
          mustCrash = false;
          crashes++;
        }
        return isWhole(cluster, id, 1);
      }, 30_000_000);
      expectEqual(cluster);
      isDone = count <= at;
    }
    expect(crashes).toBeGreaterThan(5);
  });

  test("gets a snapshot that includes it as a member", () => {
    const cluster = createCluster(3, { snapshotTrailingEntries: 0 });
    const id = bystander(cluster);
    cluster.damage(id);
    removeAndWipe(cluster, id);
    const { controller } = cluster;
    cluster.step(controller.id, { kind: "takeSnapshot" });
    cluster.run(100_000);
    const early = controller.lastSnapshot!.index;
    expect(controller.storage!.firstIndex()).toBe(early + 1);
    cluster.restart(id);
    cluster.runUntil(() => isWhole(cluster, id, 1), 30_000_000);
    const sent = cluster.events.flatMap(({ event }) =>
      event.kind === "snapshotSent" ? [event] : [],
    );
    expect(sent.map(({ to }) => to)).toEqual([id]);
    expect(sent[0]!.index).toBeGreaterThan(early);
    const taken = cluster.events.filter(({ node, event }) => {
      return node === controller.id && event.kind === "snapshotTaken";
    });
    expect(taken).toHaveLength(2);
    expectEqual(cluster);
  });
});

function bytesOf({ bytes }: { readonly bytes: Uint8Array | null }): number[] {
  return [...(bytes ?? [])];
}

test("a node can be removed while another node is the only in-sync replica of its partitions", () => {
  const cluster = createCluster();
  cluster.createTopic("pairs", 3, 2, 1);
  const id = bystander(cluster);
  cluster.damage(id);
  expect(removeAndWipe(cluster, id)).toBe(1);
});
