import { closeSync, fsyncSync, openSync, renameSync, writeFileSync } from "node:fs";
import * as nodeFiles from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { DIRECTORY_MODE, FILE_MODE } from "./privateFiles.ts";

type Files = Pick<typeof nodeFiles, "mkdir" | "open">;

/** Makes a directory's entries durable. */
export async function syncDirectory(folder: string, files: Files = nodeFiles): Promise<void> {
  // Windows does not need a directory fsync, and cannot open a directory.
  if (process.platform === "win32") return;
  const handle = await files.open(folder, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Creates a directory and its missing parents, so that they survive a power failure. */
export async function createDirectory(folder: string, files: Files = nodeFiles): Promise<void> {
  const first = await files.mkdir(resolve(folder), { recursive: true, mode: DIRECTORY_MODE });
  if (first === undefined) return;
  for (let created = resolve(folder); created.length >= first.length; created = dirname(created)) {
    await syncDirectory(dirname(created), files);
  }
}

/** Replaces a file atomically, and blocks until it is durable. */
export function replaceFileSync(path: string, bytes: Uint8Array): void {
  writeFileSync(`${path}.tmp`, bytes, { flush: true, mode: FILE_MODE });
  renameSync(`${path}.tmp`, path);
  if (process.platform === "win32") return;
  const descriptor = openSync(dirname(path), "r");
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
