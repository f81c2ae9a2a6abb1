type Method = (this: unknown, ...args: unknown[]) => unknown;

/** Wraps methods of global objects, which test runners and libraries may wrap at the same time. */
export class MethodWrapper {
  /** The property that each wrapper replaced; undefined if the method was inherited. */
  readonly #replaced = new WeakMap<Method, PropertyDescriptor | undefined>();
  readonly #names = new Map<object, Set<string>>();

  /** Does nothing if the method already is one of these wrappers. */
  wrap(target: object, name: string, createWrapper: (original: Method) => Method): void {
    this.#names.set(target, (this.#names.get(target) ?? new Set()).add(name));
    const original = Reflect.get(target, name) as Method;
    if (this.#replaced.has(original)) return;
    const wrapper = createWrapper(original);
    this.#replaced.set(wrapper, Object.getOwnPropertyDescriptor(target, name));
    Reflect.set(target, name, wrapper);
  }

  /** A wrapper that other code has wrapped in turn stays, because removing it would remove theirs too. */
  restoreAll(): void {
    for (const [target, names] of this.#names) {
      for (const name of names) {
        const current = Reflect.get(target, name) as Method;
        if (!this.#replaced.has(current)) continue;
        const property = this.#replaced.get(current);
        if (property === undefined) Reflect.deleteProperty(target, name);
        else Object.defineProperty(target, name, property);
      }
    }
    this.#names.clear();
  }
}
