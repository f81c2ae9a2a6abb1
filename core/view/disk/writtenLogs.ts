import type { WorldEvent } from "../../sim/index.ts";
import type {
  BrokerPartView,
  WrittenLogView,
  WrittenSizesView,
  SnapshotView,
} from "../model/clients.ts";
import { nodeName } from "../narration/richText.ts";
import type { BrokerSource, WorldSource } from "../source.ts";

/** When the history reaches this length, every other sample is dropped and the step doubles. */
export const LOG_SIZES_MAX = 80;
const FIRST_STEP_US = 250_000;

const NO_SIZES: WrittenSizesView = { sizesBytes: [], stepUs: FIRST_STEP_US };

/** Tracks each node's log size as it grows with writes and shrinks after snapshots. */
export class WrittenLogs {
  readonly #sizes = new Map<number, WrittenSizesView>();
  readonly #snapshotsTaken = new Map<number, number>();

  observe({ node, atUs, event }: WorldEvent): void {
    if (event.kind === "snapshotTaken") {
      this.#snapshotsTaken.set(node, (this.#snapshotsTaken.get(node) ?? 0) + 1);
    } else if (event.kind === "writeCompleted" || isEmptied(event)) {
      const sizeBytes = event.kind === "writeCompleted" ? event.logBytes : 0;
      this.#sizes.set(node, withSize(this.#sizes.get(node) ?? NO_SIZES, atUs, sizeBytes));
    }
  }

  of(
    world: Pick<WorldSource, "processes" | "disk">,
  ): Pick<BrokerPartView, "writtenLogs" | "writtenSizes"> {
    const writtenLogs: Record<string, WrittenLogView> = {};
    const writtenSizes: Record<string, WrittenSizesView> = {};
    for (const { node, broker, remains } of world.processes) {
      const sizes = this.#sizes.get(node) ?? NO_SIZES;
      writtenSizes[nodeName(node)] = sizes;
      writtenLogs[nodeName(node)] = {
        snapshot: lastSnapshot(broker ?? remains),
        backupAtUs: world.disk(node).backup?.atUs,
        snapshotsTaken: this.#snapshotsTaken.get(node) ?? 0,
        sizeBytes: sizes.sizesBytes.at(-1) ?? 0,
      };
    }
    return { writtenLogs, writtenSizes };
  }
}

const isEmptied = (event: WorldEvent["event"]): boolean =>
  event.kind === "diskWiped" || (event.kind === "diskReplaced" && event.backupAtUs === null);

function withSize(before: WrittenSizesView, atUs: number, sizeBytes: number): WrittenSizesView {
  let { sizesBytes, stepUs } = before;
  while (atUs >= stepUs * LOG_SIZES_MAX) {
    sizesBytes = sizesBytes.filter((_, at, all) => at % 2 === 1 || at === all.length - 1);
    stepUs *= 2;
  }
  const step = Math.floor(atUs / stepUs);
  const sizes = sizesBytes.slice(0, step);
  while (sizes.length < step) sizes.push(sizes.at(-1) ?? 0);
  sizes.push(sizeBytes);
  return { sizesBytes: sizes, stepUs };
}

function lastSnapshot(broker: BrokerSource | null): SnapshotView | null {
  const snapshot = broker?.lastSnapshot ?? null;
  if (snapshot === null) return null;
  const { index, term, confState } = snapshot;
  return { index, term, members: [...confState.voters, ...confState.learners].map(nodeName) };
}
