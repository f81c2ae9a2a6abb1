import type { LogCellView, LogRowView, NodeView, WorldView } from "@chronik/core/view";
import { LANES_WINDOW_US } from "@chronik/core/view";
import { groupBy } from "@chronik/core/view/parts";
import { sum } from "d3-array";
import type { SceneProps } from "../scene.ts";
import type { LogSpec } from "./spec.ts";

/** The run, and the lesson's selection from it. */
export interface LogInput extends Omit<SceneProps<LogSpec>, "earlier"> {
  readonly world: WorldView;
}

export interface Member {
  readonly node: NodeView;
  readonly log: LogRowView;
}

/** An entry that a node no longer has. Its term is unknown if it was appended after the step opened. */
export interface LostEntry {
  readonly index: number;
  readonly term: number | null;
  readonly entry?: LogCellView;
}

export const isManual = ({ world }: LogInput): boolean => world.raft.followed?.isManual === true;

export const showsNextIndex = ({ spec, before }: LogInput): boolean =>
  spec.showsNextIndex ?? before === null;

/** Whether something happened during this step or, in the Lab, a moment ago. */
export const isRecent = ({ before, world }: LogInput, atUs: number): boolean =>
  atUs > (before?.nowUs ?? world.nowUs - LANES_WINDOW_US);

export function membersOf({ nodeNames, nodes, logs }: WorldView): Member[] {
  return nodeNames.flatMap((name) => {
    const [node, log] = [nodes[name], logs[name]];
    return node === undefined || log === undefined ? [] : [{ node, log }];
  });
}

/** Groups the nodes by their side of the network partitions. */
export function sidesOf(world: WorldView): Member[][] {
  const sideOf = ({ node }: Member): string =>
    world.cuts.map(({ nodes }) => nodes.includes(node.name)).join();
  return [...groupBy(membersOf(world), sideOf).values()];
}

export const entryAt = (log: LogRowView | undefined, index: number): LogCellView | undefined =>
  log?.cells.find((cell) => cell.index === index);

export const leaderLog = ({ logs, summary }: WorldView): LogRowView | undefined =>
  logs[summary.leader ?? ""];

/** The keys of the last records that a member of the followed group has applied. */
export function appliedKeys({ partitions, raft }: WorldView, name: string): string[] {
  const replicas = partitions[raft.followed?.partition ?? ""]?.replicaLogs;
  const records = replicas?.find(({ node }) => node === name)?.records ?? [];
  return records.map(({ key, value }) => key || value);
}

/** The applied records that the log no longer has. A key tells them apart only if it was sent once. */
export function snapshotKeys(world: WorldView, log: LogRowView): string[] {
  if (log.snapshotIndex === 0 || world.log.firstIndex > log.snapshotIndex + 1) return [];
  const keys = appliedKeys(world, log.node);
  const sendsOf = (key: string): number =>
    sum(world.sent, (one) => (one.key === key ? one.attempts : 0));
  if (keys.some((key) => sendsOf(key) !== 1)) return [];
  return keys.filter((key) => log.cells.every(({ subject }) => subject !== key));
}

const KEYS_MAX = 6;

export const keysText = (keys: readonly string[]): string =>
  (keys.length > KEYS_MAX ? "… " : "") + keys.slice(-KEYS_MAX).join(", ");

/** The entries that a leader overwrote, or that a crash destroyed, in index order. */
export function lostEntries(input: LogInput, log: LogRowView): LostEntry[] {
  if (isManual(input))
    return (log.truncated ?? []).map((entry) => ({ index: entry.index, term: entry.term, entry }));
  const lost = new Map<number, LostEntry>();
  const { firstIndex } = input.world.log;
  const truncation = log.history?.truncation;
  if (truncation !== undefined && isRecent(input, truncation.atUs)) {
    const first = Math.max(firstIndex, truncation.fromIndex);
    for (let index = first; index <= truncation.toIndex; index++)
      lost.set(index, { index, term: null });
  }
  for (const entry of input.before?.logs[log.node]?.cells ?? []) {
    const { index, term } = entry;
    if (index >= firstIndex && entryAt(log, index)?.term !== term)
      lost.set(index, { index, term, entry });
  }
  return [...lost.values()]
    .filter(({ index }) => index > log.snapshotIndex)
    .toSorted((a, b) => a.index - b.index);
}

/** "8" or "8–10". */
export const rangeText = (first: number, last: number): string =>
  first === last ? String(first) : `${first}–${last}`;

/** "entry 8" or "entries 8–10". */
export const entriesText = (first: number, last: number): string =>
  `${first === last ? "entry" : "entries"} ${rangeText(first, last)}`;
