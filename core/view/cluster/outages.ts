import type { WorldEvent } from "../../sim/world/worldEvent.ts";
import type { OutageView } from "../model/clients.ts";
import type { EventContext } from "./eventContext.ts";

/** More than a scene's timeline spans. */
const KEPT_US = 30_000_000;

/** The events that can change a partition's leader, or whether that node responds. */
const CHANGES: ReadonlySet<WorldEvent["event"]["kind"]> = new Set([
  "partitionLeaderChanged",
  "commandApplied",
  "actionTaken",
  "processStarted",
  "processKilled",
  "powerLost",
  "stopped",
  "outOfService",
]);

/** Remembers when the metadata named no leader for a partition, or one that was down or paused. */
export class Outages {
  #outages: readonly OutageView[] = [];
  /** The time of the changes that have not been examined yet; null if there are none. */
  #changedAtUs: number | null = null;

  /** `context` must not have observed the event yet. */
  observe({ atUs, event }: WorldEvent, context: EventContext): void {
    if (atUs !== this.#changedAtUs) this.#update(context);
    if (CHANGES.has(event.kind)) this.#changedAtUs = atUs;
  }

  of(context: EventContext): readonly OutageView[] {
    this.#update(context);
    return this.#outages;
  }

  #update(context: EventContext): void {
    const atUs = this.#changedAtUs;
    if (atUs === null) return;
    this.#changedAtUs = null;
    const leaderless = new Set<string>();
    for (const [partition, { leader }] of context.partitions) {
      const { running, isPaused } = context.node(leader);
      if (!running || isPaused) leaderless.add(partition);
    }
    const earlier = this.#outages
      .filter(({ toUs }) => toUs === null || toUs > atUs - KEPT_US)
      .map((one) =>
        one.toUs !== null || leaderless.delete(one.partition) ? one : { ...one, toUs: atUs },
      );
    const started = [...leaderless].map((partition) => ({ partition, fromUs: atUs, toUs: null }));
    this.#outages = [...earlier, ...started];
  }
}
