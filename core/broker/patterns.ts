import { RE2JS, RE2JSSyntaxException } from "re2js";

/** A regular expression in RE2's syntax, which never backtracks. */
export interface Pattern {
  /** Whether the whole text matches. */
  matches(text: string): boolean;
  /** The number of instructions. A match takes at most this many steps per character. */
  readonly size: number;
}

/** Compiles a client's pattern, or returns why it is rejected. */
export type CompilePattern = (text: string) => Pattern | string;

const LENGTH_MAX = 4_096;
const SIZE_MAX = 5_000;
/** A Unicode class has hundreds of ranges, so it takes about as long to compile as this many instructions. */
const UNICODE_CLASS_SIZE = 100;
/** Quoted text, an escape, a character class, flags, a repetition, or any other character. */
const TOKEN =
  /\\Q.*?(?:\\E|$)|\\[pPx]\{\w*\}|\\.|\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]\\])*\]?|\(\?[\w-]*\)|\{\d+(?:,\d*)?\}|./gs;

/** Compiles a client's pattern, or returns why it is invalid or could stall the broker. */
export function compilePattern(text: string): Pattern | string {
  if (text.length > LENGTH_MAX) return `it is longer than ${LENGTH_MAX} characters`;
  if (estimateSize(text) > SIZE_MAX) return `it expands to more than ${SIZE_MAX} instructions`;
  // The compiler folds the case of a range one character at a time.
  if (/\(\?[msU]*i/.test(text) && /\\x\{|[\u0100-\uffff]/.test(text)) {
    return "case-insensitive matching supports only Latin-1 characters";
  }
  try {
    const compiled = RE2JS.compile(text);
    return { matches: (name) => compiled.matcher(name).matches(), size: compiled.programSize() };
  } catch (error) {
    if (error instanceof RE2JSSyntaxException) return error.getDescription();
    throw error;
  }
}

/** The library's own limit is checked too late and allows programs that take seconds to compile. */
function estimateSize(text: string): number {
  const groupStarts: number[] = [];
  let size = 0;
  let operandStart = 0;
  for (const [token] of text.matchAll(TOKEN)) {
    if (/^\{\d/.test(token)) {
      const count = Math.max(1, ...token.slice(1, -1).split(",").map(Number));
      size += (size - operandStart + 1) * (count - 1);
      continue;
    }
    if (token === "(") groupStarts.push(size);
    else if (token === ")") operandStart = groupStarts.pop() ?? 0;
    // A repetition after flags or after quoted text, which may be empty, can apply to the operand before them.
    else if (!/^(?:\(\?|\\Q)/.test(token)) operandStart = size;
    size += token.startsWith("\\Q") ? token.length : 1;
    size += (token.split(/\\p/i).length - 1) * UNICODE_CLASS_SIZE;
  }
  return size;
}
