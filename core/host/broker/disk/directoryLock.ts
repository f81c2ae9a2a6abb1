import { once } from "node:events";
import type { FileHandle } from "node:fs/promises";
import { open, readFile, readlink, rm, stat, utimes, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import type { Server } from "node:net";
import { hostname } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { DataDirectoryError } from "./dataDirectoryError.ts";
import { unlessFull } from "./noSpace.ts";

const LOCK_FILE = "lock";
const TOUCH_MS = 1_000;
/**
 * Long enough to observe an update of the lock file's modification time on a file system with one-second
 * timestamps.
 */
const WATCH_MS = 2_500;

interface Holder {
  readonly pid: number;
  readonly host: string;
  /** Abstract socket names are visible only within one network namespace. */
  readonly namespace: string;
}

/**
 * Locks a data directory and returns the function that unlocks it. Node.js has no file locks, so the lock is
 * a socket name that the operating system releases when the process dies. If the holder's socket is not
 * visible (another container or machine, or macOS), the holder proves that it is alive by touching the lock
 * file. `advice` ends the error if the directory is in use.
 */
export async function lockDirectory(folder: string, advice: string): Promise<() => Promise<void>> {
  const path = join(folder, LOCK_FILE);
  const namespace = await readlink("/proc/self/ns/net").catch(() => "");
  const own: Holder = { pid: process.pid, host: hostname(), namespace };
  const name = await socketNameOf(folder);
  const server = name === null ? null : await listen(name, folder, advice);
  // Keep the directory open; otherwise, after it is deleted, a new one could reuse its inode and thus its
  // socket name.
  let pinned: FileHandle | null = null;
  try {
    if (process.platform === "linux") pinned = await open(folder, "r");
    const holder = await holderOf(folder);
    const isLocal = holder?.host === own.host && holder.namespace === namespace;
    const isGone = holder === null || (isLocal && (server !== null || !isRunning(holder.pid)));
    if (!isGone && (await isTouched(path))) throw inUse(folder, holder, advice);
    await writeFile(path, `${JSON.stringify(own)}\n`).catch(unlessFull);
  } catch (error) {
    server?.close();
    await pinned?.close();
    throw error;
  }
  const touch = (): void => void utimes(path, new Date(), new Date()).catch(() => {});
  const timer = setInterval(touch, TOUCH_MS).unref();
  return async () => {
    clearInterval(timer);
    await rm(path, { force: true }).catch(() => {});
    if (server !== null) await new Promise((resolve) => server.close(resolve));
    await pinned?.close();
  };
}

/** The name is based on the inode, which is the same for every path to the directory. */
async function socketNameOf(folder: string): Promise<string | null> {
  const { dev, ino } = await stat(folder, { bigint: true });
  const name = `chronik-${dev}-${ino}`;
  if (process.platform === "linux") return `\0${name}`;
  return process.platform === "win32" ? `\\\\.\\pipe\\${name}` : null;
}

async function listen(name: string, folder: string, advice: string): Promise<Server> {
  const server = createServer((socket) => socket.destroy()).unref();
  try {
    await once(server.listen(name), "listening");
    return server;
  } catch (error) {
    const isTaken = (error as NodeJS.ErrnoException).code === "EADDRINUSE";
    throw isTaken ? inUse(folder, await holderOf(folder), advice) : error;
  }
}

async function holderOf(folder: string): Promise<Holder | null> {
  try {
    const holder = JSON.parse(await readFile(join(folder, LOCK_FILE), "utf8")) as Holder;
    return Number.isInteger(holder.pid) && holder.pid > 0 ? holder : null;
  } catch {
    return null;
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

async function isTouched(path: string): Promise<boolean> {
  const touchedAt = async (): Promise<number | undefined> =>
    (await stat(path).catch(() => undefined))?.mtimeMs;
  const before = await touchedAt();
  await sleep(WATCH_MS);
  const after = await touchedAt();
  return after !== undefined && after !== before;
}

function inUse(folder: string, holder: Holder | null, advice: string): DataDirectoryError {
  const user = holder === null ? "another process" : `process ${holder.pid} on ${holder.host}`;
  return new DataDirectoryError(`The data directory ${folder} is in use by ${user}. ${advice}`);
}
