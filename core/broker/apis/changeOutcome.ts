import { required } from "../../base/assert.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { BeginChange, ChangeOptions, Changes } from "../console/changes.ts";
import { done, rejected } from "../controller/change.ts";
import type { Change, ChangeEnd } from "../controller/change.ts";
import { repeatedName } from "../controller/repeated.ts";

/** The result of one change, in the form used by Kafka responses. */
export interface ChangeOutcome {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
}

/** A message can quote names of any length, but must fit in a protocol string. */
const MESSAGE_CHARS_MAX = 1_000;

export function outcomeOf(end: ChangeEnd): ChangeOutcome {
  if (end.kind === "done") return { errorCode: ErrorCode.NONE, errorMessage: null };
  return { errorCode: end.errorCode, errorMessage: end.message.slice(0, MESSAGE_CHARS_MAX) };
}

/** Clients look up the controller again only if the top-level error is NOT_CONTROLLER. */
export function topLevelError(outcomes: readonly ChangeOutcome[]): ErrorCode {
  const isElsewhere = outcomes.some(({ errorCode }) => errorCode === ErrorCode.NOT_CONTROLLER);
  return isElsewhere ? ErrorCode.NOT_CONTROLLER : ErrorCode.NONE;
}

/** Rejects every resource that appears more than once in a request, since the intent is ambiguous. */
export function rejectDuplicates(
  names: readonly string[],
  begins: readonly BeginChange[],
): readonly BeginChange[] {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return begins.map((begin, at) => {
    const name = required(names[at], "Every change must have a name.");
    if (counts.get(name) === 1) return begin;
    return () => () => rejected(ErrorCode.INVALID_REQUEST, repeatedName(name));
  });
}

/** Starts the changes of one request. `ended` is called once, with their results in the same order. */
export function startAll(
  changes: Changes,
  begins: readonly BeginChange[],
  options: ChangeOptions,
  ended: (ends: readonly ChangeEnd[]) => void,
): void {
  const ends: ChangeEnd[] = [];
  let left = begins.length;
  if (left === 0) return ended(ends);
  for (const [at, begin] of begins.entries()) {
    changes.start(begin, options, (end) => {
      ends[at] = end;
      left--;
      if (left === 0) ended(ends);
    });
  }
}

/** Pairs each requested item with the result of its change. */
export function withOutcomes<Item>(
  items: readonly Item[],
  ends: readonly ChangeEnd[],
): [Item, ChangeOutcome][] {
  return items.map((item, at) => [
    item,
    outcomeOf(required(ends[at], "Every change must end before its response.")),
  ]);
}

/** Checks whether the change is possible without applying it. */
export function validated(change: Change): Change {
  return (metadata) => {
    const step = change(metadata);
    return step.kind === "rejected" ? step : done([]);
  };
}
