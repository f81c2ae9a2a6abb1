import { isSameList } from "@chronik/core/view";
import type { WorldView } from "@chronik/core/view";
import { isRecord } from "@chronik/core/view/parts";

/**
 * The difference between two views. The projector reuses unchanged objects, so comparison is by identity at
 * every depth. Sending an unchanged object would clone it, and React would re-render everything that shows
 * it.
 *
 * A patch is a flat list, which browsers post twice as fast as nested objects. Each change has one of these
 * forms:
 *
 * - VALUE, the new value
 * - RECORD, the new keys (null if unchanged), a count, then a key and a change for each changed field
 * - LIST, a count, then that many pieces: a VALUE; or RUN, from, length (copy a range of the previous list);
 * or CHANGED, index, change (modify an item of the previous list)
 */
export type WorldPatch = readonly unknown[];

const VALUE = 0;
const RECORD = 1;
const LIST = 2;
const RUN = 3;
const CHANGED = 4;

type Data = Readonly<Record<string, unknown>>;

/** If `previous` is null, the patch contains the entire view. Partial views must have the same fields. */
export function diff(previous: Partial<WorldView> | null, next: Partial<WorldView>): WorldPatch {
  const patch: unknown[] = [];
  diffPart(previous, next, patch);
  return patch;
}

/** `previous` must be the view that the patch was made from, or null if it was made from none. */
export function applyPatch<View extends Partial<WorldView>>(
  previous: View | null,
  patch: WorldPatch,
): View {
  return applyPart(previous, new PatchReader(patch)) as View;
}

function diffPart(previous: unknown, next: unknown, patch: unknown[]): void {
  if (Array.isArray(previous) && Array.isArray(next)) diffList(previous, next, patch);
  else if (isRecord(previous) && isRecord(next)) diffRecord(previous, next, patch);
  else patch.push(VALUE, next);
}

function diffRecord(previous: Data, next: Data, patch: unknown[]): void {
  const keys = Object.keys(next);
  const hasSameKeys = isSameList(Object.keys(previous), keys);
  patch.push(RECORD, hasSameKeys ? null : keys);
  const countAt = patch.push(0) - 1;
  let count = 0;
  for (const key of keys) {
    const isNew = !hasSameKeys && !Object.hasOwn(previous, key);
    if (!isNew && Object.is(previous[key], next[key])) continue;
    count += 1;
    patch.push(key);
    if (isNew) patch.push(VALUE, next[key]);
    else diffPart(previous[key], next[key], patch);
  }
  patch[countAt] = count;
}

/** Lists mostly keep their order, so the search for each item starts after the previous match. */
function diffList(previous: readonly unknown[], next: readonly unknown[], patch: unknown[]): void {
  patch.push(LIST);
  const countAt = patch.push(0) - 1;
  let count = 0;
  let run: { readonly from: number; length: number; readonly lengthAt: number } | null = null;
  let from = 0;
  for (const item of next) {
    const at = findPosition(previous, item, from);
    if (at !== -1) {
      from = at + 1;
      if (run !== null && run.from + run.length === at) patch[run.lengthAt] = ++run.length;
      else {
        run = { from: at, length: 1, lengthAt: patch.push(RUN, at, 1) - 1 };
        count += 1;
      }
      continue;
    }
    run = null;
    count += 1;
    const before = findCounterpart(previous, item, from);
    if (before === null) patch.push(VALUE, item);
    else {
      patch.push(CHANGED, before);
      diffPart(previous[before], item, patch);
      from = before + 1;
    }
  }
  patch[countAt] = count;
}

function findPosition(previous: readonly unknown[], item: unknown, from: number): number {
  const after = previous.indexOf(item, from);
  return after === -1 && from > 0 ? previous.lastIndexOf(item, from - 1) : after;
}

/** Finds the previous version of a changed item, searching from index `from`. */
function findCounterpart(previous: readonly unknown[], now: unknown, from: number): number | null {
  if (!isRecord(now) || from >= previous.length) return null;
  const id = now["id"];
  if (id === undefined) return from;
  for (let at = from; at < previous.length; at++) if (idOf(previous[at]) === id) return at;
  return null;
}

const idOf = (item: unknown): unknown => (isRecord(item) ? item["id"] : undefined);

/** No view has this many fields and items, whereas a patch from edited code may claim any number. */
const COPIES_MAX = 2_000_000;

/** Reads a patch in the order in which it was written. */
class PatchReader {
  readonly #patch: WorldPatch;
  #at = 0;
  #copies = 0;

  constructor(patch: WorldPatch) {
    this.#patch = patch;
  }

  next(): unknown {
    if (this.#at === this.#patch.length) throw new RangeError("The patch is truncated.");
    return this.#patch[this.#at++];
  }

  /** Counts a value that is copied from the previous view. */
  copy(value: unknown): unknown {
    if (++this.#copies > COPIES_MAX) throw new RangeError("The patch is too large.");
    return value;
  }

  number(): number {
    return this.next() as number;
  }
}

function applyPart(previous: unknown, reader: PatchReader): unknown {
  switch (reader.number()) {
    case VALUE:
      return reader.next();
    case RECORD:
      return applyRecord(previous as Data, reader);
    default:
      return applyList(previous as readonly unknown[], reader);
  }
}

function applyRecord(previous: Data, reader: PatchReader): Data {
  const keys = reader.next() as readonly string[] | null;
  const next: Record<string, unknown> = keys === null ? { ...previous } : {};
  // Insert the keys in the new record's order.
  for (const key of keys ?? []) put(next, key, previous[key]);
  for (let left = reader.number(); left > 0; left--) {
    const key = reader.next() as string;
    put(next, key, applyPart(previous[key], reader));
  }
  return next;
}

/** Assigning to `__proto__` would set the prototype instead of creating a property. */
function put(record: Record<string, unknown>, key: string, value: unknown): void {
  if (key !== "__proto__") record[key] = value;
  else {
    const plain = { value, writable: true, enumerable: true, configurable: true };
    Object.defineProperty(record, key, plain);
  }
}

function applyList(previous: readonly unknown[], reader: PatchReader): unknown[] {
  const next: unknown[] = [];
  for (let left = reader.number(); left > 0; left--) {
    switch (reader.number()) {
      case VALUE:
        next.push(reader.next());
        break;
      case RUN: {
        const from = reader.number();
        const end = from + reader.number();
        for (let at = from; at < end; at++) next.push(reader.copy(previous[at]));
        break;
      }
      default:
        next.push(applyPart(previous[reader.number()], reader));
    }
  }
  return next;
}
