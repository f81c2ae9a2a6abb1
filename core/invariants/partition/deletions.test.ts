import { describe, expect, test } from "vitest";
import { offset } from "../../base/ids.ts";
import { utf8Encode } from "../../base/utf8.ts";
import { storedBatch } from "../../broker/replicas/storedBatch.ts";
import type { OtherOptions } from "../../metadata/otherOptionChanges.ts";
import { encodeRecordBatch, stampBatch } from "../../wire/index.ts";
import type { DeleteRecordsRequest } from "../../wire/index.ts";
import type { BatchProbe } from "../brokerProbe.ts";
import { StubCluster } from "../testing/stubCluster.ts";
import type { StubBroker, StubPartition } from "../testing/stubCluster.ts";

const NOW_MS = 1_000_000;

interface TestRecord {
  readonly key?: string;
  readonly isTombstone?: boolean;
  readonly timestampMs?: number;
  readonly headerMaxMs?: number;
}

function batchOf(record: TestRecord, baseOffset: number): BatchProbe {
  const { key = "k", isTombstone, timestampMs = NOW_MS, headerMaxMs = timestampMs } = record;
  const bytes = encodeRecordBatch({
    baseOffset,
    leaderEpoch: 1,
    firstTimestampMs: timestampMs,
    records: [{ key: utf8Encode(key), value: isTombstone ? null : Uint8Array.of(1) }],
  });
  const stamped = stampBatch(bytes, "CreateTime", headerMaxMs);
  return storedBatch(stamped.header, stamped.bytes);
}

/** A partition whose only in-sync replica is n1. Each method returns the resulting violation, or null. */
class Partition {
  readonly cluster = new StubCluster();
  readonly n1 = this.cluster.n1;
  #metadata: StubPartition;

  constructor(options: OtherOptions, records: readonly TestRecord[]) {
    this.#metadata = { isr: [1], options };
    for (const broker of this.cluster.all) broker.wallOffsetMs = NOW_MS;
    this.cluster.begin(this.#metadata);
    expect(this.commit(records)).toBeNull();
  }

  commit(records: readonly TestRecord[]): string | null {
    const { log } = this.n1;
    for (const record of records) log.batches.push(batchOf(record, log.logEndOffset));
    log.highWatermark = log.logEndOffset;
    return this.wait(0);
  }

  wait(ms: number): string | null {
    this.cluster.nowUs += ms * 1_000;
    return this.cluster.step(this.n1);
  }

  change(change: StubPartition): string | null {
    this.#metadata = { ...this.#metadata, ...change };
    this.n1.applies(this.n1.appliedIndex + 1, this.#metadata);
    return this.wait(0);
  }

  startAt(logStartOffset: number): string | null {
    this.n1.log.logStartOffset = offset(logStartOffset);
    return this.change({ logStartOffset });
  }

  compactAway(at: number): string | null {
    const { batches } = this.n1.log;
    batches[at] = { ...batches[at]!, recordCount: 0, sizeBytes: 61, bytes: null };
    return this.wait(0);
  }
}

test("a log start offset beyond the leader's log end offset is a violation", () => {
  const partition = new Partition({ "retention.ms": "1" }, [{}, {}]);
  partition.wait(5);
  expect(partition.startAt(2)).toBeNull();
  expect(partition.startAt(3)).toBe(
    "The log start never passes the log end: orders-0 starts at offset 3, but n1, " +
      "its leader in epoch 1, has log end offset 2.",
  );
});

describe("retention", () => {
  const VIOLATION = "Only expired records are deleted";
  const SECOND = { "retention.ms": "1000" };

  test("may delete a record only after retention.ms", () => {
    const partition = new Partition(SECOND, [{}, { timestampMs: NOW_MS + 500 }]);
    partition.wait(1_001);
    expect(partition.startAt(1)).toBeNull();
    expect(partition.startAt(2)).toBe(
      `${VIOLATION}: orders-0 starts at offset 2 on n1, but the record at offset 1 has not ` +
        "expired, and no client asked to delete it.",
    );
  });

  test("is checked against the record timestamps, not the batch header", () => {
    expect(new Partition(SECOND, [{ headerMaxMs: -1 }]).startAt(1)).toContain(VIOLATION);
  });

  test("measures the age of a record without a timestamp from its arrival", () => {
    expect(new Partition(SECOND, [{ timestampMs: -1 }]).startAt(1)).toContain(VIOLATION);
    const partition = new Partition(SECOND, [{ timestampMs: -1 }]);
    partition.wait(1_001);
    expect(partition.startAt(1)).toBeNull();
  });

  test("may use a skewed clock only for records that existed while the clock was skewed", () => {
    const partition = new Partition(SECOND, [{}]);
    partition.n1.wallOffsetMs += 5_000;
    partition.wait(0);
    partition.n1.wallOffsetMs -= 5_000;
    partition.commit([{}]);
    expect(partition.startAt(1)).toBeNull();
    expect(partition.startAt(2)).toContain(VIOLATION);
  });

  test("must keep at least retention.bytes", () => {
    const bytes = String(2 * batchOf({}, 0).sizeBytes);
    const partition = new Partition({ "retention.bytes": bytes }, [{}, {}, {}]);
    expect(partition.startAt(1)).toBeNull();
    expect(partition.startAt(2)).toContain(VIOLATION);
  });

  test("does not apply to a topic that is only compacted", () => {
    const partition = new Partition({ ...SECOND, "cleanup.policy": "compact" }, [{}]);
    partition.wait(5_000);
    expect(partition.startAt(1)).toContain(VIOLATION);
  });

  test("settings of a deleted topic do not carry over to a recreated one", () => {
    const partition = new Partition(SECOND, [{}]);
    partition.wait(5_000);
    const topicId = "f".repeat(32);
    Object.assign(partition.n1.log, { topicId, batches: [], highWatermark: 0 });
    partition.change({ topicId });
    partition.commit([{ timestampMs: NOW_MS + 5_000 }]);
    expect(partition.startAt(1)).toContain(VIOLATION);
  });

  test("a pending DeleteRecords request allows the deletion of the records that it covers", () => {
    const partition = new Partition({}, [{}]);
    const request: DeleteRecordsRequest = {
      api: "deleteRecords",
      partitions: [{ topic: "orders", partition: 0, offset: -1 }],
      timeoutMs: 1,
    };
    partition.cluster.rules.serving(partition.n1.id, request, true);
    expect(partition.startAt(1)).toBeNull();
    partition.cluster.rules.serving(partition.n1.id, request, false);
    partition.commit([{}]);
    expect(partition.startAt(2)).toContain(VIOLATION);
  });
});

describe("compaction", () => {
  const VIOLATION = "Compaction keeps the latest records";
  const COMPACT = { "cleanup.policy": "compact", "delete.retention.ms": "1000" };

  test("may remove a superseded record, but not the latest record of a key", () => {
    const partition = new Partition(COMPACT, [{ key: "a" }, { key: "b" }, { key: "a" }]);
    expect(partition.compactAway(0)).toBeNull();
    expect(partition.compactAway(1)).toBe(
      `${VIOLATION}: n1 has compacted offsets 1 to 1 of orders-0 to a record count of 0, but it ` +
        "must keep 1 latest values and 0 recent tombstones.",
    );
  });

  test("must keep a tombstone for delete.retention.ms, regardless of its timestamp", () => {
    const records = [{ isTombstone: true, timestampMs: 0 }, { key: "b" }];
    expect(new Partition(COMPACT, records).compactAway(0)).toContain(VIOLATION);
    const partition = new Partition(COMPACT, records);
    partition.wait(1_000);
    expect(partition.compactAway(0)).toBeNull();
  });

  test("must wait for min.compaction.lag.ms", () => {
    const options = { ...COMPACT, "min.compaction.lag.ms": "500" };
    expect(new Partition(options, [{}, {}]).compactAway(0)).toContain(VIOLATION);
    const partition = new Partition(options, [{}, {}]);
    partition.wait(500);
    expect(partition.compactAway(0)).toBeNull();
  });

  test("is allowed for records that a second unclean election reintroduces", () => {
    const options = { ...COMPACT, "min.compaction.lag.ms": "500" };
    const partition = new Partition(options, [{}, {}]);
    const { cluster } = partition;
    const elect = (leader: StubBroker, epoch: number): string | null => {
      for (const broker of cluster.all) {
        broker.led.clear();
        broker.applies(epoch, { options, unclean: true, isr: [leader.id], epoch });
      }
      leader.leads();
      return cluster.step(leader);
    };
    expect(elect(cluster.n2, 2)).toBeNull();
    partition.wait(500);
    cluster.n3.applies(3, { options, unclean: true, isr: [1], epoch: 3 });
    cluster.step(cluster.n3);
    expect(partition.compactAway(0)).toBeNull();
    expect(elect(cluster.n1, 3)).toBeNull();
  });

  test("must keep records that were written after compaction was disabled", () => {
    const partition = new Partition(COMPACT, [{}]);
    partition.change({ options: {} });
    partition.commit([{}, {}]);
    expect(partition.compactAway(0)).toBeNull();
    expect(partition.compactAway(1)).toContain("the topic's options do not allow that");
  });
});
