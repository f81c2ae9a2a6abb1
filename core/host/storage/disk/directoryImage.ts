import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { join } from "node:path";
import type { PartedImage } from "../../../wal/disk.ts";

/**
 * A directory's files, read on demand because recovery needs only some of them, and few in full. Reads are
 * synchronous, so use this only before the broker starts.
 */
export class DirectoryImage implements PartedImage {
  readonly #folder: string;
  readonly #names: ReadonlySet<string>;
  /** The most recently read file. */
  #last: { readonly file: string; readonly bytes: Uint8Array } | null = null;

  constructor(folder: string, names: Iterable<string>) {
    this.#folder = folder;
    this.#names = new Set(names);
  }

  get size(): number {
    return this.#names.size;
  }

  has(file: string): boolean {
    return this.#names.has(file);
  }

  get(file: string): Uint8Array | undefined {
    if (!this.has(file)) return undefined;
    if (this.#last?.file !== file) {
      // Release the previous file first, so that only one is in memory.
      this.#last = null;
      this.#last = { file, bytes: this.read(file, 0, Number.POSITIVE_INFINITY) };
    }
    return this.#last.bytes;
  }

  sizeOf(file: string): number {
    return this.#open(file, (_, sizeBytes) => sizeBytes);
  }

  read(file: string, position: number, sizeBytes: number): Uint8Array {
    return this.#open(file, (descriptor, endBytes) => {
      const bytes = new Uint8Array(Math.max(0, Math.min(sizeBytes, endBytes - position)));
      for (let from = 0; from < bytes.length;) {
        const read = readSync(descriptor, bytes, from, bytes.length - from, position + from);
        if (read === 0) throw new Error(`${file} was truncated while it was being read`);
        from += read;
      }
      return bytes;
    });
  }

  keys(): MapIterator<string> {
    return this.#names.values();
  }

  *values(): MapIterator<Uint8Array> {
    for (const [, bytes] of this) yield bytes;
  }

  *entries(): MapIterator<[string, Uint8Array]> {
    for (const file of this.#names) yield [file, this.get(file)!];
  }

  [Symbol.iterator](): MapIterator<[string, Uint8Array]> {
    return this.entries();
  }

  forEach(visit: (bytes: Uint8Array, file: string, image: PartedImage) => void): void {
    for (const [file, bytes] of this) visit(bytes, file, this);
  }

  #open<Result>(file: string, use: (descriptor: number, sizeBytes: number) => Result): Result {
    const descriptor = openSync(join(this.#folder, file), "r");
    try {
      return use(descriptor, fstatSync(descriptor).size);
    } finally {
      closeSync(descriptor);
    }
  }
}
