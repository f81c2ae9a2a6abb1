import type { DiskFile } from "../../machines/disk/diskFaults.ts";
import { RECORD_HEADER_BYTES, segmentOfFileName } from "../../wal/index.ts";
import { partitionName } from "../cluster/eventContext.ts";
import type { RecordReader } from "../cluster/recordReader.ts";
import type { WrittenItemView } from "../model/writePath.ts";
import { SegmentScan } from "./segmentScan.ts";
import type { FoundRecord, FoundUnreadable } from "./segmentScan.ts";

/** A WAL record that belongs to the selected log. It replaces all earlier items from `from` on. */
export interface Logged {
  readonly from: number;
  readonly position: number;
  readonly end: number;
  /** Null for a truncation. */
  readonly item: Omit<WrittenItemView, "state" | "wasUnsynced"> | null;
}

const LOGGED_MAX = 24;

/** Follows one log through one WAL segment, decoding only the bytes that are new. */
export class LoggedItems {
  readonly #log: string;
  readonly #group: number | null;
  readonly #batches: RecordReader;
  readonly #scan: SegmentScan;
  #all: readonly Logged[] = [];
  #unreadable: FoundUnreadable | null = null;

  /** `group` is the Raft group whose entries make up the log; null for a partition's records. */
  constructor(file: DiskFile, log: string, group: number | null, batches: RecordReader) {
    this.#group = group;
    this.#log = log;
    this.#batches = batches;
    this.#scan = new SegmentScan(segmentOfFileName(file.name) ?? 0);
  }

  /** The newest items, oldest first. */
  get all(): readonly Logged[] {
    return this.#all;
  }

  /** The first unreadable range. */
  get unreadable(): FoundUnreadable | null {
    return this.#unreadable ?? this.#scan.end;
  }

  read(file: DiskFile): this {
    const { isNew, found } = this.#scan.read(file, 0);
    if (isNew) {
      this.#all = [];
      this.#unreadable = null;
    }
    this.#unreadable ??= found.find((one) => one.kind === "unreadable") ?? null;
    const added = found.flatMap((one) =>
      one.kind === "record" ? (this.#logged(one, file.name) ?? []) : [],
    );
    if (added.length > 0) this.#all = [...this.#all, ...added].slice(-LOGGED_MAX);
    return this;
  }

  #logged({ record, position, end }: FoundRecord, file: string): Logged | null {
    const place = { file, byte: Math.floor((position + RECORD_HEADER_BYTES + end) / 2) };
    if (record.kind === "entry") {
      if (record.group !== this.#group) return null;
      const item = { ...place, at: record.index, key: null, term: record.term };
      return { from: record.index, position, end, item };
    }
    if (record.kind !== "produce" && record.kind !== "truncateReplica") return null;
    if (partitionName(record.topic, record.partition) !== this.#log) return null;
    if (record.kind === "truncateReplica")
      return { from: record.toOffset, position, end, item: null };
    // The batch is copied so that the reader's cache does not keep the whole file in memory.
    const key = this.#batches.recordsOf(record.batch.slice(), true).at(-1)?.key ?? "";
    const item = { ...place, at: record.lastOffset, key, term: 0 };
    return { from: record.baseOffset, position, end, item };
  }
}
