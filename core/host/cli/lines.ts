import { CommandError } from "../terminal/commandError.ts";
import { detectFormat, isSample, RAW, UTF8_BOM } from "./inputFormat.ts";
import type { InputFormat } from "./inputFormat.ts";

const NEWLINE = 0x0a;
const RETURN = 0x0d;
const NO_BYTES: Buffer = Buffer.alloc(0);

export interface LineOptions {
  /** A longer line is an error, even before it ends. */
  readonly bytesMax: number;
  /** Skips the detection of encoding and line endings. */
  readonly isRaw?: boolean;
}

export class LineTooLong extends CommandError {
  /** 1-based. */
  readonly line: number;

  constructor(line: number, bytesMax: number) {
    super(`Line ${line} of the input is longer than ${bytesMax} bytes.`);
    this.line = line;
  }
}

/**
 * Yields the lines of a stream as they arrive, without their line endings. UTF-16 is converted to UTF-8 and a BOM is
 * dropped; all other bytes are passed through.
 */
export async function* linesOf(
  stream: AsyncIterable<Buffer>,
  { bytesMax, isRaw = false }: LineOptions,
): AsyncGenerator<readonly Uint8Array[]> {
  let splitter = isRaw ? new LineSplitter(RAW, bytesMax) : null;
  let head = NO_BYTES;
  for await (const chunk of stream) {
    if (splitter !== null) {
      yield* splitter.push(chunk, false);
      continue;
    }
    head = Buffer.concat([head, chunk]);
    if (!isSample(head) && head.length <= bytesMax) continue;
    splitter = new LineSplitter(detectFormat(head, false), bytesMax);
    yield* splitter.push(head, false);
  }
  if (splitter !== null) yield* splitter.push(NO_BYTES, true);
  else yield* new LineSplitter(detectFormat(head, true), bytesMax).push(head, true);
}

class LineSplitter {
  readonly #format: InputFormat;
  readonly #bytesMax: number;
  readonly #decoder: InstanceType<typeof TextDecoder> | null;
  /** The start of a line that has not ended yet. */
  #rest = NO_BYTES;
  #lineCount = 0;

  constructor(format: InputFormat, bytesMax: number) {
    this.#format = format;
    this.#bytesMax = bytesMax;
    this.#decoder = format.utf16 === null ? null : new TextDecoder(format.utf16, { fatal: true });
  }

  /** Yields the lines that this chunk completes, then throws if one is too long. */
  *push(chunk: Buffer, isLast: boolean): Generator<readonly Uint8Array[]> {
    const lines = this.#split(this.#converted(chunk, isLast), isLast);
    const tooLong = lines.findIndex((line) => line.length > this.#bytesMax);
    const accepted = tooLong === -1 ? lines : lines.slice(0, tooLong);
    this.#lineCount += accepted.length;
    if (accepted.length > 0) yield accepted;
    if (tooLong !== -1 || this.#rest.length > this.#bytesMax) {
      throw new LineTooLong(this.#lineCount + 1, this.#bytesMax);
    }
  }

  #converted(chunk: Buffer, isLast: boolean): Buffer {
    if (this.#decoder === null) return chunk;
    try {
      return Buffer.from(this.#decoder.decode(chunk, { stream: !isLast }));
    } catch {
      throw new CommandError(`The input is not valid UTF-16 after line ${this.#lineCount}.`);
    }
  }

  #split(chunk: Buffer, isLast: boolean): Buffer[] {
    let bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    if (this.#format.splitsAtReturn) {
      // A carriage return at the end of a chunk may be the first half of CRLF.
      const returns = isLast ? /\r(?!\n)/g : /\r(?!\n|$)/g;
      bytes = Buffer.from(bytes.toString("latin1").replace(returns, "\n"), "latin1");
    }
    const lines: Buffer[] = [];
    let from = 0;
    for (let end = bytes.indexOf(NEWLINE); end !== -1; end = bytes.indexOf(NEWLINE, from)) {
      const line = bytes.subarray(from, bytes[end - 1] === RETURN && end > from ? end - 1 : end);
      lines.push(this.#withoutBom(line));
      from = end + 1;
    }
    this.#rest = this.#withoutBom(bytes.subarray(from));
    if (isLast && this.#rest.length > 0) lines.push(this.#rest);
    return lines;
  }

  /** Concatenated files have a BOM at the start of later lines too. */
  #withoutBom(line: Buffer): Buffer {
    const hasBom = this.#format.hasBom && line.subarray(0, UTF8_BOM.length).equals(UTF8_BOM);
    return hasBom ? line.subarray(UTF8_BOM.length) : line;
  }
}
