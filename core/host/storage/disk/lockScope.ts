import { readFile, stat, statfs } from "node:fs/promises";
import { hostname, type } from "node:os";

/** The processes that a kernel's lock on a directory excludes. */
export interface LockScope {
  /** Identifies the running kernel and its mount of the file system. Equal for all processes in the scope. */
  readonly mount: string | null;
  /** False if processes outside the scope may have access to the directory, as on a network file system. */
  readonly isLocal: boolean;
}

/** The scope of a process that holds no kernel lock. */
export const NO_SCOPE: LockScope = { mount: null, isLocal: false };

/** Linux's type numbers for the file systems that only one kernel mounts at a time. */
const LOCAL_TYPES: readonly number[] = Object.values({
  bcachefs: 0xca451a4e,
  btrfs: 0x9123683e,
  ext4: 0xef53,
  f2fs: 0xf2f52010,
  overlay: 0x794c7630,
  tmpfs: 0x01021994,
  xfs: 0x58465342,
  zfs: 0x2fc12fc1,
});

export async function findLockScope(folder: string): Promise<LockScope> {
  const { dev } = await stat(folder, { bigint: true });
  const kernel = await readFile("/proc/sys/kernel/random/boot_id", "utf8").catch(() => hostname());
  return { mount: `${kernel.trim()}/${dev}`, isLocal: await isLocal(folder) };
}

async function isLocal(folder: string): Promise<boolean> {
  // Node.js reports no file system types on Windows, and on macOS their numbers are not fixed.
  if (type() === "Windows_NT") return false;
  const localTypes = type() === "Linux" ? LOCAL_TYPES : [await fileSystemType("/")];
  return localTypes.includes(await fileSystemType(folder));
}

async function fileSystemType(path: string): Promise<number> {
  return Number(BigInt.asUintN(32, (await statfs(path, { bigint: true })).type));
}
