import { ByteWriter } from "../../../base/bytes.ts";

/** Shorter byte strings are copied, because one large write is cheaper than several small ones. */
const GATHERED_BYTES_MIN = 16_384;

/**
 * A writer that references long byte strings instead of copying them. They must not change until they are
 * sent.
 */
export class GatheringWriter extends ByteWriter {
  constructor(initialBytes?: number) {
    super("big", initialBytes);
  }

  readonly #gathered: { readonly at: number; readonly bytes: Uint8Array }[] = [];

  override bytes(value: Uint8Array): void {
    if (value.length < GATHERED_BYTES_MIN) super.bytes(value);
    else this.#gathered.push({ at: this.size, bytes: value });
  }

  override clear(): void {
    super.clear();
    this.#gathered.length = 0;
  }

  override fresh(): GatheringWriter {
    return new GatheringWriter();
  }

  override parts(): readonly [Uint8Array, ...Uint8Array[]] {
    const written = this.peek();
    const ends = [...this.#gathered.map(({ at }) => at), this.size];
    const others = this.#gathered.flatMap(({ at, bytes }, index) => [
      bytes,
      written.subarray(at, ends[index + 1]),
    ]);
    return [written.subarray(0, ends[0]), ...others];
  }
}
