import { CommandError } from "../terminal/commandError.ts";

/** How to read input that may be text from any platform, or binary data. */
export interface InputFormat {
  /** The encoding to convert from; null leaves the bytes unchanged. */
  readonly utf16: Utf16 | null;
  readonly hasBom: boolean;
  /** Whether a carriage return alone ends a line. */
  readonly splitsAtReturn: boolean;
}

type Utf16 = "utf-16le" | "utf-16be";

export const RAW: InputFormat = { utf16: null, hasBom: false, splitsAtReturn: false };
export const UTF8_BOM: Buffer = Buffer.from("\u{feff}");

const SAMPLE_BYTES = 65_536;
/** Control characters other than whitespace and ANSI color escapes. */
const BINARY = /(?![\t\n\f\r])(?!\p{Cc}\[)\p{Cc}/u;

/**
 * Whether `head` is enough to detect the format. One line must suffice, because the next may never arrive.
 */
export function isSample(head: Buffer): boolean {
  const utf16 = utf16ByBom(head);
  if (head.length >= SAMPLE_BYTES)
    return utf16 !== null || head.includes("\n") || head.includes("\r");
  if (utf16 === null) return head.includes("\n");
  return tryDecode(head, utf16, false)?.includes("\n") ?? true;
}

/**
 * Detects the format from the start of the input (the whole input if `isComplete`). Anything that is not
 * clearly text is left unchanged.
 */
export function detectFormat(head: Buffer, isComplete: boolean): InputFormat {
  if (isUtf32(head)) {
    throw new CommandError("The input is in UTF-32. Save it as UTF-8 or UTF-16.");
  }
  const utf16 = (["utf-16le", "utf-16be"] as const).find((one) => isUtf16(head, one, isComplete));
  const text = tryDecode(head, utf16 ?? "utf-8", isComplete);
  // In a file with line feeds, a carriage return inside a line is data.
  const splitsAtReturn = text !== null && text.includes("\r") && !text.includes("\n");
  const hasBom = utf16 !== undefined || head.subarray(0, UTF8_BOM.length).equals(UTF8_BOM);
  return { utf16: utf16 ?? null, hasBom, splitsAtReturn };
}

function isUtf16(head: Buffer, encoding: Utf16, isComplete: boolean): boolean {
  const text = tryDecode(head, encoding, isComplete);
  if (text === null) return false;
  const hasLineEnd = /[\r\n]/.test(text);
  // Binary data can start like a BOM, but then its last line ends with a single byte.
  if (utf16ByBom(head) === encoding) return hasLineEnd || !isComplete || head.at(-1) !== 0x0a;
  // Pairs of printable bytes decode to U+2020 or above.
  const alphabeticCount = text.replace(/[\u2000-\uffff]/g, "").length;
  return hasLineEnd && alphabeticCount > text.length / 2;
}

function utf16ByBom([first, second]: Buffer): Utf16 | null {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : null;
}

/** Looks for a UTF-32 BOM followed by a printable character. */
function isUtf32(head: Buffer): boolean {
  if (head.length < 8) return false;
  const little = [head.readUInt32LE(0), head.readUInt32LE(4)] as const;
  const big = [head.readUInt32BE(0), head.readUInt32BE(4)] as const;
  return [little, big].some(([bom, first]) => bom === 0xfeff && first >= 0x20 && first <= 0x10ffff);
}

/** Null if the bytes are not text in this encoding. */
function tryDecode(bytes: Buffer, encoding: Utf16 | "utf-8", isComplete: boolean): string | null {
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes, { stream: !isComplete });
    return BINARY.test(text) ? null : text;
  } catch {
    return null;
  }
}
