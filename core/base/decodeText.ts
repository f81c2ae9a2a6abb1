/** The platform's `TextDecoder`. Callers pass it in, because the core uses no platform globals. */
export type TextDecoderClass = new (
  encoding: string,
  options?: { fatal?: boolean },
) => { decode(bytes: Uint8Array): string };

/** The text of a file in any supported encoding. Check `isCorrupt` before you trust it. */
export interface DecodedText {
  /** The decoded text, without the byte order mark. */
  readonly text: string;
  /** Whether some bytes are neither UTF-8 nor Windows-1252. They appear in `text` as U+FFFD. */
  readonly isCorrupt: boolean;
}

/** The Windows-1252 characters for bytes 0x80 to 0x9f; a space marks an unassigned byte. */
const FROM_0X80 = "€ ‚ƒ„…†‡ˆ‰Š‹Œ Ž  ‘’“”•–—˜™š›œ žŸ";
const REPLACEMENT = "\u{FFFD}";

/**
 * Decodes a text file in any encoding that editors and shells commonly write: UTF-8, UTF-16 (PowerShell) or
 * Windows-1252.
 */
export function decodeText(bytes: Uint8Array, Decoder: TextDecoderClass): DecodedText {
  const utf16 = detectUtf16(bytes);
  if (utf16 !== null) return { text: new Decoder(utf16).decode(bytes), isCorrupt: false };
  try {
    return { text: new Decoder("utf-8", { fatal: true }).decode(bytes), isCorrupt: false };
  } catch {
    const text = decodeInvalidUtf8(bytes, Decoder);
    return { text, isCorrupt: text.includes(REPLACEMENT) };
  }
}

/**
 * Detects UTF-16 from the byte order mark or the first character, which is Latin in all supported formats.
 */
function detectUtf16([first, second]: Uint8Array): "utf-16le" | "utf-16be" | null {
  if (first === undefined || second === undefined) return null;
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return null;
}

function decodeInvalidUtf8(bytes: Uint8Array, Decoder: TextDecoderClass): string {
  const utf8 = new Decoder("utf-8").decode(bytes);
  const invalidCount = utf8.split(REPLACEMENT).length - 1;
  const validCount = utf8.match(/[^\0-\u007f\u{FFFD}]/gu)?.length ?? 0;
  // Decoding as Windows-1252 would garble the valid UTF-8 characters.
  if (validCount >= invalidCount) return utf8;
  // Some Node.js versions decode Windows-1252 as Latin-1, which has control characters in this range.
  return new Decoder("windows-1252")
    .decode(bytes)
    .replace(
      /[\u0080-\u009f]/g,
      (control) => FROM_0X80[control.charCodeAt(0) - 0x80]!.trim() || REPLACEMENT,
    );
}
