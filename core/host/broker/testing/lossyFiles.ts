import { constants } from "node:fs";
import * as nodeFiles from "node:fs/promises";
import type { FileHandle } from "node:fs/promises";
import { basename, join } from "node:path";
import type { FileSystem } from "../../storage/disk/fileDisk.ts";

/** The part of a file that survives a power failure. */
interface LossyFile {
  durableBytes: number;
}

const SECTOR_BYTES = 512;
/** Removed files are kept under this prefix until their removal is durable. */
const REMOVED = "removed-";

/**
 * A file system that simulates power failures: only synced data survives. Given a random number generator
 * (returning an integer below its argument), some unsynced data survives too: a prefix of the directory
 * changes, and a prefix of the appended bytes, possibly with a zeroed sector. Supports only appends and
 * truncation, which is all that a broker uses.
 */
export class LossyFiles {
  readonly #folder: string;
  readonly #trash: string;
  readonly #random: ((below: number) => number) | null;
  readonly #byName = new Map<string, LossyFile>();
  /** Undo functions for the directory changes since the last directory sync. */
  #changes: (() => Promise<void>)[] = [];
  #removedCount = 0;
  /** Operations in progress. */
  readonly #running = new Set<Promise<unknown>>();
  #losses = 0;

  constructor(folder: string, random: ((below: number) => number) | null = null) {
    this.#folder = folder;
    this.#trash = `${folder}.removed`;
    this.#random = random;
  }

  /** The file system for one run of a broker. After a power failure, all its operations fail. */
  get files(): FileSystem {
    const losses = this.#losses;
    const powered = async <Result>(act: () => Promise<Result>): Promise<Result> => {
      if (losses !== this.#losses) throw new Error("the disk is powered off");
      const running = act();
      this.#running.add(running);
      try {
        return await running;
      } finally {
        this.#running.delete(running);
      }
    };
    return {
      ...nodeFiles,
      open: (path, flags) => powered(() => this.#open(String(path), flags, powered)),
      rename: (from, to) => powered(() => this.#rename(String(from), String(to))),
      rm: (path) => powered(() => this.#remove(String(path))),
    };
  }

  async losePower(): Promise<void> {
    this.#losses++;
    await Promise.allSettled(this.#running);
    const kept = this.#random?.(this.#changes.length + 1) ?? 0;
    for (const undo of this.#changes.slice(kept).toReversed()) await undo();
    await this.#keepNames();
    for (const name of await nodeFiles.readdir(this.#folder)) {
      await this.#cut(join(this.#folder, name), this.#stateOf(name));
    }
  }

  async #open(
    path: string,
    flags: string | number | undefined,
    powered: <Result>(act: () => Promise<Result>) => Promise<Result>,
  ): Promise<FileHandle> {
    const handle = await nodeFiles.open(path, flags);
    const isFolder = path === this.#folder;
    const isSyncing = typeof flags === "number" && (flags & constants.O_DSYNC) !== 0;
    const name = basename(path);
    if (flags === "wx+") {
      this.#byName.set(name, { durableBytes: 0 });
      this.#changes.push(() => nodeFiles.rm(path));
    }
    const state = isFolder ? null : this.#stateOf(name);
    return new Proxy(handle, {
      get: (target, key: keyof FileHandle) => {
        const value: unknown = target[key];
        if (typeof value !== "function" || key === "close") {
          return typeof value === "function" ? value.bind(target) : value;
        }
        return (...args: unknown[]) =>
          powered(async () => {
            const result: unknown = await value.apply(target, args);
            if (key === "writev" && isSyncing && state !== null) {
              const [, position] = args as [unknown, number];
              const { bytesWritten } = result as { readonly bytesWritten: number };
              if (state.durableBytes >= position) state.durableBytes = position + bytesWritten;
            }
            if (key !== "sync" && key !== "datasync") return result;
            if (state === null) await this.#keepNames();
            else state.durableBytes = (await target.stat()).size;
            return result;
          });
      },
    });
  }

  async #keepNames(): Promise<void> {
    this.#changes = [];
    await nodeFiles.rm(this.#trash, { recursive: true, force: true });
  }

  async #rename(from: string, to: string): Promise<void> {
    const undo = await this.#putAway(to);
    const state = this.#stateOf(basename(from));
    await nodeFiles.rename(from, to);
    this.#byName.delete(basename(from));
    this.#byName.set(basename(to), state);
    this.#changes.push(async () => {
      await nodeFiles.rename(to, from);
      this.#byName.set(basename(from), state);
      await undo();
    });
  }

  async #remove(path: string): Promise<void> {
    this.#changes.push(await this.#putAway(path));
  }

  /** Moves a file out of the directory, if it exists. Returns a function that restores it. */
  async #putAway(path: string): Promise<() => Promise<void>> {
    const name = basename(path);
    const state = this.#stateOf(name);
    const away = join(this.#trash, `${REMOVED}${++this.#removedCount}`);
    await nodeFiles.mkdir(this.#trash, { recursive: true });
    const exists = await nodeFiles.rename(path, away).then(
      () => true,
      () => false,
    );
    this.#byName.delete(name);
    return async () => {
      if (!exists) return void this.#byName.delete(name);
      await nodeFiles.rename(away, path);
      this.#byName.set(name, state);
    };
  }

  #stateOf(name: string): LossyFile {
    // Preexisting files count as durable.
    const state = this.#byName.get(name) ?? { durableBytes: Number.POSITIVE_INFINITY };
    this.#byName.set(name, state);
    return state;
  }

  /** Discards some or all of a file's unsynced bytes. */
  async #cut(path: string, state: LossyFile): Promise<void> {
    const handle = await nodeFiles.open(path, "r+").catch((error: NodeJS.ErrnoException) => {
      // A broker that is stopping removes its lock file, and does not use this file system for that.
      if (error.code === "ENOENT") return null;
      throw error;
    });
    if (handle === null) return;
    try {
      const { size } = await handle.stat();
      const random = this.#random ?? (() => 0);
      const kept = Math.min(size, state.durableBytes);
      const end = kept + random(size - kept + 1);
      await handle.truncate(end);
      const firstSector = Math.ceil(kept / SECTOR_BYTES);
      const sectors = Math.floor(end / SECTOR_BYTES) - firstSector;
      if (sectors > 0 && random(2) === 1) {
        const at = (firstSector + random(sectors)) * SECTOR_BYTES;
        await handle.write(new Uint8Array(SECTOR_BYTES), 0, SECTOR_BYTES, at);
      }
      state.durableBytes = end;
    } finally {
      await handle.close();
    }
  }
}
