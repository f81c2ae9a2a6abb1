import { cached } from "../../base/maps.ts";
import { range } from "../../base/numbers.ts";
import type { Index } from "../../base/ids.ts";
import type { Entry } from "../../raft/message.ts";
import type { ProgressStatus } from "../../raft/index.ts";
import type { WorldEvent } from "../../sim/index.ts";
import { entryFacts, entryText, entryWord } from "../narration/commandText.ts";
import { entryLabel } from "../narration/entryCaption.ts";
import type { Commands } from "./commands.ts";
import type { EventContext } from "./eventContext.ts";
import { nodeName } from "../narration/richText.ts";
import type { MemberProcess, MemberSource } from "./followedGroup.ts";
import type { Members } from "./nodeView.ts";
import { majorityOf } from "../../metadata/majority.ts";
import type { WrittenEntries } from "../disk/writeLabels.ts";
import type {
  LogCellView,
  LogHeadView,
  LogRowView,
  ProgressView,
  QuorumView,
} from "../model/log.ts";
import type { Tone } from "../model/text.ts";

/** The number of columns. The window follows the end of the longest log. */
const LOG_COLUMNS_MAX = 12;

/** Enough for a lesson's exercise, which keeps showing an entry that the window has passed. */
const EARLY_TERMS_MAX = 48;
const TERM_STARTS_MAX = 3;

/** The visible window of one node's log. */
export interface NodeLog {
  readonly process: MemberProcess;
  /** The running broker, or the state that a restart would recover. */
  readonly broker: MemberSource | null;
  readonly lastIndex: number;
  /** The last index at which disk and memory agree. */
  readonly persistedIndex: number;
  readonly commit: number;
  readonly entries: readonly Entry[];
  readonly earlyTerms: readonly number[];
}

/** Reads the same index window from every node's log. */
export function nodeLogs(processes: readonly MemberProcess[]): {
  readonly firstIndex: number;
  readonly logs: readonly NodeLog[];
} {
  const brokers = processes.map((process) => process.broker ?? process.remains);
  const last = Math.max(0, ...brokers.map((broker) => broker?.raft?.lastIndex ?? 0));
  const firstIndex = Math.max(1, last - LOG_COLUMNS_MAX + 1);
  const logs = processes.map((process, at) => {
    const broker = brokers[at] ?? null;
    return {
      process,
      broker,
      lastIndex: broker?.raft?.lastIndex ?? 0,
      persistedIndex: persistedIndex(broker),
      commit: broker?.raft?.commit ?? 0,
      entries: entriesFrom(broker, firstIndex),
      earlyTerms: termsBefore(broker, firstIndex),
    };
  });
  return { firstIndex, logs };
}

function entriesFrom(broker: MemberSource | null, firstIndex: number): readonly Entry[] {
  const raft = broker?.raft ?? null;
  if (raft === null) return [];
  const from = Math.max(firstIndex, raft.firstIndex) as Index;
  if (from > raft.lastIndex) return [];
  const entries = raft.entries(from, (raft.lastIndex + 1) as Index);
  return typeof entries === "string" ? [] : entries;
}

function termsBefore(broker: MemberSource | null, firstIndex: number): readonly number[] {
  const raft = broker?.raft ?? null;
  if (raft === null || firstIndex > EARLY_TERMS_MAX) return [];
  return Array.from({ length: Math.min(firstIndex - 1, raft.lastIndex) }, (_, at) => {
    const term = at + 1 < raft.firstIndex ? 0 : raft.termAt((at + 1) as Index);
    return typeof term === "number" ? term : 0;
  });
}

/** Terms never decrease along a log, so a binary search finds where each starts. */
function termStarts({ broker, lastIndex }: NodeLog): NonNullable<LogRowView["termStarts"]> {
  const raft = broker?.raft ?? null;
  if (raft === null) return [];
  const starts = [];
  for (let end = lastIndex; end >= raft.firstIndex;) {
    const term = raft.termAt(end as Index);
    if (typeof term !== "number" || starts.length === TERM_STARTS_MAX) break;
    let index: number = raft.firstIndex;
    while (index < end) {
      const middle = Math.floor((index + end) / 2);
      if (raft.termAt(middle as Index) === term) end = middle;
      else index = middle + 1;
    }
    starts.push({ index, term });
    end = index - 1;
  }
  return starts;
}

/** Ignores entries on disk that a new leader has already overwritten in memory. */
function persistedIndex(broker: MemberSource | null): number {
  if (broker?.raft == null || broker.storage === null) return 0;
  const { raft, storage } = broker;
  let at = Math.min(raft.lastIndex, storage.lastIndex());
  const first = Math.max(raft.firstIndex, storage.firstIndex());
  while (at >= first && raft.termAt(at as Index) !== storage.term(at as Index)) at--;
  return at;
}

export function logHeadView(
  firstIndex: number,
  logs: readonly NodeLog[],
  leader: NodeLog | null,
  commands: Commands,
  context: EventContext,
): LogHeadView {
  // Label each column with the leader's entry, or else the entry with the highest term.
  const others = logs.flatMap((log) => (log === leader ? [] : log.entries));
  const named = new Map<number, Entry>();
  for (const entry of others.sort((a, b) => a.term - b.term)) named.set(entry.index, entry);
  for (const entry of leader?.entries ?? []) named.set(entry.index, entry);
  const leaders: Record<number, string> = {};
  for (const { term } of [...others, ...named.values()]) {
    const node = context.leaders.get(term);
    if (node !== undefined) leaders[term] = nodeName(node);
  }
  return {
    firstIndex,
    leaders,
    columns: [...named.values()]
      .sort((a, b) => a.index - b.index)
      .map((entry) => ({ index: entry.index, word: entryWord(entry, commands.of(entry)) })),
  };
}

export function logRowView(
  log: NodeLog,
  leader: NodeLog | null,
  progress: ProgressStatus | null,
  known: LogCells,
  tornEntries: WrittenEntries,
  context: EventContext,
): LogRowView {
  const { hasDiskLied } = context.node(log.process.node);
  const lastTerm = log.broker?.raft?.termAt(log.lastIndex as Index);
  const topics = log.process.state === "running" ? log.broker?.metadata.topics : undefined;
  const isRunning = log.process.state === "running";
  const stranded = isRunning ? strandedIndexes(log, leader) : NO_INDEXES;
  const tornIndex = isRunning ? null : firstLost(log, tornEntries);
  const { note, tone } = logNote(log, leader, stranded, tornIndex, hasDiskLied);
  const snapshotIndex = Math.max(0, (log.broker?.raft?.firstIndex ?? 1) - 1);
  const snapshotTerm = log.broker?.raft?.termAt(snapshotIndex as Index);
  return {
    node: nodeName(log.process.node),
    cells: log.entries.map((entry) => known.of(entry, cellState(entry, log))),
    commit: log.commit,
    applied: isRunning ? (log.broker?.raft?.applied ?? 0) : 0,
    appliedKnown: isRunning,
    lastIndex: log.lastIndex,
    persistedIndex: log.persistedIndex,
    snapshotIndex,
    snapshotTerm: typeof snapshotTerm === "number" ? snapshotTerm : 0,
    note,
    noteTone: tone,
    tornIndex,
    tornTerm: tornIndex === null ? 0 : tornEntries.term,
    stranded,
    progress: progress === null ? null : progressView(progress, log === leader),
    lastTerm: typeof lastTerm === "number" ? lastTerm : 0,
    earlyTerms: log.earlyTerms,
    ...(log.earlyTerms.length === 0 && { termStarts: termStarts(log) }),
    topics: topics === undefined ? [] : cached(TOPIC_NAMES, topics, () => [...topics.keys()]),
    history: context.logHistories.get(log.process.node) ?? {},
  };
}

const TOPIC_NAMES = new WeakMap<ReadonlyMap<string, unknown>, readonly string[]>();

function cellState({ index }: Entry, { persistedIndex, commit }: NodeLog): LogCellView["state"] {
  if (index > persistedIndex) return "memory";
  return index <= commit ? "committed" : "disk";
}

/** Caches entry views by state, since logs share the same entries. */
export class LogCells {
  readonly #commands: Commands;
  readonly #known = {
    memory: new WeakMap<Entry, LogCellView>(),
    disk: new WeakMap<Entry, LogCellView>(),
    committed: new WeakMap<Entry, LogCellView>(),
  };

  constructor(commands: Commands) {
    this.#commands = commands;
  }

  of(entry: Entry, state: LogCellView["state"]): LogCellView {
    return cached(this.#known[state], entry, ({ index, term, data }) => {
      const command = this.#commands.of(entry);
      const facts = { ...entryFacts(entry, command), text: entryText(entry, command) };
      const shortLabel = entryLabel(entry, command);
      return { index, term, state, ...facts, shortLabel, bytes: data.length };
    });
  }
}

const NO_INDEXES: readonly number[] = [];

function logNote(
  log: NodeLog,
  leader: NodeLog | null,
  stranded: readonly number[],
  tornIndex: number | null,
  hasDiskLied: boolean,
): { note: string; tone: Tone } {
  if (log.process.state === "crashed") {
    return { note: tornIndex === null ? "down" : `${tornIndex} is torn`, tone: "bad" };
  }
  if (log.process.state === "stopped") {
    return { note: log.broker?.damage == null ? "stopped" : "corrupted", tone: "bad" };
  }
  if (log.broker?.diskProblem != null) return { note: "not trusted", tone: "bad" };
  if (log.lastIndex === 0) return { note: "nothing yet", tone: "plain" };
  if (stranded.length > 0) {
    // Until the leader commits in its own term, this node may still win and keep them (Raft paper, figure 8).
    const raft = leader?.broker?.raft;
    const isDecided = raft?.termAt(raft.commit) === raft?.term;
    return {
      note: isDecided ? `stranded ${indexRange(stranded)}` : `differs at ${stranded[0]}`,
      tone: "warn",
    };
  }
  if (isSavingSnapshot(log)) return { note: "saving a snapshot", tone: "plain" };
  if (log.persistedIndex < log.lastIndex) {
    const indexes = indexRange(range(log.persistedIndex + 1, log.lastIndex));
    return { note: `${isWriting(log) ? "writing" : "in memory"} ${indexes}`, tone: "plain" };
  }
  const behind = (leader?.lastIndex ?? 0) - log.lastIndex;
  if (behind > 0) return { note: `behind by ${behind}`, tone: "plain" };
  return hasDiskLied ? { note: "disk lied", tone: "bad" } : { note: "on disk", tone: "plain" };
}

/** The leader's snapshot replaces the log once it is persisted. */
function isSavingSnapshot({ broker }: NodeLog): boolean {
  const open = broker?.openReady;
  return open?.ready.snapshot != null && !open.isDurable;
}

/** Whether the open Ready's write has been submitted to the disk. */
function isWriting({ broker }: NodeLog): boolean {
  const open = broker?.openReady ?? null;
  return open !== null && open.stage === "sendAfter" && !open.isDurable;
}

/** Returns the first entry of a torn write that did not fully reach the disk. */
function firstLost({ lastIndex }: NodeLog, { firstIndex, lastIndex: last }: WrittenEntries) {
  const index = lastIndex + 1;
  return firstIndex <= index && index <= last ? index : null;
}

/** Returns the entries that the leader does not have, including those before the window. */
function strandedIndexes(log: NodeLog, leader: NodeLog | null): number[] {
  const [own, raft] = [log.broker?.raft, leader?.broker?.raft];
  // A node in a newer term may still become the leader.
  if (own == null || raft == null || own.term > raft.term) return [];
  const differs = (index: Index): boolean =>
    index > raft.lastIndex || raft.termAt(index) !== own.termAt(index);
  // The terms of the entries that the leader has compacted are unknown.
  const floor = Math.max(log.commit, raft.firstIndex - 2);
  let common = log.lastIndex;
  while (common > floor && differs(common as Index)) common--;
  return range(common + 1, log.lastIndex);
}

function progressView(progress: ProgressStatus, isItself: boolean): ProgressView {
  const states = { probe: "Probe", replicate: "Replicate", snapshot: "Snapshot" } as const;
  return {
    match: progress.match,
    next: progress.next,
    state: isItself ? "itself" : states[progress.state],
    inflight: progress.inflightMessages,
    active: isItself || progress.recentActive,
    isLearner: progress.learner,
  };
}

/** Reports which voters have the leader's newest entry. Returns null if it is committed. */
export function quorumView(
  logs: readonly NodeLog[],
  leader: NodeLog | null,
  members: Members | null,
): QuorumView | null {
  const entry = leader?.entries.at(-1);
  if (leader === null || entry === undefined || entry.index <= leader.commit) return null;
  const among = (voters: readonly number[]): QuorumView => ({
    index: entry.index,
    needed: majorityOf(voters.length),
    holders: logs
      .filter(({ process }) => voters.includes(process.node))
      .map((log) => {
        const held = log.entries.find(({ index }) => index === entry.index);
        const has = held !== undefined && held.term === entry.term;
        return {
          node: nodeName(log.process.node),
          state: !has ? "none" : entry.index <= log.persistedIndex ? "disk" : "memory",
        };
      }),
  });
  const { voters = [], votersOutgoing = [] } = members ?? {};
  const [incoming, outgoing] = [among(voters), among(votersOutgoing)];
  return votersOutgoing.length > 0 && missing(outgoing) > missing(incoming) ? outgoing : incoming;
}

const missing = ({ needed, holders }: QuorumView): number =>
  needed - holders.filter(({ state }) => state === "disk").length;

/** Returns "20", "17, 18" or "17 to 20". */
function indexRange(indexes: readonly number[]): string {
  if (indexes.length <= 2) return indexes.join(", ");
  return `${indexes[0]} to ${indexes.at(-1)}`;
}

/** Remembers the end of each log, because a truncation reports only indexes. */
export class TruncatedEntries {
  readonly #tails = new Map<number, readonly Entry[]>();
  readonly #truncated = new Map<number, readonly Entry[]>();

  observe({ node, event }: WorldEvent, startsStep: boolean): void {
    if (startsStep) this.#truncated.clear();
    if (event.kind === "logTruncated") {
      const isTruncated = ({ index }: Entry): boolean =>
        index >= event.fromIndex && index <= event.toIndex;
      this.#truncated.set(node, this.#tails.get(node)?.filter(isTruncated) ?? []);
    } else if (event.kind === "readyTaken" && event.ready?.entries.length) {
      const { entries } = event.ready;
      const kept = this.#tails.get(node)?.filter(({ index }) => index < entries[0]!.index) ?? [];
      this.#tails.set(node, [...kept, ...entries].slice(-LOG_COLUMNS_MAX));
    }
  }

  of(node: number, known: LogCells): readonly LogCellView[] {
    return (this.#truncated.get(node) ?? []).map((entry) => known.of(entry, "disk"));
  }
}
