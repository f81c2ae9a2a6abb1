import { closeSync, openSync } from "node:fs";
import { lstat, readFile, rm, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { DataDirectoryError } from "./dataDirectoryError.ts";
import { rememberOwner } from "./fileOwner.ts";
import { tryFlock } from "./flock.ts";
import { tryListen } from "./socketLock.ts";
import { findLockScope, NO_SCOPE } from "./lockScope.ts";
import type { LockScope } from "./lockScope.ts";
import { isNoSpace } from "./noSpace.ts";
import { FILE_MODE } from "./privateFiles.ts";
import { LOCK_FILE } from "./smallFiles.ts";

/** The start of the lock file of every release. */
const LOCK_START = '{"pid":';
/** Time for the winner of simultaneous starts to write the lock file, so that the errors can name it. */
const NAMING_MS = 250;

/** The content of the lock file. Chronik 0.3.0 writes no scope. */
interface Holder {
  readonly pid: number;
  readonly host: string;
  readonly scope?: LockScope;
}

type Release = () => void | Promise<void>;

/**
 * Locks a data directory and returns the function that unlocks it. `advice` ends the error if the directory is
 * in use.
 *
 * The lock is `flock(2)` on the directory itself. The kernel grants it to one descriptor, whatever the path or
 * namespace, and keeps it until that descriptor is closed, so it outlasts a suspension but not the process.
 * Other kernels may not see it, so the holder also creates the lock file exclusively, and replaces an existing
 * one only if its own lock proves that the writer is gone. Without `flock`, that file alone is the lock.
 */
export async function lockDirectory(folder: string, advice: string): Promise<() => Promise<void>> {
  const path = resolve(folder, LOCK_FILE);
  const releases: Release[] = [];
  const unlock = async (): Promise<void> => {
    for (const release of releases.splice(0).toReversed()) await release();
  };
  const inUse = async (): Promise<DataDirectoryError> => {
    await sleep(NAMING_MS);
    const user = describeHolder(await readHolder(path));
    return new DataDirectoryError(`The data directory ${folder} is in use by ${user}. ${advice}`);
  };
  try {
    let scope = await findLockScope(folder);
    let obstacle = "which cannot be checked from this machine";
    // Windows has no flock, but its named pipes are exclusive, and also end with their process.
    if (process.platform !== "win32") {
      const descriptor = openSync(folder, "r");
      releases.push(() => closeSync(descriptor));
      const flock = tryFlock(descriptor);
      if (flock.kind === "taken") throw await inUse();
      if (flock.kind === "locked") releases.push(flock.release);
      else [scope, obstacle] = [NO_SCOPE, `which cannot be checked because ${flock.reason}`];
    }
    const releaseName = await tryListen(folder);
    if (releaseName === null) throw await inUse();
    releases.push(releaseName, rememberOwner(folder));

    while (!(await tryCreate(path, scope))) {
      if (await isForeign(path)) {
        throw new DataDirectoryError(
          `Cannot lock the data directory ${folder}: ${path} is not a lock file of Chronik. Rename it, or choose another directory.`,
        );
      }
      const previous = await readHolder(path);
      if (!isGone(previous, scope)) {
        throw new DataDirectoryError(
          `The data directory ${folder} may be in use by ${describeHolder(previous)}, ${obstacle}. ` +
            `If that process has stopped, delete ${path} and start again.`,
        );
      }
      await rm(path, { force: true });
    }
    releases.push(() => rm(path, { force: true }).catch(() => {}));
    return unlock;
  } catch (error) {
    await unlock();
    throw error;
  }
}

/** Whether a process that holds the kernel's lock in `own` knows that the lock file is stale. */
function isGone(holder: Holder | null, own: LockScope): boolean {
  if (own.mount === null) return false;
  // Another machine may be writing the file right now.
  if (holder === null) return own.isLocal;
  const { scope = own } = holder;
  return scope.mount === own.mount || (scope.isLocal && own.isLocal);
}

/** Returns false if the lock file exists. */
async function tryCreate(path: string, scope: LockScope): Promise<boolean> {
  const own: Holder = { pid: process.pid, host: hostname(), scope };
  try {
    await writeFile(path, `${JSON.stringify(own)}\n`, { flag: "wx", mode: FILE_MODE });
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (code === "EEXIST") return false;
    // A broker must start on a full disk in order to free space, and an empty file still excludes other machines.
    const isExclusive = scope.isLocal || syscall !== "open";
    if (!isNoSpace(error) || !isExclusive) throw error;
  }
  return true;
}

/** A crash may leave a lock file empty, torn or filled with zeros, but with no other content. */
async function isForeign(path: string): Promise<boolean> {
  const stats = await lstat(path).catch(() => null);
  if (stats?.isFile() === false) return true;
  const text = await readFile(path, "utf8").catch(() => "");
  return !LOCK_START.startsWith(text.slice(0, LOCK_START.length).replace(/\0+$/, ""));
}

/** Null if the file is missing or incomplete. */
async function readHolder(path: string): Promise<Holder | null> {
  try {
    const holder = JSON.parse(await readFile(path, "utf8")) as Holder;
    return Number.isInteger(holder.pid) && holder.scope !== null ? holder : null;
  } catch {
    return null;
  }
}

function describeHolder(holder: Holder | null): string {
  return holder === null ? "another process" : `process ${holder.pid} on ${holder.host}`;
}
