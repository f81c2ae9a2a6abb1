import { groupBy } from "../../base/groupBy.ts";
import { nodeOfMember } from "../../broker/consensus/memberId.ts";
import type { Message } from "../../raft/message.ts";
import type { RaftDecision } from "../../raft/trace.ts";
import type { CausedEvent, Delivery } from "../../sim/index.ts";
import { majorityOf } from "../../metadata/majority.ts";
import { reasonFor, voteText } from "../decisions/decisions.ts";
import {
  joined,
  nodeList,
  nodeName,
  nodeNoun,
  type Noun,
  plainText,
  type RichText,
  say,
  termNoun,
} from "../narration/richText.ts";
import { duration, type Ladder, paragraph } from "./answer.ts";
import type { Blame, Fault } from "./faults.ts";
import {
  decisionOn,
  type EventOf,
  isKind,
  type Past,
  raftMessage,
  type RoleChange,
} from "./past.ts";

/** One round of votes or pre-votes, as of its end or, while it lasts, as of now. */
export interface Ballot {
  /** The change to candidate or pre-candidate that started the round. */
  readonly start: RoleChange;
  readonly end: CausedEvent | null;
  readonly isPreVote: boolean;
  readonly isWon: boolean;
  /** The other voters. */
  readonly votes: readonly Vote[];
  readonly needed: number;
}

type Verdict = Extract<RaftDecision, { readonly kind: (typeof VERDICTS)[number] }>;

const VERDICTS = ["voteCast", "voteRejected", "voteIgnored", "lowerTermIgnored"] as const;

/** A request's way to one voter and back. */
interface Vote {
  readonly voter: number;
  readonly state: "counted" | "denied" | "requestLost" | "responseLost" | "blocked" | "pending";
  readonly request: Delivery | null;
  readonly verdict: Verdict | undefined;
  readonly response: Delivery | null;
  readonly blame: Blame | null;
}

export const isCampaign = ({ event }: RoleChange): boolean =>
  event.to === "candidate" || event.to === "preCandidate";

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
    votes: voters
      .filter((voter) => voter !== start.node)
      .map((voter) => voteOf(past, start, voter)),
    needed: majorityOf(voters.length),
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
    blame: fault && { fault, message: response ?? request },
  });

  if (responseIn(tallied)?.reject === false) return vote("counted");
  // A rejection takes effect only with the voter's next Ready.
  if (verdict !== undefined && past.last("voteRefused", (one) => one.event.decision === verdict))
    return vote("denied");
  const last = response ?? request;
  const delay = (past.blameFor(response) ?? past.blameFor(request))?.fault;
  if (last !== null && past.isLost(last))
    return vote(last === request ? "requestLost" : "responseLost", delay);
  if (response !== null) return vote("pending", delay);
  const obstacle =
    (handled && past.faults.onNode(voter, ["down"], handled.handledIn.atUs, past.atUs)) ??
    past.obstacle(node, voter);
  if (obstacle !== null) return vote("blocked", obstacle);
  const writer = request === null ? node : handled === null ? 0 : voter;
  return vote("pending", past.faultOn(writer, "held", "fullDisk", "slowDisk") ?? delay);
}

/** The voters whose votes are in one of these states. */
export const votersIn = ({ votes }: Ballot, ...states: readonly Vote["state"][]): number[] =>
  votes.filter(({ state }) => states.includes(state)).map(({ voter }) => voter);

/** Whether the responses that may still come would make a majority. */
export const isOpen = (ballot: Ballot): boolean =>
  ballot.end === null && votersIn(ballot, "counted", "pending").length + 1 >= ballot.needed;

/** Draws the requests, decisions and responses of the voters in one state. */
export function drawVotes(
  ladder: Ladder,
  past: Past,
  ballot: Ballot,
  state: "counted" | "denied",
): void {
  for (const { request, response, verdict } of ballot.votes.filter((one) => one.state === state)) {
    const cast = past.last(
      state === "counted" ? "voteGranted" : "voteRefused",
      ({ event }) => event.decision === verdict,
    );
    if (cast !== null) drawVote(ladder, cast, true);
    ladder.message(request);
    ladder.message(response);
  }
}

export function drawVote(
  ladder: Ladder,
  cast: EventOf<"voteGranted" | "voteRefused">,
  isMinor = false,
): void {
  const tone = cast.event.kind === "voteGranted" ? "plain" : "warn";
  ladder.event(cast, voteText(cast.node, cast.event), reasonFor(cast.event), { tone, isMinor });
}

/** Draws and describes the votes that a round without a majority has, and why the others are missing. */
export function drawShortfall(ladder: Ladder, past: Past, ballot: Ballot): RichText {
  const { start, end, isPreVote, votes, needed } = ballot;
  const n = nodeNoun(start.node);
  drawVotes(ladder, past, ballot, "denied");
  const counted = votersIn(ballot, "counted");
  const tally = say`${counted.length + 1} of the ${needed} ${isPreVote ? "pre-votes" : "votes"} that it`;
  const has = end === null ? say`${n} has ${tally} needs` : say`${n} got ${tally} needed`;
  const missing = (state: Vote["state"], clause: (voters: RichText) => RichText): RichText =>
    ladder.blamedEach(
      votersIn(ballot, state),
      (node) => votes.find(({ voter }) => voter === node)?.blame ?? null,
      clause,
    );
  const denials = groupBy(
    votes.filter(({ state }) => state === "denied"),
    ({ verdict }) => plainText(denial(verdict!, n)),
  );
  const split = splitVote(past, ballot);
  return paragraph(
    split ?? say`${has}${isPreVote ? "" : say` for ${termNoun(start.event.term)}`}.`,
    ...Array.from(denials.values())
      .filter(([{ verdict }]) => split === null || !isVoteTaken(verdict))
      .map(
        (group) =>
          say`${nodeList(group.map(({ voter }) => voter))} ${denial(group[0].verdict!, n)}.`,
      ),
    missing("requestLost", (voters) => say`${n}'s request did not reach ${voters}`),
    missing("responseLost", (voters) => say`The response from ${voters} was lost`),
    missing(
      "blocked",
      (voters) => say`No response ${end === null ? "can" : "could"} come from ${voters}`,
    ),
    missing("pending", (voters) =>
      end === null
        ? say`${n} is still waiting for ${voters}`
        : say`No response from ${voters} arrived in time`,
    ),
    slowRoundTrip(ballot),
  );
}

const isVoteTaken = (verdict: Verdict | undefined): boolean =>
  verdict?.kind === "voteRejected" && verdict.reason === "alreadyVoted";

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
    : say`had already voted for ${nodeNoun(nodeOfMember(verdict.vote))}`;
}

/** The starts of all campaigns for a term. */
export const candidatesOf = (past: Past, term: number): readonly RoleChange[] =>
  past.all("roleChanged", ({ event }) => event.to === "candidate" && event.term === term);

/** Null unless the candidates of this round's term have kept each other from a majority. */
function splitVote(past: Past, { start, end, isPreVote, votes, needed }: Ballot): RichText | null {
  const { term } = start.event;
  if (isPreVote || !votes.some(({ verdict }) => isVoteTaken(verdict))) return null;
  const rivals = candidatesOf(past, term);
  const sizes = rivals.map(({ node }) => 1 + new Set(supportersOf(past, node, term)).size);
  if (sizes.some((size) => size >= needed) || rivals.some((one) => isOpen(ballotOf(past, one))))
    return null;
  const shares = rivals.map(({ node }, at) => say`${sizes[at]!} for ${nodeNoun(node)}`);
  return say`The vote in ${termNoun(term)} ${end === null ? "is" : "was"} split: ${joined(shares)}. A node votes only once per term, and a majority is ${needed}.`;
}

const supportersOf = (past: Past, candidate: number, term: number): number[] =>
  past
    .all(
      "voteGranted",
      ({ event }) => !event.preVote && event.candidate === candidate && event.term === term,
    )
    .map(({ node }) => node);

/** Null unless the round ended before a request and its response could cross a slow link. */
function slowRoundTrip({ start, end, votes }: Ballot): RichText | null {
  const { request, response } = votes.find(({ blame }) => blame?.fault.kind === "slowLink") ?? {};
  if (end === null || !request) return null;
  const trip = duration((response ?? request).flight.arrivesAtUs - request.flight.sentAtUs);
  return say`${response ? "A round trip" : "The first half of a round trip alone"} took ${trip}, and the campaign lasted only ${duration(end.atUs - start.atUs)}.`;
}
