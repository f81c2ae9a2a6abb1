import { finish } from "../../base/steps.ts";
import type { Action } from "../actions/actions.ts";
import type { Run } from "./run.ts";
import { completeRunOptions } from "./runOptions.ts";
import type { RunOptions } from "./runOptions.ts";
import { STORED_DEFAULTS } from "./runText.ts";

/** The required fields in the first line of a run file. */
export interface RunHeader {
  readonly seed: number;
  readonly options: Partial<RunOptions>;
  readonly viewAtUs: number;
}

/** Validation for an untrusted run file. Errors are sentence fragments without a final period. */
export interface RunValidator<Header extends RunHeader> {
  header(
    value: unknown,
  ): { readonly ok: true; readonly value: Header } | { readonly ok: false; readonly error: string };
  /** Returns null if the value is a valid action after `earlier`. */
  action(value: unknown, earlier: readonly Action[]): string | null;
}

/** The contents of a run file, or its first error together with the unvalidated header. */
export type ReadRunResult<Header extends RunHeader> =
  | { readonly ok: true; readonly run: Run; readonly header: Header }
  | { readonly ok: false; readonly error: string; readonly header: unknown };

/** Parses the text that `formatRun` writes. Yields after each action, so that the caller can pause in a long file. */
export function* readRun<Header extends RunHeader>(
  text: string,
  validate: RunValidator<Header>,
): Generator<undefined, ReadRunResult<Header>> {
  const values = jsonValues(text);
  const { value: first } = values.next();
  if (first === undefined) return { ok: false, error: "The file is empty.", header: undefined };
  const errorAt = (at: number, error: string): ReadRunResult<Header> => ({
    ok: false,
    error: `Line ${text.slice(0, at).split(/\r\n|[\n\r]/).length}: ${error}.`,
    header: first.ok ? first.value : undefined,
  });
  const header = first.ok ? validate.header(first.value) : first;
  if (!header.ok) return errorAt(first.at, header.error);
  const actions: Action[] = [];
  for (const parsed of values) {
    if (!parsed.ok) return errorAt(parsed.at, parsed.error);
    const error = validate.action(parsed.value, actions);
    if (error !== null) return errorAt(parsed.at, error);
    actions.push(parsed.value as Action);
    yield;
  }
  const { seed, options } = header.value;
  const run = { seed, options: completeRunOptions(options, STORED_DEFAULTS), actions };
  return { ok: true, run, header: header.value };
}

/** Parses a trusted run file without validating it. Throws if the text is empty or not JSON. */
export function readTrustedRun(text: string): { readonly run: Run; readonly viewAtUs: number } {
  const read = finish(
    readRun(text, {
      header: (value) => ({ ok: true, value: value as RunHeader }),
      action: () => null,
    }),
  );
  if (!read.ok) throw new Error(`Invalid run file. ${read.error}`);
  return { run: read.run, viewAtUs: read.header.viewAtUs };
}

/** A value or a syntax error, and the position in the text at which the value starts. */
type JsonValue =
  | { readonly ok: true; readonly value: unknown; readonly at: number }
  | { readonly ok: false; readonly error: string; readonly at: number };

const INVALID_JSON = "the JSON is invalid or incomplete";
/** Only objects are valid in a run file, so anything else is parsed only far enough to reject it. */
const OTHER_VALUE = /\S{1,24}/y;

/**
 * Yields the JSON values in a text. There is usually one per line, but `jq` spreads each over several lines, and
 * `jq --slurp` wraps them in an array.
 */
function* jsonValues(whole: string): Generator<JsonValue> {
  const isArray = /^\s*\[/.test(whole);
  let text = whole.trimEnd();
  if (isArray) {
    if (!text.endsWith("]")) return yield { ok: false, error: INVALID_JSON, at: text.length };
    text = text.slice(0, -1);
  }
  const separator = isArray ? /[\s,]*/y : /\s*/y;
  let at = endOfMatch(separator, text, isArray ? text.indexOf("[") + 1 : 0);
  while (at < text.length) {
    const end = text[at] === "{" ? endOfObject(text, at) : endOfMatch(OTHER_VALUE, text, at);
    if (end === null) return yield { ok: false, error: INVALID_JSON, at };
    yield parseJson(text.slice(at, end), at);
    at = endOfMatch(separator, text, end);
  }
}

function parseJson(json: string, at: number): JsonValue {
  try {
    return { ok: true, value: JSON.parse(json), at };
  } catch (error) {
    return { ok: false, error: `${INVALID_JSON} (${(error as SyntaxError).message})`, at };
  }
}

function endOfMatch(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = start;
  pattern.test(text);
  return pattern.lastIndex;
}

/** Returns null if the opening brace at `start` is never closed. */
function endOfObject(text: string, start: number): number | null {
  let depth = 0;
  let isInString = false;
  for (let at = start; at < text.length; at++) {
    const char = text[at];
    if (char === '"') isInString = !isInString;
    else if (isInString) at += char === "\\" ? 1 : 0;
    else if (char === "{") depth++;
    else if (char === "}" && --depth === 0) return at + 1;
  }
  return null;
}
