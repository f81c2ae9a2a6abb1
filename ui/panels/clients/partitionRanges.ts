import { numberOf, topicOf } from "../../shared/partitionName.ts";

/**
 * Collapses partitions into ranges, so that a hundred fit on one line: "orders-0 to 4, orders-7, users-0".
 */
export function partitionRanges(names: readonly string[]): string {
  const ranges: { readonly topic: string; readonly first: number; last: number }[] = [];
  for (const name of names) {
    const [topic, number] = [topicOf(name), Number(numberOf(name))];
    const range = ranges.at(-1);
    if (range !== undefined && range.topic === topic && range.last + 1 === number) {
      range.last = number;
    } else ranges.push({ topic, first: number, last: number });
  }
  return ranges
    .map(({ topic, first, last }) => `${topic}-${first}${last > first ? ` to ${last}` : ""}`)
    .join(", ");
}
