import { cached } from "../../base/maps.ts";
import { segmentOfFileName } from "../../wal/index.ts";
import type { BrokerEvent } from "../../broker/event.ts";
import type { DiskWrite, WorldEvent } from "../../sim/index.ts";
import type { DiskOperation } from "../../wal/disk.ts";
import { count } from "../narration/richText.ts";
import { partitionName } from "../cluster/eventContext.ts";
import type { EventContext } from "../cluster/eventContext.ts";
import type { WriteView } from "../model/node.ts";

/** A write's contents, inferred from the preceding events. */
export type WriteLabel = Pick<WriteView, "label" | "activity" | "entry" | "term">;

type Words = Omit<WriteLabel, "term">;

const writing = (label: string): Words => ({ label, activity: `writing ${label}` });
const doing = (activity: string): Words => ({ label: activity, activity });

/** The first and last entry index in a write; 0 if it has no entries. */
export interface WrittenEntries {
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** The term in which the write started. */
  readonly term: number;
}

/** The data a node has appended to its log since its last write started. */
interface PendingWrite {
  firstIndex: number;
  lastIndex: number;
  hardState: boolean;
  readonly records: Map<string, number>;
}

const NO_ENTRIES: WrittenEntries = { firstIndex: 0, lastIndex: 0, term: 0 };
const LOG: WriteLabel = { ...writing("log"), term: 0 };
const HISTORY_MAX = 24;
/** More labels than any view needs: nine busy nodes start a few hundred writes per second. */
const LABELS_MAX = 2_048;
/** Labels expire after this time. A write that takes longer already has its label cached in its view. */
const LABEL_US = 30_000_000;
const SWEEP_LABELS = 128;

/**
 * Labels disk writes. A write is just bytes, so its contents are inferred from the events since the previous
 * write: everything a node appends while its disk is busy goes into a single write.
 */
export class WriteLabels {
  readonly #pendingWrites = new Map<number, PendingWrite>();
  /** Each node's last log index. The entries of its next Ready start after it. */
  readonly #lastIndex = new Map<number, number>();
  /** Oldest first. */
  readonly #labels = new Map<string, { readonly label: WriteLabel; readonly atUs: number }>();
  #labelCount = 0;
  /** The start time of each node's in-flight sync. */
  readonly #startedAtUs = new Map<number, number>();
  readonly #syncHistoryUs = new Map<number, readonly number[]>();
  /** The entries in each node's last write, and in its last torn write. */
  readonly #written = new Map<number, WrittenEntries>();
  readonly #torn = new Map<number, WrittenEntries>();
  readonly #terms = new Map<number, number>();

  observe({ node, atUs, event }: WorldEvent, context: EventContext): void {
    this.#terms.set(node, context.node(node).term);
    switch (event.kind) {
      case "processKilled":
      case "powerLost":
        this.#pendingWrites.delete(node);
        this.#startedAtUs.delete(node);
        this.#lastIndex.delete(node);
        break;
      case "writeTorn":
        this.#torn.set(node, this.#written.get(node) ?? NO_ENTRIES);
        break;
      case "processStarted":
        this.#torn.delete(node);
        break;
      case "recovered":
        this.#lastIndex.set(node, event.entryCount);
        break;
      case "groupOpened":
        this.#lastIndex.set(node, event.lastIndex);
        break;
      case "logTruncated":
        this.#lastIndex.set(node, event.fromIndex - 1);
        break;
      case "readyTaken":
        this.#addReady(node, event);
        break;
      case "recordsAppended":
        // A followed group has already written these records, as an entry.
        if (partitionName(event.topic, event.partition) === context.followed) break;
        addRecords(this.#pendingWriteOf(node), event);
        break;
      case "writeStarted":
        this.#start(node, atUs, event.sync, context);
        break;
      case "writeCompleted":
        this.#complete(node, atUs);
        break;
      default:
        break;
    }
  }

  of({ node, number, startedAtUs, operation }: DiskWrite): WriteLabel {
    if (operation.kind === "append" && segmentOfFileName(operation.file) !== null) {
      return this.#labels.get(`${node}:${startedAtUs}`)?.label ?? LOG;
    }
    const key = `${node}#${number}`;
    const known = this.#labels.get(key);
    if (known !== undefined) return known.label;
    const label = { ...this.#otherLabel(operation), term: this.#terms.get(node) ?? 0 };
    this.#keep(key, label, startedAtUs);
    return label;
  }

  /** Labels an operation other than a log append. */
  #otherLabel(operation: DiskOperation): Words {
    if (operation.kind === "syncDirectory") return writing("directory entries");
    const segment = segmentOfFileName(operation.file);
    const replica = REPLICA_SEGMENT.exec(operation.file)?.[1];
    const other = replica === undefined ? "snapshot" : `segment of ${replica}`;
    const file = segment === null ? other : `segment ${segment}`;
    switch (operation.kind) {
      case "create":
        return doing(`creating ${file}`);
      case "truncate":
        return doing("removing a torn record");
      case "remove":
        return doing(`removing ${file}`);
      default:
        return writing(file);
    }
  }

  /** Returns the entries in the write that a power loss interrupted. */
  tornEntries(node: number): WrittenEntries {
    return this.#torn.get(node) ?? NO_ENTRIES;
  }

  /** Returns the durations of a node's most recent syncs, oldest first. */
  syncHistoryUs(node: number): readonly number[] {
    return this.#syncHistoryUs.get(node) ?? [];
  }

  #addReady(node: number, event: Extract<BrokerEvent, { kind: "readyTaken" }>): void {
    const pending = this.#pendingWriteOf(node);
    const before = this.#lastIndex.get(node) ?? 0;
    if (event.entryCount === 0) {
      pending.hardState ||= event.mustSync;
      return;
    }
    const isFirst = pending.firstIndex === 0 || before + 1 < pending.firstIndex;
    if (isFirst) pending.firstIndex = before + 1;
    pending.lastIndex = before + event.entryCount;
    this.#lastIndex.set(node, pending.lastIndex);
  }

  #start(node: number, atUs: number, sync: boolean, context: EventContext): void {
    if (sync) this.#startedAtUs.set(node, atUs);
    const pending = this.#pendingWriteOf(node);
    const { term } = context.node(node);
    this.#written.set(node, { firstIndex: pending.firstIndex, lastIndex: pending.lastIndex, term });
    this.#keep(
      `${node}:${atUs}`,
      { ...appendLabel(pending, context.followed !== null && sync ? "log" : "commit index"), term },
      atUs,
    );
    this.#pendingWrites.delete(node);
  }

  #pendingWriteOf(node: number): PendingWrite {
    return cached(this.#pendingWrites, node, emptyWrite);
  }

  #keep(key: string, label: WriteLabel, atUs: number): void {
    this.#labels.set(key, { label, atUs });
    // Finding a map's first entry means skipping all that were deleted before it.
    if (++this.#labelCount % SWEEP_LABELS > 0) return;
    for (const [oldest, { atUs: startedAtUs }] of this.#labels) {
      if (this.#labels.size <= LABELS_MAX && startedAtUs >= atUs - LABEL_US) return;
      this.#labels.delete(oldest);
    }
  }

  #complete(node: number, atUs: number): void {
    const startedAtUs = this.#startedAtUs.get(node);
    if (startedAtUs === undefined) return;
    this.#startedAtUs.delete(node);
    const history = [...this.syncHistoryUs(node), atUs - startedAtUs];
    this.#syncHistoryUs.set(node, history.slice(-HISTORY_MAX));
  }
}

function emptyWrite(): PendingWrite {
  return { firstIndex: 0, lastIndex: 0, hardState: false, records: new Map() };
}

function addRecords(
  { records }: PendingWrite,
  event: Extract<BrokerEvent, { kind: "recordsAppended" }>,
): void {
  const place = partitionName(event.topic, event.partition);
  const number = event.lastOffset - event.baseOffset + 1;
  records.set(place, (records.get(place) ?? 0) + number);
}

/** Matches a replica segment file: partition name, topic id prefix and base offset. */
const REPLICA_SEGMENT = /^(.+-\d+)(?:\.g\d+(?:s\d+)?)?\.[0-9a-f]{8}\.\d{20}\.log$/;

/** Returns "entry 20", "term and vote", "3 records of orders-1", or a combination. */
function appendLabel(
  { firstIndex, lastIndex, hardState, records }: PendingWrite,
  otherwise: string,
): Words {
  const others = hardState ? ["term and vote"] : [];
  for (const [place, number] of records) {
    others.push(`${count(number, "record", "records")} of ${place}`);
  }
  if (firstIndex === 0) return writing(others.join(", ") || otherwise);
  const after = (entries: string): string => [entries, ...others].join(", ");
  if (firstIndex !== lastIndex) return writing(after(`entries ${firstIndex} to ${lastIndex}`));
  const entry = { index: firstIndex, label: after(`${firstIndex}`) };
  return { ...writing(`entry ${entry.label}`), entry };
}
