import { describe, expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { PeerMessage } from "../io.ts";
import { decodePeerMessage, encodePeerMessage } from "../network/peerCodec.ts";
import { headerOf } from "../replicas/storedBatch.ts";
import { responseTo } from "../testing/clusterRequests.ts";
import { testProducer } from "../testing/transactionalTopic.ts";
import { LaggingMember, pieceIn } from "./testing/laggingMember.ts";

const fetchedIn = (message: PeerMessage) =>
  message.kind === "response" && message.response.api === "fetch"
    ? message.response.partitions[0]
    : undefined;

/** A compacted partition in either mode, whose lagging replica has to copy the whole log. */
class InterruptedCopy extends LaggingMember {
  /** The first offsets of the records that have reached the member since the copy was paused. */
  readonly received: number[] = [];
  #pausesAt = Infinity;

  constructor(mode: string) {
    super("compacted", {}, mode);
    this.fateOf = (_from, to, message) => {
      const records = (pieceIn(message) ?? fetchedIn(message))?.records;
      if (to !== this.member || records === undefined || records.length === 0) return "arrives";
      const { baseOffset } = headerOf(records);
      if (baseOffset >= this.#pausesAt) return "lost";
      expect(decodePeerMessage(encodePeerMessage(message))).toMatchObject({ ok: true, message });
      this.received.push(baseOffset);
      return "arrives";
    };
  }

  get copiedTo(): number {
    return (this.incoming ?? this.logOf(this.member)).logEndOffset;
  }

  /** Lets the member copy the first records, but not up to the removed tombstone. */
  copyFirstRecords(count = 4): void {
    this.#pausesAt = count;
    this.restart(this.member);
    this.runMs(3_000);
    expect(this.copiedTo).toBeGreaterThanOrEqual(count);
    expect(this.copiedTo).toBeLessThan(this.logOf().tombstoneRemoval.endOffset);
    this.received.length = 0;
  }

  resume(): void {
    this.#pausesAt = Infinity;
    this.expectCaughtUp();
  }

  /** One more message gets through, in which the leader reminds the member of the copy's origin. */
  restartMember(): void {
    this.#pausesAt = this.copiedTo + 1;
    this.restart(this.member);
    this.runMs(4_000);
  }

  restartLeader(): void {
    const { leader } = this;
    this.kill(leader);
    this.runMs(4_000);
    this.restart(leader);
    this.runMs(4_000);
  }

  /** Runs `write` while the member is cut off, and then waits until the others have removed its tombstones. */
  compactWithoutMember(write: () => void): void {
    this.cut(this.member);
    this.runMs(3_000);
    write();
    this.fill(20);
    this.runMs(10_000);
    this.heal();
  }
}

const INTERRUPTIONS: [name: string, interrupt: (cluster: InterruptedCopy) => void][] = [
  ["a restart of the replica", (cluster) => cluster.restartMember()],
  ["a restart of the leader", (cluster) => cluster.restartLeader()],
  [
    "both restarts in turn, twice",
    (cluster) => {
      for (let left = 2; left > 0; left--) {
        cluster.restartMember();
        cluster.restartLeader();
      }
    },
  ],
];

describe.each(["isr", "raft"])("in %s mode", (mode) => {
  describe.each(INTERRUPTIONS)("after %s", (_, interrupt) => {
    test("a copy resumes although a tombstone was removed before it started", () => {
      const cluster = new InterruptedCopy(mode);
      cluster.fill(8);
      cluster.fallBehind();
      cluster.copyFirstRecords();
      const { copiedTo } = cluster;
      interrupt(cluster);
      cluster.resume();
      expect(Math.min(...cluster.received)).toBe(copiedTo);
    });

    test("a copy starts over if it holds a value whose tombstone is gone", () => {
      const cluster = new InterruptedCopy(mode);
      cluster.fallBehind();
      cluster.copyFirstRecords();
      cluster.compactWithoutMember(() => cluster.write("key0", null));
      expect(cluster.valuesOf("key0")).toEqual([]);
      interrupt(cluster);
      cluster.resume();
    });

    test("a copy starts over if it ends in a transaction whose marker is gone", () => {
      const cluster = new InterruptedCopy(mode);
      const producer = testProducer(1);
      cluster.add(producer, "a=old");
      cluster.fill(8);
      cluster.end(producer, true);
      // A producer's last marker is never removed.
      cluster.add(producer, "b=kept");
      cluster.end(producer, true);
      cluster.fallBehind();
      cluster.copyFirstRecords(12);
      cluster.compactWithoutMember(() => cluster.write("a", "new"));
      interrupt(cluster);
      cluster.resume();
      expect(cluster.received[0]).toBe(0);
    });
  });

  test("a copy starts over after records from a leader that does not report how far it has compacted", () => {
    const cluster = new InterruptedCopy(mode);
    cluster.fallBehind();
    cluster.onOutput = (_, output) => {
      const carrier =
        output.kind === "send" && (pieceIn(output.message) ?? fetchedIn(output.message));
      if (carrier) Reflect.deleteProperty(carrier, "compactedTo");
    };
    cluster.copyFirstRecords();
    cluster.onOutput = () => {};
    cluster.restartLeader();
    cluster.resume();
    expect(cluster.received[0]).toBe(0);
  });
});

test("a copy starts over after an unclean election, whose leader reuses the compacted offsets", () => {
  const cluster = new InterruptedCopy("isr");
  const { leader, other, member } = cluster;
  cluster.alter({ "unclean.leader.election.enable": "true" });
  // An unclean election takes the first replica that is alive.
  const partitions = [
    { topic: "orders", partition: 0, replicas: [leader, other, member].map(nodeId) },
  ];
  responseTo(cluster, { api: "alterPartitionReassignments", timeoutMs: 5_000, partitions });
  cluster.kill(member);
  cluster.write("deleted", null);
  cluster.fill(8);
  let [isBehind, isPaused] = [true, false];
  const { fateOf } = cluster;
  // Both followers keep their votes for the controller.
  cluster.fateOf = (from, to, message) => {
    if (isBehind && to === other && fetchedIn(message)) return "lost";
    const isFetch = message.kind === "request" && message.request.api === "fetch";
    if (isPaused && from === member && isFetch) return "lost";
    return fateOf(from, to, message);
  };
  cluster.runMs(4_000);
  cluster.fill(40);
  cluster.runMs(3_000);
  cluster.copyFirstRecords();
  isPaused = true;
  cluster.runMs(1_000);
  cluster.kill(leader);
  isBehind = false;
  cluster.runUntil(() => cluster.broker(other).led.has("orders-0"));
  cluster.restart(leader);
  cluster.runMs(3_000);
  cluster.write("key0", null);
  cluster.fill(10);
  cluster.runMs(5_000);
  expect(cluster.valuesOf("key0")).toEqual([]);
  isPaused = false;
  cluster.resume();
});

test("a follower that crashes before it has durably discarded its log discards it again", () => {
  const cluster = new InterruptedCopy("isr");
  const { member } = cluster;
  cluster.fallBehind();
  cluster.diskUs.set(member, 50_000);
  let isRejected = false;
  cluster.onOutput = (_, output) => {
    if (output.kind === "send" && output.to === nodeId(member))
      isRejected ||= fetchedIn(output.message)?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE;
  };
  cluster.restart(member);
  cluster.runUntil(() => isRejected);
  cluster.runMs(3);
  cluster.diskUs.delete(member);
  cluster.restart(member);
  expect(cluster.logOf(member).logEndOffset).toBeGreaterThan(0);
  cluster.expectCaughtUp();
});
