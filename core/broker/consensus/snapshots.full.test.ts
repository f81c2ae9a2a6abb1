import { describe, expect, test, vi } from "vitest";
import { metadataHash } from "../../metadata/index.ts";
import { findSnapshots, recoverWal } from "../../wal/index.ts";
import type { WalRecord } from "../../wal/index.ts";
import type { Broker, BrokerConfig } from "../index.ts";
import { METADATA_GROUP } from "../storage/walStorage.ts";
import { TestCluster, topicRequest } from "../testing/testCluster.ts";

/** A single-node cluster, or a standalone node without Raft. */
function singleNode(config: Partial<BrokerConfig>, isStandalone = false): TestCluster {
  const cluster = new TestCluster(1, isStandalone ? { ...config, peers: [] } : config);
  cluster.boot();
  cluster.run(1_000);
  return cluster;
}

/** Creates a topic, which appends one entry plus one per partition. */
function requestTopic(cluster: TestCluster, topic: string, partitionCount: number): void {
  const request = topicRequest(topic, partitionCount, 1);
  cluster.request(cluster.alive[0]!.id, { ...request, timeoutMs: 60_000 });
}

function create(cluster: TestCluster, topic: string, partitionCount: number): void {
  requestTopic(cluster, topic, partitionCount);
  cluster.run(100_000);
}

function taken(cluster: TestCluster, node = 1): number[] {
  return cluster.events.flatMap(({ node: of, event }) =>
    of === node && event.kind === "snapshotTaken" ? [event.index] : [],
  );
}

function recordsOf(cluster: TestCluster, node = 1): WalRecord[] {
  const records: WalRecord[] = [];
  const { id } = cluster.broker(node);
  recoverWal(cluster.disk(node).durableImage(), { node: id }, ({ record }) => records.push(record));
  return records;
}

describe.each([
  ["a single-node cluster", false],
  ["a standalone node", true],
])("snapshots of %s", (_, isStandalone) => {
  test("are taken once, when the number of applied entries reaches the interval", () => {
    const cluster = singleNode({ snapshotEntries: 10 }, isStandalone);
    const first = cluster.broker(1).appliedIndex;
    for (let at = 0; at < 5; at++) create(cluster, `topic-${at}`, 4);
    expect(cluster.broker(1).appliedIndex).toBe(first + 25);
    expect(taken(cluster)).toEqual([10, 20]);
    cluster.run(3_000_000);
    expect(taken(cluster)).toEqual([10, 20]);
  });

  test("are taken only on request if the interval is 0", () => {
    const cluster = singleNode({ snapshotEntries: 0 }, isStandalone);
    for (let at = 0; at < 5; at++) create(cluster, `topic-${at}`, 4);
    cluster.run(3_000_000);
    expect(taken(cluster)).toEqual([]);
    const { appliedIndex } = cluster.broker(1);
    cluster.step(1, { kind: "takeSnapshot" });
    cluster.run(100_000);
    expect(taken(cluster)).toEqual([appliedIndex]);
  });

  test("are taken early when a few entries pin many WAL segments", () => {
    const cluster = singleNode({ segmentBytesMax: 2_000, partitionFlushBytes: 500 }, isStandalone);
    create(cluster, "orders", 1);
    const sizeAfter = (count: number): number => {
      for (let at = 0; at < count; at++) {
        cluster.produce(1, "orders", 0, "x".repeat(500), -1);
        cluster.run(100_000);
      }
      return cluster.broker(1).wal!.writtenBytes;
    };
    expect(sizeAfter(100)).toBeLessThan(15_000);
    expect(sizeAfter(100)).toBeLessThan(15_000);
    expect(taken(cluster)).toHaveLength(1);
  });

  test("contain exactly the state at their index", () => {
    const cluster = singleNode({ snapshotEntries: 10 }, isStandalone);
    // More entries are applied while the snapshot is written.
    cluster.diskUs.set(1, 5_000);
    create(cluster, "orders", 12);
    cluster.run(100_000);
    const [found] = findSnapshots(cluster.disk(1).durableImage(), METADATA_GROUP).snapshots;
    const first = cluster.broker(1).appliedIndex - 12;
    expect(found!.index).toBe(10);
    const { partitions } = JSON.parse(String.fromCharCode(...found!.data));
    expect(partitions).toHaveLength(10 - first);
  });

  test("are taken only twice when hundreds of entries are applied at once", () => {
    const cluster = singleNode({ snapshotEntries: 100 }, isStandalone);
    cluster.diskUs.set(1, 20_000);
    // The controller proposes up to 250 partitions together.
    create(cluster, "orders", 240);
    cluster.run(1_000_000);
    const { appliedIndex } = cluster.broker(1);
    expect(appliedIndex).toBeGreaterThan(240);
    expect(taken(cluster)).toEqual([100, appliedIndex]);
  });

  test("are taken once if the node restarts before they are durable", () => {
    const cluster = singleNode({ snapshotEntries: 10 }, isStandalone);
    cluster.runUntil(() => {
      if (cluster.broker(1).metadata.topics.size === 0) requestTopic(cluster, "orders", 8);
      return cluster.broker(1).snapshotSaving !== null;
    });
    cluster.restart(1);
    expect(taken(cluster)).toEqual([]);
    cluster.run(3_000_000);
    create(cluster, "more", 1);
    expect(taken(cluster)).toHaveLength(1);
    expect(taken(cluster)[0]).toBeGreaterThanOrEqual(10);
    const index = cluster.broker(1).lastSnapshot!.index;
    cluster.restart(1);
    cluster.run(3_000_000);
    expect(taken(cluster)).toEqual([index]);
    expect(cluster.broker(1).lastSnapshot).toMatchObject({ index });
  });

  test("are taken on request unless the state is unchanged since the last snapshot", () => {
    const cluster = singleNode({}, isStandalone);
    create(cluster, "orders", 1);
    const { appliedIndex } = cluster.broker(1);
    for (let at = 0; at < 3; at++) {
      cluster.step(1, { kind: "takeSnapshot" });
      cluster.run(10_000);
    }
    expect(taken(cluster)).toEqual([appliedIndex]);
    expect(cluster.broker(1).lastSnapshot).toMatchObject({ index: appliedIndex });
    create(cluster, "more", 1);
    cluster.step(1, { kind: "takeSnapshot" });
    cluster.run(10_000);
    expect(taken(cluster)).toEqual([appliedIndex, appliedIndex + 2]);
  });

  test("restore the same state after a restart", () => {
    const cluster = singleNode({ snapshotEntries: 10, segmentBytesMax: 500 }, isStandalone);
    create(cluster, "orders", 25);
    const { topics, partitions } = cluster.broker(1).metadata;
    cluster.restart(1);
    expect(cluster.broker(1).lastSnapshot!.index).toBeGreaterThan(10);
    cluster.run(5_000_000);
    expect(cluster.broker(1).metadata).toMatchObject({ topics, partitions });
  });
});

describe("a full disk", () => {
  test("makes the node retry the snapshot once space is available", () => {
    const cluster = singleNode({}, true);
    create(cluster, "orders", 5);
    const disk = cluster.disk(1);
    disk.roomBytes = disk.usedBytes + 10;
    cluster.step(1, { kind: "takeSnapshot" });
    cluster.run(1_000_000);
    const broker = cluster.broker(1);
    expect([broker.stopped, broker.isDiskFull, broker.lastSnapshot]).toEqual([null, true, null]);
    expect(taken(cluster)).toEqual([]);
    disk.roomBytes = Number.POSITIVE_INFINITY;
    cluster.run(200_000);
    expect([broker.isDiskFull, taken(cluster)]).toEqual([false, [broker.appliedIndex]]);
    expect([...disk.image().keys()].filter((name) => name.endsWith("tmp"))).toEqual([]);
    const emitted = cluster.events
      .map(({ event }) => event.kind)
      .filter((kind) => kind.startsWith("disk"));
    expect(emitted).toEqual(["diskFull", "diskSpaceReturned"]);
  });
});

describe("a durable snapshot", () => {
  test("discards the log entries that it covers, except for the trailing entries", () => {
    const cluster = singleNode({ snapshotTrailingEntries: 3 });
    create(cluster, "orders", 10);
    cluster.step(1, { kind: "takeSnapshot" });
    cluster.run(10_000);
    const { storage, appliedIndex } = cluster.broker(1);
    expect(storage!.firstIndex()).toBe(appliedIndex - 3 + 1);
    expect(storage!.snapshot().metadata.index).toBe(appliedIndex);
  });

  test("releases log segments only once its WAL marker is durable", () => {
    const cluster = singleNode({ snapshotEntries: 10, segmentBytesMax: 300 }, true);
    let removals = 0;
    cluster.onOutput = (_, output) => {
      if (output.kind !== "disk" || output.operation.kind !== "remove") return;
      if (!output.operation.file.startsWith("wal")) return;
      const { index } = cluster.broker(1).lastSnapshot!;
      const markers = recordsOf(cluster).flatMap((one) =>
        one.kind === "snapshot" ? [one.index] : [],
      );
      expect(markers).toContain(index);
      removals++;
    };
    create(cluster, "orders", 40);
    expect(removals).toBeGreaterThan(5);
    expect(cluster.broker(1).wal!.segments.length).toBeLessThan(10);
    expect(cluster.events.some(({ event }) => event.kind === "segmentsRemoved")).toBe(true);
  });

  test("does not release segments whose batches are not flushed", () => {
    const cluster = singleNode({ snapshotEntries: 10, segmentBytesMax: 300 }, true);
    create(cluster, "orders", 1);
    cluster.produce(1, "orders", 0, "kept", 1);
    cluster.run(10_000);
    const holder = cluster.broker(1).wal!.segments.at(-1)!.file;
    let isFlushed: boolean | null = null;
    cluster.onOutput = (_, output) => {
      if (output.kind !== "disk" || output.operation.kind !== "remove") return;
      if (output.operation.file !== holder) return;
      isFlushed = cluster.events.some(({ event }) => event.kind === "batchesFlushed");
    };
    create(cluster, "more", 40);
    cluster.run(2_000_000);
    expect(taken(cluster).length).toBeGreaterThan(2);
    expect(isFlushed).toBe(true);
    cluster.restart(1);
    expect(cluster.broker(1).replicas.get("orders-0")!.logEndOffset).toBe(1);
  });
});

const SMALL = { snapshotEntries: 7, snapshotTrailingEntries: 2, segmentBytesMax: 600 };

/** A follower that takes snapshots, is isolated, installs the leader's snapshot and then takes more. */
function snapshotRun(): { cluster: TestCluster; id: number; play: () => void } {
  const cluster = new TestCluster(3, SMALL);
  cluster.boot();
  const id = cluster.alive.find((one) => one.id !== cluster.controller.id)!.id;
  const play = (): void => {
    cluster.createTopic("a", 5, 2);
    cluster.cut(id);
    requestReplicatedTopic(cluster, "b", 12);
    cluster.run(1_000_000);
    cluster.heal();
    cluster.run(1_500_000);
    requestReplicatedTopic(cluster, "c", 12);
    cluster.run(1_500_000);
  };
  return { cluster, id, play };
}

function requestReplicatedTopic(cluster: TestCluster, topic: string, partitionCount: number): void {
  const request = topicRequest(topic, partitionCount, 2);
  cluster.request(cluster.controller.id, { ...request, timeoutMs: 5_000 });
}

test("a snapshot is due as soon as the pinned bytes fill four WAL segments", () => {
  const cluster = singleNode({ segmentBytesMax: 2_000 });
  const keptBytes = vi.spyOn(cluster.broker(1).storage!, "keptBytes", "get");
  const counts = [7_999, 8_000].map((bytes) => {
    keptBytes.mockReturnValue(bytes);
    cluster.run(500_000);
    return taken(cluster).length;
  });
  expect(counts).toEqual([0, 1]);
});

test("a snapshot from the leader replaces the state only after the local snapshot in progress has finished", () => {
  const { cluster, id } = snapshotRun();
  cluster.createTopic("a", 1, 2);
  cluster.cut(id);
  requestReplicatedTopic(cluster, "b", 12);
  cluster.run(1_500_000);
  cluster.diskUs.set(id, 200_000);
  cluster.events.length = 0;
  cluster.step(id, { kind: "takeSnapshot" });
  cluster.heal();
  cluster.runUntil(() => cluster.broker(id).appliedIndex === cluster.controller.appliedIndex);
  const emitted = cluster.events.flatMap(({ node, event }) =>
    node === id && (event.kind === "snapshotTaken" || event.kind === "snapshotInstalled")
      ? [[event.kind, event.index]]
      : [],
  );
  // The follower may take another snapshot of its own afterward.
  expect(emitted.map(([kind]) => kind).slice(0, 2)).toEqual(["snapshotTaken", "snapshotInstalled"]);
  expect(emitted[0]![1]).toBeLessThan(Number(emitted[1]![1]));
  cluster.run(2_000_000);
  const { snapshots, ignored, leftovers } = findSnapshots(cluster.disk(id).image(), METADATA_GROUP);
  expect([snapshots.length, ignored, leftovers]).toEqual([1, [], []]);
});

describe("a crash at any disk operation", () => {
  const expectWhole = (cluster: TestCluster, id: number): void => {
    expect(cluster.broker(id).stopped).toBe(null);
    const { controller } = cluster;
    // A snapshot that was lost in a crash is sent again after 3 s.
    cluster.runUntil(() => cluster.broker(id).appliedIndex === controller.appliedIndex, 5_000_000);
    expect(metadataHash(cluster.broker(id).metadata)).toBe(metadataHash(controller.metadata));
  };

  test("is compared with a baseline run that has no crash", () => {
    const { cluster, id, play } = snapshotRun();
    play();
    expectWhole(cluster, id);
    expect(taken(cluster, id).length).toBeGreaterThanOrEqual(3);
    const kinds = new Set(
      cluster.events.flatMap(({ node, event }) => (node === id ? [event.kind] : [])),
    );
    for (const kind of ["snapshotInstalled", "segmentsRemoved"] as const)
      expect(kinds).toContain(kind);
  });

  test.each([
    ["no unsynced data survives", 0, false, 1, 0],
    ["some unsynced bytes survive", 9, false, 3, 0],
    ["directory entries survive", 0, true, 3, 1],
    ["directory entries and bytes survive", 700, true, 3, 2],
  ])(
    "does not prevent the node from catching up: %s",
    (_, survivingBytes, keepsNames, stride, first) => {
      let isOver = false;
      for (let at = first; !isOver; at += stride) {
        const { cluster, id, play } = snapshotRun();
        let count = 0;
        let before: Broker | null = null;
        let term = 0;
        cluster.onOutput = (node, output) => {
          if (node !== id || output.kind !== "disk" || count++ !== at) return;
          before = cluster.broker(id);
          term = before.storage!.initialState().hardState?.term ?? 0;
          cluster.powerCycleAfterStep(id, survivingBytes, keepsNames);
        };
        play();
        isOver = before === null;
        expectWhole(cluster, id);
        expect(cluster.broker(id).storage!.initialState().hardState!.term).toBeGreaterThanOrEqual(
          term,
        );
        // New records must follow the recovered ones.
        cluster.restart(id);
        expectWhole(cluster, id);
      }
    },
  );
});
