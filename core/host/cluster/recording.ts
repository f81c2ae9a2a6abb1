import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import { constants, deflateRaw, inflateRawSync } from "node:zlib";
import type { Action, Recording } from "../../sim/index.ts";

/** The maximum length of a run file. */
const LENGTH_MAX = 268_435_456;
/** The size of the chunks that are compressed. */
const CHUNK_BYTES = 262_144;
/** The pause between chunks while traffic continues, to leave the CPU to clients and brokers. */
const PAUSE_MS = 100;
/** Beyond this backlog (64 MB), chunks are compressed without a pause. */
const WAITING_MAX = 256;
const NEWLINE = 10;

const deflate = promisify<Uint8Array, { readonly level: number }, Buffer>(deflateRaw);

/**
 * A chunk of JSON actions, one per line. A "send" line holds only the frame's size, and the raw frame follows
 * it.
 */
interface Chunk {
  bytes: Buffer;
  isCompressed: boolean;
}

/**
 * Records a cluster's actions, and compresses them incrementally on the thread pool. If the recording exceeds
 * its limit, it is dropped and the cluster keeps running.
 */
export class CompressedRecording implements Recording {
  readonly #onEnd: (reason: string) => void;
  readonly #lengthMax: number;
  #chunks: Chunk[] = [];
  /** Chunks that are not compressed yet, oldest first. */
  #waiting: Chunk[] = [];
  #isCompressing = false;
  /** The chunk being filled. */
  #open: Buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  #openBytes = 0;
  /** The buffer of a compressed chunk, reused to reduce garbage. */
  #spare: Buffer | null = null;
  /** The length that the run file would have. */
  #length = 0;
  /** Why the recording was dropped; null while it exists. */
  #end: string | null = null;

  /** `onEnd` is called if the recording is dropped because its text would exceed `lengthMax`. */
  constructor(onEnd: (reason: string) => void, lengthMax = LENGTH_MAX) {
    this.#onEnd = onEnd;
    this.#lengthMax = lengthMax;
  }

  add(action: Action): void {
    if (this.#end !== null) return;
    const frame = action.kind === "send" ? action.frame : "";
    const frameBytes = Buffer.byteLength(frame, "base64");
    // Nearly all actions are sends, and `JSON.stringify` would take longer than copying their frames.
    const line =
      action.kind === "send"
        ? `{"kind":"send","socket":${action.socket},"frame":${frameBytes},"atUs":${action.atUs}}`
        : JSON.stringify(action);
    this.#length += line.length + frame.length;
    if (this.#length > this.#lengthMax) return this.#drop();
    this.#makeRoom(Buffer.byteLength(line) + 1 + frameBytes);
    this.#openBytes += this.#open.write(`${line}\n`, this.#openBytes);
    this.#openBytes += this.#open.write(frame, this.#openBytes, "base64");
  }

  list(): readonly Action[] {
    if (this.#end !== null) throw new Error(this.#end);
    const chunks = this.#chunks.map(({ bytes, isCompressed }) =>
      isCompressed ? inflateRawSync(bytes) : bytes,
    );
    return [...chunks, this.#open.subarray(0, this.#openBytes)].flatMap(actionsIn);
  }

  #makeRoom(bytes: number): void {
    if (this.#openBytes + bytes <= this.#open.length) return;
    if (this.#openBytes > 0) this.#endChunk();
    if (bytes <= CHUNK_BYTES && this.#spare !== null) {
      this.#open = this.#spare;
      this.#spare = null;
    } else {
      this.#open = Buffer.allocUnsafeSlow(Math.max(bytes, CHUNK_BYTES));
    }
    this.#openBytes = 0;
  }

  #endChunk(): void {
    const chunk = { bytes: this.#open.subarray(0, this.#openBytes), isCompressed: false };
    this.#chunks.push(chunk);
    this.#waiting.push(chunk);
    if (this.#waiting.length > WAITING_MAX) void this.#compress(this.#waiting.shift()!);
    if (!this.#isCompressing) void this.#compressWaiting();
  }

  async #compressWaiting(): Promise<void> {
    this.#isCompressing = true;
    while (this.#waiting.length > 0) {
      const chunkCount = this.#chunks.length;
      await this.#compress(this.#waiting.shift()!);
      const isIdle = this.#chunks.length === chunkCount;
      if (!isIdle) await setTimeout(PAUSE_MS, undefined, { ref: false });
    }
    this.#isCompressing = false;
  }

  async #compress(chunk: Chunk): Promise<void> {
    const { bytes } = chunk;
    try {
      chunk.bytes = await deflate(bytes, { level: constants.Z_BEST_SPEED });
    } catch {
      // Out of memory: leave the chunk uncompressed.
      return;
    }
    chunk.isCompressed = true;
    if (bytes.buffer.byteLength === CHUNK_BYTES) this.#spare = Buffer.from(bytes.buffer);
  }

  #drop(): void {
    this.#chunks = [];
    this.#waiting = [];
    this.#spare = null;
    this.#open = Buffer.alloc(0);
    const most = `${Math.round(this.#lengthMax / 1_048_576)} MB`;
    this.#end = `This run can no longer be saved: its file would exceed ${most}.`;
    this.#onEnd(this.#end);
  }
}

function actionsIn(chunk: Buffer): readonly Action[] {
  const actions: Action[] = [];
  for (let at = 0; at < chunk.length;) {
    const end = chunk.indexOf(NEWLINE, at);
    const action = JSON.parse(chunk.toString("utf8", at, end));
    at = end + 1;
    if (action.kind === "send") {
      const frameEnd = at + action.frame;
      action.frame = chunk.toString("base64", at, frameEnd);
      at = frameEnd;
    }
    actions.push(action);
  }
  return actions;
}
