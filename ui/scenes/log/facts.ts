import type { LogCellView, LogRowView, NodeView, WorldView } from "@chronik/core/view";
import { LANES_WINDOW_US } from "@chronik/core/view";
import { sum } from "d3-array";
import type { SceneProps } from "../scene.ts";
import type { LogDetail, LogSpec } from "./spec.ts";

/** The run, and the lesson's selection from it. */
export interface LogInput extends Omit<SceneProps<LogSpec>, "earlier"> {
  readonly world: WorldView;
  /** The Lab shows the details that a lesson leaves out. */
  readonly isLab?: boolean;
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

const DEFAULT_DETAILS: readonly LogDetail[] = ["commit", "copies", "messages"];

/** Whether the spec asks for a detail, which keeps its space even while it is hidden. */
export const asksFor = ({ show = DEFAULT_DETAILS }: LogSpec, detail: LogDetail): boolean =>
  show.includes(detail);

export const shows = ({ spec, isAnswerHidden }: LogInput, detail: LogDetail): boolean =>
  asksFor(spec, detail) && !(isAnswerHidden && spec.answer?.includes(detail));

export const isManual = ({ world, isLab = false }: LogInput): boolean =>
  isLab && world.raft.followed?.isManual === true;

/** Whether something happened during this step or, in the Lab, a moment ago. */
export const isRecent = ({ before, world }: LogInput, atUs: number): boolean =>
  atUs > (before?.nowUs ?? world.nowUs - LANES_WINDOW_US);

export function membersOf({ nodeNames, nodes, logs }: WorldView): Member[] {
  return nodeNames.flatMap((name) => {
    const [node, log] = [nodes[name], logs[name]];
    return node === undefined || log === undefined ? [] : [{ node, log }];
  });
}

/** Extends the view's window back to the selected entry, which a long exercise would leave behind. */
export function withSelectedEntry(world: WorldView, { entry, from }: LogSpec): WorldView {
  const firstIndex = (from ?? entry?.index ?? 1) - 1;
  const logs = Object.values(world.logs);
  if (entry === undefined || firstIndex >= world.log.firstIndex) return world;
  if (logs.every(({ earlyTerms = [] }) => earlyTerms.length === 0)) return world;
  const extended = logs.map((log) => {
    const early = (log.earlyTerms ?? []).flatMap((term, at): LogCellView[] => {
      const state = at >= log.persistedIndex ? "memory" : at < log.commit ? "committed" : "disk";
      return term === 0 ? [] : [{ index: at + 1, term, state, command: "", bytes: 0 }];
    });
    return [log.node, { ...log, cells: [...early, ...log.cells] }] as const;
  });
  return { ...world, log: { ...world.log, firstIndex: 1 }, logs: Object.fromEntries(extended) };
}

/** Groups the nodes by their side of the network partitions. */
export function sidesOf(world: WorldView): Member[][] {
  const sides = new Map<string, Member[]>();
  for (const member of membersOf(world)) {
    const key = world.cuts.map(({ nodes }) => nodes.includes(member.node.name)).join();
    sides.set(key, [...(sides.get(key) ?? []), member]);
  }
  return [...sides.values()];
}

export const entryAt = (log: LogRowView | undefined, index: number): LogCellView | undefined =>
  log?.cells.find((cell) => cell.index === index);

export const leaderLog = ({ logs, summary }: WorldView): LogRowView | undefined =>
  logs[summary.leader ?? ""];

export const voterCount = (world: WorldView): number =>
  membersOf(world).filter(
    ({ node }) => node.membership !== "learner" && node.membership !== "outside",
  ).length;

export const highestCommit = ({ logs }: WorldView): number =>
  Math.max(0, ...Object.values(logs).map(({ commit }) => commit));

/** The highest commit index, or the index before this log's first conflict with a committed entry. */
export function committedIn(world: WorldView, log: LogRowView): number {
  const commit = highestCommit(world);
  const logs = Object.values(world.logs);
  // After an invariant violation, two nodes may have committed different entries at one index.
  const conflict = log.cells.find(({ index, term }) => {
    const terms = logs.flatMap((each) =>
      each.commit >= index ? (entryAt(each, index)?.term ?? []) : [],
    );
    return terms.length > 0 && !terms.includes(term);
  });
  return Math.min(commit, (conflict?.index ?? Infinity) - 1);
}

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
    return (log.truncated ?? [])
      .filter(
        ({ index, kind }) =>
          index > log.lastIndex || (kind === "records" && shows(input, "commands")),
      )
      .map((entry) => ({ index: entry.index, term: entry.term, entry }));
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

/** The follower whose log the leader is repairing. */
export function probedLog({ world, before }: LogInput): LogRowView | undefined {
  const isBehind = (log: LogRowView | undefined): boolean =>
    log?.progress != null && log.progress.state !== "itself" && log.progress.state !== "Replicate";
  const logs = Object.values(world.logs).filter(({ progress }) => progress !== null);
  return logs.find(isBehind) ?? logs.find(({ node }) => isBehind(before?.logs[node]));
}

/** The entry in question. Its term is null until some node has an entry at that index. */
export function focusOf(input: LogInput): { index: number; term: number | null } {
  const { world, spec } = input;
  const logs = Object.values(world.logs);
  // The view has only the newest entries, so a very long run leaves the selected one behind.
  const selected = (spec.entry?.index ?? 0) >= world.log.firstIndex ? spec.entry : undefined;
  const index =
    selected?.index ??
    violatedAt(world) ??
    probedAt(input) ??
    Math.max(1, ...logs.map(({ lastIndex }) => lastIndex));
  const terms = logs.flatMap((log) => entryAt(log, index)?.term ?? []);
  if (terms.length === 0) return { index, term: null };
  const term = selected?.term ?? entryAt(leaderLog(world), index)?.term ?? Math.max(...terms);
  return { index, term };
}

/** The prevLogIndex of the AppendEntries that the scene explains. */
function probedAt(input: LogInput): number | undefined {
  const progress = shows(input, "nextIndex") ? probedLog(input)?.progress : null;
  const index = progress?.state === "Probe" ? progress.next - 1 : 0;
  return index >= input.world.log.firstIndex ? index : undefined;
}

/** After an invariant violation, the first index at which two logs disagree. */
function violatedAt({ safety, log, logs }: WorldView): number | undefined {
  if (safety.violation === null) return undefined;
  return log.columns.find(({ index }) => {
    const terms = Object.values(logs).flatMap((row) => entryAt(row, index)?.term ?? []);
    return new Set(terms).size > 1;
  })?.index;
}

/** "8" or "8–10". */
export const rangeText = (first: number, last: number): string =>
  first === last ? String(first) : `${first}–${last}`;

/** "entry 8" or "entries 8–10". */
export const entriesText = (first: number, last: number): string =>
  `${first === last ? "entry" : "entries"} ${rangeText(first, last)}`;
