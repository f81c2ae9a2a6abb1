import { assert, required } from "../../base/assert.ts";
import { copyBytes, joinBytes, NO_BYTES } from "../../base/bytes.ts";
import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import type { DiskCompletion, DiskOperation } from "../../wal/disk.ts";
import { diskFailure } from "../outbox.ts";
import type { DiskUser } from "../outbox.ts";
import type { Partitions } from "../replicas/partitions.ts";
import type { LogRead, ReplicaLog } from "../replicas/replicaLog.ts";
import type { HeldBatch } from "../replicas/storedBatch.ts";
import { indexOf } from "../replicas/transactionIndex.ts";
import type { AbortedTransaction } from "../replicas/transactionIndex.ts";
import { openBatches } from "./sealedBatches.ts";

/** A requested read, from memory or from disk. */
export interface ReadTicket {
  /** Whole batches, as returned by `ReplicaLog.read`. */
  readonly result: Uint8Array | "waiting";
  /** The aborted transactions that overlap the result. The list is complete below the last stable offset. */
  readonly aborted?: readonly AbortedTransaction[] | undefined;
}

interface Read {
  readonly log: ReplicaLog;
  readonly from: Offset;
  readonly end: Offset;
  readonly maxBytes: number;
  readonly seeksRecords: boolean;
  /** The most recent empty batches that this read has passed. */
  readonly empty: Uint8Array;
  readonly ticket: { result: ReadTicket["result"]; aborted?: ReadTicket["aborted"] };
}

type OnDisk = Extract<LogRead, { kind: "onDisk" }>;

/** Reads batches that are no longer in memory, one read at a time, and verifies them. */
export class SegmentReader implements DiskUser {
  readonly #partitions: Pick<Partitions, "mayCompleteRequests">;
  readonly #nextOperationId: () => number;
  readonly #foundDamage: (segment: string) => void;
  readonly #queue: Read[] = [];
  #inFlight: { readonly read: Read; readonly place: OnDisk } | null = null;

  /** `partitions.mayCompleteRequests` is set when a read from disk has completed. */
  constructor(
    partitions: Pick<Partitions, "mayCompleteRequests">,
    nextOperationId: () => number,
    foundDamage: (segment: string) => void = () => {},
  ) {
    this.#partitions = partitions;
    this.#nextOperationId = nextOperationId;
    this.#foundDamage = foundDamage;
  }

  /**
   * Like `ReplicaLog.read`, but the result is "waiting" until the disk read completes. With `seeksRecords`,
   * the read continues past batches that compaction has emptied and omits those that exceed `maxBytes`,
   * because some consumers repeat a fetch forever if it returns no records.
   */
  request(
    log: ReplicaLog,
    from: Offset,
    end: Offset,
    maxBytes: number,
    seeksRecords = false,
  ): ReadTicket {
    const read = log.read(from, end, maxBytes);
    if (read.kind === "bytes") return { result: read.bytes, aborted: read.aborted };
    const ticket: Read["ticket"] = { result: "waiting" };
    this.#queue.push({ log, from, end, maxBytes, seeksRecords, empty: NO_BYTES, ticket });
    return ticket;
  }

  /** The next read; null while one is in flight or there is none. */
  nextOperation(): DiskOperation | null {
    if (this.#inFlight !== null) return null;
    for (let read = this.#queue.shift(); read !== undefined; read = this.#queue.shift()) {
      // The log may have changed since the request. From this point on, the disk keeps operations in order.
      const place = read.log.read(read.from, read.end, read.maxBytes);
      if (read.empty.length > 0 && read.from < read.log.firstOffset) {
        // The records after the empty batches were deleted.
        this.#settle(read, NO_BYTES);
        continue;
      }
      if (place.kind === "bytes") {
        this.#settle(read, place.bytes, place.aborted);
        continue;
      }
      const id = this.#nextOperationId();
      this.#inFlight = { read, place };
      const { file, position, sizeBytes } = place;
      return { kind: "read", id, file, position, sizeBytes };
    }
    return null;
  }

  /** Returns why the node must stop, or null. */
  complete({ error, bytes: sealed, givesBytes }: DiskCompletion): string | null {
    assert(this.#inFlight !== null, "no read is in flight");
    const { read, place } = this.#inFlight;
    this.#inFlight = null;
    if (error !== null || sealed === null) {
      return diskFailure(error?.message ?? "a read returned no data");
    }
    const bytes = givesBytes === true ? sealed : copyBytes(sealed);
    const { baseOffset } = required(place.batches[0], "a read from disk must cover a batch");
    const { batches, problem } = openBatches(bytes, 0, baseOffset, 0, true);
    const damage = difference(batches, bytes.length, place, problem);
    if (damage !== null) {
      this.#foundDamage(place.file);
      return `${place.file} is corrupt in the range starting at byte ${place.position}: ${damage}.`;
    }
    // One log entry may cover several batches.
    let leftBytes = read.maxBytes;
    const inRange = batches.filter(
      (batch) => batch.lastOffset >= read.from && batch.baseOffset < read.end,
    );
    const wanted = inRange.filter((batch, at) => {
      const isWanted = at === 0 || batch.sizeBytes <= leftBytes;
      leftBytes = isWanted ? leftBytes - batch.sizeBytes : 0;
      return isWanted;
    });
    const [first, last] = [wanted[0], wanted.at(-1)];
    assert(first !== undefined && last !== undefined, "a read must include a batch");
    const start = first.bytes.byteOffset - bytes.byteOffset;
    const sizeBytes = wanted.reduce((sum, batch) => sum + batch.sizeBytes, 0);
    const wantedBytes = bytes.subarray(start, start + sizeBytes);
    const from = offset(last.lastOffset + 1);
    const isEmpty = wanted.every(({ recordCount }) => recordCount === 0);
    if (read.seeksRecords && isEmpty && from < read.end) {
      this.#queue.unshift({ ...read, from, empty: afterEmpty(read, wantedBytes) });
    } else {
      this.#settle(read, wantedBytes, abortedIn(place, batches, read.from, from));
    }
    return null;
  }

  #settle(read: Read, bytes: Uint8Array, aborted?: ReadTicket["aborted"]): void {
    read.ticket.aborted = aborted;
    read.ticket.result = afterEmpty(read, bytes);
    read.log.noteChange();
    this.#partitions.mayCompleteRequests = true;
  }
}

/** Adds the aborted transactions that are not indexed, because they lie within one of the log's entries. */
function abortedIn(
  { aborted: indexed = [] }: OnDisk,
  batches: readonly HeldBatch[],
  from: Offset,
  end: Offset,
): readonly AbortedTransaction[] {
  const all = [...indexOf(batches).abortedBetween(from, end), ...indexed];
  // The index has the true first offset of a transaction that starts before these batches.
  const distinct = new Map(all.map((one) => [one.lastOffset, one])).values();
  return [...distinct]
    .filter((one) => one.firstOffset < end)
    .sort((a, b) => a.lastOffset - b.lastOffset);
}

/** Prepends the read's empty batches to `bytes` if both fit within its limit. */
function afterEmpty({ empty, maxBytes }: Read, bytes: Uint8Array): Uint8Array {
  if (bytes.length === 0) return empty;
  const hasRoom = empty.length > 0 && empty.length + bytes.length <= maxBytes;
  return hasRoom ? joinBytes([empty, bytes]) : bytes;
}

/** Describes how the batches read differ from the expected ones; null if they match. */
function difference(
  found: readonly HeldBatch[],
  foundBytes: number,
  { sizeBytes, batches }: OnDisk,
  problem: string | null,
): string | null {
  if (foundBytes !== sizeBytes) return `only ${foundBytes} of ${sizeBytes} bytes could be read`;
  const other = found.find(({ baseOffset, leaderEpoch }) => {
    const known = batches.find(({ lastOffset }) => lastOffset >= baseOffset);
    return known?.leaderEpoch !== leaderEpoch;
  });
  if (other !== undefined) return `unexpected batch at offset ${other.baseOffset}`;
  const isShort = problem === null && found.at(-1)?.lastOffset !== batches.at(-1)?.lastOffset;
  return isShort ? "the batches end at an unexpected offset" : problem;
}
