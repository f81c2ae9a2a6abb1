import type { FieldTable } from "../base/field.ts";
import { fieldValue, perClient, tableOf } from "../actions/actions.ts";
import type { Action } from "../actions/actions.ts";
import type { Trace } from "./trace.ts";
import { formatSelector, messageField } from "../machines/network/messageSelector.ts";
import type { MessageSelector } from "../machines/network/messageSelector.ts";

/** Fields with a maximum up to this value are hashed as one word, larger ones as two. */
const WORD_MAX = 65_535;

/** Adds an action to the trace, including its fields if its table sets `isTraced`. */
export function traceAction(action: Action, trace: Trace): void {
  // The trace is the same as if each client had its own action, which is how the fixture repeats this one.
  for (const one of perClient(action)) traceSingle(one, trace);
}

function traceSingle(action: Action, trace: Trace): void {
  trace.text(action.kind);
  trace.number(action.atUs);
  const { fields, isTraced = false } = tableOf(action);
  if (!isTraced) return;
  // Adjacent booleans share a word.
  let flags: number | null = null;
  for (const [name, field] of Object.entries(fields as FieldTable)) {
    const { type } = field;
    const value = fieldValue(action, name);
    if (typeof value === "boolean") {
      flags = (flags ?? 0) * 2 + Number(value);
      continue;
    }
    if (flags !== null) trace.word(flags);
    flags = null;
    if (field === messageField) traceMessage(value as number | MessageSelector, trace);
    else if (type.kind !== "integer") trace.text(String(value));
    else if (type.max > WORD_MAX) trace.number(value as number);
    else trace.word(value as number);
  }
  if (flags !== null) trace.word(flags);
}

function traceMessage(message: number | MessageSelector, trace: Trace): void {
  if (typeof message === "number") trace.number(message);
  else trace.text(formatSelector(message));
}
