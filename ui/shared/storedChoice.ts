import { useStore } from "zustand";
import { createStore } from "zustand/vanilla";

interface StoredChoice<Value> {
  readonly get: () => Value;
  readonly use: () => Value;
  readonly set: (value: Value) => void;
}

/**
 * A choice that is kept in `localStorage`, with the first of `values` as its default. If storage is blocked,
 * the choice lasts for this visit only.
 */
export function storedChoice<const Value extends string>(
  key: string,
  values: readonly Value[],
): StoredChoice<Value> {
  const store = createStore<Value>(() => {
    try {
      return values.find((value) => value === localStorage.getItem(key)) ?? values[0]!;
    } catch {
      return values[0]!;
    }
  });
  return {
    get: store.getState,
    use: () => useStore(store),
    set(value) {
      store.setState(value);
      try {
        localStorage.setItem(key, value);
      } catch {}
    },
  };
}
