import { NO_NODE } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import type { BrokerEvent, RaftContext } from "../../broker/event.ts";
import { nodeOfMember } from "../../broker/consensus/memberId.ts";
import type { RaftDecision, RaftDetail, RaftEvent, VoteRequest } from "../../raft/trace.ts";
import { count, entryNoun, entrySpan, nodeNoun, say, termNoun } from "../narration/richText.ts";
import type { Noun, RichText } from "../narration/richText.ts";
import type { RuleId } from "./rules.ts";

type Kind = RaftDecision["kind"];
type Of<K extends Kind> = Extract<RaftDecision, { readonly kind: K }>;

/** A decision in words. */
export interface Ruling {
  readonly rule: RuleId;
  readonly verdict: "passed" | "failed";
  /** States the values that the node compared. */
  readonly sentence: RichText;
  /** Completes "This append would …" and "This append …". Absent if the decision is not worth a headline. */
  readonly outcome: Outcome | undefined;
}

type Outcome = readonly [future: string, past: string];

const ruling =
  (verdict: Ruling["verdict"]) =>
  (rule: RuleId, sentence: RichText, outcome?: Outcome): Ruling => ({
    rule,
    verdict,
    sentence,
    outcome,
  });
const [passed, failed] = [ruling("passed"), ruling("failed")];
const is = (participle: string): Outcome => [`be ${participle}`, `was ${participle}`];
const does = (verb: string, past: string, object: string): Outcome => [
  `${verb} ${object}`,
  `${past} ${object}`,
];

export const member = (id: NodeId): Noun => nodeNoun(nodeOfMember(id));

const terms = (d: { term: number; messageTerm: number }, n: Noun): RichText =>
  say`The message has ${termNoun(d.messageTerm)}, and ${n} is in ${termNoun(d.term)}`;

const logEnd = (index: number, term: number): string =>
  index === 0 ? "is empty" : `ends at entry ${index} of term ${term}`;

const logs = (d: VoteRequest, n: Noun, conjunction: string): RichText =>
  say`${member(d.from)}'s log ${logEnd(d.candidateIndex, d.candidateTerm)}, ${conjunction} ${n}'s ${logEnd(d.lastIndex, d.lastTerm)}.`;

/** `n` is the node that decided. */
type Describe<K extends Kind> = (d: Of<K>, n: Noun) => Ruling;

/** Details exist only to be shown, so each needs a row; most events are only lines of etcd's log. */
type Rulings = { readonly [K in RaftDetail["kind"]]: Describe<K> | null } & {
  readonly [K in RaftEvent["kind"]]?: Describe<K>;
};

/** The only place that puts Raft's decisions into words. */
const RULINGS: Rulings = {
  leaderFound: null,
  messageQueued: null,

  termMatched: (d) => passed("term", say`Both nodes are in ${termNoun(d.term)}.`),
  higherTermReceived: (d, n) =>
    passed(
      "term",
      say`${member(d.from)}'s ${termNoun(d.messageTerm)} is newer than ${n}'s ${termNoun(d.term)}, so ${n} adopts it.`,
      does("move", "moved", `${n.text} to term ${d.messageTerm}`),
    ),
  futureTermAllowed: (d, n) => passed("term", say`${terms(d, n)}. A pre-vote changes no term.`),
  lowerTermIgnored: (d, n) =>
    failed("term", say`${terms(d, n)}.`, is("ignored for its stale term")),
  staleLeaderRejected: (d, n) =>
    failed("term", say`${terms(d, n)}.`, is("rejected for its stale term")),
  messageIgnored: (d, n) =>
    failed(
      "role",
      say`${n} is now a ${d.role === "preCandidate" ? "pre-candidate" : d.role}.`,
      does("come", "came", "too late"),
    ),
  progressMissing: (d) =>
    failed("role", say`${member(d.peer)} is no longer a member.`, is("ignored")),

  voteIgnored: (d, n) =>
    failed(
      "lease",
      say`${n} knows of an active leader, and ignores candidates for ${count(d.leaseTicks, "more tick", "more ticks")}.`,
      is("ignored"),
    ),
  voteAvailable: (d, n) =>
    passed(
      "vote",
      d.vote === NO_NODE
        ? say`${n} has not voted in ${termNoun(d.term)}.`
        : say`${n}'s vote in ${termNoun(d.term)} is already for ${member(d.vote)}.`,
    ),
  voteCast: (d, n) =>
    passed(
      "upToDate",
      d.candidateIndex === d.lastIndex && d.candidateTerm === d.lastTerm
        ? say`${member(d.from)}'s log ${logEnd(d.lastIndex, d.lastTerm)}, like ${n}'s.`
        : logs(d, n, "while"),
      is("granted"),
    ),
  voteRejected: (d, n) => failed(...rejection(d, n), is("rejected")),
  votesCounted: ({ type, granted, rejected, result }, n) => {
    const word = type === "MsgVoteResp" ? "vote" : "pre-vote";
    const has = say`${n} has ${count(granted, word, `${word}s`)}`;
    if (result === "pending")
      return passed("tally", say`${has}, which is not enough yet.`, is("counted"));
    if (result === "lost")
      return failed(
        "tally",
        say`With ${count(rejected, "rejection", "rejections")}, ${n} cannot win.`,
        does("end", "ended", `${n.text}'s campaign`),
      );
    return passed(
      "tally",
      say`${has}, which is a majority.`,
      does("make", "made", `${n.text} ${word === "vote" ? "the leader" : "a candidate"}`),
    );
  },

  appendOutdated: (d, n) =>
    failed(
      "outdated",
      say`prevLogIndex is ${d.index}, and ${n} has committed ${entryNoun(d.commit)}.`,
      is("skipped as outdated"),
    ),
  appendRejected: (d, n) =>
    failed(
      "consistency",
      d.ownTerm === 0
        ? say`prevLogIndex is ${d.index}, but ${n} has no ${entryNoun(d.index)}.`
        : say`${n}'s ${entryNoun(d.index)} has ${termNoun(d.ownTerm)}, but prevLogTerm is ${d.logTerm}.`,
      does("fail", "failed", "the consistency check"),
    ),
  appendAccepted: (d, n) =>
    passed(
      "consistency",
      d.index === 0
        ? say`prevLogIndex is 0, which matches every log.`
        : say`${n}'s ${entryNoun(d.index)} has ${termNoun(d.logTerm)}, which equals prevLogTerm.`,
      is("accepted"),
    ),
  conflictFound: (d, n) =>
    passed(
      "conflict",
      say`${n}'s uncommitted ${entryNoun(d.index)} of ${termNoun(d.existingTerm)} conflicts with the leader's of ${termNoun(d.conflictingTerm)}.`,
      does("truncate", "truncated", `${n.text}'s log`),
    ),
  entriesMissing: ({ firstIndex, lastIndex }, n) => {
    const entries = entrySpan(firstIndex, lastIndex);
    return passed(
      "store",
      say`${n} appends ${entries}.`,
      does("add", "added", `${entries} to ${n.text}'s log`),
    );
  },
  heartbeatAccepted: (d, n) =>
    passed(
      "timer",
      say`${n} follows ${member(d.from)}, and restarts its timer.`,
      does("reset", "reset", `${n.text}'s election timer`),
    ),
  commitFollowed: ({ leaderCommit, previous, commit }, n) =>
    commit === previous
      ? passed(
          "follow",
          say`leaderCommit is ${leaderCommit}, and ${n}'s commitIndex stays ${commit}.`,
        )
      : passed(
          "follow",
          say`leaderCommit is ${leaderCommit}, and ${n}'s commitIndex moves from ${previous} to ${commit}.`,
          does("commit", "committed", `entry ${commit} on ${n.text}`),
        ),

  commitFastForwarded: (d, n) =>
    passed(
      "retain",
      say`${n} has ${entryNoun(d.snapshotIndex)} of ${termNoun(d.snapshotTerm)}, so only its commitIndex moves.`,
      does("commit", "committed", `entry ${d.snapshotIndex} on ${n.text}`),
    ),
  snapshotIgnored: (d, n) =>
    failed(
      "newer",
      say`lastIncludedIndex is ${d.snapshotIndex}, and ${n}'s commitIndex is ${d.commit}.`,
      is("skipped"),
    ),
  logRestored: (d, n) =>
    passed(
      "discard",
      say`${n}'s log now starts after ${entryNoun(d.snapshotIndex)}.`,
      does("replace", "replaced", `${n.text}'s log`),
    ),
  snapshotRestored: (d, n) =>
    passed("reset", say`${n} takes the state as of ${entryNoun(d.snapshotIndex)}.`),

  ackCounted: (d) =>
    passed("match", say`matchIndex for ${member(d.from)} is now ${d.match}.`, is("counted")),
  ackOutdated: (d) =>
    failed(
      "match",
      say`matchIndex for ${member(d.from)} is already ${d.match}.`,
      is("ignored as outdated"),
    ),
  nextIndexLowered: (d, n) =>
    passed(
      "retry",
      say`nextIndex for ${member(d.from)} is now ${d.next}.`,
      does("make", "made", `${n.text} retry from entry ${d.next}`),
    ),
  rejectionOutdated: (d) =>
    failed(
      "retry",
      say`It rejects an earlier attempt, so nextIndex for ${member(d.from)} stays ${d.next}.`,
      is("ignored as outdated"),
    ),
  commitAdvanced: (d) =>
    passed(
      "commit",
      say`A majority has ${entryNoun(d.index)} on disk, and it is from the leader's own ${termNoun(d.term)}.`,
      does("commit", "committed", `entry ${d.index}`),
    ),
  commitWithheld: (d, n) =>
    failed(
      "commit",
      say`A majority has ${entryNoun(d.index)}, but it is from ${termNoun(d.entryTerm)}, and ${n} leads ${termNoun(d.term)}.`,
      does("not let", "did not let", `${n.text} commit entry ${d.index}`),
    ),
  commitUnchanged: (d) =>
    failed("commit", say`Too few voters have acknowledged ${entryNoun(d.previous + 1)} so far.`),
  followerProbed: (d, n) =>
    passed(
      "probe",
      say`matchIndex for ${member(d.from)} is ${d.match}, and ${n}'s log ends at ${d.lastIndex}.`,
      does("make", "made", `${n.text} resume replication`),
    ),
  transferCaughtUp: (d, n) =>
    passed("match", say`${member(d.transferee)} has ${n}'s whole log, so it can take over.`),
  followerUpToDate: (d) =>
    passed(
      "probe",
      say`${member(d.from)} has every entry up to ${d.lastIndex}.`,
      does("need", "needed", "no action"),
    ),
};

function rejection(d: Of<"voteRejected">, n: Noun): [RuleId, RichText] {
  switch (d.reason) {
    case "staleTerm":
      return ["term", say`${terms(d, n)}.`];
    case "alreadyVoted":
      return [
        "vote",
        say`${n} has already voted for ${d.vote === d.node ? "itself" : member(d.vote)} in ${termNoun(d.term)}.`,
      ];
    case "leaderStillHeard":
      return ["vote", say`${n} already knows the leader of ${termNoun(d.term)}.`];
    case "lowerPriority":
      return ["upToDate", say`${n} has a higher election priority.`];
    case "logNotUpToDate":
      return ["upToDate", logs(d, n, "but")];
  }
}

/** Returns null for a step that no rule of a message covers. */
export function rulingOf(decision: RaftDecision): Ruling | null {
  const describe = RULINGS[decision.kind] as Describe<Kind> | null | undefined;
  return describe?.(decision, member(decision.node)) ?? null;
}

/** Raft also reports a snapshot as ignored when it has used it to move the commit index. */
export const distinct = (decisions: readonly RaftDecision[]): readonly RaftDecision[] =>
  decisions.filter(
    ({ kind }, at) =>
      kind !== "snapshotIgnored" || decisions[at - 1]?.kind !== "commitFastForwarded",
  );

/** The reason for an event. It is empty for real brokers, whose decisions the page does not see. */
export const reasonFor = ({ decision }: RaftContext): RichText =>
  (decision && rulingOf(decision)?.sentence) ?? [];

type VoteEvent = Extract<BrokerEvent, { kind: "voteGranted" | "voteRefused" }>;

/** A node that ignores a request sends no response. */
export function voteVerb({ kind, decision }: VoteEvent): "grant" | "reject" | "ignore" {
  if (kind === "voteGranted") return "grant";
  return decision === undefined || decision.kind === "voteRejected" ? "reject" : "ignore";
}

export function voteText(node: number, event: VoteEvent): RichText {
  const [n, candidate, verb] = [nodeNoun(node), nodeNoun(event.candidate), voteVerb(event)];
  if (verb !== "grant")
    return say`${n} ${verb === "reject" ? "rejected" : "ignored"} ${candidate}'s ${event.preVote ? "pre-vote" : "vote"} request.`;
  return event.preVote
    ? say`${n} would vote for ${candidate}.`
    : say`${n} voted for ${candidate} in ${termNoun(event.term)}.`;
}
