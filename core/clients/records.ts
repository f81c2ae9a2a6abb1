import type { LeaderEpoch, Offset } from "../base/ids.ts";
import { utf8Decode } from "../base/utf8.ts";
import { decodeCompressedBatch } from "../wire/codecs.ts";
import { splitBatches } from "../wire/index.ts";
import type { FetchPartitionResponse } from "../wire/index.ts";
import type { ReadRecord, ReadRun } from "./history.ts";
import { deliveryFilter } from "./isolation.ts";

interface ReadBatches {
  readonly records: readonly ReadRecord[];
  /** The next offset to fetch. The offsets just before it may hold markers, or nothing after compaction. */
  readonly nextOffset: number;
  /** The leader epoch of the last batch, or -1 if there is none. */
  readonly leaderEpoch: LeaderEpoch | -1;
}

/**
 * Decodes the records at or after `from`, up to the first undecodable batch. Brokers send whole batches, so
 * the first one may start before the fetch offset.
 */
export function readBatches(
  { records: bytes, abortedTransactions }: FetchPartitionResponse,
  from: Offset,
): ReadBatches {
  const isDelivered = deliveryFilter(abortedTransactions);
  const read: ReadRecord[] = [];
  let nextOffset: number = from;
  let leaderEpoch: LeaderEpoch | -1 = -1;
  const split = splitBatches(bytes);
  for (const batchBytes of split.ok ? split.batches : []) {
    const decoded = decodeCompressedBatch(batchBytes);
    if (!decoded.ok) break;
    const { header, records } = decoded.batch;
    nextOffset = header.lastOffset + 1;
    ({ leaderEpoch } = header);
    if (!isDelivered(header, batchBytes)) continue;
    for (const record of records) {
      if (record.offset < from) continue;
      read.push({
        offset: record.offset,
        leaderEpoch: header.leaderEpoch,
        key: textOf(record.key),
        value: textOf(record.value),
      });
    }
  }
  return { records: read, nextOffset, leaderEpoch };
}

/** Splits records at the gaps that compaction, markers and aborted records leave. */
export function consecutiveRuns(
  records: readonly ReadRecord[],
): readonly (readonly ReadRecord[])[] {
  const runs: ReadRecord[][] = [];
  for (const [at, record] of records.entries()) {
    if (record.offset - 1 === records[at - 1]?.offset) runs.at(-1)!.push(record);
    else runs.push([record]);
  }
  return runs;
}

/** Describes records at consecutive offsets for the history. */
export function readRun(
  { client, group, topic }: Pick<ReadRun, "client" | "group" | "topic">,
  partition: number,
  records: readonly ReadRecord[],
  atUs: number,
  firstOffset: number = records[0]!.offset,
): Required<ReadRun> {
  const keys = records.map(({ key }) => key);
  const values = records.map(({ value }) => valueName(value));
  return { client, group, topic, partition, firstOffset, keys, values, atUs };
}

export function textOf(bytes: Uint8Array | null): string {
  return bytes === null ? "" : utf8Decode(bytes);
}

const PADDING = ".";

/** Generates a value such as "c2-17", padded to `sizeBytes`. */
export function generatedValue(client: number, number: number, sizeBytes: number): string {
  return `c${client}-${number}`.padEnd(sizeBytes, PADDING);
}

/**
 * Strips the padding from a generated value, leaving a name such as "c2-17". Other values are returned
 * unchanged.
 */
export function valueName(value: string): string {
  const end = value.indexOf(PADDING);
  return end > 0 && /^c\d+-\d+$/.test(value.slice(0, end)) ? value.slice(0, end) : value;
}

/**
 * Whether a log lacks a record that a client wrote or read at an offset. `held` is the log's record at that
 * offset. Its value is null if it cannot be compared, for example because retention has deleted it.
 */
export function isMissing(
  value: string,
  held: { readonly value: string | null } | undefined,
): boolean {
  return held === undefined || (held.value !== null && held.value !== value);
}
