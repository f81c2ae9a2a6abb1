import type { Intent } from "../../page.ts";

/** The maximum file size in bytes. No run that the page can play needs more. */
export const RUN_FILE_LENGTH_MAX = 67_108_864;

/** Reads one byte past the limit, so that an oversized file can be detected. */
export async function readRunFile(file: File): Promise<Extract<Intent, { kind: "openFile" }>> {
  const bytes = new Uint8Array(await file.slice(0, RUN_FILE_LENGTH_MAX + 1).arrayBuffer());
  return { kind: "openFile", name: file.name, bytes };
}
