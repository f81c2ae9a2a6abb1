import { NO_BYTES } from "../../base/bytes.ts";
import { LazyImage } from "../../wal/lazyImage.ts";
import type { DiskFile } from "./diskFaults.ts";
import type { Sharing } from "./sharedBytes.ts";

/** A sector is written atomically. */
export const SECTOR_BYTES = 512;

/** Files are stored in blocks of this size, most of which replicas can share. */
const BLOCK_BYTES = 16_384;

/** A byte range that includes `from` and excludes `to`. */
export interface ByteRange {
  readonly from: number;
  readonly to: number;
}

/** A file as the operating system sees it, and the part that would survive a power failure. */
export interface FileImage {
  /** Only the last block may be partly filled. Full blocks are shared and must not be modified. */
  readonly blocks: Uint8Array[];
  sizeBytes: number;
  /** The length covered by an fsync that reported success. */
  reportedBytes: number;
  /** The length that is really durable. Less than `reportedBytes` if an fsync has lied. */
  durableBytes: number;
  /** Durable bytes removed by a truncation that has not been synced yet. */
  truncated: Uint8Array;
  version: number;
}

/**
 * The files on one disk. File contents become durable when the file is synced, and directory entries become
 * durable when the directory is synced.
 */
export class DiskFiles {
  readonly #shared: Sharing;
  #names = new Map<string, FileImage>();
  /** The directory as of its last sync. */
  readonly #durableNames = new Map<string, FileImage>();
  /** The changes since then, so that a sync need not copy the directory. */
  #changedNames: (readonly [name: string, file: FileImage | null])[] = [];
  #lastVersion = 0;
  /** A block freed by deduplication, reused to reduce garbage collection. */
  #spareBlock: Uint8Array | null = null;

  /** `shared` deduplicates blocks across all disks. */
  constructor(shared: Sharing) {
    this.#shared = shared;
  }

  /** The total size of all files. */
  get sizeBytes(): number {
    let sum = 0;
    for (const file of this.#names.values()) sum += file.sizeBytes;
    return sum;
  }

  get blocks(): readonly Uint8Array[] {
    return blocksOf(this.#names);
  }

  find(name: string): FileImage | undefined {
    return this.#names.get(name);
  }

  /** Finds a file in the directory as of its last sync. */
  findDurable(name: string): FileImage | undefined {
    return this.#durableNames.get(name);
  }

  create(name: string): FileImage {
    const file: FileImage = {
      blocks: [],
      sizeBytes: 0,
      reportedBytes: 0,
      durableBytes: 0,
      truncated: NO_BYTES,
      version: ++this.#lastVersion,
    };
    this.#setName(name, file);
    return file;
  }

  /** Replaces any existing file with the new name. */
  rename(file: FileImage, from: string, to: string): void {
    this.#setName(from, null);
    this.#setName(to, file);
  }

  remove(name: string): void {
    this.#setName(name, null);
  }

  #setName(name: string, file: FileImage | null): void {
    setName(this.#names, name, file);
    this.#changedNames.push([name, file]);
  }

  append(file: FileImage, bytes: Uint8Array): void {
    const { blocks } = file;
    for (let from = 0; from < bytes.length;) {
      const at = file.sizeBytes % BLOCK_BYTES;
      if (at === 0) blocks.push(this.#newBlock());
      const part = bytes.subarray(from, from + BLOCK_BYTES - at);
      const block = blocks.at(-1)!;
      block.set(part, at);
      from += part.length;
      file.sizeBytes += part.length;
      if (at + part.length < BLOCK_BYTES) continue;
      const shared = this.#shared.share(block);
      if (shared !== block) this.#spareBlock = block;
      blocks[blocks.length - 1] = shared;
    }
  }

  cut(file: FileImage, sizeBytes: number): void {
    if (sizeBytes < file.durableBytes) {
      const cutBytes = file.durableBytes - sizeBytes;
      const truncated = new Uint8Array(cutBytes + file.truncated.length);
      truncated.set(readContents(file, sizeBytes, file.durableBytes));
      truncated.set(file.truncated, cutBytes);
      file.truncated = truncated;
      file.durableBytes = sizeBytes;
    }
    file.reportedBytes = Math.min(file.reportedBytes, sizeBytes);
    this.#replace(file, readContents(file, 0, sizeBytes));
  }

  flipBit(file: FileImage, byte: number, bit: number): void {
    const bytes = readContents(file);
    bytes[byte]! ^= 1 << bit;
    this.#replace(file, bytes);
  }

  sync(file: FileImage): void {
    file.durableBytes = file.sizeBytes;
    file.reportedBytes = file.sizeBytes;
    file.truncated = NO_BYTES;
  }

  /** Simulates an fsync that reports success but persists nothing. */
  lieAboutSync(file: FileImage): void {
    file.reportedBytes = file.sizeBytes;
  }

  /**
   * Simulates a failed fsync: the dirty pages are marked clean and their contents are lost (Rebello et al.,
   * ATC '20).
   */
  failSync(file: FileImage): void {
    this.#replace(file, readContents(file, 0, file.reportedBytes));
  }

  syncAll(): void {
    this.syncNames();
    for (const file of this.#names.values()) this.sync(file);
  }

  syncNames(): void {
    for (const [name, file] of this.#changedNames) setName(this.#durableNames, name, file);
    this.#changedNames = [];
  }

  /** Reverts all unsynced directory changes. Returns the total size of the files that disappear. */
  undoNames(): number {
    const before = this.#names;
    this.#names = new Map(this.#durableNames);
    this.#changedNames = [];
    const left = new Set(this.#names.values());
    let lostBytes = 0;
    for (const file of before.values()) if (!left.has(file)) lostBytes += file.sizeBytes;
    return lostBytes;
  }

  clear(): void {
    this.#names.clear();
    this.#durableNames.clear();
    this.#changedNames = [];
  }

  /**
   * Keeps each file's durable bytes, plus the ascending ranges that `survivors` returns. Names are kept
   * unless `undoNames` was called first.
   */
  losePower(survivors: (file: FileImage) => readonly ByteRange[]): {
    readonly lostBytes: number;
    readonly keptBytes: number;
  } {
    this.syncNames();
    let lostBytes = 0;
    let keptBytes = 0;
    for (const file of this.#names.values()) {
      const kept = survivors(file);
      const keptHere = kept.reduce((sum, { from, to }) => sum + to - from, 0);
      const lostHere = file.sizeBytes - file.durableBytes - keptHere;
      keptBytes += keptHere;
      lostBytes += lostHere;
      if (lostHere > 0 || file.truncated.length > 0) this.#rebuild(file, kept);
      this.sync(file);
    }
    return { lostBytes, keptBytes };
  }

  /** All files as they are now. */
  image(): FrozenFiles {
    return new FrozenFiles(this.#names);
  }

  /** With `isDurable`, lists the directory as of its last sync. */
  list(isDurable = false): readonly DiskFile[] {
    const files = [...(isDurable ? this.#durableNames : this.#names)].map(([name, file]) => ({
      name,
      get bytes() {
        return readContents(file);
      },
      sizeBytes: file.sizeBytes,
      durableBytes: file.reportedBytes,
      liedBytes: file.reportedBytes - file.durableBytes,
      isNameDurable: this.#durableNames.get(name) === file,
      version: file.version,
    }));
    return files.sort((one, other) => (one.name < other.name ? -1 : 1));
  }

  #newBlock(): Uint8Array {
    const block = this.#spareBlock ?? new Uint8Array(BLOCK_BYTES);
    this.#spareBlock = null;
    return block;
  }

  /** Reduces a file to its surviving bytes. Gaps between them read as zeros. */
  #rebuild(file: FileImage, kept: readonly ByteRange[]): void {
    const { durableBytes, truncated } = file;
    const before = readContents(file);
    const bytes = new Uint8Array(Math.max(durableBytes + truncated.length, kept.at(-1)?.to ?? 0));
    bytes.set(before.subarray(0, durableBytes));
    bytes.set(truncated, durableBytes);
    for (const { from, to } of kept) bytes.set(before.subarray(from, to), from);
    this.#replace(file, bytes);
  }

  /** Replaces a file's contents. Every change except an append goes through this method. */
  #replace(file: FileImage, bytes: Uint8Array): void {
    file.blocks.length = 0;
    file.sizeBytes = 0;
    this.append(file, bytes);
    file.version = ++this.#lastVersion;
  }
}

type Contents = Pick<FileImage, "blocks" | "sizeBytes">;

/** Shares the full blocks of its files with the disk, because those never change. */
export class FrozenFiles extends LazyImage {
  readonly #files = new Map<string, Contents>();

  constructor(files: ReadonlyMap<string, Contents>) {
    super(files.keys());
    for (const [name, { blocks, sizeBytes }] of files) {
      const frozen = blocks.slice(0, Math.floor(sizeBytes / BLOCK_BYTES));
      if (frozen.length < blocks.length)
        frozen.push(blocks.at(-1)!.slice(0, sizeBytes % BLOCK_BYTES));
      this.#files.set(name, { blocks: frozen, sizeBytes });
    }
  }

  get blocks(): readonly Uint8Array[] {
    return blocksOf(this.#files);
  }

  sizeOf(name: string): number {
    return this.#files.get(name)!.sizeBytes;
  }

  read(name: string, position: number, sizeBytes: number): Uint8Array {
    return readAt(this.#files.get(name)!, position, sizeBytes);
  }
}

const blocksOf = (files: ReadonlyMap<string, Contents>): readonly Uint8Array[] =>
  [...files.values()].flatMap(({ blocks }) => blocks);

/** Returns fewer bytes if the file ends within the range. */
export function readAt(file: Contents, position: number, sizeBytes: number): Uint8Array {
  const to = Math.min(position + sizeBytes, file.sizeBytes);
  return readContents(file, position, Math.max(position, to));
}

/** Copies a byte range of a file. */
function readContents(file: Contents, from = 0, to = file.sizeBytes): Uint8Array {
  const bytes = new Uint8Array(to - from);
  copyContents(file, from, to, bytes, 0);
  return bytes;
}

/** Copies a byte range of a file into `bytes`, starting at `position`. */
export function copyContents(
  file: Contents,
  from: number,
  to: number,
  bytes: Uint8Array,
  position: number,
): void {
  for (let at = from; at < to;) {
    const start = at % BLOCK_BYTES;
    const part = file.blocks[(at - start) / BLOCK_BYTES]!.subarray(start, start + to - at);
    bytes.set(part, position + at - from);
    at += part.length;
  }
}

/** Picks a random subset of the sectors with unsynced bytes, because a disk may write them in any order. */
export function randomSectors(
  { durableBytes, sizeBytes }: Pick<FileImage, "durableBytes" | "sizeBytes">,
  isKept: () => boolean,
): readonly ByteRange[] {
  const kept: ByteRange[] = [];
  for (let from = durableBytes; from < sizeBytes;) {
    const to = Math.min(sizeBytes, (Math.floor(from / SECTOR_BYTES) + 1) * SECTOR_BYTES);
    if (isKept()) kept.push({ from, to });
    from = to;
  }
  return kept;
}

function setName(names: Map<string, FileImage>, name: string, file: FileImage | null): void {
  if (file === null) names.delete(name);
  else names.set(name, file);
}
