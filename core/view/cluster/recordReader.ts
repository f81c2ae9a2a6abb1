import { decodeCompressedBatch } from "../../wire/codecs.ts";
import type { BatchRecord, decodeRecordBatch } from "../../wire/index.ts";
import { isControl } from "../../wire/recordBatch.ts";
import { utf8Decode } from "../../base/index.ts";
import type { RecordView } from "../model/record.ts";

interface Read {
  readonly durable: readonly RecordView[];
  readonly notDurable: readonly RecordView[];
}

/** Enough for every visible batch of a hundred partitions. */
const BATCHES_KEPT = 2_048;
const BYTES_KEPT = 8_000_000;

/** Decodes record batches and caches recently used ones, since every frame needs the same batches. */
export class RecordReader {
  readonly #decode: typeof decodeRecordBatch;
  /** A two-generation cache: a hit moves the batch to the newer generation. */
  #known = new Map<Uint8Array, Read>();
  #knownBytes = 0;
  #older: ReadonlyMap<Uint8Array, Read> = new Map();

  constructor(decode: typeof decodeRecordBatch = decodeCompressedBatch) {
    this.#decode = decode;
  }

  recordsOf(bytes: Uint8Array, isDurable: boolean): readonly RecordView[] {
    let read = this.#known.get(bytes);
    if (read === undefined) {
      read = this.#older.get(bytes) ?? this.#read(bytes);
      this.#keep(bytes, read);
    }
    return isDurable ? read.durable : read.notDurable;
  }

  #read(bytes: Uint8Array): Read {
    const durable = recordsOfBatch(this.#decode(bytes));
    return { durable, notDurable: durable.map((record) => ({ ...record, durable: false })) };
  }

  #keep(bytes: Uint8Array, read: Read): void {
    if (this.#known.size >= BATCHES_KEPT || this.#knownBytes >= BYTES_KEPT) {
      this.#older = this.#known;
      this.#known = new Map();
      this.#knownBytes = 0;
    }
    this.#known.set(bytes, read);
    this.#knownBytes += bytes.length;
  }
}

/** Returns no records if decoding failed. Brokers validate batches, so only a missing codec can cause that. */
export function recordsOfBatch(
  decoded: ReturnType<typeof decodeRecordBatch>,
): readonly RecordView[] {
  if (!decoded.ok) return [];
  const { header, records } = decoded.batch;
  const isMarker = isControl(header);
  return records.map((record) => ({
    offset: record.offset,
    leaderEpoch: header.leaderEpoch,
    key: isMarker ? "" : decodeText(record.key),
    value: isMarker ? markerText(record) : decodeText(record.value),
    durable: true,
    ...(header.baseSequence >= 0 && {
      sequence: header.baseSequence + record.offset - header.baseOffset,
    }),
  }));
}

/** A marker's key ends with its type, which is 1 for a commit. */
const markerText = ({ key }: BatchRecord): string => (key?.at(-1) === 1 ? "COMMIT" : "ABORT");

const decodeText = (bytes: Uint8Array | null): string => (bytes === null ? "" : utf8Decode(bytes));
