import { describe, expect, test } from "vitest";
import { index, nodeId, offset, term } from "../../base/ids.ts";
import type { RaftProbe } from "../raft/raftStep.ts";
import type { StorageProbe } from "../raft/storageProbe.ts";
import { EMPTY_METADATA } from "../../metadata/clusterMetadata.ts";
import { KEY, sentBatch, StubCluster } from "../testing/stubCluster.ts";
import type { StubBroker, StubPartition, StubRecord } from "../testing/stubCluster.ts";

const SEVEN: StubRecord = [7, 1];
const EIGHT: StubRecord = [8, 1];
const NINE: StubRecord = [9, 1];

/** Three brokers that hold the committed records 7 and 8. */
function setUp(partition: StubPartition = {}): StubCluster {
  const cluster = new StubCluster();
  cluster.begin(partition, [SEVEN, EIGHT], 2);
  return cluster;
}

/** Makes the broker the leader of a Raft group with an empty log. */
function leadsGroup({ groups }: StubBroker, inTerm: number, isReadable = true): void {
  const raft: RaftProbe = {
    role: "leader",
    term: term(inTerm),
    commit: index(0),
    applied: index(0),
    firstIndex: index(1),
    lastIndex: index(0),
    termAt: () => term(0),
    entries: () => [],
  };
  const storage: StorageProbe = {
    initialState: () => ({ hardState: null }),
    firstIndex: () => index(1),
    lastIndex: () => index(0),
    snapshot: () => ({ metadata: { index: index(0), term: term(0) } }),
  };
  groups.set(KEY, {
    group: 1,
    raft: Object.assign(raft, { id: nodeId(1) }),
    isReadable,
    loop: { storage },
    state: { appliedIndex: index(0) },
  });
}

describe("Acknowledged records are kept", () => {
  test("a broker that has lost its disk may be listed in the ISR, but must not be the leader", () => {
    const cluster = setUp();
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    cluster.rules.ended(cluster.n2.id);
    cluster.n2.holds([], 0);
    cluster.n2.diskLosses = 1;
    expect(cluster.start(cluster.n2)).toBeNull();
    cluster.n2.applies(2, { leader: 2, epoch: 2 });
    cluster.n2.leads();
    expect(cluster.step(cluster.n2)).toContain("n2, its leader in epoch 2, has nothing there.");
  });

  test("a batch that every in-sync replica holds may be acknowledged", () => {
    const cluster = setUp();
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    for (const broker of cluster.all) expect(cluster.step(broker)).toBeNull();
  });

  test("a retried batch may be acknowledged again", () => {
    const cluster = setUp();
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    expect(cluster.acknowledge(cluster.n2, 1, sentBatch(8))).toBeNull();
  });

  test("acknowledging a batch that is not committed at that offset is a violation", () => {
    const cluster = setUp();
    cluster.n1.holds([SEVEN, EIGHT, NINE], 2);
    expect(cluster.step(cluster.n1)).toBeNull();
    expect(cluster.acknowledge(cluster.n1, 2, sentBatch(9))).toBe(
      "n1 acknowledged offset 2 of orders-0, but nothing is committed there.",
    );
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(9))).toBe(
      "n1 acknowledged offset 1 of orders-0, but a different record is committed there.",
    );
  });

  test("a request that has a topic id instead of a name is checked too", () => {
    const cluster = setUp();
    const { topicId } = cluster.n1.metadata.topics.get("orders")!;
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(9), topicId)).toContain("different record");
  });

  test("acknowledging a batch before an in-sync follower has it is a violation", () => {
    const cluster = setUp();
    cluster.n3.holds([SEVEN], 1);
    expect(cluster.step(cluster.n3)).toBeNull();
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBe(
      "n1 acknowledged offset 1 of orders-0, but n3, a member of the ISR, has nothing there.",
    );
  });

  test("a replica may lack the batch only while it is outside the ISR", () => {
    const cluster = setUp({ isr: [1, 2] });
    cluster.n3.holds([SEVEN], 1);
    expect(cluster.step(cluster.n3)).toBeNull();
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    cluster.n1.applies(6, { isr: [1, 2, 3], partitionEpoch: 2 });
    expect(cluster.step(cluster.n1)).toContain("n3, a member of the ISR, has nothing there");
  });

  test("truncating the batch later on an in-sync follower is a violation", () => {
    const cluster = setUp();
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    cluster.n2.holds([SEVEN, EIGHT, NINE], 2);
    expect(cluster.step(cluster.n2)).toBeNull();
    cluster.n2.holds([SEVEN], 1);
    expect(cluster.step(cluster.n2)).toContain("n2, a member of the ISR, has nothing there");
  });

  test("a new leader with a different record at that offset is a violation", () => {
    const cluster = setUp({ isr: [1, 2] });
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    cluster.n2.holds([SEVEN, [9, 2]], 1);
    cluster.n2.applies(6, { isr: [2, 1], epoch: 2 });
    expect(cluster.step(cluster.n2)).toBe(
      "Acknowledged records are kept: n1 acknowledged offset 1 of orders-0, but n2, its leader in " +
        "epoch 2, has a different record there.",
    );
  });

  test("a batch counts as present if its bytes are only on disk", () => {
    const cluster = setUp();
    const { log } = cluster.n2;
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    log.batches = log.batches.map((batch) => ({ ...batch, bytes: null }));
    cluster.rules.ended(cluster.n2.id);
    expect(cluster.start(cluster.n2)).toBeNull();
  });

  test("a crashed replica is checked only once it has restarted", () => {
    const cluster = setUp();
    cluster.rules.ended(cluster.n3.id);
    cluster.n3.holds([SEVEN], 1);
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    expect(cluster.step(cluster.n2)).toBeNull();
    expect(cluster.start(cluster.n3)).toContain("n3, a member of the ISR, has nothing there");
  });

  test("a node whose disk was wiped must not be in the ISR", () => {
    const cluster = setUp();
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    cluster.rules.ended(cluster.n3.id);
    cluster.n1.applies(6, { isr: [1, 2], partitionEpoch: 2 });
    expect(cluster.step(cluster.n1)).toBeNull();
    cluster.n3.replicas.clear();
    cluster.n3.appliedIndex = index(0);
    expect(cluster.start(cluster.n3)).toBeNull();
    cluster.n1.applies(7, { isr: [1, 2, 3], partitionEpoch: 3 });
    expect(cluster.step(cluster.n1)).toContain("n3, a member of the ISR, has nothing there");
  });

  test("stale metadata on a single broker is ignored", () => {
    const cluster = new StubCluster();
    cluster.begin({ isr: [1, 2] }, [SEVEN, EIGHT], 2);
    cluster.n3.holds([], 0);
    cluster.n3.metadata = cluster.n1.metadata;
    cluster.n3.applies(0, { isr: [1, 2, 3], epoch: 0 });
    expect(cluster.step(cluster.n3)).toBeNull();
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    expect(cluster.step(cluster.n2)).toBeNull();
  });

  test("a recreated topic need not contain the deleted topic's records", () => {
    const cluster = setUp();
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    for (const broker of cluster.all) {
      broker.applies(6, { topicId: "f".repeat(32), epoch: 0 });
      broker.log.topicId = "f".repeat(32);
      broker.holds([], 0);
      expect(cluster.step(broker)).toBeNull();
    }
  });

  test("acknowledgments from a broker that knows only the deleted topic are ignored", () => {
    const cluster = setUp();
    const topicId = "f".repeat(32);
    cluster.n1.applies(6, { topicId, epoch: 0 });
    cluster.n1.log.topicId = topicId;
    cluster.n1.holds([[5, 0]], 1);
    expect(cluster.step(cluster.n1)).toBeNull();
    expect(cluster.acknowledge(cluster.n2, 1, sentBatch(8))).toBeNull();
    cluster.rules.ended(cluster.n2.id);
    expect(cluster.start(cluster.n2)).toBeNull();
  });

  test("a deleted topic is not checked", () => {
    const cluster = setUp();
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    cluster.n1.metadata = EMPTY_METADATA;
    cluster.n1.appliedIndex = index(6);
    expect(cluster.step(cluster.n1)).toBeNull();
    cluster.n2.holds([], 0);
    expect(cluster.step(cluster.n2)).toBeNull();
  });

  test("a missing log is a violation as soon as its broker starts", () => {
    const cluster = setUp();
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    cluster.rules.ended(cluster.n3.id);
    cluster.n3.replicas.clear();
    expect(cluster.start(cluster.n3)).toContain("n3, a member of the ISR, has nothing there");
  });

  test("a deposed Raft leader need not have its own batch if a later leader committed it", () => {
    const cluster = new StubCluster();
    cluster.begin({ group: 1, epoch: 2 }, [SEVEN, [8, 2]], 2);
    leadsGroup(cluster.n1, 4);
    cluster.n1.appliedIndex = index(2);
    expect(cluster.step(cluster.n1)).toBeNull();
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    cluster.n2.holds([SEVEN], 1);
    leadsGroup(cluster.n2, 2);
    cluster.n2.appliedIndex = index(2);
    expect(cluster.step(cluster.n2)).toBeNull();
  });

  test("in a Raft group, only the active leader must have the batch", () => {
    const cluster = new StubCluster();
    cluster.begin({ group: 1, epoch: 2 }, [SEVEN, [8, 2]], 2);
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    cluster.n2.holds([SEVEN], 2);
    expect(cluster.step(cluster.n2)).toBeNull();
    // A deposed leader may keep serving for a while.
    leadsGroup(cluster.n2, 1);
    cluster.n2.appliedIndex = index(2);
    expect(cluster.step(cluster.n2)).toBeNull();
    leadsGroup(cluster.n2, 3, false);
    cluster.n2.appliedIndex = index(3);
    expect(cluster.step(cluster.n2)).toBeNull();
    leadsGroup(cluster.n2, 3);
    cluster.n2.appliedIndex = index(4);
    expect(cluster.step(cluster.n2)).toBe(
      "Acknowledged records are kept: n1 acknowledged offset 1 of orders-0, but n2, its leader in " +
        "epoch 3, has nothing there.",
    );
  });
});

describe("record loss", () => {
  /** n1 has committed two records. n2 has only the first one and is elected leader. */
  function elect(unclean: boolean): StubCluster {
    const cluster = new StubCluster();
    cluster.begin({ isr: [1], unclean }, [SEVEN, EIGHT], 2);
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    cluster.n2.holds([SEVEN], 1);
    expect(cluster.step(cluster.n2)).toBeNull();
    cluster.n2.applies(2, { isr: [2], epoch: 2, unclean });
    cluster.n2.leads();
    return cluster;
  }

  test("records lost in an unclean election are counted and violate no invariant", () => {
    const cluster = elect(true);
    expect(cluster.step(cluster.n2)).toBeNull();
    expect(cluster.rules.losses).toEqual([
      { topic: "orders", partition: 0, leaderEpoch: 2, fromOffset: 1, records: 1 },
    ]);
    cluster.n2.holds([SEVEN, [9, 2]], 2);
    expect(cluster.step(cluster.n2)).toBeNull();
    cluster.n1.holds([SEVEN, [9, 2]], 2);
    expect(cluster.step(cluster.n1)).toBeNull();
    expect(cluster.acknowledge(cluster.n2, 1, sentBatch(9))).toBeNull();
    expect(cluster.rules.losses).toHaveLength(1);
  });

  test("an unclean election waives three invariants for its partition, once", () => {
    const cluster = elect(true);
    expect(cluster.rules.waivers).toEqual([]);
    expect(cluster.step(cluster.n2)).toBeNull();
    cluster.n2.applies(3, { isr: [2], epoch: 3, unclean: false });
    cluster.step(cluster.n2);
    expect(cluster.rules.waivers).toEqual([
      { rule: "Replicas agree below the high watermark", partition: "orders-0" },
      { rule: "The high watermark never goes back", partition: "orders-0" },
      { rule: "Acknowledged records are kept", partition: "orders-0" },
    ]);
  });

  test("records that a deposed leader acknowledges are counted as lost", () => {
    const cluster = elect(true);
    expect(cluster.step(cluster.n2)).toBeNull();
    cluster.n1.holds([SEVEN, EIGHT, NINE], 3);
    expect(cluster.step(cluster.n1)).toBeNull();
    expect(cluster.acknowledge(cluster.n1, 2, sentBatch(9))).toBeNull();
    expect(cluster.rules.losses).toEqual([
      { topic: "orders", partition: 0, leaderEpoch: 2, fromOffset: 1, records: 2 },
    ]);
  });

  test("an unclean election loses nothing if the new leader has the whole log", () => {
    const cluster = elect(true);
    cluster.n2.holds([SEVEN, EIGHT], 1);
    expect(cluster.step(cluster.n2)).toBeNull();
    expect(cluster.rules.losses).toEqual([]);
  });

  test("a second unclean election counts only records committed after the first", () => {
    const cluster = elect(true);
    expect(cluster.step(cluster.n2)).toBeNull();
    cluster.n2.holds([SEVEN, [9, 2], [10, 2]], 3);
    expect(cluster.step(cluster.n2)).toBeNull();
    cluster.n3.holds([SEVEN, [9, 2]], 1);
    cluster.n3.applies(3, { isr: [3], epoch: 3, unclean: true });
    cluster.n3.leads();
    expect(cluster.step(cluster.n3)).toBeNull();
    expect(cluster.rules.losses.at(-1)).toMatchObject({
      leaderEpoch: 3,
      fromOffset: 2,
      records: 1,
    });
  });

  test("records committed after an unclean election must be kept", () => {
    const cluster = elect(true);
    cluster.n2.holds([SEVEN, [9, 2]], 2);
    expect(cluster.step(cluster.n2)).toBeNull();
    expect(cluster.rules.losses).toHaveLength(1);
    cluster.n3.log.highWatermark = offset(1);
    cluster.n3.applies(3, { isr: [3], leader: 3, epoch: 3, unclean: true });
    cluster.n3.leads();
    expect(cluster.step(cluster.n3)).toBeNull();
    expect(cluster.rules.losses.at(-1)).toMatchObject({ leaderEpoch: 3, fromOffset: 1 });
    cluster.n3.log.highWatermark = offset(2);
    expect(cluster.step(cluster.n3)).toBeNull();
    const grown = { isr: [3, 2], leader: 3, epoch: 3, partitionEpoch: 4, unclean: true };
    cluster.n3.applies(4, grown);
    expect(cluster.step(cluster.n3)).toBeNull();
    cluster.n2.applies(5, { isr: [3, 2], leader: 2, epoch: 4, unclean: true });
    cluster.n2.leads();
    expect(cluster.step(cluster.n2)).toContain("Offset 1 of orders-0 was committed");
  });

  test("several elections observed in a single step are treated as unclean", () => {
    const cluster = new StubCluster();
    cluster.begin({ isr: [1], unclean: true }, [SEVEN, EIGHT], 2);
    cluster.n1.holds([SEVEN], 1);
    cluster.n1.applies(2, { isr: [1], epoch: 3, unclean: true });
    cluster.n1.leads();
    expect(cluster.step(cluster.n1)).toBeNull();
    expect(cluster.rules.losses).toMatchObject([{ leaderEpoch: 3, fromOffset: 1, records: 1 }]);
  });

  test("lost records are a violation if unclean elections are disabled", () => {
    const cluster = elect(false);
    expect(cluster.step(cluster.n2)).toContain("Acknowledged records are kept");
    expect(cluster.rules.losses).toEqual([]);
  });

  test("a clean election must lose nothing, even if unclean elections are enabled", () => {
    const cluster = new StubCluster();
    cluster.begin({ isr: [1, 2], unclean: true }, [SEVEN, EIGHT], 2);
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    cluster.n2.applies(2, { isr: [2], epoch: 2, unclean: true });
    cluster.n2.leads();
    cluster.n2.log.highWatermark = offset(1);
    cluster.n2.log.batches.pop();
    expect(cluster.step(cluster.n2)).toContain("Acknowledged records are kept");
  });
});

describe("deleted records", () => {
  /** n1 and n2 have all acknowledged records, and n3 lacks the first one. */
  function withDeletion(logStartOffset: number): StubCluster {
    const cluster = setUp();
    expect(cluster.acknowledge(cluster.n1, 1, sentBatch(8))).toBeNull();
    const partitions = [{ topic: "orders", partition: 0, offset: logStartOffset }];
    cluster.rules.serving(cluster.n1.id, { api: "deleteRecords", partitions, timeoutMs: 1 }, true);
    for (const broker of cluster.all) {
      broker.applies(2, { partitionEpoch: 2, logStartOffset });
      expect(cluster.step(broker)).toBeNull();
    }
    const { log } = cluster.n3;
    log.batches = log.batches.slice(1);
    return cluster;
  }

  test("may be missing below the log start offset", () => {
    const cluster = withDeletion(1);
    expect(cluster.step(cluster.n3)).toBeNull();
    cluster.rules.ended(cluster.n3.id);
    expect(cluster.start(cluster.n3)).toBeNull();
    cluster.n3.log.batches = [];
    expect(cluster.step(cluster.n3)).toContain("n3, a member of the ISR, has nothing there");
  });

  test("must not be missing at or after the log start offset", () => {
    const cluster = withDeletion(0);
    expect(cluster.step(cluster.n3)).toContain("n3, a member of the ISR, has");
  });
});
