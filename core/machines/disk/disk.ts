import type { NodeId } from "../../base/ids.ts";
import type { DiskCompletion, DiskError, DiskImage, DiskOperation } from "../../wal/disk.ts";
import { splitChance } from "../../base/chance.ts";
import type { Chance } from "../../base/chance.ts";
import { NO_DISK_FAULTS } from "./diskFaults.ts";
import type {
  DiskBackup,
  DiskCrash,
  DiskFault,
  DiskFaults,
  DiskFile,
  DiskLabel,
  RestoreMethod,
  DiskProbe,
} from "./diskFaults.ts";
import { readAt, copyContents, DiskFiles, SECTOR_BYTES, randomSectors } from "./diskFiles.ts";
import type { ByteRange, FileImage, FrozenFiles } from "./diskFiles.ts";
import { Recent } from "../../base/recent.ts";
import type { RunOptions } from "../options/runOptions.ts";
import type { Sharing } from "./sharedBytes.ts";

/** A disk operation that is in progress or recently finished. Despite the name, it may be a read. */
export interface DiskWrite {
  readonly node: NodeId;
  /** The sequence number of the operation on this disk, starting at 1 and continuing across restarts. */
  readonly number: number;
  readonly operation: DiskOperation;
  /** The number of bytes appended, or 0 for other operations. */
  readonly sizeBytes: number;
  /** Whether the operation includes an fsync. */
  readonly sync: boolean;
  readonly startedAtUs: number;
  /** When the fsync starts, or `endsAtUs` if there is none. */
  readonly syncsFromUs: number;
  /** When the operation completes, or would have completed. */
  readonly endsAtUs: number;
  /** When a power failure interrupted the operation, or null. */
  readonly lostAtUs: number | null;
}

/** The result of an operation. */
export interface DiskResult {
  readonly completion: DiskCompletion;
  /**
   * The event to emit if the fsync failed or falsely reported success. Only the first false success is
   * reported.
   */
  readonly fault: "syncFailed" | "syncLied" | null;
}

/** The effect of a power failure on unsynced bytes. */
export interface PowerLoss {
  readonly lostBytes: number;
  readonly keptBytes: number;
  readonly writeInterrupted: boolean;
  /** The write interrupted by an injected torn-write fault. */
  readonly torn: {
    readonly file: string;
    readonly keptBytes: number;
    readonly lostBytes: number;
  } | null;
}

/** The disk's timers: the completion of a write, or a power failure during one. */
export type DiskTimer = "written" | "torn";

/** The operation in progress. */
interface InFlight {
  readonly write: DiskWrite;
  readonly started: Started;
}
interface Started {
  readonly error: DiskError | null;
  readonly appended: Appended | null;
}
/** The bytes that an append has added to a file in the page cache. */
interface Appended extends ByteRange {
  readonly name: string;
  readonly file: FileImage;
}

/** Recent writes keep their bytes in memory. */
const RECENT_BYTES_MAX = 4_000_000;

const STARTED: Started = { error: null, appended: null };
const NO_SPACE: DiskError = { kind: "full", message: "no space left on the device" };
const SYNC_FAILED: DiskError = { kind: "failed", message: "fsync failed: input/output error" };

/**
 * A node's disk. It performs one operation at a time, in submission order. A power failure may lose any byte
 * not covered by a completed fsync. Faults stay enabled across restarts and wipes until they are turned off.
 */
export class Disk implements DiskProbe {
  readonly #node: NodeId;
  readonly #options: RunOptions;
  readonly #schedule: (atUs: number, timer: DiskTimer, write: DiskWrite) => void;
  readonly #recent: Recent<DiskWrite> | null;
  /** The random stream for append and truncate durations, and for torn tails. */
  readonly #chance: Chance;
  /** The random stream for the durations of all other operations. */
  readonly #nameChance: Chance;
  readonly #sectorChance: Chance;
  readonly #tearChance: Chance;
  readonly #fullChance: Chance;
  readonly #files: DiskFiles;
  readonly #queue: DiskOperation[] = [];
  #inFlight: InFlight | null = null;
  #startedCount = 0;
  #faults = NO_DISK_FAULTS;
  #hasLied = false;
  /** The size that the file will have once the current write is torn. */
  #tornSizeBytes = 0;
  #backup: (DiskBackup & { readonly image: FrozenFiles }) | undefined;
  #lastCrash: DiskCrash | undefined;
  #wipes = 0;
  #capacityBytes = 0;
  #hasRunOut = false;
  label: DiskLabel = { serial: 0, marks: [] };
  /** True as long as no fsync on this disk has lied. */
  isHonest = true;

  /** If `keepRecent` is false, `recentWrites` is always empty. `blocks` is shared by all disks. */
  constructor(
    node: NodeId,
    seed: number,
    options: RunOptions,
    schedule: (atUs: number, timer: DiskTimer, write: DiskWrite) => void,
    keepRecent: boolean,
    blocks: Sharing,
  ) {
    this.#node = node;
    this.#files = new DiskFiles(blocks);
    this.#options = options;
    this.#schedule = schedule;
    this.#recent = keepRecent ? new Recent(RECENT_BYTES_MAX) : null;
    this.#chance = splitChance(seed, "disk", node, 0);
    this.#nameChance = splitChance(seed, "diskName", node, 0);
    this.#sectorChance = splitChance(seed, "diskSector", node, 0);
    this.#tearChance = splitChance(seed, "diskTear", node, 0);
    this.#fullChance = splitChance(seed, "diskFull", node, 0);
  }

  /** The operation in flight. */
  get current(): DiskWrite | null {
    return this.#inFlight?.write ?? null;
  }

  /** The operations that completed or were interrupted within the last two seconds, oldest first. */
  recentWrites(nowUs: number): readonly DiskWrite[] {
    return this.#recent?.list(nowUs) ?? [];
  }

  get faults(): DiskFaults {
    return this.#faults;
  }

  get files(): readonly DiskFile[] {
    return this.#files.list();
  }

  /** The files under the names that the last directory sync has covered. */
  get durableFiles(): readonly DiskFile[] {
    return this.#files.list(true);
  }

  get capacityBytes(): number {
    return this.#capacityBytes;
  }

  set capacityBytes(capacityBytes: number) {
    this.#capacityBytes = capacityBytes;
    this.#hasRunOut = false;
  }

  /** Whether the fault "full" is on, or a write has exceeded the current capacity. */
  get isFull(): boolean {
    return this.#faults.full || this.#hasRunOut;
  }

  /** Whether a write may fail for lack of space. */
  get mayBeFull(): boolean {
    return this.#faults.full || this.capacityBytes > 0;
  }

  get usedBytes(): number {
    return this.#files.sizeBytes;
  }

  /** The memory of the files and their backup. Other disks may have the same blocks. */
  get blocks(): readonly Uint8Array[] {
    return this.#files.blocks.concat(this.#backup?.image.blocks ?? []);
  }

  get lastCrash(): DiskCrash | undefined {
    return this.#lastCrash;
  }

  /** The files as they are now, for a broker to recover from. */
  image(): DiskImage {
    return this.#files.image();
  }

  /** The number of bytes that fsync has reported as durable; 0 while the file's name is not durable. */
  syncedBytes(name: string): number {
    return this.#files.findDurable(name)?.reportedBytes ?? 0;
  }

  /** Fills `bytes` from position `from` onward with the same range of a file whose name is durable. */
  copy(name: string, from: number, bytes: Uint8Array): void {
    copyContents(this.#files.findDurable(name)!, from, bytes.length, bytes, from);
  }

  submit(operation: DiskOperation, nowUs: number): void {
    this.#queue.push(operation);
    if (this.#inFlight === null) this.#startNext(nowUs);
  }

  /** Completes `write`. Returns null if a power failure or wipe interrupted it. */
  complete(write: DiskWrite, nowUs: number): DiskResult | null {
    const inFlight = this.#inFlight;
    if (inFlight === null || inFlight.write !== write) return null;
    const { operation } = write;
    const { error } = inFlight.started;
    const end = error === null ? this.#execute(operation) : failed(operation, error);
    this.#inFlight = null;
    this.#recent?.add(write, nowUs, write.sizeBytes);
    this.#startNext(nowUs);
    return end;
  }

  /**
   * Discards unsynced bytes according to the options and faults. With `isTorn`, a prefix of the current write
   * survives.
   */
  losePower(nowUs: number, isTorn: boolean): PowerLoss {
    const inFlight = this.#inFlight;
    const unsynced = this.#unsyncedFiles();
    const undoneBytes = this.#faults.lostNames ? this.#files.undoNames() : 0;
    const torn = isTorn ? (inFlight?.started.appended ?? null) : null;
    const { lostBytes, keptBytes } = this.#files.losePower((file) =>
      file === torn?.file
        ? [{ from: file.durableBytes, to: this.#tornSizeBytes }]
        : this.#survivors(file),
    );
    if (isTorn) this.#faults = { ...this.#faults, tear: false };
    if (inFlight !== null) this.#recent?.add({ ...inFlight.write, lostAtUs: nowUs }, nowUs);
    this.#inFlight = null;
    this.#queue.length = 0;
    this.#noteCrash("power", unsynced);
    return {
      lostBytes: lostBytes + undoneBytes,
      keptBytes,
      writeInterrupted: inFlight !== null,
      torn: torn === null ? null : this.#tornWrite(torn),
    };
  }

  /**
   * Handles a killed process: writes that have started still reach the disk, and queued operations are
   * discarded.
   */
  loseProcess(nowUs: number): void {
    const inFlight = this.#inFlight;
    const unsynced = this.#unsyncedFiles();
    this.#queue.length = 0;
    if (inFlight !== null) {
      if (inFlight.started.error === null) this.#execute(inFlight.write.operation);
      this.#recent?.add(inFlight.write, nowUs);
    }
    this.#inFlight = null;
    if (!this.#faults.lyingSync) this.#files.syncAll();
    this.#noteCrash("kill", unsynced);
  }

  setFault(fault: DiskFault, on: boolean): void {
    this.#faults = { ...this.#faults, [fault]: on };
    if (fault === "lyingSync") this.#hasLied = false;
  }

  /** Fails the next fsync to complete, even if it is already in progress. */
  failNextSync(): void {
    this.#faults = { ...this.#faults, failSync: true };
  }

  /** Tears the current append if possible, and otherwise the next one that is long enough. */
  tearNextWrite(nowUs: number): void {
    this.#faults = { ...this.#faults, tear: true };
    this.#scheduleTear(nowUs);
  }

  /** Flips a bit in a file, whether or not the byte is durable. The byte must exist. */
  flipBit(name: string, byte: number, bit: number): void {
    const file = this.#files.find(name);
    if (file !== undefined) this.#files.flipBit(file, byte, bit);
  }

  /** Removes all files durably, and drops all operations. */
  wipe(): void {
    this.#files.clear();
    this.label = { serial: ++this.#wipes, marks: [] };
    this.isHonest = true;
    this.#lastCrash = undefined;
    this.#inFlight = null;
    this.#queue.length = 0;
  }

  get backup(): DiskBackup | undefined {
    return this.#backup;
  }

  backUp(nowUs: number): void {
    this.#backup = { atUs: nowUs, image: this.#files.image(), label: this.label };
  }

  /** Writes the files of a backup durably. */
  restore({ image, label }: DiskBackup, method: RestoreMethod): void {
    const kept = method === "overwrite" ? this.#files.image() : [];
    // A host replaces its file of marks only when they change.
    const isSameFile = method === "overwrite" && label.marks === this.label.marks;
    const isCopy = isSameFile ? this.label.isCopy === true : method !== "snapshot";
    this.wipe();
    this.label = { ...label, isCopy: isCopy || label.isCopy === true };
    for (const [name, bytes] of new Map([...kept, ...image]))
      this.#files.append(this.#files.create(name), bytes);
    this.#files.syncAll();
  }

  /** Spreading a file copies its bytes, which are otherwise valid only until the disk changes. */
  #unsyncedFiles(): readonly DiskFile[] {
    if (this.#recent === null) return [];
    return this.files
      .filter((file) => file.durableBytes - file.liedBytes < file.sizeBytes)
      .map((file) => ({ ...file }));
  }

  #noteCrash(cause: DiskCrash["cause"], unsynced: readonly DiskFile[]): void {
    if (this.#recent === null) return;
    const files = unsynced.map((before) => {
      const after = this.files.find(({ name }) => name === before.name);
      return { before, after: after === undefined ? null : { ...after } };
    });
    this.#lastCrash = { cause, files };
  }

  #startNext(nowUs: number): void {
    const operation = this.#queue.shift();
    if (operation === undefined) return;
    const started = this.#start(operation);
    const { writeUs, syncUs } = this.#durations(operation);
    const syncsFromUs = nowUs + writeUs;
    const write = {
      node: this.#node,
      number: ++this.#startedCount,
      operation,
      sizeBytes: operation.kind === "append" ? operation.bytes.length : 0,
      sync: isSynced(operation),
      startedAtUs: nowUs,
      syncsFromUs,
      endsAtUs: syncsFromUs + (started.error === null ? syncUs : 0),
      lostAtUs: null,
    };
    this.#inFlight = { write, started };
    this.#schedule(write.endsAtUs, "written", write);
    this.#scheduleTear(nowUs);
  }

  /** Appends and truncations have their own random stream, so that other operations do not shift their durations. */
  #durations(operation: DiskOperation): { readonly writeUs: number; readonly syncUs: number } {
    const { writeMinUs, writeMaxUs, syncMinUs, syncMaxUs, slowDiskFactor } = this.#options;
    const { kind } = operation;
    const chance = kind === "append" || kind === "truncate" ? this.#chance : this.#nameChance;
    const factor = this.#faults.slow ? slowDiskFactor : 1;
    const isSyncOnly = kind === "sync" || kind === "syncDirectory";
    return {
      writeUs: isSyncOnly ? 0 : factor * chance.between(writeMinUs, writeMaxUs),
      syncUs: isSynced(operation) ? factor * chance.between(syncMinUs, syncMaxUs) : 0,
    };
  }

  /** An append enters the page cache as soon as it starts, so part of it may survive a power failure. */
  #start(operation: DiskOperation): Started {
    if (operation.kind === "create") {
      return this.#faults.full ? { error: NO_SPACE, appended: null } : STARTED;
    }
    if (operation.kind !== "append") return STARTED;
    const file = this.#files.find(operation.file);
    if (file === undefined) return { error: noSuchFile(operation.kind), appended: null };
    const { bytes } = operation;
    const fittingBytes = this.#fittingBytes(bytes.length);
    const isFull = fittingBytes < bytes.length;
    this.#hasRunOut ||= isFull && !this.#faults.full;
    const written = isFull ? bytes.subarray(0, fittingBytes) : bytes;
    const from = file.sizeBytes;
    this.#files.append(file, written);
    const appended = { name: operation.file, file, from, to: file.sizeBytes };
    return { error: isFull ? NO_SPACE : null, appended };
  }

  #fittingBytes(sizeBytes: number): number {
    if (this.#faults.full && sizeBytes > 0) return this.#fullChance.below(sizeBytes);
    if (this.capacityBytes === 0) return sizeBytes;
    return Math.min(sizeBytes, Math.max(0, this.capacityBytes - this.usedBytes));
  }

  #execute(operation: DiskOperation): DiskResult {
    if (operation.kind === "syncDirectory") return this.#sync(operation, null);
    const file = this.#files.find(operation.file);
    if (operation.kind === "create") {
      if (file !== undefined) {
        return failed(operation, { kind: "failed", message: "create failed: the file exists" });
      }
      this.#files.create(operation.file);
      return done(operation);
    }
    if (operation.kind === "remove") {
      this.#files.remove(operation.file);
      return done(operation);
    }
    if (file === undefined) return failed(operation, noSuchFile(operation.kind));
    switch (operation.kind) {
      case "append":
        return operation.sync ? this.#sync(operation, file) : done(operation);
      case "sync":
        return this.#sync(operation, file);
      case "truncate":
        if (operation.sizeBytes > file.sizeBytes) {
          return failed(operation, {
            kind: "failed",
            message: "truncate failed: the file is shorter than the requested size",
          });
        }
        this.#files.cut(file, operation.sizeBytes);
        return this.#sync(operation, file);
      case "rename":
        this.#files.rename(file, operation.file, operation.to);
        return done(operation);
      case "read":
        return done(operation, readAt(file, operation.position, operation.sizeBytes));
    }
  }

  /** Syncs a file, or the directory if `file` is null, unless a fault prevents it. */
  #sync(operation: DiskOperation, file: FileImage | null): DiskResult {
    if (this.#faults.failSync) {
      this.#faults = { ...this.#faults, failSync: false };
      if (file === null) this.#files.undoNames();
      else this.#files.failSync(file);
      return { ...failed(operation, SYNC_FAILED), fault: "syncFailed" };
    }
    if (this.#faults.lyingSync) {
      if (file !== null) this.#files.lieAboutSync(file);
      const fault = this.#hasLied ? null : "syncLied";
      this.#hasLied = true;
      this.isHonest = false;
      return { ...done(operation), fault };
    }
    if (file === null) this.#files.syncNames();
    else this.#files.sync(file);
    return done(operation);
  }

  /** Picks the unsynced bytes that survive a power failure. */
  #survivors(file: FileImage): readonly ByteRange[] {
    const { lostCache, tornSectors } = this.#faults;
    if (lostCache) return [];
    if (tornSectors) return randomSectors(file, () => this.#sectorChance.below(2) === 1);
    if (!this.#options.tornTails) return [];
    const { durableBytes, sizeBytes } = file;
    const keptBytes = this.#chance.between(0, sizeBytes - durableBytes);
    return [{ from: durableBytes, to: durableBytes + keptBytes }];
  }

  /** Schedules a power failure during the current append, unless the append is too short or almost done. */
  #scheduleTear(nowUs: number): void {
    const inFlight = this.#inFlight;
    if (!this.#faults.tear || inFlight === null || inFlight.started.appended === null) return;
    const { from, to } = inFlight.started.appended;
    const sector = this.#faults.tornSectors ? SECTOR_BYTES : 1;
    const first = Math.floor(from / sector) + 1;
    const last = Math.ceil(to / sector) - 1;
    const lastUs = inFlight.write.endsAtUs - 1;
    if (first > last || nowUs >= lastUs) return;
    this.#tornSizeBytes = sector * this.#tearChance.between(first, last);
    this.#schedule(this.#tearChance.between(nowUs + 1, lastUs), "torn", inFlight.write);
  }

  /** Returns null if the power failure also undid the file's creation. */
  #tornWrite({ name, file, from, to }: Appended): PowerLoss["torn"] {
    if (this.#files.find(name) !== file) return null;
    const keptBytes = this.#tornSizeBytes - from;
    return { file: name, keptBytes, lostBytes: to - from - keptBytes };
  }
}

function isSynced(operation: DiskOperation): boolean {
  switch (operation.kind) {
    case "append":
      return operation.sync;
    case "sync":
    case "syncDirectory":
    case "truncate":
      return true;
    default:
      return false;
  }
}

function done({ id }: DiskOperation, bytes: Uint8Array | null = null): DiskResult {
  return { completion: { id, error: null, bytes }, fault: null };
}

function failed({ id }: DiskOperation, error: DiskError): DiskResult {
  return { completion: { id, error, bytes: null }, fault: null };
}

function noSuchFile(operation: DiskOperation["kind"]): DiskError {
  return { kind: "failed", message: `${operation} failed: no such file` };
}
