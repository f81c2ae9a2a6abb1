import { bytesOf, contentOf, isObject, kindOf, namedPartsOf, unnamedPartsOf } from "./parts.ts";

/** Deeper parts are left out, which also ends a cycle. */
const LEVELS = 8;

/** Gives equal values equal numbers, so that an item finds its partner in a collection without a search. */
export class Fingerprints {
  readonly #isOrdered: boolean;
  readonly #byLevel = Array.from({ length: LEVELS }, () => new Map<object, number>());

  /** Unless `isOrdered`, the order within an array, a text or a buffer does not count. */
  constructor(isOrdered: boolean) {
    this.#isOrdered = isOrdered;
  }

  of(value: unknown, level: number = 0): number {
    if (typeof value === "string") return hashText(value, this.#isOrdered);
    if (typeof value === "function" || typeof value === "symbol") return 0;
    if (!isObject(value)) return hashText(String(value), true);
    const known = this.#byLevel[level];
    if (known === undefined) return 0;
    if (!known.has(value)) known.set(value, this.#ofObject(value, level + 1));
    return known.get(value)!;
  }

  #ofObject(value: object, level: number): number {
    let hash = this.of(contentOf(value));
    for (const byte of bytesOf(value) ?? []) hash = add(hash, byte, this.#isOrdered);
    const hasNames = this.#isOrdered || kindOf(value) !== "Array";
    for (const [step, part] of namedPartsOf(value))
      if (part !== undefined)
        hash = add(
          hash,
          add(hasNames ? hashText(step, true) : 0, this.of(part, level), true),
          false,
        );
    for (const part of unnamedPartsOf(value)) hash = add(hash, this.of(part, level), false);
    return hash;
  }
}

function hashText(text: string, isOrdered: boolean): number {
  let hash = 0;
  for (let at = 0; at < text.length; at++) hash = add(hash, text.charCodeAt(at), isOrdered);
  return hash;
}

const add = (hash: number, item: number, isOrdered: boolean): number =>
  ((isOrdered ? scrambled(hash + 1) : hash) + scrambled(item)) | 0;

function scrambled(number: number): number {
  const product = Math.imul(number ^ (number >>> 16), 0x9e37_79b1);
  return Math.imul(product ^ (product >>> 15), 0x85eb_ca6b);
}
