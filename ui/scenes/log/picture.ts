import { capitalize } from "@chronik/core/base";
import type {
  LogRowView,
  NodeView,
  ProgressView,
  RequestView,
  RoleView,
  WorldView,
} from "@chronik/core/view";
import { conditionOf, conditionText } from "../marks/condition.ts";
import type { Condition } from "../marks/condition.ts";
import type { Tone } from "../marks/paint.ts";
import { columnsOf, piecesOf } from "./columns.ts";
import type { Column, Piece } from "./columns.ts";
import {
  committedIn,
  entriesText,
  focusOf,
  highestCommit,
  leaderLog,
  isManual,
  lostEntries,
  membersOf,
  probedLog,
  shows,
  sidesOf,
  snapshotKeys,
  withSelectedEntry,
} from "./facts.ts";
import type { LogInput, LostEntry, Member } from "./facts.ts";
import { distinctHues } from "../marks/hues.ts";
import { voterSets } from "./voterSets.ts";
import type { VoterSet } from "./voterSets.ts";
import { notesOf } from "./notes.ts";
import type { Note } from "./notes.ts";

/** Everything that the Log scene draws, without coordinates. */
export interface LogPicture {
  readonly columns: readonly Column[];
  readonly focus: { readonly index: number; readonly term: number | null };
  /** Ordered by their side of the network partitions. */
  readonly rows: readonly Row[];
  readonly commit: Position | null;
  readonly nextIndex: Position | null;
  readonly requests: readonly Request[];
  readonly showsCommands: boolean;
  /** The entry in question is outlined only where a note explains why. */
  readonly isOutlined: boolean;
  /** Maps a term to the term whose color it has. */
  readonly hues: Readonly<Record<number, number>>;
  /** The old and the new voters of a joint configuration; otherwise empty. */
  readonly voterSets: readonly VoterSet[];
  /** The Lab and the stage show the whole log, and each node's own commit index, progress and inbox. */
  readonly isLab: boolean;
  readonly hasInboxes: boolean;
}

export interface Row {
  readonly name: string;
  readonly side: number;
  readonly role: RoleView;
  readonly condition: Condition;
  readonly term: number;
  /** False for a node without a replica. */
  readonly hasState: boolean;
  readonly votedFor: string | null;
  /** For example "Leader" and "slow disk". The subtitle is usually empty. */
  readonly title: string;
  readonly subtitle: string;
  readonly isEmphasized: boolean;
  /** Whether the node's circle already says what the title does. */
  readonly isTitleDrawn: boolean;
  /** The nodes whose link to this one is cut. */
  readonly cutFrom: readonly string[];
  /** The messages to this node that the step has lost. */
  readonly lostMessages: string | null;
  readonly snapshotIndex: number;
  /** The keys of the records in the snapshot; empty if they are unknown. */
  readonly snapshotKeys: readonly string[];
  readonly snapshotTerm: number;
  /** Explains the space before the snapshot, from the longest wording to the shortest. */
  readonly compacted: readonly string[];
  readonly pieces: readonly Piece[];
  readonly lost: readonly LostEntry[];
  /** Where the commit line passes this row: before its first conflicting entry, if any. Null if hidden. */
  readonly commit: number | null;
  readonly machine: {
    readonly items: readonly string[];
    readonly noun: string;
    readonly applied: number;
  } | null;
  readonly note: Note | null;
  /** The leader's record of this node; null in a lesson. */
  readonly progress: ProgressView | null;
}

export interface Position {
  readonly node: string;
  readonly index: number;
  readonly was: number | null;
  readonly label: string;
}

export interface Request {
  readonly id: number;
  readonly text: string;
  readonly outcome: string;
  readonly tone: Tone;
}

const REQUESTS_MAX = 2;

export function logPicture(given: LogInput, columnsMax: number): LogPicture {
  const input = { ...given, world: withSelectedEntry(given.world, given.spec) };
  const columns = columnsOf(input, columnsMax);
  const { isLab = false } = input;
  const focus = isLab ? { index: checkedIndex(input.world), term: null } : focusOf(input);
  const notes = notesOf(input, columns);
  const commit = shows(input, "commit") ? commitOf(input) : null;
  const isAwaited = Object.values(input.world.logs).every(
    ({ lastIndex }) => lastIndex < focus.index,
  );
  const awaited: Piece[] = isAwaited
    ? [{ first: focus.index, last: focus.index, look: "empty", term: 0, firstTerm: 0 }]
    : [];
  const rows = sidesOf(input.world).flatMap((members, side) =>
    members.map(({ node, log }): Row => {
      const isRunning = node.process === "running";
      const machine = {
        items: log.values ?? log.topics ?? [],
        noun: log.values === undefined ? "topic" : "key",
        applied: log.applied,
      };
      return {
        name: node.name,
        side,
        role: node.role,
        condition: conditionOf(node),
        term: node.term,
        hasState: !node.hasNoReplica,
        votedFor: node.votedFor,
        ...nodeWords(input, node),
        isTitleDrawn:
          conditionOf(node) === "up" &&
          node.membership === "voter" &&
          (node.role === "leader" || node.role === "follower"),
        cutFrom: isLab
          ? input.world.links
              .filter(({ to, isCut }) => isCut && to === node.name)
              .map(({ from }) => from)
          : [],
        lostMessages:
          (isManual(input) && !input.isAnswerHidden && input.world.sentence.lost?.[node.name]) ||
          null,
        snapshotIndex: log.snapshotIndex,
        snapshotKeys: isManual(input) ? snapshotKeys(input.world, log) : [],
        snapshotTerm: log.snapshotTerm ?? 0,
        compacted: compactedWords(log, input.world),
        pieces: [...piecesOf(log, columns), ...awaited],
        lost: lostEntries(input, log),
        commit: commit && (input.isLab ? log.commit : committedIn(input.world, log)),
        machine: isRunning && shows(input, "applied") ? machine : null,
        note: notes.get(node.name) ?? null,
        progress: input.isLab ? progressOf(input.world, node, log.progress) : null,
      };
    }),
  );
  return {
    columns,
    focus,
    rows,
    commit,
    nextIndex: shows(input, "nextIndex") ? nextIndexOf(input) : null,
    requests: shows(input, "client")
      ? input.world.requests.slice(-REQUESTS_MAX).map((request) => requestOf(request, input.world))
      : [],
    showsCommands: shows(input, "commands"),
    isOutlined: shows(input, "copies") || shows(input, "nextIndex"),
    hues: distinctHues(
      rows.flatMap(({ term, pieces }) => [term, ...pieces.map(({ firstTerm }) => firstTerm)]),
    ),
    voterSets: isLab ? voterSets(input) : [],
    isLab,
    hasInboxes: isManual(input),
  };
}

/** The prevLogIndex that the waiting probes and rejections are about; 0 unless there is exactly one. */
function checkedIndex({ flights, logs }: WorldView): number {
  const indexes = flights
    .filter(({ kind, isInInbox, lostAtUs }) => kind === "append" && isInInbox && lostAtUs === null)
    .filter(({ answer, refused, to }) => (answer ? refused : logs[to]?.progress?.state === "Probe"))
    .map(({ logIndex }) => logIndex);
  return new Set(indexes).size === 1 ? (indexes[0] ?? 0) : 0;
}

/** A node discards entries when it takes a snapshot, whereas a leader's snapshot covers entries that it never had. */
function compactedWords({ node, snapshotIndex, history }: LogRowView, world: WorldView): string[] {
  const { index = 0, from } = history?.install ?? {};
  // A leader's snapshot replaces the log before it is on disk, and is installed only then.
  const isSaved = snapshotIndex <= (world.writtenLogs[node]?.snapshot?.index ?? 0);
  if (isSaved && index !== snapshotIndex) {
    const first = index < snapshotIndex ? index + 1 : 1;
    return [`${entriesText(first, snapshotIndex)} discarded`, "discarded"];
  }
  const owner = isSaved && from !== undefined ? `${from}’s` : "a";
  return [`log replaced by ${owner} snapshot`, "log replaced", "replaced"];
}

/** A leader clears `active` when it is elected and at every quorum check, before any response can be missing. */
function progressOf(
  { summary, cuts, links }: WorldView,
  node: NodeView,
  progress: ProgressView | null,
): ProgressView | null {
  const pair = [node.name, summary.leader ?? ""];
  const isCutOff =
    cuts.some(({ nodes }) => pair.filter((one) => nodes.includes(one)).length === 1) ||
    links.some(
      ({ from, to, isCut, lossPercent }) =>
        pair.includes(from) && pair.includes(to) && (isCut || lossPercent === 100),
    );
  return progress !== null && conditionOf(node) === "up" && !isCutOff
    ? { ...progress, active: true }
    : progress;
}

const ROLE_TITLES: Readonly<Record<Row["role"], string>> = {
  leader: "Leader",
  follower: "Follower",
  candidate: "Candidate",
  preCandidate: "Pre-candidate",
};

function nodeWords(
  input: LogInput,
  node: NodeView,
): Pick<Row, "title" | "subtitle" | "isEmphasized"> {
  const { spec, isAnswerHidden, world } = input;
  const condition = conditionText(node);
  if (condition !== null) {
    const title = capitalize(condition);
    const restarts = isAnswerHidden ? spec.restarting?.includes(node.name) : undefined;
    if (restarts === undefined) return { title, subtitle: "", isEmphasized: false };
    return { title, subtitle: restarts ? "will restart" : "stays down", isEmphasized: restarts };
  }
  const faults = world.diskFaults[node.name];
  const subtitle = faults?.lyingSync ? "lying disk" : faults?.slow ? "slow disk" : "";
  const titles = { learner: "Learner", outside: "Not a member" };
  const title =
    node.membership === "learner" || node.membership === "outside"
      ? titles[node.membership]
      : // The Lab also has partition leaders.
        input.isLab && world.raft.followed === undefined && node.role === "leader"
        ? "Raft leader"
        : ROLE_TITLES[node.role];
  return { title, subtitle, isEmphasized: node.role !== "follower" };
}

/** The highest commit index, which is named after its leader or its only node unless all nodes agree. */
function commitOf({ world, before }: LogInput): Position | null {
  const members = membersOf(world);
  const index = highestCommit(world);
  const ahead = members.filter(({ log }) => log.commit === index);
  const owner: Member | undefined = ahead.find(({ node }) => node.role === "leader") ?? ahead[0];
  if (owner === undefined || index === 0) return null;
  const { name } = owner.node;
  const old = before === null ? index : highestCommit(before);
  const isShared =
    ahead.length === members.length || (ahead.length > 1 && owner.node.role !== "leader");
  const label = isShared ? `Commit index ${index}` : `${name}’s commit index ${index}`;
  return { node: name, index, was: old === index ? null : old, label };
}

function nextIndexOf(input: LogInput): Position | null {
  const log = probedLog(input);
  if (log?.progress == null) return null;
  const { node, progress } = log;
  const old = input.before?.logs[node]?.progress?.next ?? progress.next;
  const was = old === progress.next ? null : old;
  return { node, index: progress.next, was, label: `nextIndex[${node}] = ${progress.next}` };
}

function requestOf(request: RequestView, world: WorldView): Request {
  const { id, kind, target, to, state, errorName, text } = request;
  const what =
    kind === "createTopics" ? `create ${target}` : kind === "admin" ? target : `${kind} ${target}`;
  const sent = { id, text: `${what} → ${to}` };
  if (state === "waiting") {
    // A topic's first entry is not enough, which would otherwise look like a missing response.
    const second = leaderLog(world)?.cells.findLast(
      (cell) =>
        cell.kind === "assignPartition" && cell.subject === target && cell.state !== "committed",
    );
    return {
      ...sent,
      outcome: second === undefined ? "waiting" : `waiting for entry ${second.index}`,
      tone: "warn",
    };
  }
  if (state === "ok")
    return { ...sent, outcome: kind === "createTopics" ? "acknowledged" : text, tone: "ok" };
  if (state === "unanswered") return { ...sent, outcome: "no reply", tone: "bad" };
  return {
    ...sent,
    outcome: errorName === "REQUEST_TIMED_OUT" ? "timed out" : "failed",
    tone: "bad",
  };
}
