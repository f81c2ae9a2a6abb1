import type { Rule } from "../checker.ts";

/** Ends a scratch run at the first value that differs from its specification. */
export class Mismatch extends Error {
  readonly rule: Rule;

  constructor(rule: Rule, text: string) {
    super(text);
    this.rule = rule;
  }
}

type Expect = <Value>(what: string, found: Value, due: Value) => void;

/** Returns a comparison that reports under this invariant. */
export function expecting(rule: Rule): Expect {
  return (what, found, due) => {
    if (found !== due)
      throw new Mismatch(rule, `${what} would be ${String(found)} instead of ${String(due)}`);
  };
}
