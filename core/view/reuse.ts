/**
 * Returns `next` with every part that deeply equals its counterpart in `previous` replaced by that
 * counterpart, so that identity means "unchanged". Both values must be plain data without cycles.
 */
export function reuse<Value>(previous: Value | null, next: Value): Value {
  return share(previous, next) as Value;
}

function share(previous: unknown, next: unknown): unknown {
  if (Object.is(previous, next)) return previous;
  if (Array.isArray(next)) return Array.isArray(previous) ? shareList(previous, next) : next;
  if (isRecord(next) && isRecord(previous) && !Array.isArray(previous)) {
    return shareRecord(previous, next);
  }
  return next;
}

/** Matches elements by `id`, because lists are sliding windows. */
function shareList(previous: readonly unknown[], next: readonly unknown[]): readonly unknown[] {
  let shared: unknown[] | null = null;
  let same = previous.length === next.length;
  // Surviving elements keep their order, so each search resumes after the previous match.
  let from = 0;
  // Collected after the first failed search, so that a window of new elements costs only linear time.
  let ids: ReadonlySet<unknown> | null = null;
  for (let at = 0; at < next.length; at++) {
    const now = next[at];
    const counterpart = counterpartOf(previous, now, from, ids);
    let merged = now;
    if (counterpart !== null) {
      merged = share(previous[counterpart], now);
      from = counterpart + 1;
    } else if (from < previous.length) ids ??= new Set(previous.map(idOf));
    if (merged !== now) {
      shared ??= next.slice();
      shared[at] = merged;
    }
    same &&= merged === previous[at];
  }
  return same ? previous : (shared ?? next);
}

/** Returns the index of an element's counterpart in `previous`, starting at `from`, or null if it is new. */
function counterpartOf(
  previous: readonly unknown[],
  now: unknown,
  from: number,
  ids: ReadonlySet<unknown> | null,
): number | null {
  if (from >= previous.length) return null;
  if (!isRecord(now) || previous[from] === now) return from;
  const id = now["id"];
  if (id !== undefined && ids?.has(id) === false) return null;
  const itself = previous.indexOf(now, from);
  if (itself !== -1) return itself;
  if (id === undefined) return from;
  for (let at = from; at < previous.length; at++) if (idOf(previous[at]) === id) return at;
  return null;
}

function idOf(element: unknown): unknown {
  return isRecord(element) ? element["id"] : undefined;
}

/** Allocates only when old and new parts must be mixed, since most of a view does not change. */
function shareRecord(
  previous: Readonly<Record<string, unknown>>,
  next: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> {
  let shared: Record<string, unknown> | null = null;
  let same = true;
  const keys = Object.keys(next);
  for (const key of keys) {
    const before = previous[key];
    const now = next[key];
    if (before === now) {
      if (now === undefined && !(key in previous)) same = false;
      continue;
    }
    const merged = share(before, now);
    if (merged !== before) same = false;
    if (merged !== now) {
      shared ??= { ...next };
      shared[key] = merged;
    }
  }
  if (same && Object.keys(previous).length === keys.length) return previous;
  return shared ?? next;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

/** Whether two lists have the same elements, compared by identity. */
export function isSameList(one: readonly unknown[], other: readonly unknown[]): boolean {
  if (one.length !== other.length) return false;
  for (let at = 0; at < one.length; at++) if (!Object.is(one[at], other[at])) return false;
  return true;
}
