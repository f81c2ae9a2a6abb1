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
    log.rank = this.nextRank();
    log.noteChange = () => this.note(log.key);
    log.noteChange();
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
    isBusy: (item: Item) => boolean,
  ): Busy<Item> {
    const candidates = new Set(items.keys());
    this.listen((key) => (items.has(key) ? candidates.add(key) : candidates.delete(key)));
    return () => {
      if (candidates.size === 0) return NONE;
      const busy: Item[] = [];
      for (const key of candidates) {
        const item = items.get(key);
        if (item !== undefined && isBusy(item)) busy.push(item);
        else candidates.delete(key);
      }
      return busy.length > 1 ? busy.sort((a, b) => a.rank - b.rank) : busy;
    };
  }
}
