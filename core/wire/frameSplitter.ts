import { int32At, NO_BYTES, uninitializedBytes } from "../base/bytes.ts";
import { FRAME_BYTES_MAX } from "./protocol.ts";

/** The size prefix of a frame. */
const SIZE_BYTES = 4;
/** One socket read is 64 KiB, so this makes room for a batch of Kafka's default maximum size in one step. */
const GROWTH = 16;

/**
 * The frames that a chunk completed, which may be none, or an error after which the connection must be
 * closed.
 */
export type FramesSplit =
  | { readonly ok: true; readonly frames: Uint8Array[] }
  /** `offset` is the stream position of the frame with the invalid size. */
  | { readonly ok: false; readonly offset: number; readonly message: string };

/**
 * Splits a stream of arbitrary chunks into frames. A frame that arrives in one chunk is a view of that chunk,
 * which must not be modified afterward. Memory is allocated in proportion to the received bytes, whatever the
 * declared size. After an error the stream position is lost, so the connection must be closed.
 */
export class FrameSplitter {
  /** Excludes the size prefix. Can be raised once the peer has authenticated. */
  frameBytesMax: number;
  /** The buffered start of an incomplete frame. */
  #held: Uint8Array = NO_BYTES;
  #heldBytes = 0;
  /** The stream position of the next frame. */
  #offset = 0;

  /** Create one per connection. The default limit is `FRAME_BYTES_MAX`, 100 MiB. */
  constructor(frameBytesMax: number = FRAME_BYTES_MAX) {
    this.frameBytesMax = frameBytesMax;
  }

  /** The number of buffered bytes of an incomplete frame. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** Returns the frames that this chunk completes, including their size prefixes. */
  push(chunk: Uint8Array): FramesSplit {
    const frames: Uint8Array[] = [];
    let at = 0;
    while (at < chunk.length) {
      // The size prefix may span chunks. The buffer never holds more than one frame.
      if (this.#heldBytes > 0 || chunk.length - at < SIZE_BYTES) {
        at = this.#hold(chunk, at, SIZE_BYTES);
        if (this.#heldBytes < SIZE_BYTES) break;
      }
      const isHeld = this.#heldBytes > 0;
      const sizeBytes = isHeld ? int32At(this.#held, 0) : int32At(chunk, at);
      if (sizeBytes < 0 || sizeBytes > this.frameBytesMax) {
        const message = `frame size ${sizeBytes} is outside the range 0 to ${this.frameBytesMax}`;
        return { ok: false, offset: this.#offset, message };
      }
      const frameBytes = SIZE_BYTES + sizeBytes;
      if (!isHeld && frameBytes <= chunk.length - at) {
        frames.push(chunk.subarray(at, at + frameBytes));
        at += frameBytes;
      } else {
        at = this.#hold(chunk, at, frameBytes);
        if (this.#heldBytes < frameBytes) break;
        frames.push(this.#held.subarray(0, frameBytes));
        this.#held = NO_BYTES;
        this.#heldBytes = 0;
      }
      this.#offset += frameBytes;
    }
    return { ok: true, frames };
  }

  /** Buffers bytes from the chunk until there are `wantedBytes`, and returns the position of the rest. */
  #hold(chunk: Uint8Array, at: number, wantedBytes: number): number {
    const end = Math.min(chunk.length, at + Math.max(wantedBytes - this.#heldBytes, 0));
    const neededBytes = this.#heldBytes + end - at;
    if (neededBytes > this.#held.length) {
      // Grow geometrically, to avoid repeated copying with many small chunks.
      const capacity = Math.min(neededBytes * GROWTH, wantedBytes);
      const grown = uninitializedBytes(capacity);
      grown.set(this.#held.subarray(0, this.#heldBytes));
      this.#held = grown;
    }
    this.#held.set(chunk.subarray(at, end), this.#heldBytes);
    this.#heldBytes = neededBytes;
    return end;
  }
}
