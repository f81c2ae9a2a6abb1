import { describe, expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { encodePeerMessage, decodePeerMessage } from "../network/peerCodec.ts";
import type { PeerMessage } from "../io.ts";
import { headerOf } from "../replicas/storedBatch.ts";
import { responseTo } from "../testing/clusterRequests.ts";
import { testProducer } from "../testing/transactionalTopic.ts";
import { LaggingMember, PIECE_BYTES, pieceIn } from "./testing/laggingMember.ts";

/** Collects all messages from now on. */
function watch(cluster: LaggingMember): PeerMessage[] {
  const sent: PeerMessage[] = [];
  cluster.onOutput = (_, output) => void (output.kind === "send" && sent.push(output.message));
  return sent;
}

const piecesIn = (sent: readonly PeerMessage[]) => sent.flatMap((one) => pieceIn(one) ?? []);

function losePieces(cluster: LaggingMember, on: boolean): void {
  cluster.fateOf = (_from, _to, message) => (on && pieceIn(message) ? "lost" : "arrives");
}

function failOver(cluster: LaggingMember): void {
  const { leader, other } = cluster;
  cluster.kill(leader);
  cluster.runUntil(() => cluster.broker(other).raftPartitions!.isReadable("orders-0"));
  cluster.restart(leader);
  cluster.runMs(3_000);
}

describe.each(["kept", "expired", "compacted"] as const)("with %s records", (policy) => {
  test("a member catches up in small messages", () => {
    const cluster = new LaggingMember(policy);
    cluster.fallBehind();
    const sent = watch(cluster);
    cluster.startCopy();
    cluster.expectCaughtUp();
    expect(cluster.logOf(cluster.member).series).toBe(policy === "kept" ? 0 : 1);
    expect(piecesIn(sent).length).toBeGreaterThan(4);
    for (const message of sent) {
      const snapshot = message.kind === "raft" && message.group > 0 && message.message.snapshot;
      const bytes = snapshot ? snapshot.data : pieceIn(message)?.records;
      expect(bytes?.length ?? 0).toBeLessThanOrEqual(PIECE_BYTES);
    }
  });

  test("a copy survives lost, duplicated and reordered messages under continuous writes", () => {
    const cluster = new LaggingMember(policy);
    cluster.fallBehind();
    const sent: [from: number, to: number, message: PeerMessage][] = [];
    cluster.fateOf = (from, to, message) => {
      if (message.kind === "raft") return "arrives";
      const { api } = message.kind === "request" ? message.request : message.response;
      if (api !== "copyRecords") return "arrives";
      expect(decodePeerMessage(encodePeerMessage(message))).toEqual({ ok: true, message });
      sent.push([from, to, message]);
      return [3, 7, 12].includes(sent.length) ? "lost" : "arrives";
    };
    cluster.startCopy();
    for (let left = 120; left > 0; left--) {
      const [from, to, message] = sent[cluster.random(sent.length)]!;
      cluster.step(to, { kind: "peerMessage", from: nodeId(from), message });
      cluster.fill(1);
    }
    expect(cluster.logOf(cluster.member).logEndOffset).toBe(cluster.logOf().logEndOffset);
    cluster.expectCaughtUp();
  });

  test("a new leader finishes the copy, although it cannot commit without the member", () => {
    const cluster = new LaggingMember(policy);
    cluster.fallBehind();
    cluster.startCopy();
    const { logEndOffset } = cluster.incoming!;
    const sent = watch(cluster);
    failOver(cluster);
    const { baseOffset } = headerOf(piecesIn(sent)[0]!.records);
    expect(baseOffset).toBe(logEndOffset);
    cluster.expectCaughtUp();
  });

  test.each([0, 1])(
    "a restarted member keeps the pieces that it has synced (%i more entries)",
    (count) => {
      const cluster = new LaggingMember(policy);
      // One of the two logs has entries after its last snapshot.
      cluster.fill(count);
      cluster.fallBehind();
      cluster.startCopy();
      cluster.runUntil(
        () => cluster.incoming!.logEndOffset > cluster.logOf(cluster.member).logEndOffset,
      );
      losePieces(cluster, true);
      cluster.runMs(300);
      const { logEndOffset } = cluster.incoming!;
      for (const keepsUnsynced of [false, true]) {
        cluster.kill(cluster.member, keepsUnsynced ? Infinity : 0, keepsUnsynced);
        cluster.restart(cluster.member);
        expect(cluster.incoming?.logEndOffset).toBe(logEndOffset);
      }
      const sent = watch(cluster);
      losePieces(cluster, false);
      cluster.expectCaughtUp();
      const { baseOffset } = headerOf(piecesIn(sent)[0]!.records);
      expect(baseOffset).toBe(logEndOffset);
    },
  );

  test("DescribeLogDirs counts the pieces of a copy", () => {
    const cluster = new LaggingMember(policy);
    cluster.fallBehind();
    cluster.startCopy();
    losePieces(cluster, true);
    cluster.runMs(1_000);
    const { member } = cluster;
    const storedBytes = [cluster.logOf(member), cluster.incoming!]
      .flatMap(({ flushed }) => flushed.files)
      .reduce((sum, { sizeBytes, headerBytes }) => sum + sizeBytes - headerBytes, 0);
    const request = { api: "describeLogDirs", partitions: null } as const;
    expect(responseTo(cluster, request, member).results[0]!.partitions).toMatchObject([
      { topic: "orders", sizeBytes: storedBytes },
    ]);
  });

  test("a copy waits for a full disk", () => {
    const cluster = new LaggingMember(policy);
    cluster.fallBehind();
    cluster.startCopy();
    cluster.disk(cluster.member).roomBytes = 0;
    cluster.fill(20);
    expect(cluster.broker(cluster.member).isDiskFull).toBe(true);
    cluster.disk(cluster.member).roomBytes = Infinity;
    cluster.expectCaughtUp();
  });
});

test("a member discards its copy if a new leader sends entries instead", () => {
  const cluster = new LaggingMember("kept", { snapshotEntries: 0 });
  cluster.fallBehind();
  cluster.step(cluster.leader, { kind: "takeSnapshot", raftGroup: "orders-0" });
  cluster.startCopy();
  const sent = watch(cluster);
  failOver(cluster);
  expect(piecesIn(sent)).toEqual([]);
  cluster.expectCaughtUp();
});

test("a value is not kept if its tombstone is removed while the copy is interrupted", () => {
  const cluster = new LaggingMember("compacted");
  cluster.fallBehind();
  cluster.startCopy();
  cluster.cut(cluster.member);
  cluster.write("key0", null);
  cluster.fill(20);
  cluster.runMs(2_000);
  expect(cluster.valuesOf("key0"), "the leader waits for the copy").toEqual([null]);
  cluster.runMs(8_000);
  expect(cluster.valuesOf("key0")).toEqual([]);
  cluster.heal();
  cluster.expectCaughtUp();
});

test("a copy starts over if retention overtakes it", () => {
  const cluster = new LaggingMember("expired");
  cluster.fallBehind();
  cluster.startCopy();
  losePieces(cluster, true);
  cluster.fill(40);
  losePieces(cluster, false);
  cluster.expectCaughtUp();
});

test.each([false, true])(
  "a copy keeps the transactions that are aborted in it, or open across it (restart: %s)",
  (restarts) => {
    const cluster = new LaggingMember("kept", {
      producerCheckpointBytes: 100,
    });
    const [before, during, open] = [testProducer(1), testProducer(2), testProducer(3)];
    cluster.add(before, "a=aborted");
    cluster.runMs(500);
    cluster.fill(8);
    cluster.kill(cluster.member);
    cluster.add(during, "b=aborted");
    cluster.fill(8);
    for (const producer of [before, during]) cluster.end(producer, false);
    cluster.add(open, "c=aborted");
    cluster.fallBehind();
    cluster.diskUs.set(cluster.member, 30_000);
    cluster.startCopy();
    if (restarts) {
      cluster.runUntil(() => cluster.incoming!.flushed.files.length > 3);
      cluster.restart(cluster.member);
      expect(cluster.incoming).not.toBeNull();
    }
    cluster.runUntil(() => cluster.incoming === null);
    expect(cluster.logOf(cluster.member).lastStableOffset).toBe(cluster.logOf().lastStableOffset);
    cluster.end(open, false);
    cluster.expectCaughtUp();
  },
);

test("a stalled disk gets only two pieces, however many partitions it lacks", () => {
  const cluster = new LaggingMember("kept");
  const topics = ["a", "b", "c", "d", "e", "f"];
  const options = { "replication.mode": "raft", "segment.bytes": "400" };
  for (const topic of topics) cluster.createTopic(topic, 1, 3, 1, options);
  cluster.runMs(1_000);
  cluster.kill(cluster.member);
  cluster.runMs(5_000);
  for (let left = 20; left > 0; left--) {
    for (const topic of topics) cluster.write("key", "value", cluster.nowMs, topic);
    cluster.runMs(100);
  }
  const senders: number[] = [];
  cluster.onOutput = (from, output) => {
    if (output.kind === "send" && pieceIn(output.message)) senders.push(from);
  };
  cluster.hasPower = (id, operation) =>
    id !== cluster.member || !("file" in operation) || !/^[a-f]-0/.test(operation.file);
  cluster.restart(cluster.member);
  cluster.runMs(10_000);
  const counts = cluster.ids.map((id) => senders.filter((from) => from === id).length);
  expect(Math.max(...counts)).toBe(2);
});

test("a member with a slow disk catches up although the leader takes frequent snapshots", () => {
  // Batches in memory are not joined, so the leader measures even a gap this small, and sends pieces.
  const cluster = new LaggingMember("kept", {
    fetchMaxBytes: 2_000,
    partitionMemoryBytes: 100_000,
  });
  cluster.alter({ "segment.bytes": "100000" });
  cluster.fallBehind();
  cluster.diskUs.set(cluster.member, 80_000);
  cluster.restart(cluster.member);
  const { storage } = cluster.broker(cluster.leader).raftPartitions!.groups.get("orders-0")!.loop;
  const sent = watch(cluster);
  cluster.fill(200);
  const snapshots = sent.filter(
    (one) => one.kind === "raft" && one.group === storage.group && one.message.snapshot !== null,
  );
  expect(snapshots).toHaveLength(1);
  cluster.expectCaughtUp();
});

test("deleting the topic removes the files of a copy", () => {
  const cluster = new LaggingMember("expired");
  cluster.fallBehind();
  cluster.startCopy();
  losePieces(cluster, true);
  cluster.administer(cluster.controller.id, { kind: "deleteTopic", topic: "orders" });
  cluster.runMs(2_000);
  expect([...cluster.disk(cluster.member).image().keys()].join()).not.toContain("orders");
});
