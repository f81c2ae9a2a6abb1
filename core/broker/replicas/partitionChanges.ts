import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import type { ReplicaLog } from "./replicaLog.ts";

/** An entry of a map by partition. Later entries have higher ranks. */
interface Ranked {
  readonly rank: number;
}

/** Returns the items that have work, in the order of their map. */
export type Busy<Item> = () => readonly Item[];

const NONE: readonly never[] = [];

/**
 * Reports each change of a partition's log, metadata or leader state, so that no component has to visit the
 * partitions that are idle.
 */
export class PartitionChanges {
  readonly #listeners: ((key: PartitionKey) => void)[] = [];
  #lastRank = 0;

  /** Reports the changes of a log that has just been added to its map. */
  track(log: ReplicaLog): void {
    log.track(this.nextRank(), () => this.note(log.key));
  }

  nextRank(): number {
    return ++this.#lastRank;
  }

  note(key: PartitionKey): void {
    for (const listener of this.#listeners) listener(key);
  }

  listen(listener: (key: PartitionKey) => void): void {
    this.#listeners.push(listener);
  }

  /** Once `isBusy` is false for an item, it is called again only after that partition has changed. */
  watch<Item extends Ranked>(
    items: ReadonlyMap<PartitionKey, Item>,
    isBusy: (item: Item, hasChanged: boolean) => boolean,
  ): Busy<Item> {
    const candidates = new Map([...items.keys()].map((key) => [key, true]));
    this.listen((key) => (items.has(key) ? candidates.set(key, true) : candidates.delete(key)));
    return () => {
      if (candidates.size === 0) return NONE;
      const busy: Item[] = [];
      for (const [key, hasChanged] of candidates) {
        const item = items.get(key);
        if (hasChanged) candidates.set(key, false);
        if (item !== undefined && isBusy(item, hasChanged)) busy.push(item);
        else candidates.delete(key);
      }
      return busy.length > 1 ? busy.sort((a, b) => a.rank - b.rank) : busy;
    };
  }

  /** The sum over all items, for which only those that have changed are measured again. */
  sum<Item>(items: ReadonlyMap<PartitionKey, Item>, measure: (item: Item) => number): () => number {
    const values = new Map<PartitionKey, number>();
    const changed = new Set(items.keys());
    let sum = 0;
    this.listen((key) => changed.add(key));
    return () => {
      for (const key of changed) {
        const item = items.get(key);
        sum -= values.get(key) ?? 0;
        if (item === undefined) values.delete(key);
        else values.set(key, measure(item));
        sum += values.get(key) ?? 0;
      }
      changed.clear();
      return sum;
    };
  }
}
