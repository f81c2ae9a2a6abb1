import { equalBytes } from "../base/bytes.ts";
import { nodeName } from "../base/format.ts";
import { assert } from "../base/assert.ts";
import { index } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";
import type { StoredBatch } from "../broker/index.ts";
import type { PartitionKey } from "../metadata/clusterMetadata.ts";
import type { Entry, HardState } from "../raft/message.ts";
import { isSameEntry } from "../invariants/raft/raftStep.ts";
import type { World } from "../world/world.ts";
import { hardStateText } from "./eventText.ts";
import { formatRange } from "./logText.ts";

/** A node's durable state. For a crashed node, this is what a restart would recover. */
interface Stored {
  readonly node: NodeId;
  readonly hardState: HardState | null;
  readonly firstIndex: number;
  readonly entries: readonly Entry[];
  readonly replicas: ReadonlyMap<PartitionKey, readonly StoredBatch[]>;
}

export type Mark = readonly Stored[];

/** The durable state of all nodes whose disks are readable. */
export function createMark({ processes }: World): Mark {
  return processes.flatMap(({ node, broker, remains }) => {
    const { storage, replicas } = broker ?? remains ?? {};
    if (storage === undefined || storage === null || replicas === undefined) return [];
    const firstIndex = storage.firstIndex();
    const end = index(storage.lastIndex() + 1);
    const held = end > firstIndex ? storage.entries(firstIndex, end, Infinity) : [];
    assert(typeof held !== "string", "a log must be readable from its first index");
    const durable = [...replicas].map(
      ([key, log]) =>
        [key, log.batches.filter((b) => b.lastOffset < log.durableEndOffset)] as const,
    );
    const { hardState } = storage.initialState();
    return [{ node, hardState, firstIndex, entries: held, replicas: new Map(durable) }];
  });
}

/** Describes how each node's durable state has changed since `before`. */
export function compareMarks(before: Mark, now: Mark): string {
  return before
    .map((then) => {
      const found = now.find(({ node }) => node === then.node);
      const text = found === undefined ? "its disk is unreadable" : differences(then, found);
      return `${nodeName(then.node)}  ${text}\n`;
    })
    .join("");
}

function differences(then: Stored, now: Stored): string {
  const parts = [hardStateChange(then.hardState, now.hardState), entriesText(then, now)];
  for (const [key, batches] of then.replicas) {
    if (batches.length === 0) continue;
    parts.push(`${key} ${batchesText(batches, now.replicas.get(key) ?? [])}`);
  }
  return parts.join("; ");
}

function hardStateChange(then: HardState | null, now: HardState | null): string {
  const before = hardStateText(then);
  const after = hardStateText(now);
  return before === after ? `${before} as before` : `${after} (was ${before})`;
}

/** Compares the entries in both logs, and lists those that a snapshot has since replaced. */
function entriesText(then: Stored, now: Stored): string {
  const lastThen = then.firstIndex + then.entries.length - 1;
  const lastNow = now.firstIndex + now.entries.length - 1;
  if (lastThen < then.firstIndex) return `${now.entries.length} entries (was none)`;
  const other = then.entries.find((entry) => {
    const at = entry.index - now.firstIndex;
    return at >= 0 && at < now.entries.length && !isSameEntry(entry, now.entries[at]!);
  });
  const parts: string[] = [];
  if (now.firstIndex > then.firstIndex) {
    parts.push(
      `${formatRange(then.firstIndex, Math.min(now.firstIndex - 1, lastThen))} in a snapshot`,
    );
  }
  const from = Math.max(then.firstIndex, now.firstIndex);
  const to = Math.min(lastThen, lastNow);
  if (other !== undefined) parts.push(`entry ${other.index} differs`);
  else if (to >= from)
    parts.push(`${to > from ? "entries" : "entry"} ${formatRange(from, to)} as before`);
  if (lastNow < lastThen) parts.push(`${formatRange(lastNow + 1, lastThen)} gone`);
  if (lastNow > lastThen) parts.push(`${formatRange(lastThen + 1, lastNow)} new`);
  return parts.join(", ");
}

function batchesText(then: readonly StoredBatch[], now: readonly StoredBatch[]): string {
  const same = then.findIndex((batch, i) => i >= now.length || !isSameBatch(batch, now[i]!));
  const endOf = (batches: readonly StoredBatch[]): number => (batches.at(-1)?.lastOffset ?? -1) + 1;
  const kept = same < 0 ? endOf(then) : then[same]!.baseOffset;
  const parts = [`to offset ${kept} as before`];
  if (kept < endOf(then)) parts.push(`later records are missing or differ`);
  if (endOf(now) > endOf(then)) parts.push(`${formatRange(endOf(then), endOf(now) - 1)} new`);
  return parts.join(", ");
}

function isSameBatch(a: StoredBatch, b: StoredBatch): boolean {
  if (a.sizeBytes !== b.sizeBytes || a.maxTimestampMs !== b.maxTimestampMs) return false;
  return a.bytes === null || b.bytes === null || equalBytes(a.bytes, b.bytes);
}
