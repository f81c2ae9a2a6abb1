import { nodeName } from "../base/format.ts";
import { errorName } from "../wire/index.ts";
import { ReadHistory } from "../world/readHistory.ts";
import type { WorldEvent } from "../world/worldEvent.ts";

/** Counts the events in a world. */
export class Tally {
  /** Event counts, with keys such as "n1 isrChanged". */
  readonly events = new Map<string, number>();
  /** The number of rejected consumer fetches by error name. */
  readonly refusedFetches = new Map<string, number>();
  readonly topic: ReadHistory = new ReadHistory(null);
  readonly records: ReadHistory | null;

  constructor(followedGroup: string | null = null) {
    this.records = followedGroup === null ? null : new ReadHistory(followedGroup);
  }

  note(worldEvent: WorldEvent): void {
    const { node, event } = worldEvent;
    this.topic.observe(worldEvent);
    this.records?.observe(worldEvent);
    // Which group is followed must not change the counts.
    if ("group" in event && typeof event.group === "number") return;
    count(this.events, `${nodeName(node)} ${event.kind}`);
    if (event.kind === "fetchRefused") count(this.refusedFetches, errorName(event.errorCode));
  }
}

function count(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}
