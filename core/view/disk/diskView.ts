import { segmentOfFileName, snapshotOfFileName } from "../../wal/index.ts";
import type { NodeId } from "../../base/ids.ts";
import type { DiskFile } from "../../machines/disk/diskFaults.ts";
import { diskCut } from "./diskCut.ts";
import type { DiskItem } from "./diskItem.ts";
import { diskNote } from "../narration/diskNote.ts";
import type { Recovered } from "../narration/diskNote.ts";
import { Memo, Memos } from "../memo.ts";
import { RecordReader } from "../cluster/recordReader.ts";
import { nodeName } from "../narration/richText.ts";
import { SegmentFile } from "./segmentFile.ts";
import type { ProcessSource, WorldSource } from "../source.ts";
import { DISK_ITEMS_MAX } from "../model/disk.ts";
import type {
  DiskBytesView,
  DiskCutView,
  DiskFileView,
  DiskItemView,
  DiskView,
} from "../model/disk.ts";

/** How long a disk's note describes the node's last recovery. */
const RECOVERY_NOTE_US = 20_000_000;

/** A log file and its decoded items. */
interface LogFile {
  readonly file: DiskFile;
  readonly segment: number;
  readonly log: SegmentFile;
}

/** The part of the view that depends only on the files. */
export interface Contents {
  readonly contents: Omit<
    DiskView,
    "node" | "segmentBytesMax" | "cut" | "note" | "faults" | "isFull"
  >;
  /** The bytes of every listed item. */
  readonly bytes: Readonly<Record<string, DiskBytesView>>;
}

/** Builds disk views. Each file is decoded incrementally as it grows. */
export class DiskViews {
  readonly #batches = new RecordReader();
  /** Keyed by node, then by file name. */
  readonly #known = new Map<number, ReadonlyMap<string, SegmentFile>>();
  readonly #contents = new Memos<number, Contents>();
  readonly #cut = new Memo<DiskCutView | null>();

  /** Returns a disk's view and the bytes of each listed item. `recovered` describes the last start. */
  view(
    world: Pick<WorldSource, "disk" | "nowUs" | "options">,
    process: ProcessSource,
    recovered: Recovered | null,
    cutAt: number | null = null,
  ): { readonly disk: DiskView; readonly bytes: Contents["bytes"] } {
    const { files, faults } = world.disk(process.node);
    const make = (): Contents => this.#read(process.node, files);
    const { contents, bytes } = this.#contents.at(process.node).of(fileDependencies(files), make);
    const view = {
      ...contents,
      node: nodeName(process.node),
      segmentBytesMax: world.options.segmentBytes,
      cut: cutAt === null ? null : this.#cutOf(process.node, files, cutAt),
      faults,
      isFull: process.broker?.isDiskFull ?? false,
    };
    const isNotable = recovered !== null && world.nowUs < recovered.atUs + RECOVERY_NOTE_US;
    const note = diskNote(process, view, isNotable ? recovered : null);
    return { disk: { ...view, note }, bytes };
  }

  #cutOf(node: NodeId, files: readonly DiskFile[], atByte: number): DiskCutView | null {
    const from = [node, atByte, ...fileDependencies(files)];
    return this.#cut.of(from, () => diskCut(files, node, atByte));
  }

  #read(id: NodeId, files: readonly DiskFile[]): Contents {
    const node = nodeName(id);
    const logs = this.#logFiles(id, files);
    const logNames = new Set(logs.map(({ file }) => file.name));
    const bytes: Record<string, DiskBytesView> = {};
    const items = shownItems(logs, bytes);
    const recordCount = logs.reduce((sum, { log }) => sum + log.recordCount, 0);
    const contents = {
      segments: logs.map(({ file, segment, log }) => ({
        ...fileView(node, file, `segment ${segment}`),
        segment,
        recordCount: log.recordCount,
      })),
      removedSegmentCount: Math.max(0, (logs[0]?.segment ?? 1) - 1),
      otherFiles: files
        .filter(({ name }) => !logNames.has(name))
        .map((file) => otherFileView(node, file)),
      items,
      earlierCount: recordCount - items.filter(isRecord).length,
      unreadable: firstUnreadable(logs, bytes),
      sizeBytes: files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
      durableBytes: files.reduce((sum, file) => sum + reallyDurableBytes(file), 0),
    };
    return { contents, bytes };
  }

  /** Decodes new data in the log files, in segment order. */
  #logFiles(node: NodeId, files: readonly DiskFile[]): readonly LogFile[] {
    const before = this.#known.get(node);
    const logs = files
      .flatMap((file): LogFile[] => {
        const segment = segmentOfFileName(file.name);
        if (segment === null) return [];
        const place = { node: nodeName(node), segment, file: file.name };
        const log = before?.get(file.name) ?? new SegmentFile({ ...place, batches: this.#batches });
        return [{ file, segment, log }];
      })
      .sort((a, b) => a.segment - b.segment);
    this.#known.set(node, new Map(logs.map(({ file, log }) => [file.name, log])));
    let lastSequence = 0;
    const shownFrom = firstShown(logs);
    for (const [at, { file, log }] of logs.entries()) {
      log.read(file, lastSequence, at === logs.length - 1, at >= shownFrom);
      lastSequence = log.lastSequence;
    }
    return logs;
  }
}

/**
 * Returns the first file that can contain any of the last `DISK_ITEMS_MAX` items, based on the current record
 * counts.
 */
function firstShown(logs: readonly LogFile[]): number {
  let at = logs.length - 1;
  for (let later = 0; at > 0 && later < DISK_ITEMS_MAX; at--) {
    later += logs[at]?.log.recordCount ?? 0;
  }
  return at;
}

/** Returns the last items across all files. */
function shownItems(
  logs: readonly LogFile[],
  bytes: Record<string, DiskBytesView>,
): readonly DiskItemView[] {
  const items: DiskItemView[] = [];
  for (let at = logs.length - 1; at >= 0 && items.length < DISK_ITEMS_MAX; at--) {
    const { log, file } = logs[at]!;
    const room = DISK_ITEMS_MAX - items.length;
    items.unshift(...log.items.slice(-room).map((item) => shown(item, file, bytes)));
  }
  return items;
}

function firstUnreadable(
  logs: readonly LogFile[],
  bytes: Record<string, DiskBytesView>,
): DiskItemView | null {
  for (const { log, file } of logs) {
    if (log.unreadable !== null) return shown(log.unreadable, file, bytes);
  }
  return null;
}

function shown(item: DiskItem, file: DiskFile, bytes: Record<string, DiskBytesView>): DiskItemView {
  const view = item.view(reallyDurableBytes(file), file.liedBytes);
  bytes[view.id] = item.bytes;
  return view;
}

/** Lists the view's dependencies. A file's bytes cannot change unless its size or version does. */
function fileDependencies(files: readonly DiskFile[]): readonly unknown[] {
  const facts: unknown[] = [];
  for (const { name, version, sizeBytes, durableBytes, liedBytes, isNameDurable } of files) {
    facts.push(name, version, sizeBytes, durableBytes, liedBytes, isNameDurable);
  }
  return facts;
}

const isRecord = ({ kind }: DiskItemView): boolean =>
  kind !== "segmentHeader" && kind !== "torn" && kind !== "damaged";

const reallyDurableBytes = (file: DiskFile): number => file.durableBytes - file.liedBytes;

/** A partition's files start with its name, its Raft group if it has one, and its topic's id. */
const PARTITION_FILE = /^(.+-\d+)(?:\.g\d+(?:s\d+)?)?\.[0-9a-f]{8}\./;

function otherFileView(node: string, file: DiskFile): DiskFileView {
  const partition = PARTITION_FILE.exec(file.name)?.[1];
  if (partition !== undefined) return { ...fileView(node, file, partition), partition };
  const finalName = file.name.replace(/\.tmp$/, "");
  const snapshot = snapshotOfFileName(finalName);
  const kind = finalName === file.name ? "snapshot" : "unfinished snapshot";
  return fileView(node, file, snapshot === null ? file.name : `${kind} up to ${snapshot.index}`);
}

function fileView(node: string, file: DiskFile, text: string): DiskFileView {
  const { name, sizeBytes, liedBytes, isNameDurable } = file;
  return {
    id: `${node}:${name}`,
    file: name,
    sizeBytes,
    durableBytes: reallyDurableBytes(file),
    liedBytes,
    isNameDurable,
    text,
  };
}
