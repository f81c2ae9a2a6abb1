import { cached } from "../../base/maps.ts";
import type { WorldEvent } from "../../sim/index.ts";
import type { CatchUpView } from "../model/log.ts";
import { nodeName } from "../narration/richText.ts";
import { partitionName } from "./eventContext.ts";
import type { EventContext } from "./eventContext.ts";

/** Finds the entries and records that were committed before the last action, and reached a node only after it. */
export class CatchUps {
  #commit = 0;
  #highWatermarks = new Map<string, number>();
  /** By partition and node. A restart applies a Raft group's records again, and these tell them from new ones. */
  readonly #logEnds = new Map<string, Map<number, number>>();
  /** Replaced with every change. */
  view: readonly CatchUpView[] = [];

  /** Starts again at an action. Without a `context`, nothing counts until the next one. */
  restart(context: EventContext | null): void {
    const partitions = [...(context?.partitions ?? [])];
    this.#commit = context?.committedIndex ?? 0;
    this.#highWatermarks = new Map(partitions.map(([name, one]) => [name, one.highWatermark]));
    this.view = [];
  }

  forgetPartition(name: string): void {
    this.#logEnds.delete(name);
    this.#highWatermarks.delete(name);
  }

  observe({ node, event }: WorldEvent): void {
    if (event.kind === "readyTaken") {
      const first = event.ready?.entries[0]?.index ?? Infinity;
      if (first <= this.#commit) this.#add(node, null, first, this.#commit);
    } else if (event.kind === "snapshotInstalled") {
      if (this.#commit > 0) this.#add(node, null, 1, this.#commit);
    } else if (event.kind === "recordsAppended" || event.kind === "highWatermarkAdvanced") {
      // Only the high watermark reports the records of a snapshot.
      const end = event.kind === "recordsAppended" ? event.lastOffset + 1 : event.to;
      this.#extend(node, partitionName(event.topic, event.partition), end);
    } else if (event.kind === "replicaTruncated" || event.kind === "replicaRemoved") {
      const end = event.kind === "replicaTruncated" ? event.toOffset : 0;
      this.#logEnds.get(partitionName(event.topic, event.partition))?.set(node, end);
    } else if (event.kind === "diskWiped" || event.kind === "diskReplaced") {
      for (const ends of this.#logEnds.values()) ends.delete(node);
    }
  }

  #extend(node: number, partition: string, end: number): void {
    const ends = cached(this.#logEnds, partition, () => new Map());
    const from = ends.get(node) ?? 0;
    if (end <= from) return;
    ends.set(node, end);
    const highWatermark = this.#highWatermarks.get(partition) ?? 0;
    if (from < highWatermark) this.#add(node, partition, from, highWatermark - 1);
  }

  #add(id: number, partition: string | null, from: number, to: number): void {
    const node = nodeName(id);
    const known = this.view.find((one) => one.node === node && one.partition === partition);
    if (known !== undefined && known.from <= from) return;
    this.view = [...this.view.filter((one) => one !== known), { node, partition, from, to }];
  }
}
