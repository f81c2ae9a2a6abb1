import { NO_NODE } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import {
  readRecord,
  readRecordHeader,
  RECORD_HEADER_BYTES,
  SEGMENT_HEADER_BYTES,
  FORMAT_VERSION,
  segmentFileName,
  snapshotOfFileName,
} from "../../wal/index.ts";
import type { SnapshotRecord, WalRecord } from "../../wal/index.ts";
import type { Disk } from "../../machines/disk/disk.ts";

/** Shared by all logs, because no bytes are kept between reads. */
let scratch = new Uint8Array(0);

interface ReplicaId {
  readonly key: PartitionKey;
  readonly topicId: string;
}

interface SyncedReplica {
  readonly topicId: string;
  end: number;
  highWatermark: number;
}

/** The state of one Raft group that a disk has synced. */
export class SyncedGroup {
  term = 0;
  vote: NodeId = NO_NODE;
  snapshotIndex = 0;
  /** The terms of the entries after the snapshot. */
  #terms: number[] = [];

  get lastIndex(): number {
    return this.snapshotIndex + this.#terms.length;
  }

  /** Undefined unless the entry is in the log after the snapshot. */
  termAt(index: number): number | undefined {
    return index > this.snapshotIndex ? this.#terms[index - this.snapshotIndex - 1] : undefined;
  }

  append(index: number, term: number): void {
    const at = index - this.snapshotIndex - 1;
    if (at < 0) return;
    if (at < this.#terms.length) this.#terms.length = at;
    this.#terms[at] = term;
  }

  startAfter(index: number, replacesLog: boolean): void {
    if (index < this.snapshotIndex) return;
    this.#terms = replacesLog ? [] : this.#terms.slice(index - this.snapshotIndex);
    this.snapshotIndex = index;
  }
}

/**
 * The contents of one disk's write-ahead log that would survive a power failure. It reads each record once,
 * from the disk's own bytes, and shares only the record format with the broker's recovery.
 */
export class SyncedLog {
  readonly #disk: Disk;
  readonly #groups = new Map<number, SyncedGroup>();
  readonly #replicas = new Map<PartitionKey, SyncedReplica>();
  #segment = 1;
  #file = segmentFileName(1);
  #nextFile = segmentFileName(2);
  #position = SEGMENT_HEADER_BYTES;
  /** A snapshot that the log refers to, although its file was not durable by then. */
  missingSnapshot: SnapshotRecord | null = null;
  /** A record that a later one marked as durable too early, so that a torn write could look like corruption. */
  overstatedSequence: number | null = null;
  /** The partitions with a newly synced high watermark, until the checker clears this set. */
  readonly newHighWatermarks = new Set<PartitionKey>();
  #sequence = 0;
  /** The records of a segment's preamble, which count only once all of them are synced. */
  #preamble: { readonly count: number; readonly records: WalRecord[] } | null = null;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  get groups(): Iterable<number> {
    return this.#groups.keys();
  }

  group(group: number): SyncedGroup {
    let synced = this.#groups.get(group);
    if (synced === undefined) this.#groups.set(group, (synced = new SyncedGroup()));
    return synced;
  }

  /** The offset after the last synced record of a replica in "isr" mode. */
  endOf(replica: ReplicaId): number {
    return this.#replica(replica)?.end ?? 0;
  }

  /** The last synced high watermark of a replica in "isr" mode, less the records that were truncated since. */
  highWatermarkOf(replica: ReplicaId): number {
    return this.#replica(replica)?.highWatermark ?? 0;
  }

  #replica({ key, topicId }: ReplicaId): SyncedReplica | undefined {
    const replica = this.#replicas.get(key);
    return replica?.topicId === topicId ? replica : undefined;
  }

  /** Whether a byte belongs to a record that has not been read yet. */
  isUnread(file: string, byte: number): boolean {
    return file === this.#nextFile || (file === this.#file && byte >= this.#position);
  }

  /** Reads the records that were synced since the last call. */
  catchUp(): void {
    const syncedBefore = this.#sequence;
    for (;;) {
      this.#readSegment(syncedBefore);
      if (this.#disk.syncedBytes(this.#nextFile) === 0) return;
      this.#file = this.#nextFile;
      this.#nextFile = segmentFileName(++this.#segment + 1);
      this.#position = SEGMENT_HEADER_BYTES;
    }
  }

  #readSegment(syncedBefore: number): void {
    const sizeBytes = this.#disk.syncedBytes(this.#file);
    // Recovery empties a segment with a torn preamble, and the broker writes it again.
    if (sizeBytes < this.#position) this.#position = SEGMENT_HEADER_BYTES;
    if (sizeBytes <= this.#position) return;
    // Checksums depend on the position, so the new bytes are read to where they are in the file.
    if (scratch.length < sizeBytes) scratch = new Uint8Array(2 * sizeBytes);
    const bytes = scratch.subarray(0, sizeBytes);
    this.#disk.copy(this.#file, this.#position, bytes);
    const place = { segment: this.#segment, version: FORMAT_VERSION } as const;
    for (;;) {
      const header = readRecordHeader(bytes, place, this.#position);
      const read = header && readRecord(bytes, place, this.#position, header);
      if (header === null || read?.kind !== "record") return;
      this.#position += RECORD_HEADER_BYTES + header.payloadBytes;
      this.#sequence = header.sequence;
      if (header.durableBefore > syncedBefore) this.overstatedSequence = header.durableBefore;
      this.#take(read.record);
    }
  }

  #take(record: WalRecord): void {
    if (record.kind === "logStart") this.#preamble = { count: record.carriedCount, records: [] };
    else if (this.#preamble === null) return this.#replay(record);
    else this.#preamble.records.push(record);
    const { count, records } = this.#preamble;
    if (records.length < count) return;
    this.#preamble = null;
    for (const each of records) this.#replay(each);
  }

  #replay(record: WalRecord): void {
    switch (record.kind) {
      case "entry":
        return this.group(record.group).append(record.index, record.term);
      case "hardState": {
        const group = this.group(record.group);
        group.term = record.term;
        group.vote = record.vote;
        return;
      }
      case "snapshot":
        return this.#replaySnapshot(record);
      case "logStart":
        return;
      default: {
        const key = partitionKey(record.topic, record.partition);
        const replica = this.#replicas.get(key);
        if (record.kind === "openReplica") {
          const { topicId } = record;
          const opened = this.#replica({ key, topicId }) ?? { topicId, end: 0, highWatermark: 0 };
          opened.highWatermark = record.highWatermark ?? opened.highWatermark;
          this.#replicas.set(key, opened);
          if (record.highWatermark !== undefined) this.newHighWatermarks.add(key);
        } else if (replica !== undefined) {
          replica.end = record.kind === "produce" ? record.lastOffset + 1 : record.toOffset;
          replica.highWatermark = Math.min(replica.highWatermark, replica.end);
        }
      }
    }
  }

  #replaySnapshot(record: SnapshotRecord): void {
    const { group, index, installed } = record;
    // An empty snapshot means that the group was dropped.
    if (index === 0) return void this.#groups.delete(group);
    const isNew = index > this.group(group).snapshotIndex;
    if (isNew || installed) this.group(group).startAfter(index, installed);
    if (isNew && !this.#hasSnapshot(record)) this.missingSnapshot = record;
  }

  #hasSnapshot({ group, index }: SnapshotRecord): boolean {
    return this.#disk.files.some(({ name, isNameDurable, sizeBytes, durableBytes }) => {
      const found = isNameDurable && durableBytes === sizeBytes ? snapshotOfFileName(name) : null;
      return found?.group === group && found.index >= index;
    });
  }
}
