import type { TopicMetadata } from "../../../metadata/index.ts";
import type { IsolationLevel } from "../../../clients/isolation.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type { BatchRecord } from "../../../wire/index.ts";
import { decodeRecords, fetchFrom } from "../../client/fetch.ts";
import { EARLIEST, LATEST, listOffset } from "../../client/offsets.ts";
import { allDone, NO_RETRY, request } from "../../client/request.ts";
import type { Target } from "../../client/request.ts";
import type { Call } from "./call.ts";
import { awaitMarkers } from "./markers.ts";
import { checkPartition, partitionsOf, topicOf } from "./routes.ts";

/** Node's `Buffer`, or `Uint8Array` in a project without Node's types. */
export type Bytes = typeof globalThis extends { Buffer: { alloc(size: number): infer B } }
  ? B
  : Uint8Array;

/** A Node.js buffer encoding, with which keys, values and headers are decoded to strings. */
export type Encoding =
  | "utf8"
  | "utf-8"
  | "utf16le"
  | "latin1"
  | "ascii"
  | "base64"
  | "base64url"
  | "hex";

/** A record in a topic. `Data` is a string if the record was read with an `encoding`. */
export interface TopicRecord<Data = Bytes> {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Milliseconds since the Unix epoch. */
  readonly timestamp: number;
  readonly key: Data | null;
  /** Null for a tombstone. */
  readonly value: Data | null;
  /** A header that occurs more than once has an array of values. */
  readonly headers: Record<string, Data | null | (Data | null)[]>;
}

/** Selects the records to read from a topic, and how to decode them. */
export interface ReadOptions {
  /** Default: all partitions. */
  readonly partition?: number;
  /** Skip the records before this offset, in each partition. Default: 0. */
  readonly fromOffset?: number;
  /** Decode keys, values and headers to strings, usually with "utf8". Default: Buffers. */
  readonly encoding?: Encoding;
  /**
   * "read_committed" skips the records of aborted transactions, and stops at the first open transaction.
   * "read_uncommitted" returns both. Default: "read_committed".
   */
  readonly isolationLevel?: IsolationLevel;
}

export type AnyRecord = TopicRecord<Bytes | string>;

/** The last version of Fetch that a follower rejects. */
const LEADER_ONLY_VERSION = 10;

/** Reads a topic's committed records, by partition and then by offset. */
export async function readTopic(
  call: Call,
  name: string,
  { partition, fromOffset = 0, encoding, isolationLevel }: ReadOptions,
  node: number | null = null,
): Promise<AnyRecord[]> {
  const topic = await call.until((world) => topicOf(world, name));
  const reads = selectPartitions(topic, partition).map(async (one) => {
    if (isolationLevel !== "read_uncommitted") await awaitMarkers(call, topic, one);
    return await readPartition(call, topic, {
      partition: one,
      fromOffset,
      encoding,
      isolationLevel,
      node,
    });
  });
  return (await allDone(reads)).flatMap(({ records }) => records);
}

export function selectPartitions(topic: TopicMetadata, partition?: number): readonly number[] {
  if (partition === undefined) return partitionsOf(topic);
  checkPartition(topic, partition);
  return [partition];
}

interface PartitionRead {
  readonly partition: number;
  readonly fromOffset: number;
  readonly encoding: Encoding | undefined;
  readonly isolationLevel: IsolationLevel | undefined;
  /** Fetch from this broker, instead of following the leader. */
  readonly node: number | null;
}

/** Reads up to the high watermark or the last stable offset. A later read continues at `next`. */
export async function readPartition(
  call: Call,
  topicMetadata: TopicMetadata,
  { partition, fromOffset, encoding, isolationLevel = "read_committed", node }: PartitionRead,
): Promise<{ readonly records: AnyRecord[]; readonly next: number }> {
  const { topic } = topicMetadata;
  const to: Target =
    node === null ? { kind: "leader", of: topicMetadata, partition } : { kind: "broker", node };
  const records: AnyRecord[] = [];
  let next = fromOffset;
  const findEnd = () => listOffset(call, topicMetadata, partition, LATEST, isolationLevel);
  let end = await findEnd();
  while (next < end) {
    const fetch = fetchFrom(to, topicMetadata, [{ partition, from: next }], { isolationLevel });
    const response = await (node === null
      ? request(call, fetch)
      : request(call, { ...fetch, apiVersion: LEADER_ONLY_VERSION }, NO_RETRY));
    const fetched = response.partitions[0]!;
    const { errorCode, highWatermark, lastStableOffset } = fetched;
    const before = next;
    if (errorCode === ErrorCode.NONE) {
      const read = decodeRecords(topic, fetched, next);
      for (const one of read.records) records.push(toTopicRecord(topic, partition, one, encoding));
      ({ next } = read);
    }
    if (next > before) continue;
    // Retention has deleted the start of the log, or an unclean election has cut off its end.
    next = Math.max(next, await listOffset(call, topicMetadata, partition, EARLIEST));
    end = Math.min(end, await findEnd());
    // Nothing is left below the end, or the chosen broker has nothing more.
    const readableTo = isolationLevel === "read_committed" ? lastStableOffset : highWatermark;
    const isExhausted = node !== null || (errorCode === ErrorCode.NONE && readableTo >= end);
    if (next === before && isExhausted) next = Math.max(next, end);
  }
  return { records, next };
}

function toTopicRecord(
  topic: string,
  partition: number,
  record: BatchRecord,
  encoding: Encoding | undefined,
): AnyRecord {
  const headers = new Map<string, AnyRecord["headers"][string]>();
  for (const { key, value } of record.headers) {
    const earlier = headers.get(key);
    const data = decodeData(value, encoding);
    if (Array.isArray(earlier)) earlier.push(data);
    else headers.set(key, earlier === undefined ? data : [earlier, data]);
  }
  return {
    topic,
    partition,
    offset: record.offset,
    timestamp: record.timestampMs,
    key: decodeData(record.key, encoding),
    value: decodeData(record.value, encoding),
    headers: headers.size === 0 ? {} : Object.fromEntries(headers),
  };
}

/** Copies the bytes, so that a record neither shares nor retains the broker's response. */
function decodeData(bytes: Uint8Array | null, encoding?: Encoding): Bytes | string | null {
  if (bytes === null) return null;
  const copy = Buffer.from(bytes);
  return encoding === undefined ? copy : copy.toString(encoding);
}
