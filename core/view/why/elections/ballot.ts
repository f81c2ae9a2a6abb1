import { groupBy } from "../../../base/maps.ts";
import { nodeOfMember } from "../../../broker/consensus/memberId.ts";
import type { Message } from "../../../raft/message.ts";
import type { RaftDecision } from "../../../raft/trace.ts";
import type { CausedEvent, Delivery } from "../../../sim/index.ts";
import { reasonFor, voteText } from "../../decisions/decisions.ts";
import { type Camp, isSplitVote } from "../../narration/majority.ts";
import {
  duration,
  joined,
  nodeName,
  nodeNoun,
  type Noun,
  plainText,
  type RichText,
  say,
  termNoun,
} from "../../narration/richText.ts";
import { blamedAll, type Finding, type Reasons, shown, tell } from "../answer.ts";
import { arrow, type Marks, step } from "../diagram.ts";
import type { Fault } from "../faults.ts";
import {
  decisionOn,
  type EventOf,
  isKind,
  type Past,
  raftMessage,
  type RoleChange,
} from "../past.ts";
import type { Voters } from "./voters.ts";

/** One round of votes or pre-votes, as of its end or, while it lasts, as of now. */
export interface Ballot {
  /** The change to candidate or pre-candidate that started the round. */
  readonly start: RoleChange;
  readonly end: CausedEvent | null;
  readonly isPreVote: boolean;
  readonly isWon: boolean;
  /** The other voters. */
  readonly votes: readonly Vote[];
  readonly voters: Voters;
}

type Verdict = Extract<RaftDecision, { readonly kind: (typeof VERDICTS)[number] }>;

const VERDICTS = ["voteCast", "voteRejected", "voteIgnored", "lowerTermIgnored"] as const;

/** A request's way to one voter and back. */
interface Vote {
  readonly voter: number;
  readonly state: "counted" | "denied" | "unreached" | "lost" | "granted" | "pending";
  readonly request: Delivery | null;
  readonly verdict: Verdict | undefined;
  readonly response: Delivery | null;
  readonly blame: Fault | null;
}

export const isCampaign = ({ event }: RoleChange): boolean =>
  event.to === "candidate" || event.to === "preCandidate";

/** The start of the round in which a node asked for votes in a term. A pre-vote is about the next term. */
export function roundOf(past: Past, node: number, term: number, isPre: boolean): RoleChange | null {
  const [role, own] = isPre ? ["preCandidate", term - 1] : ["candidate", term];
  return past.lastOn(node, "roleChanged", ({ event }) => event.to === role && event.term === own);
}

export function ballotOf(now: Past, start: RoleChange): Ballot {
  const end = now.endOf(start);
  const past = end === null ? now : now.before(end);
  const voters = past.voters(start.node);
  const cause = isKind(end, "roleChanged") ? end.event.cause : null;
  return {
    start,
    end,
    isPreVote: start.event.to === "preCandidate",
    isWon: cause === "preVoteWon" || cause === "electionWon",
    votes: voters.all
      .filter((voter) => voter !== start.node)
      .map((voter) => voteOf(past, start, voter)),
    voters,
  };
}

function voteOf(past: Past, { node, event, turn }: RoleChange, voter: number): Vote {
  const [type, term] =
    event.to === "candidate"
      ? (["MsgVote", event.term] as const)
      : (["MsgPreVote", event.term + 1] as const);
  const responseIn = (one: Delivery | null): Message | null =>
    raftMessage(one, past.group, `${type}Resp`);
  // A late response to an earlier pre-vote counts too.
  const tallied =
    past
      .handled(voter, node, (one) => responseIn(one) !== null)
      .find((one) => one.handledIn.id > turn.id && decisionOn(one, "votesCounted")) ?? null;
  const sent = past.between(
    nodeName(node),
    nodeName(voter),
    (one) => one.sentIn.id >= turn.id && raftMessage(one, past.group, type)?.term === term,
  );
  const request =
    past.promptOf(responseIn(tallied)) ??
    past.deliveryOf(raftMessage(sent[0] ?? null, past.group, type) ?? undefined);
  const handled = request !== null && past.isHandled(request) ? request : null;
  const verdict = decisionOn(handled, ...VERDICTS);
  const response = tallied ?? past.deliveryOf(decisionOn(handled, "messageQueued")?.message);
  const vote = (state: Vote["state"], fault: Fault | null = null): Vote => ({
    voter,
    state,
    request,
    verdict,
    response,
    blame: fault && { ...fault, blocked: response ?? request },
  });

  if (responseIn(tallied)?.reject === false) return vote("counted");
  // A rejection takes effect only with the voter's next Ready.
  if (verdict !== undefined && past.last("voteRefused", (one) => one.event.decision === verdict))
    return vote("denied");
  const last = response ?? request;
  const delay = past.blameFor(response) ?? past.blameFor(request);
  if (last !== null && past.isLost(last))
    return vote(last === request ? "unreached" : "lost", delay);
  if (response !== null) return vote(verdict?.kind === "voteCast" ? "granted" : "pending", delay);
  const obstacle =
    (handled && past.crashSince(voter, handled.handledIn)) ?? past.obstacle(node, voter);
  if (obstacle !== null) return vote(handled ? "lost" : "unreached", obstacle);
  const writer = request === null ? node : handled === null ? 0 : voter;
  return vote("pending", past.faultOn(writer, "held", "fullDisk", "slowDisk") ?? delay);
}

/** The voters whose votes are in one of these states. */
export const votersIn = ({ votes }: Ballot, ...states: readonly Vote["state"][]): number[] =>
  votes.filter(({ state }) => states.includes(state)).map(({ voter }) => voter);

/** Whether the responses that may still come would make a majority. */
export const isOpen = (ballot: Ballot): boolean =>
  ballot.end === null &&
  ballot.voters.isMajority([
    ballot.start.node,
    ...votersIn(ballot, "counted", "granted", "pending"),
  ]);

/** The requests, decisions and responses of the voters in one state. */
export function voteMarks(past: Past, { votes }: Ballot, state: Vote["state"]): Marks {
  const kind = state === "denied" ? "voteRefused" : "voteGranted";
  return votes
    .filter((one) => one.state === state)
    .map(({ request, response, verdict }) => {
      const cast = past.last(kind, ({ event }) => event.decision === verdict);
      return [cast && voteStep(cast, true), arrow(request), arrow(response)];
    });
}

export function voteStep(cast: EventOf<"voteGranted" | "voteRefused">, isMinor = false): Marks {
  const tone = cast.event.kind === "voteGranted" ? "plain" : "warn";
  return step(cast, voteText(cast.node, cast.event), reasonFor(cast.event), { tone, isMinor });
}

/** Why a round has no majority: what it waits for while it can still be won, then rejections, then other losses. */
export function shortfall(past: Past, ballot: Ballot): Reasons {
  const { start, end, isPreVote, votes, voters } = ballot;
  const [n, word] = [nodeNoun(start.node), isPreVote ? "pre-vote" : "vote"];
  const counted = [start.node, ...votersIn(ballot, "counted")];
  if (voters.isMajority(counted)) return [tell`${n}'s own vote counts only once it is on its disk`];
  const clause = ({ state, verdict }: Vote, nodes: RichText): Finding => {
    if (state === "denied") return tell`${nodes} ${denial(verdict!, n)}`;
    if (state === "unreached") return tell`${n}'s request could not reach ${nodes}`;
    if (state === "lost") return tell`The response from ${nodes} was lost`;
    if (end !== null) return tell`No response from ${nodes} arrived in time`;
    return state === "granted"
      ? tell`${nodes} granted the ${word}, but it counts only once the response reaches ${n}`
      : tell`${n} is still waiting for ${nodes} to respond`;
  };
  const isAwaited = ({ state }: Vote): boolean =>
    end === null && (state === "granted" || state === "pending");
  const needed = votes.filter(({ voter }) => voters.lacking(counted).includes(voter));
  const relevant = needed.filter((one) => isOpen(ballot) || !isAwaited(one));
  const states =
    votersIn(ballot, "granted").length > 0 ? ["denied", "granted"] : ["denied", "pending"];
  const rank = ({ state }: Vote): number => (end === null ? states : ["denied"]).indexOf(state);
  const causes = [...groupBy(relevant, (one) => plainText(clause(one, []).text)).values()]
    .sort((a, b) => rank(b[0]) - rank(a[0]) || b.length - a.length)
    .map((group) =>
      blamedAll(
        group.map(({ voter }) => voter),
        (node) => group.find(({ voter }) => voter === node)?.blame,
        (nodes) => clause(group[0], nodes),
      ),
    );
  const tally = tell`Counting its own, ${n} ${end === null ? "has" : "got"} ${word}s from ${voters.shareOf(counted)}`;
  const [most = tally, next = tally] = voters.isJoint ? [tally, ...causes] : causes;
  const [first, second] = splitVote(past, ballot) ?? [most, slowRoundTrip(ballot) ?? next];
  return [shown(first, causes, voteMarks(past, ballot, "denied")), second];
}

/** Reads the same for one voter and for several. */
function denial(verdict: Verdict, n: Noun): RichText {
  if (verdict.kind === "voteIgnored")
    return say`ignored ${n}, because with CheckQuorum, a node that knows of an active leader ignores candidates`;
  if (verdict.kind !== "voteRejected" || verdict.reason === "staleTerm")
    return say`had already moved on to ${termNoun(verdict.term)}`;
  if (verdict.reason === "leaderStillHeard") return say`already knew the leader of that term`;
  if (verdict.reason !== "alreadyVoted")
    return say`rejected ${n}, because ${n}'s log ${verdict.candidateTerm < verdict.lastTerm ? "ended in an earlier term" : "was shorter"}`;
  return verdict.vote === verdict.node
    ? say`rejected ${n} while campaigning for the same term`
    : say`rejected ${n} after voting for ${nodeNoun(nodeOfMember(verdict.vote))}`;
}

/** The starts of all campaigns for a term. */
export const candidatesOf = (past: Past, term: number): readonly RoleChange[] =>
  past.all("roleChanged", ({ event }) => event.to === "candidate" && event.term === term);

/** Null unless the candidates of this round's term have kept each other from a majority. */
export function splitVote(
  past: Past,
  { start, end, isPreVote, votes, voters }: Ballot,
): Reasons | null {
  const { term } = start.event;
  if (isPreVote || !votes.some((vote) => isRejectedAs(vote, "alreadyVoted"))) return null;
  const rivals = candidatesOf(past, term);
  const camps = rivals.map((one) => campOf(past, ballotOf(past, one)));
  if (!isSplitVote(camps)) return null;
  const shares = rivals.map(
    ({ node }, at) => say`${camps[at]!.votes.length} for ${nodeNoun(node)}`,
  );
  return [
    tell`The vote in ${termNoun(term)} ${end === null ? "is" : "was"} split: ${joined(shares)}`,
    tell`A node votes only once per term, and no candidate got a majority of the ${voters.all.length} voters`,
  ];
}

function campOf(past: Past, { start, end, votes, voters }: Ballot): Camp {
  const cast = past.all(
    "voteGranted",
    ({ event }) =>
      !event.preVote && event.term === start.event.term && event.candidate === start.node,
  );
  const isUndecided = (vote: Vote): boolean =>
    isRejectedAs(vote, "logNotUpToDate") || (end === null && vote.state === "pending");
  return {
    configuration: voters.configuration,
    votes: [...new Set([start.node, ...cast.map(({ node }) => node)])],
    undecided: votes.filter(isUndecided).map(({ voter }) => voter),
  };
}

const isRejectedAs = ({ verdict }: Vote, reason: "alreadyVoted" | "logNotUpToDate"): boolean =>
  verdict?.kind === "voteRejected" && verdict.reason === reason;

/** Null unless the round ended before a request and its response could cross a slow link. */
export function slowRoundTrip({ start, end, votes }: Ballot): Finding | null {
  const { request, response } = votes.find(({ blame }) => blame?.kind === "slowLink") ?? {};
  if (end === null || !request) return null;
  const trip = duration((response ?? request).flight.arrivesAtUs - request.flight.sentAtUs);
  return tell`${response ? "A round trip" : "The first half of a round trip alone"} took ${trip}, and a campaign lasted only ${duration(end.atUs - start.atUs)}`;
}
