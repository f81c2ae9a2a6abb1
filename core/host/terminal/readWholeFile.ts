import { closeSync, openSync, readSync } from "node:fs";
import { CommandError } from "./commandError.ts";

const MIB = 1_048_576;
/** The limit for configuration files, certificates, users and a data directory's small files. */
const SETTINGS_BYTES_MAX = 16 * MIB;
/** Above the page's limit, so that a run that is too long for the page can still be read. A string holds 512 MiB. */
export const RUN_BYTES_MAX: number = 500 * MIB;

/**
 * Counts the bytes as it reads, because a pipe or a device reports no size.
 *
 * @throws CommandError if the file is too large, or an error of the file system.
 */
export function readWholeFile(path: string, bytesMax: number = SETTINGS_BYTES_MAX): Buffer {
  const descriptor = openSync(path, "r");
  try {
    const buffer = Buffer.allocUnsafe(MIB);
    const chunks: Buffer[] = [];
    for (let length = 0; length <= bytesMax;) {
      const count = readSync(descriptor, buffer);
      if (count === 0) return Buffer.concat(chunks);
      chunks.push(Buffer.from(buffer.subarray(0, count)));
      length += count;
    }
    throw new CommandError(
      `Cannot read ${path}: it is larger than the limit of ${bytesMax / MIB} MiB. Check that it is the right file.`,
      2,
    );
  } finally {
    closeSync(descriptor);
  }
}

/** Returns null if the file does not exist. */
export function readOptionalText(path: string): string | null {
  try {
    return readWholeFile(path).toString();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return null;
    throw error;
  }
}
