import { assert } from "../../../base/assert.ts";
import { joinBytes, NO_BYTES } from "../../../base/bytes.ts";
import type { DiskCompletion, DiskError, DiskOperation } from "../../../wal/index.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { randomSectors } from "../../disk/diskFiles.ts";

const FULL: DiskError = { kind: "full", message: "no space left" };
const FAILED: DiskError = { kind: "failed", message: "input/output error" };

interface ScratchFile {
  bytes: Uint8Array;
  durableBytes: number;
}

/** A disk without latency, whose operations fail at random. */
export class ScratchDisk {
  readonly files = new Map<string, ScratchFile>();
  /** The directory as of its last sync. */
  durableFiles: ReadonlyMap<string, ScratchFile>;

  constructor(image: ReadonlyMap<string, Uint8Array>) {
    for (const [name, bytes] of image) this.files.set(name, { bytes, durableBytes: bytes.length });
    this.durableFiles = new Map(this.files);
  }

  execute(operation: DiskOperation, chance: Chance): DiskCompletion {
    const error = weighted(chance, [
      [null, 60],
      [FULL, needsSpace(operation) ? 12 : 2],
      [FAILED, 1],
    ]);
    if (error === null) this.#apply(operation);
    else if (operation.kind === "append") {
      const bytes = operation.bytes.subarray(0, chance.between(0, operation.bytes.length));
      this.#apply({ ...operation, bytes, sync: false });
    }
    return { id: operation.id, error, bytes: null };
  }

  /** The files after a power failure, which any unsynced name and sector may survive. */
  crashed(chance: Chance): Map<string, Uint8Array> {
    const image = new Map<string, Uint8Array>();
    for (const name of new Set([...this.files.keys(), ...this.durableFiles.keys()])) {
      const file = pick(chance, [this.files, this.durableFiles]).get(name);
      if (file === undefined) continue;
      const { durableBytes } = file;
      const bytes = file.bytes.slice(0, chance.between(durableBytes, file.bytes.length));
      const unsynced = { durableBytes, sizeBytes: bytes.length };
      for (const { from, to } of randomSectors(unsynced, () => chance.below(3) === 0))
        bytes.fill(0, from, to);
      image.set(name, bytes);
    }
    return image;
  }

  #apply(operation: DiskOperation): void {
    const { kind } = operation;
    if (kind === "syncDirectory") return void (this.durableFiles = new Map(this.files));
    if (kind === "remove") return void this.files.delete(operation.file);
    assert(
      this.files.has(operation.file) !== (kind === "create"),
      `cannot ${kind} ${operation.file}`,
    );
    const file = this.files.get(operation.file) ?? { bytes: NO_BYTES, durableBytes: 0 };
    if (kind === "rename") this.files.delete(operation.file);
    this.files.set(kind === "rename" ? operation.to : operation.file, file);
    if (kind === "append") file.bytes = joinBytes([file.bytes, operation.bytes]);
    if (kind === "truncate") file.bytes = file.bytes.subarray(0, operation.sizeBytes);
    if (isSyncing(operation)) file.durableBytes = file.bytes.length;
  }
}

/** Only these operations may be retried after the disk was full. */
export function needsSpace({ kind }: DiskOperation): boolean {
  return kind === "create" || kind === "append";
}

export function isSyncing(operation: DiskOperation): boolean {
  const { kind } = operation;
  return kind === "append" ? operation.sync : kind === "sync" || kind === "truncate";
}
