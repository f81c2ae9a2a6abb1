import { describe, expect, test } from "vitest";
import { sampled } from "../../base/testScale.contract.ts";
import { joinBytes } from "../../base/bytes.ts";
import { nodeId, offset } from "../../base/ids.ts";
import { finish } from "../../base/steps.ts";
import type { DiskImage, PartedImage } from "../../wal/disk.ts";
import { encodeRecordBatch, readBatchHeader } from "../../wire/index.ts";
import { ReplicaLog } from "../replicas/replicaLog.ts";
import { storedBatch } from "../replicas/storedBatch.ts";
import type { HeldBatch } from "../replicas/storedBatch.ts";
import { TestCluster } from "../testing/testCluster.ts";
import { encodeSegmentHeader } from "./segmentFile.ts";
import { indexEntriesOf } from "./joinedBatches.ts";
import { encodeIndexEntries, encodeIndexHeader } from "./segmentIndexFile.ts";
import { readStoredSegments } from "./storedSegments.ts";
import type { StoredSegments } from "./storedSegments.ts";
import { idOf, sealed } from "./testing/replicasUnderTest.ts";

const OWNER = { node: nodeId(1), generation: 0 };
const PLACE = { topic: "orders", topicId: idOf(1), partition: 0, baseOffset: offset(0) };
const PREFIX = "orders-0.00000001";
const SEGMENT = `${PREFIX}.00000000000000000000.log`;
const INDEX = `${PREFIX}.00000000000000000000.index`;
const HEADER = encodeSegmentHeader({ ...OWNER, ...PLACE });

/** Batches from two idempotent producers. The leader epoch changes at the third batch. */
function batchesOf(count: number, laterEpoch = 1, valueBytes = 20_000): HeldBatch[] {
  return Array.from({ length: count }, (_, at) => {
    const bytes = encodeRecordBatch({
      baseOffset: at,
      leaderEpoch: at < 2 ? 0 : laterEpoch,
      firstTimestampMs: 1_000 + at,
      producerId: at % 2,
      producerEpoch: 0,
      baseSequence: Math.floor(at / 2),
      records: [{ key: null, value: new Uint8Array(valueBytes) }],
    });
    return storedBatch(readBatchHeader(bytes)!, bytes);
  });
}

const segmentOf = (batches: readonly HeldBatch[]): Uint8Array =>
  joinBytes([HEADER, ...batches.map(({ bytes }) => sealed(bytes))]);

const indexOf = (batches: readonly HeldBatch[]): Uint8Array =>
  joinBytes([encodeIndexHeader(HEADER), encodeIndexEntries(indexEntriesOf(batches))]);

/** Reads a segment that has no index. */
function readWhole(segment: Uint8Array): StoredSegments {
  const options = { owner: OWNER, cuts: new Map(), segmentEnds: new Map() };
  return finish(readStoredSegments(new Map([[SEGMENT, segment]]), options)).get(PREFIX)!;
}

/** A summary of a log's batches that does not depend on how they are grouped into entries. */
function knownOf({ batches, files, problem }: StoredSegments) {
  const log = new ReplicaLog(PLACE.topic, PLACE.partition, PLACE.topicId);
  for (const batch of batches) log.append(batch);
  const next = (producerId: number, baseSequence: number) =>
    log.producers.check({ producerId, producerEpoch: 0, baseSequence, recordCount: 1 });
  const producers = [0, 1].map((id) => Array.from({ length: 40 }, (_, at) => next(id, at)));
  const { logEndOffset } = log;
  const sizeBytes = log.bytesBetween(offset(0), logEndOffset);
  return { logEndOffset, sizeBytes, epochs: log.epochStarts(), producers, files, problem };
}

/** A disk image that counts the bytes read. */
class ReadFiles extends Map<string, Uint8Array> implements PartedImage {
  readBytes = 0;

  override get(file: string): Uint8Array | undefined {
    const bytes = super.get(file);
    this.readBytes += bytes?.length ?? 0;
    return bytes;
  }

  sizeOf(file: string): number {
    return super.get(file)!.length;
  }

  read(file: string, position: number, sizeBytes: number): Uint8Array {
    const bytes = super.get(file)!.subarray(position, position + sizeBytes);
    this.readBytes += bytes.length;
    return bytes;
  }
}

/** More than recovery reads in one step. */
const BATCHES = batchesOf(70);
const WHOLE = segmentOf(BATCHES);
const EXPECTED = knownOf({ ...readWhole(WHOLE), batches: BATCHES });

describe("an index", () => {
  const WHOLE_INDEX = indexOf(BATCHES);

  function read(image: DiskImage, cutTo = Number.POSITIVE_INFINITY): StoredSegments {
    const options = {
      owner: OWNER,
      cuts: new Map([[PREFIX, cutTo]]),
      segmentEnds: new Map(),
    };
    return finish(readStoredSegments(image, options)).get(PREFIX)!;
  }

  test.each([
    [WHOLE.length, false, true],
    [WHOLE.length - 1, false, false],
    [WHOLE.length, true, false],
  ])(
    "with %i bytes of memory, and an index: %s, batches stay in memory: %s",
    (memoryBytes, hasIndex, isHeld) => {
      const image = new Map([
        [SEGMENT, WHOLE],
        ...(hasIndex ? [[INDEX, WHOLE_INDEX] as const] : []),
      ]);
      const options = { owner: OWNER, memoryBytes, cuts: new Map(), segmentEnds: new Map() };
      const found = finish(readStoredSegments(image, options)).get(PREFIX)!;
      expect(knownOf(found)).toEqual(EXPECTED);
      expect(new Set(found.batches.map(({ bytes }) => bytes !== null))).toEqual(new Set([isHeld]));
      expect(found.newIndexes.size).toBe(hasIndex ? 0 : 1);
    },
  );

  test("is read instead of its segment", () => {
    const image = new ReadFiles([
      [SEGMENT, WHOLE],
      [INDEX, WHOLE_INDEX],
    ]);
    const found = read(image);
    expect(knownOf(found)).toEqual(EXPECTED);
    expect([EXPECTED.logEndOffset, EXPECTED.epochs.length]).toEqual([70, 2]);
    expect(image.readBytes).toBeLessThan(10_000);
    expect(found.newIndexes.size).toBe(0);
  });

  test("can be built from batches that are larger than a single read", () => {
    const large = batchesOf(3, 1, 3_000_000);
    const segment = segmentOf(large);
    expect(knownOf(read(new Map([[SEGMENT, segment]])))).toEqual(
      knownOf({ ...readWhole(segment), batches: large }),
    );
  });

  test("is completed from the segment if entries are missing", () => {
    const first = indexOf(BATCHES.slice(0, 50));
    const image = new ReadFiles([
      [SEGMENT, WHOLE],
      [INDEX, first],
    ]);
    const found = read(image);
    expect(knownOf(found)).toEqual(EXPECTED);
    expect(image.readBytes).toBeLessThan(WHOLE.length / 2);
    const [next] = found.newIndexes.values();
    const again = read(new Map([...image, [INDEX, next!]]));
    expect(knownOf(again)).toEqual(EXPECTED);
    expect(again.newIndexes.size).toBe(0);
  });

  test("does not affect recovery if it is corrupt, torn or missing", () => {
    const small = batchesOf(4, 1, 1);
    const segment = segmentOf(small);
    const index = indexOf(small);
    const expected = knownOf(readWhole(segment));
    for (const at of sampled(index.keys())) {
      const flipped = index.slice();
      flipped[at]! ^= 1 << (at % 8);
      for (const damaged of [flipped, index.subarray(0, at)]) {
        const found = read(
          new Map([
            [SEGMENT, segment],
            [INDEX, damaged],
          ]),
        );
        expect(knownOf(found), `byte ${at}`).toEqual(expected);
        expect([...found.newIndexes.values()], `byte ${at}`).toEqual([index]);
      }
    }
  });

  test("is not trusted after its segment was truncated, regardless of later appends", () => {
    const followed = [BATCHES.slice(0, 5), batchesOf(70, 2), batchesOf(90, 2), batchesOf(70, 1, 9)];
    for (const batches of followed) {
      const segment = segmentOf(batches);
      const found = read(
        new Map([
          [SEGMENT, segment],
          [INDEX, WHOLE_INDEX],
        ]),
      );
      expect(knownOf(found)).toEqual(knownOf(readWhole(segment)));
      expect(found.newIndexes.size).toBe(1);
    }
  });

  test("keeps the batches on either side of a truncation point separate", () => {
    const image = new Map([
      [SEGMENT, WHOLE],
      [INDEX, WHOLE_INDEX],
    ]);
    for (let cutTo = 0; cutTo <= 70; cutTo++) {
      const { batches } = read(image, cutTo);
      const kept = batches.filter(({ lastOffset }) => lastOffset < cutTo);
      expect((kept.at(-1)?.lastOffset ?? -1) + 1).toBe(cutTo);
    }
  });

  test("does not change the reported position of corruption that lies after its last entry", () => {
    const damaged = WHOLE.slice();
    damaged[WHOLE.length - 1]! ^= 1;
    const first = indexOf(BATCHES.slice(0, 15));
    const found = read(
      new Map([
        [SEGMENT, damaged],
        [INDEX, first],
      ]),
    );
    expect(found.problem).toBe(readWhole(damaged).problem);
    expect(found.problem).toContain("checksum");
  });
});

test("corruption detected by a read is detected again at the next startup", () => {
  const cluster = new TestCluster(3, {
    // The WAL soon drops all records of the first segment.
    segmentBytesMax: 300,
    partitionFlushBytes: 1,
    partitionMemoryBytes: 0,
  });
  cluster.boot();
  cluster.createTopic("orders");
  for (let at = 0; at < 20; at++) {
    cluster.produce(1, "orders", 0, `${at}`, -1);
    cluster.run(300_000);
  }
  // Only the process crashes, so the unsynced indexes survive.
  cluster.kill(1, 10_000, true);
  const disk = cluster.disk(1);
  const segment = [...disk.image().keys()].find((file) => file.startsWith("orders"))!;
  disk.flipBit(segment, disk.image().get(segment)!.length - 80);
  expect(cluster.restart(1).damage).toBeNull();
  cluster.runUntil(() => cluster.broker(1).led.get("orders-0")?.log.highWatermark === 20);
  cluster.consume(1, "orders", 0);
  cluster.run(100_000);
  expect(cluster.broker(1).stopped).toContain("is corrupt");
  expect(cluster.restart(1).damage?.sentence).toContain(segment);
});
