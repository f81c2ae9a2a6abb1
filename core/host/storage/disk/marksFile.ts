import { constants } from "node:fs";
import { open } from "node:fs/promises";
import type { FileHandle } from "node:fs/promises";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { nodeId } from "../../../base/ids.ts";
import type { DiskMark, DiskStart } from "../../../broker/index.ts";
import { readOptionalText } from "../../terminal/readWholeFile.ts";

export const MARKS_FILE = "disk-marks";
const VERSION = "2";
/** Version 1 has no starts, so all of its records count as written by one. */
const VERSION_1_STARTS: readonly DiskStart[] = [{ id: 0, afterSequence: 0 }];
export const WRITE_INTERVAL_MS = 100;
const SYNC_INTERVAL_MS = 1_000;

/**
 * Saves `Broker.diskMarks` as one line: a checksum, the version, and NODE:GENERATION:SEQUENCE for each
 * broker, followed by ,ID:AFTER_SEQUENCE for each of its starts. The file is overwritten in place, which also works on a
 * full disk. A stale sequence or a missing file never flags a healthy disk as outdated, so acknowledgments do not wait
 * for this file.
 */
export class MarksFile {
  /** The marks read when the file was opened. */
  readonly saved: readonly DiskMark[];
  readonly #path: string;
  readonly #failed: (error: Error) => void;
  #handle: FileHandle | null = null;
  #written: readonly DiskMark[];
  #writing: Promise<void> | null = null;
  #writtenAtMs = Number.NEGATIVE_INFINITY;
  #syncedAtMs = Number.NEGATIVE_INFINITY;
  #isSynced = true;
  #hasFailed = false;

  private constructor(path: string, saved: readonly DiskMark[], failed: (error: Error) => void) {
    this.#path = path;
    this.#failed = failed;
    this.saved = saved;
    this.#written = saved;
  }

  /** `failed` is called only for the first in a series of write errors. */
  static async open(folder: string, failed: (error: Error) => void): Promise<MarksFile> {
    const path = join(folder, MARKS_FILE);
    const text = readOptionalText(path) ?? "";
    return new MarksFile(path, decodeMarks(text), failed);
  }

  /** Call this after every step and tick. The first change after a pause is written immediately. */
  update(marks: readonly DiskMark[]): void {
    if (this.#writing !== null || (marks === this.#written && this.#isSynced)) return;
    const nowMs = performance.now();
    const mustWrite = marks !== this.#written && nowMs >= this.#writtenAtMs + WRITE_INTERVAL_MS;
    const mustSync = nowMs >= this.#syncedAtMs + SYNC_INTERVAL_MS;
    if (!mustWrite && !mustSync) return;
    if (mustWrite) this.#writtenAtMs = nowMs;
    if (mustSync) this.#syncedAtMs = nowMs;
    void this.#startSaving(marks, mustSync);
  }

  /** Saves the marks immediately, and returns whether they are durable. */
  async sync(marks: readonly DiskMark[]): Promise<boolean> {
    while (this.#writing !== null) await this.#writing;
    if (marks !== this.#written || !this.#isSynced) await this.#startSaving(marks, true);
    return !this.#hasFailed;
  }

  async close(marks: readonly DiskMark[] = this.#written): Promise<void> {
    await this.sync(marks);
    await this.#handle?.close();
    this.#handle = null;
  }

  #startSaving(marks: readonly DiskMark[], mustSync: boolean): Promise<void> {
    this.#writing = this.#save(marks, mustSync).finally(() => (this.#writing = null));
    return this.#writing;
  }

  async #save(marks: readonly DiskMark[], mustSync: boolean): Promise<void> {
    try {
      this.#handle ??= await open(this.#path, constants.O_WRONLY | constants.O_CREAT);
      if (marks !== this.#written) await this.#handle.write(encodeMarks(marks), 0);
      this.#written = marks;
      this.#isSynced = mustSync;
      if (mustSync) await this.#handle.datasync();
      this.#hasFailed = false;
    } catch (error) {
      if (!this.#hasFailed) this.#failed(error as Error);
      this.#hasFailed = true;
    }
  }
}

function encodeMarks(marks: readonly DiskMark[]): string {
  const words = marks.map(({ node, generation, sequence, starts = [] }) =>
    [
      `${node}:${generation}:${sequence}`,
      ...starts.map(({ id, afterSequence }) => `${id}:${afterSequence}`),
    ].join(","),
  );
  const text = [VERSION, ...words].join(" ");
  return `${crc32(text).toString(16)} ${text}\n`;
}

/**
 * A torn line counts as no marks. Anything after the first line is left over from an earlier, longer line.
 */
function decodeMarks(text: string): DiskMark[] {
  const [checksum, version, ...words] = text.split(/\r?\n/, 1)[0]!.split(" ");
  const isIntact = checksum === crc32([version, ...words].join(" ")).toString(16);
  if (!isIntact || (version !== VERSION && version !== "1")) return [];
  return words.map((word) => {
    const [mark = [], ...rest] = word.split(",").map((part) => part.split(":").map(Number));
    const [node = 0, generation = 0, sequence = 0] = mark;
    const starts =
      version === VERSION
        ? rest.map(([id = 0, afterSequence = 0]) => ({ id, afterSequence }))
        : VERSION_1_STARTS;
    return { node: nodeId(node), generation, sequence, starts };
  });
}
