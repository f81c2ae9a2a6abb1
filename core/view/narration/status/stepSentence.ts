import { rulingOf } from "../../decisions/decisions.ts";
import type { Decided, Deed } from "../../decisions/round.ts";
import type { LogCellView } from "../../model/log.ts";
import type { RichText } from "../../model/text.ts";
import {
  atStart,
  capitalize,
  entryNoun,
  entrySpan,
  joined,
  nameNoun,
  nodeList,
  nodeName,
  nodeNoun,
  plainText,
  say,
  spelled,
  termNoun,
} from "../richText.ts";
import { splitVote, tally } from "./electionSentence.ts";
import { entryShort, entryWithheld } from "./entrySentence.ts";
import { entryName, entryRef, isActive, isAre, nodesOf } from "./sceneWords.ts";
import { mainNews } from "./results.ts";
import type { News } from "./results.ts";
import { newsSentence } from "./sentence.ts";
import type { Scene, Sentences } from "./sentence.ts";
import type { Step } from "./step.ts";

/** A followed group's step, and the state in which it ended. Only Manual mode has decisions. */
export interface Outcome {
  readonly scene: Scene;
  readonly step: Step;
  readonly decisions: readonly Decided[];
  readonly deeds: readonly Deed[];
}

type Summary = (outcome: Outcome) => Sentences | null;

/** The number of characters that fit one line on a projector. */
const LINE_MAX = 58;
/** More nodes or records than this are counted instead of named. */
const NAMES_MAX = 3;

const latest =
  (matches: (news: News) => boolean): Summary =>
  ({ step }) =>
    newsSentence(step.news.findLast(matches));

/** A result comes before the decisions that led to it. */
const SUMMARIES: readonly Summary[] = [
  latest(({ view }) => view.drama === "loss"),
  readEnded,
  // While followers still reject the append, the repair as a whole is the news.
  (outcome) =>
    outcome.deeds.some(({ decision }) => decision.kind === "appendRejected")
      ? null
      : overwritten(outcome),
  duplicated,
  ({ step }) => newsSentence(step.of("duplicateFound")[0]),
  latest(({ event }) => event.kind === "snapshotInstalled"),
  (outcome) => repaired(outcome, NAMES_MAX),
  (outcome) => committed(outcome, true),
  latest(({ event }) => event.kind === "roleChanged" && event.to === "leader"),
  jointEntryShort,
  latest(({ event }) => event.kind === "membershipChanged"),
  (outcome) => repaired(outcome, 1),
  (outcome) => committed(outcome, false),
  election,
  ({ scene, decisions }) =>
    decisions.some(({ kind }) => kind === "commitWithheld") ? entryWithheld(scene) : null,
  acksLacking,
  ({ scene, step }) => readWaiting(scene, step.startId),
  appended,
  round,
  ({ step }) =>
    newsSentence(
      mainNews(
        step.news.filter(
          ({ event, view }) => view.importance === 2 && event.kind !== "messageLost",
        ),
      ),
    ),
  latest(({ event }) => event.kind === "actionTaken" && event.action.kind === "heartbeat"),
  lost,
  latest(({ event }) => event.kind === "actionTaken" && event.action.kind !== "deliverInbox"),
  // Raft reports no decision about a forwarded read.
  ({ scene, step }) => (step.of("actionTaken").length > 0 ? readWaiting(scene, 0) : null),
];

/** Sums up a step in Manual mode. Returns null if nothing happened in it. */
export function stepSentence(outcome: Outcome): Sentences | null {
  for (const summary of SUMMARIES) {
    const sentences = summary(outcome);
    if (sentences !== null) return sentences;
  }
  return null;
}

const sorted = (nodes: readonly number[]): number[] => [...new Set(nodes)].sort((a, b) => a - b);

const recordList = (names: readonly string[]): RichText =>
  names.length > NAMES_MAX
    ? say`${names.length} records`
    : say`Record${names.length === 1 ? "" : "s"} ${joined(names.map((name) => say`${name}`))}`;

const isRecord = ({ kind, subject }: LogCellView): boolean => kind === "records" && subject !== "";

const refOf = ({ index, term }: Record<"index" | "term", number>): string =>
  `entry:${index}:${term}`;

export function overwritten({ scene, step }: Outcome): Sentences | null {
  const copies = step
    .of("logTruncated")
    .flatMap(({ id, node }) =>
      (scene.logs[nodeName(node)]?.truncated ?? [])
        .filter(isRecord)
        .map((entry) => ({ id, node, entry })),
    );
  const names = [...new Set(copies.map(({ entry }) => entry.subject!))].sort();
  if (names.length === 0 || names.length > NAMES_MAX) return null;
  const nodes = nodeList(sorted(copies.map(({ node }) => node)));
  const survives = nodesOf(scene).some(
    (node) =>
      isActive(node) &&
      copies.some(({ entry }) => entryRef(scene.logs[node.name], entry.index) === refOf(entry)),
  );
  const isOne = names.length === 1;
  return {
    what: say`${recordList(names)} ${isOne ? "was" : "were"} overwritten${survives ? say` on ${nodes}` : ""}.`,
    why: say`On ${nodes}, ${isOne ? "it was" : "they were"} not committed, and conflicted with the leader's log.`,
    subject: survives ? `event:${copies[0]!.id}` : refOf(copies[0]!.entry),
  };
}

/** The records that a leader committed in the step or, unless `needsRecord`, its other entries. */
function committed({ scene, step }: Outcome, needsRecord: boolean): Sentences | null {
  const last = step.of("committed").at(-1);
  if (last === undefined) return null;
  const [{ from }, { to }] = [step.of("committed")[0]!.event, last.event];
  const log = scene.logs[nodeName(last.node)];
  const cells = log?.cells.filter(({ index }) => index > from && index <= to) ?? [];
  const records = cells.filter(isRecord);
  const [first] = records;
  if (first === undefined || cells.length < to - from)
    return needsRecord
      ? null
      : {
          ...newsSentence(last)!,
          what: say`${capitalize(entrySpan(from + 1, to))} ${to - from === 1 ? "is" : "are"} committed.`,
        };
  return {
    what: say`${recordList(records.map(({ subject }) => subject!))} ${isAre(records)} committed.`,
    why:
      first.term === cells.at(-1)!.term
        ? last.view.why
        : say`${atStart(entryNoun(to))} of the leader's own term is on a majority, which commits all entries before it.`,
    subject: entryRef(log, first.index),
  };
}

/** Describes the client's latest record if the step has committed it again. */
export function duplicated({ scene, step }: Outcome): Sentences | null {
  const record = scene.sent?.at(-1);
  const last = step.of("produceAnswered").at(-1);
  if (last === undefined || record === undefined || record.attempts < 2) return null;
  const { id, key, sequence } = record;
  const copies =
    scene.logs[nodeName(last.node)]?.cells.filter(
      ({ subject, state }) => subject === key && state === "committed",
    ) ?? [];
  if (copies.length < 2 || scene.sent?.find((one) => one.key === key) !== record) return null;
  const times = copies.length === 2 ? "twice" : `${spelled(copies.length)} times`;
  return {
    what:
      sequence === null
        ? say`Record ${key} was applied ${times}.`
        : say`Record ${key} is in the log ${times}, but was applied once.`,
    why:
      sequence === null
        ? say`Without a serial number, a resent record looks like a new one.`
        : say`The state machine skips a serial number that it has already applied.`,
    subject: `duplicate:${id}`,
  };
}

export function readEnded({ scene, step }: Outcome): Sentences | null {
  const news = step.of("readProgressed").findLast(({ event }) => event.read.state !== "confirming");
  const read = scene.raft?.reads?.findLast(
    ({ node, endedAtUs }) => endedAtUs === news?.atUs && node === nodeName(news.node),
  );
  const sentences = newsSentence(news);
  if (sentences === null || read === undefined) return sentences;
  const n = nameNoun(read.node);
  if (read.failure === "leaderChanged") {
    // On a follower, the election that ended the read is the greater news.
    const wasLeader = step
      .of("roleChanged")
      .some(({ node, event }) => node === news?.node && event.from === "leader");
    return wasLeader ? { ...sentences, what: say`${n} stepped down, and its read failed.` } : null;
  }
  if (!read.isStale) return sentences;
  return {
    ...sentences,
    what: say`A read on ${n} returned stale data: ${read.record ? `record ${read.record.key}` : "no record"}.`,
    why: say`A newer record was already committed, but ${n} asked no other node.`,
  };
}

function readWaiting(scene: Scene, sinceId: number): Sentences | null {
  const read = scene.raft?.reads?.findLast(({ state }) => state === "confirming");
  if (read === undefined || read.id < sinceId) return null;
  return {
    what: say`${nameNoun(read.node)} cannot answer the read yet.`,
    why: say`A leader must first hear from a majority that it is still the leader.`,
    subject: `event:${read.id}`,
  };
}

/** Describes the followers that were behind, and that the leader now knows to have its whole log. */
function repaired(
  { scene: { logs, summary }, decisions }: Outcome,
  countMin: number,
): Sentences | null {
  const leader = logs[summary.leader ?? ""];
  const repairs = decisions.filter(
    ({ kind, by, flight: { from, payload } }) =>
      kind === "entriesMissing" &&
      from.name === summary.leader &&
      logs[nodeName(by)]?.progress?.match === leader?.lastIndex &&
      ((payload.kind === "raft" && payload.message.entries[0]!.term < summary.term) ||
        decisions.some(
          (one) => one.by === by && (one.kind === "conflictFound" || one.kind === "appendRejected"),
        )),
  );
  const nodes = sorted(repairs.map(({ by }) => by));
  if (leader === undefined || nodes.length < countMin) return null;
  const rows = Object.values(logs);
  const isComplete =
    nodes.length > 1 && rows.every(({ progress }) => progress?.match === leader.lastIndex);
  return {
    what: isComplete
      ? say`${nameNoun(leader.node)} finished the repair: all ${spelled(rows.length)} logs are equal.`
      : say`${nameNoun(leader.node)} repaired the log${nodes.length === 1 ? "" : "s"} of ${nodeList(nodes)}.`,
    why: say`It sent its own entries, starting after the last one that matched.`,
    subject: `progress:${nodeName(nodes[0]!)}`,
  };
}

/** Leaves a round of votes to `round`, until a candidate has counted them. */
function election({ scene, step, decisions }: Outcome): Sentences | null {
  const hasVotes = decisions.some(
    ({ kind }) => kind === "voteCast" || kind === "voteRejected" || kind === "voteIgnored",
  );
  const counter = decisions.findLast((one) => one.kind === "votesCounted" && one.result !== "won");
  if (hasVotes && counter === undefined) return null;
  const split = counter && splitVote(scene);
  if (split) return split;
  const changes = step.of("roleChanged").filter(({ view }) => view.importance === 2);
  const last = changes.at(-1);
  const isCounting = counter !== undefined && last?.event.cause !== "preVoteWon";
  const counted = isCounting ? tally(scene, scene.nodes[nodeName(counter.by)]) : null;
  if (counted !== null || last === undefined) return counted;
  if (last.event.cause === "electionLost" && last.event.from === "candidate")
    return {
      ...newsSentence(last)!,
      what: say`${nodeNoun(last.node)} cannot win ${termNoun(last.event.term)}.`,
    };
  const rivals = changes.filter(
    ({ event }) => event.to === "candidate" && event.term === last.event.term,
  );
  if (rivals.length < 2) return newsSentence(last);
  return {
    ...newsSentence(rivals[0])!,
    what: say`${nodeList(sorted(rivals.map(({ node }) => node)))} are candidates in ${termNoun(last.event.term)}.`,
    why: say`Each has voted for itself.`,
  };
}

function acksLacking({ scene, deeds }: Outcome): Sentences | null {
  const main = deeds.find(
    ({ decision }) => decision.kind !== "entriesMissing" && decision.kind !== "commitFollowed",
  )?.decision;
  return main?.kind === "ackCounted"
    ? entryShort(scene, scene.nodes[nodeName(main.by)] ?? null, main.index)
    : null;
}

/** An ack that commits nothing in a joint configuration is later news than entering that configuration. */
function jointEntryShort({ scene, decisions }: Outcome): Sentences | null {
  const ack = decisions.findLast((one) => one.kind === "ackCounted");
  return ack && scene.raft?.joint?.appliedBy.includes(scene.summary.leader ?? "")
    ? entryShort(scene, scene.nodes[nodeName(ack.by)] ?? null, ack.index)
    : null;
}

const CHANGES: Readonly<Record<NonNullable<LogCellView["change"]>, string>> = {
  learners: "a learner",
  enterJoint: "the joint configuration",
  leaveJoint: "the new configuration",
  removal: "a membership change",
  voters: "a membership change",
  none: "the same voters again",
};

function appended({ scene, step, decisions }: Outcome): Sentences | null {
  const last = step.of("entryProposed").at(-1);
  if (last === undefined || scene.nodes[nodeName(last.node)]?.role !== "leader") return null;
  const { index } = last.event;
  if (decisions.some((one) => one.kind === "entriesMissing" && one.lastIndex >= index)) return null;
  const [n, log] = [nodeNoun(last.node), scene.logs[nodeName(last.node)]];
  const { change, subject } = log?.cells.find((cell) => cell.index === index) ?? {};
  // The original of a resent record may be committed, so only its entry is known not to be.
  const isResent = (scene.sent?.at(-1)?.attempts ?? 0) > 1;
  const name = isResent ? entryNoun(index) : entryName(log, index);
  return {
    what: change
      ? say`${n} proposed ${change === "learners" ? say`making ${nameNoun(subject!)} ` : ""}${CHANGES[change]} in ${entryNoun(index)}.`
      : say`${n} appended ${name}, which is not committed yet.`,
    why: change
      ? say`It is not committed yet, and takes effect once it is committed and applied.`
      : isResent
        ? say`It holds ${entryName(log, index)}, and has not reached any other node.`
        : say`It is ${entryNoun(index)} in ${n}'s log, and has not reached any other node.`,
    subject: refOf(last.event),
  };
}

/** Groups the nodes by their main decisions, and names the two most important groups if they fit. */
function round({ step, deeds }: Outcome): Sentences | null {
  const keyOf = ({ general, did }: Deed): string => general ?? did;
  const [main, other] = [...new Set(deeds.map(keyOf))].map((key) =>
    deeds.filter((one) => keyOf(one) === key),
  );
  if (main === undefined) return null;
  const nodes = (group: readonly Deed[]): RichText =>
    nodeList(group.map(({ decision }) => decision.by));
  const { decision, did } = main[0]!;
  const isCounted = main.length > NAMES_MAX;
  const noun =
    decision.kind === "appendRejected" || decision.kind === "entriesMissing"
      ? "followers"
      : "nodes";
  const first = say`${isCounted ? `${capitalize(spelled(main.length))} ${noun}` : nodes(main)} ${main.every((one) => one.did === did) ? did : keyOf(main[0]!)}`;
  const both =
    other &&
    say`${first}, and ${isCounted ? spelled(other.length) : nodes(other)} ${!isCounted && other.every((one) => one.did === other[0]!.did) ? other[0]!.did : keyOf(other[0]!)}.`;
  const fits = both !== undefined && !other?.[0]?.isMinor && plainText(both).length <= LINE_MAX;
  // Among votes, the rejection is the one that needs a reason.
  const asked = fits && other?.[0]?.decision.kind === "voteRejected" ? other[0].decision : decision;
  const aside = step.news.find(
    ({ event }) =>
      event.kind === "messagePassedCut" ||
      (event.kind === "roleChanged" && event.from === "leader"),
  );
  return {
    what: fits ? both : say`${first}.`,
    why: (asked.kind === "voteRejected" ? null : aside?.view.what) ?? reasonOf(asked, main),
    subject: subjectOf(asked, step),
  };
}

/** A decision's own event makes a more exact question than its message. */
function subjectOf({ kind, by, flight }: Decided, step: Step): string {
  if (kind === "nextIndexLowered") return `progress:${flight.from.name}`;
  const own = step.news.findLast(
    ({ node, event }) =>
      node === by &&
      // The news is the term, and not the campaign that it ended.
      !(kind === "higherTermReceived" && event.kind === "roleChanged" && event.from !== "leader") &&
      (event.kind === kind || ("decision" in event && event.decision?.kind === kind)),
  );
  return own?.view.subject ?? `delivery:${flight.id}`;
}

function reasonOf(d: Decided, group: readonly Deed[]): RichText {
  const sender = nameNoun(d.flight.from.name);
  if (d.kind === "entriesMissing") return say`The leader learns this only from an ack.`;
  if (d.kind === "nextIndexLowered")
    return say`After a rejection, the leader retries from an earlier entry.`;
  if (d.kind === "voteCast") return say`A vote counts once its response is delivered.`;
  if (d.kind === "snapshotSent")
    return say`The entries that ${sender} needs are no longer in the log.`;
  if (
    d.kind === "appendRejected" &&
    group.length > 1 &&
    group.every(
      ({ decision: one }) => one.kind === d.kind && one.index === d.index && one.from === d.from,
    )
  )
    return say`${sender} asked each for ${entryNoun(d.index)} of ${termNoun(d.logTerm)}.`;
  return rulingOf(d)?.sentence ?? [];
}

/** A loss at a node that is down surprises nobody, so it ranks last. */
function lost({ step }: Outcome): Sentences | null {
  const all = step.of("messageLost");
  const main = all.find(({ event }) => event.reason !== "nodeDown") ?? all[0];
  const sentences = newsSentence(main);
  if (sentences === null || all.length === 1) return sentences;
  const receivers = sorted(all.map(({ event }) => event.flight.to.id));
  return {
    ...sentences,
    what: say`The messages to ${nodeList(receivers)} were lost.`,
    why: sentences.what,
  };
}
