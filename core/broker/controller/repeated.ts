import { quoted } from "../quoted.ts";

/** Separates the items of a request that are named once from the others, which are returned once each. */
export function splitRepeated<Item>(
  items: readonly Item[],
  nameOf: (item: Item) => string,
): { readonly single: readonly Item[]; readonly repeated: readonly Item[] } {
  const single = new Map<string, Item>();
  const repeated = new Map<string, Item>();
  for (const item of items) {
    const name = nameOf(item);
    if (repeated.has(name)) continue;
    if (single.delete(name)) repeated.set(name, item);
    else single.set(name, item);
  }
  return { single: [...single.values()], repeated: [...repeated.values()] };
}

export function repeatedName(name: string): string {
  return `${quoted(name)} appears more than once in the request.`;
}
