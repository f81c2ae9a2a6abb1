import { finish } from "../base/steps.ts";
import type { Action } from "../actions/actions.ts";
import type { Run } from "./run.ts";
import { completeRunOptions } from "../machines/options/runOptions.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import { STORED_DEFAULTS } from "./runText.ts";
import { upgradeHeader } from "./upgradeOptions.ts";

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
  const values = jsonLines(text);
  const { value: first } = values.next();
  if (first === undefined) return { ok: false, error: "The file is empty.", header: undefined };
  const errorAt = (at: number, error: string): ReadRunResult<Header> => ({
    ok: false,
    error: `Line ${text.slice(0, at).split(/\r\n|[\n\r]/).length}: ${error}.`,
    header: first.ok ? first.value : undefined,
  });
  const header = first.ok ? validate.header(upgradeHeader(first.value)) : first;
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

/** Yields the object on each line that is not blank. */
function* jsonLines(text: string): Generator<JsonValue> {
  for (const { 0: line, index } of text.matchAll(/\S[^\n\r]*/g)) yield parseLine(line, index);
}

function parseLine(line: string, at: number): JsonValue {
  // The parser's own message would not explain what is wrong with a pretty-printed file.
  if (!line.startsWith("{") || !line.trimEnd().endsWith("}"))
    return { ok: false, error: "expected one complete JSON object per line", at };
  try {
    return { ok: true, value: JSON.parse(line), at };
  } catch (error) {
    return { ok: false, error: `the JSON is invalid (${(error as SyntaxError).message})`, at };
  }
}
