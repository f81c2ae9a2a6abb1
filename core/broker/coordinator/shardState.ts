import { equalBytes } from "../../base/bytes.ts";

/**
 * The part of a shard that must survive a failover, as plain values with names such as `group "billing"`. It
 * includes what the shard derives from its records, and leaves out deadlines and pending requests.
 */
export type ShardState = ReadonlyMap<string, object | typeof UNSAVED>;

/** Stands for a value that is ahead of the log on purpose, such as a classic group during a rebalance. */
export const UNSAVED = "unsaved";

/** A value that a coordinator holds, and the different one that it would load from its log. */
export interface Mismatch {
  /** Such as `["group \"billing\"", "members", "a", "epoch"]`. */
  readonly path: readonly string[];
  readonly held: unknown;
  readonly loaded: unknown;
}

export function findMismatch(held: ShardState, loaded: ShardState): Mismatch | null {
  for (const name of new Set([...held.keys(), ...loaded.keys()])) {
    if (held.get(name) === UNSAVED) continue;
    const mismatch = compare([name], held.get(name), loaded.get(name));
    if (mismatch !== null) return mismatch;
  }
  return null;
}

/** The order of a map or set is irrelevant, because compaction does not preserve it. */
function compare(path: readonly string[], held: unknown, loaded: unknown): Mismatch | null {
  if (held === loaded) return null;
  if (held instanceof Uint8Array && loaded instanceof Uint8Array) {
    return equalBytes(held, loaded) ? null : { path, held, loaded };
  }
  const [ours, theirs] = [fieldsOf(held), fieldsOf(loaded)];
  if (ours === null || theirs === null) return { path, held, loaded };
  for (const name of new Set([...ours.keys(), ...theirs.keys()])) {
    const mismatch = compare([...path, name], ours.get(name), theirs.get(name));
    if (mismatch !== null) return held instanceof Set ? { path, held, loaded } : mismatch;
  }
  return null;
}

function fieldsOf(value: unknown): ReadonlyMap<string, unknown> | null {
  if (value instanceof Map || value instanceof Set) return new Map(value.entries());
  return typeof value === "object" && value !== null ? new Map(Object.entries(value)) : null;
}
