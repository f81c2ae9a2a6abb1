import { required } from "../base/assert.ts";
import { withJoinedParts } from "../base/joinedParts.ts";

/**
 * The asynchronous interface between a node and its disk. The node issues an operation and continues; the
 * disk later reports a `DiskCompletion` with the same ID. A node's operations execute and complete in the
 * order they were issued. There is a single directory, and file names contain no slashes.
 *
 * As with POSIX files, only synced data survives a power failure: file contents need a file sync, and
 * creations, renames and removals need a directory sync. Neither implies the other.
 */
export type DiskOperation =
  | DiskCreate
  | DiskAppend
  | DiskSync
  | DiskRead
  | DiskTruncate
  | DiskRename
  | DiskRemove
  | DiskSyncDirectory;

/** Creates an empty file. Fails if the file exists. */
export interface DiskCreate {
  readonly kind: "create";
  readonly id: number;
  readonly file: string;
}

/** Appends bytes to a file. Fails if the file does not exist. */
export interface DiskAppend {
  readonly kind: "append";
  readonly id: number;
  readonly file: string;
  readonly bytes: Uint8Array;
  /** If true, the file is synced as part of this operation. */
  readonly sync: boolean;
  /** If present, the same bytes in pieces. A disk that writes these instead of `bytes` saves a copy. */
  readonly parts?: readonly Uint8Array[];
}

/** The contents of a file that the image lists. */
export function listedFile(image: DiskImage, file: string): Uint8Array {
  return required(image.get(file), "a file that the disk lists must exist");
}

/** An append, still without an id, whose parts are joined only if the disk reads `bytes`. */
export function appendOfParts(
  { file, sync }: Pick<DiskAppend, "file" | "sync">,
  parts: readonly Uint8Array[],
): Omit<DiskAppend, "id"> {
  const only = parts.length === 1 ? parts[0] : undefined;
  if (only !== undefined) return { kind: "append", file, bytes: only, sync };
  return withJoinedParts({ kind: "append", file, sync, parts }, "bytes");
}

/** Makes all bytes written to the file so far durable. */
export interface DiskSync {
  readonly kind: "sync";
  readonly id: number;
  readonly file: string;
}

/** Reads a range of a file. Returns fewer bytes if the file ends within the range. */
export interface DiskRead {
  readonly kind: "read";
  readonly id: number;
  readonly file: string;
  readonly position: number;
  readonly sizeBytes: number;
}

/** Truncates a file to `sizeBytes` and syncs it. Used to remove a torn tail. */
export interface DiskTruncate {
  readonly kind: "truncate";
  readonly id: number;
  readonly file: string;
  readonly sizeBytes: number;
}

/** Renames a file atomically, replacing any existing file with the new name. */
export interface DiskRename {
  readonly kind: "rename";
  readonly id: number;
  readonly file: string;
  readonly to: string;
}

/** Removes a file. Succeeds even if the file does not exist. */
export interface DiskRemove {
  readonly kind: "remove";
  readonly id: number;
  readonly file: string;
}

/** Makes all directory entries durable. */
export interface DiskSyncDirectory {
  readonly kind: "syncDirectory";
  readonly id: number;
}

/** The host's response to the `DiskOperation` with the same `id`. Report completions in submission order. */
export interface DiskCompletion {
  readonly id: number;
  readonly error: DiskError | null;
  /** The bytes of a read; null for all other operations and on error. */
  readonly bytes: Uint8Array | null;
  /** True if the disk keeps no reference to `bytes`, so that the node may change them instead of a copy. */
  readonly givesBytes?: boolean;
}

/** Why a disk operation failed. The `kind` decides whether the node retries or stops. */
export interface DiskError {
  /**
   * "full": a write ran out of space. A prefix of an append may have been written but not synced; the
   * operation may be retried.
   *
   * "failed": any other error, including every sync error, even one caused by lack of space. The node must
   * stop, because unsynced data may be lost and a later successful sync does not prove otherwise (Rebello et
   * al., USENIX ATC 2020).
   */
  readonly kind: "full" | "failed";
  /** A description of the error, such as "fsync failed: input/output error". */
  readonly message: string;
}

/**
 * A disk's files by name, which are all that a restarted node has. The contents must be durable: after a
 * process crash they may still be in the page cache, so the host syncs them first.
 */
export type DiskImage = ReadonlyMap<string, Uint8Array>;

/** A disk image that supports reading part of a file without loading the rest. */
export interface PartedImage extends DiskImage {
  sizeOf(file: string): number;
  /** Reads a range. Returns fewer bytes if the file ends within it. */
  read(file: string, position: number, sizeBytes: number): Uint8Array;
}
