import { cached } from "../base/maps.ts";
import { isSameList, reuse } from "./reuse.ts";

/**
 * A cached value that is recomputed only when a dependency changes identity. Most of a view is unchanged
 * between frames.
 */
export class Memo<Value> {
  #from: unknown[] | null = null;
  #value: Value | null = null;

  /**
   * `make` must depend only on `from` and constants. `shown` is the value in the previous view, possibly from
   * another world; equal parts keep their identity. `from` is copied, so callers can reuse the array.
   */
  of(from: readonly unknown[], make: () => Value, shown = this.#value): Value {
    const isKnown = this.#from !== null && isSameList(this.#from, from);
    const value = isKnown ? (this.#value as Value) : make();
    if (!isKnown) this.#from = from.slice();
    this.#value = reuse(shown, value);
    return this.#value;
  }
}

/** One `Memo` per key. */
export class Memos<Key, Value> {
  readonly #memos = new Map<Key, Memo<Value>>();

  at(key: Key): Memo<Value> {
    return cached(this.#memos, key, () => new Memo());
  }
}
