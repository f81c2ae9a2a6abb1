import { groupBy } from "../base/maps.ts";

/**
 * Moves the items of each topic together, so that a response lists the topic once: clients keep only one
 * entry per topic. Topics stay in the order of their first item.
 */
export function byTopic<Item extends { readonly topic: string }>(items: readonly Item[]): Item[] {
  return [...groupBy(items, ({ topic }) => topic).values()].flat();
}
