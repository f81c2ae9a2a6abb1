import { existsSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { getSystemErrorMap } from "node:util";
import { CommandError } from "./commandError.ts";

const DENIED = "permission is denied. Check its permissions, or choose another path.";
const FULL = "the disk is full. Free some space, or choose another path.";
/** The cause and the fix, by error code. */
const PROBLEMS: Readonly<Record<string, string>> = {
  ENOENT: "it does not exist. Check the path.",
  EISDIR: "it is a directory. Specify a file.",
  EEXIST: "it is a file. Specify a directory.",
  ENOTDIR: "the path names a file where a directory is needed. Check the path.",
  EACCES: DENIED,
  EPERM: DENIED,
  EROFS: "the file system is read-only. Choose another path.",
  ENOSPC: FULL,
  EDQUOT: FULL,
};

/** Words a failed file operation: "Cannot read a.txt: it does not exist. Check the path." `action` is "read" there. */
export function describeFileError(action: string, path: string, error: unknown): string {
  if (error instanceof CommandError) return error.message;
  const { code: reported = "", errno = 0, message } = error as NodeJS.ErrnoException;
  const parent = dirname(path);
  // Windows reports ENOENT for a path below a file.
  const isBelowFile = reported === "ENOENT" && existsSync(parent) && statSync(parent).isFile();
  const code = isBelowFile ? "ENOTDIR" : reported;
  const problem =
    code === "ENOENT" && !existsSync(parent)
      ? `the directory ${parent} does not exist. Check the path.`
      : (PROBLEMS[code] ?? `${getSystemErrorMap().get(errno)?.[1] ?? message}.`);
  return `Cannot ${action} ${path}: ${problem}`;
}

/** Runs a file operation on a path that the user gave, and rejects with a `CommandError` if it fails. */
export async function withFileErrors<T>(
  action: string,
  path: string,
  operation: () => T | Promise<T>,
): Promise<T> {
  try {
    return await operation();
  } catch (error) {
    throw isSystemError(error) ? new CommandError(describeFileError(action, path, error)) : error;
  }
}

export function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && "syscall" in error;
}
