import { capitalize } from "@chronik/core/base";
import type { LogHistoryView, LogRowView } from "@chronik/core/view";
import type { Tone } from "../marks/paint.ts";
import type { Column } from "./columns.ts";
import {
  committedIn,
  entriesText,
  entryAt,
  focusOf,
  highestCommit,
  isManual,
  isRecent,
  leaderLog,
  lostEntries,
  membersOf,
  probedLog,
  shows,
  sidesOf,
  voterCount,
} from "./facts.ts";
import type { LogInput, Member } from "./facts.ts";

/** The words at the end of a row. */
export interface Note {
  readonly title: string;
  /** In order of importance, because a small screen drops the later ones. */
  readonly lines: readonly string[];
  readonly tone: Tone;
  /** The entry that the note is about, to which it is joined by a line. */
  readonly index?: number;
  readonly isFocus?: boolean;
  readonly mark?: string;
  /** The end of the write that the note is about, to which it counts down. */
  readonly untilUs?: number;
  /** The message that the note is about. */
  readonly arrow?: { readonly from: string; readonly to: string; readonly isSnapshot?: boolean };
}

/** Gives each row at most one note: an event on that node, a callout for an entry, or its progress. */
export function notesOf(input: LogInput, columns: readonly Column[]): Map<string, Note> {
  const notes = new Map<string, Note>();
  const members = membersOf(input.world);
  const fill = (noteOf: (input: LogInput, member: Member) => Note | null): void => {
    for (const member of members) {
      const note = notes.has(member.node.name) ? null : noteOf(input, member);
      if (note !== null) notes.set(member.node.name, note);
    }
  };
  if (isManual(input)) {
    if (!input.isAnswerHidden) fill(decisionNote);
    return notes;
  }
  fill((_, { log }) => (log.isUnreported ? note("ink", "Log not reported") : null));
  fill(lossNote);
  if (input.isLab) fill(statusNote);
  fill(snapshotNote);
  if (shows(input, "nextIndex")) fill(probeNote);
  if (shows(input, "votes")) fill(voteNote);
  if (shows(input, "matchIndex")) fill(matchNote);
  fill(stepDownNote);
  if (shows(input, "copies")) {
    for (const { note, holders, author } of callouts(input, columns)) {
      const free = holders.filter(({ node }) => !notes.has(node));
      // The line is shortest to an entry at the end of its row.
      const ending = free.filter(({ lastIndex }) => lastIndex === note.index);
      const rows = ending.length > 0 ? ending : free;
      const row = rows.find(({ node }) => node === author) ?? rows[0];
      if (row !== undefined) notes.set(row.node, note);
    }
  }
  if (shows(input, "messages")) fill(progressNote);
  if (shows(input, "commit")) fill(conflictNote);
  return notes;
}

const note = (tone: Tone, title: string, ...lines: string[]): Note => ({ title, lines, tone });

function decisionNote({ world }: LogInput, { node }: Member): Note | null {
  const decided = world.sentence.decided?.[node.name];
  // A removed node has deleted the log that its decision was about.
  return decided && !node.hasNoReplica
    ? note(decided.tone === "plain" ? "ink" : "bad", decided.text)
    : null;
}

function lossNote(input: LogInput, { log }: Member): Note | null {
  const lost = lostEntries(input, log);
  const [first, last] = [lost[0], lost.at(-1)];
  if (first === undefined || last === undefined) return null;
  const entries = entriesText(first.index, last.index);
  const author =
    input.world.log.leaders?.[first.term ?? 0] ?? input.before?.log.leaders?.[first.term ?? 0];
  const title =
    author === undefined || first !== last ? capitalize(entries) : `${author}’s ${entries}`;
  const truncation = log.history?.truncation;
  if (truncation === undefined || !isRecent(input, truncation.atUs)) {
    return { ...note("bad", title, "lost in the crash"), index: last.index };
  }
  const fate = log.lastIndex >= last.index ? "overwritten" : "truncated";
  const cause = shows(input, "nextIndex") ? [`after a match at ${truncation.fromIndex - 1}`] : [];
  return { ...note("bad", title, fate, ...cause), index: last.index };
}

/** A torn or stranded entry, a lying disk, or the write that the newest entries are waiting for. */
function statusNote(_: LogInput, { node, log }: Member): Note | null {
  const { write, process } = node;
  if (log.noteTone !== "plain" && (process === "running" || log.tornIndex !== null))
    return note(log.noteTone, capitalize(log.note));
  if (write === null || log.persistedIndex >= log.lastIndex) return null;
  return { ...note("ink", write.sync ? "fsync" : "write"), untilUs: write.endsAtUs };
}

function snapshotNote(input: LogInput, { node, log }: Member): Note | null {
  const { world, before } = input;
  const install = log.history?.install;
  if (install !== undefined && isRecent(input, install.atUs)) {
    const arrow = { from: install.from, to: node.name, isSnapshot: true };
    return { ...note("ok", "InstallSnapshot", `from ${install.from}`), arrow };
  }
  const leader = leaderLog(world);
  if (leader !== undefined && log.lastIndex < leader.snapshotIndex) {
    return note("ink", `Needs entry ${log.lastIndex + 1}`, `${leader.node} discarded it`);
  }
  const isLeftBehind = node.process !== "running" && log.lastIndex < (leader?.lastIndex ?? 0);
  if (isLeftBehind && shows(input, "snapshots"))
    return note("ink", `Needs entry ${log.lastIndex + 1}`);
  const taken = world.writtenLogs[node.name]?.snapshot?.index;
  if (taken === undefined && log === leader && shows(input, "snapshots")) {
    return { ...note("quiet", "No snapshot yet", `${log.lastIndex} entries`), mark: "snapshot" };
  }
  const isNew = before !== null && taken !== before.writtenLogs[node.name]?.snapshot?.index;
  if (taken === undefined || !isNew) return null;
  const effect = log.snapshotIndex < taken ? `up to entry ${taken}` : "entries discarded";
  return note("ink", "Took a snapshot", effect);
}

/** The consistency check of AppendEntries, from the leader's and from the follower's side. */
function probeNote(input: LogInput, { log }: Member): Note | null {
  const { world } = input;
  const [leader, probed] = [leaderLog(world), probedLog(input)];
  if (leader === undefined || probed?.progress == null) return null;
  const rejected = world.flights.findLast(
    ({ kind, refused, from, sentAtUs }) =>
      kind === "append" && refused && from === probed.node && sentAtUs <= world.nowUs,
  )?.logIndex;
  if (log === leader && probed.progress.state === "Probe") {
    const index = probed.progress.next - 1;
    const term = entryAt(leader, index)?.term;
    const fields = [
      `prevLogIndex ${index}`,
      ...(term === undefined ? [] : [`prevLogTerm ${term}`]),
    ];
    return note("ink", `AppendEntries to ${probed.node}`, ...fields);
  }
  if (log !== probed || rejected === undefined) return null;
  const [own, wanted] = [entryAt(log, rejected)?.term, entryAt(leader, rejected)?.term];
  if (own === wanted) return null;
  const why = own === undefined ? `no entry ${rejected}` : `its entry ${rejected} is term ${own}`;
  return { ...note("bad", "Rejected", why), arrow: { from: log.node, to: leader.node } };
}

/** The indexes that the leader counts toward a majority, in the order of the rows. */
function matchNote(input: LogInput, { node, log }: Member): Note | null {
  if (log !== leaderLog(input.world)) return null;
  const { index } = focusOf(input);
  const matches = sidesOf(input.world)
    .flat()
    .flatMap(({ log: { progress } }) =>
      progress === null || progress.isLearner ? [] : progress.match,
    );
  const count = matches.filter((match) => match >= index).length;
  return note(
    count >= node.votesNeeded ? "ok" : "ink",
    `matchIndex ${matches.join(", ")}`,
    `${count} of ${matches.length} at ${index} or more`,
    `${node.votesNeeded} needed`,
  );
}

/** Explains why the commit line is further left in this row. */
function conflictNote({ world }: LogInput, { log }: Member): Note | null {
  const committed = committedIn(world, log);
  if (committed === highestCommit(world)) return null;
  const title = capitalize(entriesText(committed + 1, log.lastIndex));
  return { ...note("ink", title, "not committed"), index: log.lastIndex };
}

type Vote = NonNullable<LogHistoryView["vote"]>;

/** A node's part in the latest election. */
function voteNote(input: LogInput, { node, log }: Member): Note | null {
  const { world, spec, isAnswerHidden } = input;
  const cast = Object.values(world.logs).flatMap(({ node: voter, history }) =>
    history?.vote !== undefined && isRecent(input, history.vote.atUs)
      ? { ...history.vote, voter }
      : [],
  );
  const latest = cast.toSorted((a, b) => a.atUs - b.atUs).at(-1);
  const votes = cast.filter(
    ({ candidate, term, isPreVote }) =>
      candidate === latest?.candidate && term === latest.term && isPreVote === latest.isPreVote,
  );
  const lastEntry = `term ${log.lastTerm}, index ${log.lastIndex}`;
  if (isAnswerHidden && node.name === spec.timingOut)
    return note("warn", "Times out next", lastEntry);
  const isDecided = world.summary.leader !== null && world.summary.term >= (latest?.term ?? 0);
  if (node.name === latest?.candidate) {
    const granted = votes.filter(({ voter, refusal }) => refusal === null && voter !== node.name);
    const tally = `${granted.length + 1} of ${voterCount(world)} ${latest.isPreVote ? "pre-votes" : "votes"}`;
    if (node.role === "leader") return note("ok", "Elected", tally);
    const hasLost = node.role === "follower" && granted.length + 1 < node.votesNeeded;
    return hasLost
      ? note("bad", "Not elected", tally)
      : note("ink", tally, `${node.votesNeeded} needed to win`);
  }
  const vote = votes.find(({ voter }) => voter === node.name);
  if (vote === undefined) {
    return isDecided || node.process !== "running" ? null : note("quiet", "Last entry", lastEntry);
  }
  const why =
    isDecided && vote.refusal === null ? [] : voteReason(vote, log, world.logs[vote.candidate]);
  if (vote.refusal !== null)
    return note("bad", `Rejected ${vote.candidate}`, ...(isDecided ? [] : why));
  return note("ok", `${vote.isPreVote ? "Pre-voted" : "Voted"} for ${vote.candidate}`, ...why);
}

/** Compares the voter's last entry with the candidate's. */
function voteReason(
  { refusal }: Vote,
  own: LogRowView,
  candidate: LogRowView | undefined,
): string[] {
  if (refusal === "alreadyVoted") return ["already voted"];
  if (refusal === "leaderStillHeard") return ["has a leader"];
  if (refusal === "staleTerm") return ["in a later term"];
  if (candidate === undefined) return [];
  const compared = (a = 0, b = 0): string =>
    `${a} ${a > b ? ">" : a < b ? "<" : "="} ${candidate.node}’s ${b}`;
  return own.lastTerm === candidate.lastTerm
    ? [`last index ${compared(own.lastIndex, candidate.lastIndex)}`, "same last term"]
    : [`last term ${compared(own.lastTerm, candidate.lastTerm)}`];
}

function stepDownNote({ before, world }: LogInput, { node }: Member): Note | null {
  const old = before?.nodes[node.name];
  if (old?.role !== "leader" || node.role === "leader" || node.process !== "running") return null;
  if (node.processSinceUs !== old.processSinceUs) return null;
  const why = node.term > old.term ? `saw term ${node.term} > ${old.term}` : "lost its majority";
  const isHealed = world.cuts.length === 0 && before?.cuts.length !== 0;
  return note("ink", "Stepped down", why, ...(isHealed ? ["after reconnecting"] : []));
}

interface Callout {
  readonly note: Note;
  readonly holders: readonly LogRowView[];
  readonly author: string | undefined;
}

/** Names the entry in question, its rivals at the same index, and the no-ops after it. */
function callouts(input: LogInput, columns: readonly Column[]): Callout[] {
  const { world } = input;
  const focus = focusOf(input);
  const logs = Object.values(world.logs);
  const last = columns.findLast(({ isContext }) => !isContext)?.last ?? 0;
  const entries = logs
    .flatMap(({ cells }) => cells)
    .filter(
      ({ index, kind }) =>
        index === focus.index || (kind === "noOp" && index > focus.index && index <= last),
    );
  const distinct = new Map(entries.map((entry) => [`${entry.index} ${entry.term}`, entry]));
  const all = [...distinct.values()].map(({ index, term }): Callout => {
    const holders = logs.filter((log) => entryAt(log, index)?.term === term);
    const stored = holders.filter(({ persistedIndex }) => persistedIndex >= index).length;
    const isFocus = index === focus.index && term === focus.term;
    const author = world.log.leaders?.[term];
    const isNoOp = entries.every((entry) => entry.index !== index || entry.kind === "noOp");
    const name = isNoOp ? "no-op" : `entry ${index}`;
    const lines = [
      `on ${stored} of ${voterCount(world)} ${stored < holders.length ? "disks" : "nodes"}`,
    ];
    if (isFocus && shows(input, "commit")) {
      lines.push(holders.some(({ commit }) => commit >= index) ? "committed" : "not committed");
    }
    const title = author === undefined ? capitalize(name) : `${author}’s ${name}`;
    return { note: { title, lines, tone: "ink", index, isFocus }, holders, author };
  });
  return all.toSorted((a, b) => Number(b.note.isFocus) - Number(a.note.isFocus));
}

/** How far a follower is with the entry in question. */
function progressNote(input: LogInput, { node, log }: Member): Note | null {
  const { index, term } = focusOf(input);
  const entry = entryAt(log, index);
  if (input.spec.entry === undefined || node.role === "leader" || entry?.term !== term) return null;
  if (entry.state === "memory") return { ...note("quiet", "Still syncing", "no reply yet"), index };
  const old = input.before?.logs[node.name];
  if (shows(input, "applied") && old?.appliedKnown && old.commit < index && log.commit >= index) {
    return note("ok", "Learned the commit", `leaderCommit ${log.commit}`);
  }
  const isAcknowledged = (log.progress?.match ?? 0) >= index;
  if (!isAcknowledged || log.commit >= index) return null;
  const known = shows(input, "applied") ? `own commit index ${log.commit}` : `entry ${index}`;
  return { ...note("ok", "Acknowledged", known), index };
}
