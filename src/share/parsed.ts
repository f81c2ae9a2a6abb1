import type { ProblemState } from "../../ui/page.ts";

/** The result of parsing untrusted input: a value, or an error to show to the user. */
export type Parsed<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly problem: ProblemState };

/** A validated value, or an error that starts with the field's path and has no final period. */
export type Checked<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly error: string };

export function reject(title: string, reason: string, advice: string): Parsed<never> {
  return { ok: false, problem: { title, detail: `${reason} ${advice}` } };
}

/** Returns undefined for invalid JSON. */
export function parseJson(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}

/** Truncates untrusted text for use in a message. */
export const shorten = (text: string): string =>
  text.length > 24 ? `${text.slice(0, 24)}…` : text;
