/** npm runs scripts in the project root, but path arguments are relative to the caller's directory. */
import { accessSync, constants, mkdirSync, opendirSync } from "node:fs";
import { resolve } from "node:path";
import { describeFileError, isSystemError } from "../core/host/terminal/fileError.ts";
import { printable } from "../core/host/terminal/printable.ts";

export function callerFolder(script: string): string {
  const isByNpm = process.env["npm_lifecycle_event"] === script;
  return (isByNpm ? process.env["INIT_CWD"] : undefined) ?? ".";
}

/** Resolves an argument that must name an existing directory, or exits. */
export function existingFolder(script: string, argument: string): string {
  const path = resolve(callerFolder(script), argument);
  exitOnFileError("open", path, () => opendirSync(path).closeSync());
  return path;
}

/** Resolves an argument that names a directory for results and creates it, or exits. */
export function outputFolder(script: string, argument: string): string {
  const path = resolve(callerFolder(script), argument);
  exitOnFileError("write to", path, () => {
    mkdirSync(path, { recursive: true });
    accessSync(path, constants.W_OK);
  });
  return path;
}

export function exitOnFileError<T>(action: string, path: string, operation: () => T): T {
  try {
    return operation();
  } catch (error) {
    if (!isSystemError(error)) throw error;
    console.error(printable(describeFileError(action, error.path ?? path, error)));
    process.exit(1);
  }
}
