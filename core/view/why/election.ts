import type { VoteRefusal } from "../../broker/event.ts";
import type { Delivery } from "../../sim/index.ts";
import { flightView, messageNoun } from "../cluster/flightView.ts";
import { reasonFor, rulingsOn, voteVerb } from "../decisions/decisions.ts";
import {
  nodeList,
  nodeName,
  nodeNoun,
  type RichText,
  say,
  seconds,
  termNoun,
} from "../narration/richText.ts";
import {
  type Answer,
  forgotten,
  FORGOTTEN,
  Ladder,
  paragraph,
  plainAnswer,
  UNRECORDED,
  untraced,
} from "./answer.ts";
import { ballotOf, candidatesOf, drawVote, drawVotes, votersIn } from "./ballot.ts";
import { campaignCause, drawStanding, drawStart } from "./campaign.ts";
import type { Blame, Fault } from "./faults.ts";
import type { EventOf, Past, RoleChange } from "./past.ts";
import { drawSilence, findSilence, responses, skewedClock, stalledWrite } from "./silence.ts";

/** Explains why a node won an election. */
export function explainElection(now: Past, elected: RoleChange): Answer {
  const { node } = elected;
  const [name, n, term] = [nodeName(node), nodeNoun(node), termNoun(elected.event.term)];
  const isCurrent = now.endOf(elected) === null;
  const title = isCurrent ? `Why is ${name} the Raft leader?` : `Why did ${name} win ${term.text}?`;
  const past = now.before(elected);
  const start = past.role(node);
  if (start === null || !past.keeps("control", start.atUs)) return forgotten(title);
  const ladder = new Ladder(now);
  const cause = campaignCause(ladder, past, start);
  const ballot = ballotOf(now, start);
  const voters = votersIn(ballot, "counted");
  const share = `${voters.length + 1} of ${ballot.votes.length + 1}`;
  drawVotes(ladder, past, ballot, "counted");
  ladder.event(
    elected,
    say`${n} won the election for ${term}.`,
    say`With its own vote, it had ${share}.`,
    { kind: "elected", tone: "ok" },
  );
  const votes =
    voters.length === 0
      ? say`Its own vote is a majority, so it won ${term}.`
      : say`${nodeList(voters)} voted for it in ${term}, which with its own vote made a majority (${share}).`;
  const newest = now.leadership()?.elected ?? elected;
  const stale =
    isCurrent &&
    newest !== elected &&
    ladder.blamed(
      say`${n} does not know yet that ${nodeNoun(newest.node)} has won ${termNoun(newest.event.term)}`,
      now.obstacle(newest.node, node),
    );
  return ladder.finish(
    "leader",
    title,
    paragraph(cause, votes, drawOutdatedRival(ladder, past, start), stale),
  );
}

/** Names a node that campaigned just before the winner, and failed the election restriction. */
function drawOutdatedRival(
  ladder: Ladder,
  past: Past,
  { id, node, atUs }: RoleChange,
): RichText | null {
  const sinceUs = Math.max(past.leadership()?.elected.atUs ?? 0, atUs - 2 * past.electionTimeoutUs);
  const rejection = past.last(
    "voteRefused",
    (one) =>
      one.node === node &&
      one.id < id &&
      one.atUs > sinceUs &&
      one.event.reason === "logNotUpToDate",
  );
  if (rejection === null) return null;
  drawVote(ladder, rejection);
  ladder.message(past.handledWith(node, (one) => one === rejection.event.decision));
  return say`${nodeNoun(rejection.event.candidate)} had asked first, but ${nodeNoun(node)} rejected it for its outdated log: ${reasonFor(rejection.event)}`;
}

/** Explains why a term has no leader, or else its leader's election. Null if no node campaigned in it. */
export function explainTermElection(now: Past, term: number): Answer | null {
  const [winner, start] = [now.winner(term), candidatesOf(now, term)[0]];
  const end = winner && now.endOf(winner);
  if (winner !== null && end === null) return explainElection(now, winner);
  if (start === undefined) return null;
  const ladder = new Ladder(now);
  ladder.election(winner, say`A term has at most one leader.`);
  const answer =
    winner && end
      ? say`${nodeNoun(winner.node)} led it until ${ladder.leadershipEnd(winner, end)}.`
      : drawStanding(ladder, now, start);
  return ladder.finish("noLeader", `Why does term ${term} have no leader?`, answer);
}

/** Explains a node's response to a request for a vote or a pre-vote. */
export function explainVote(now: Past, cast: EventOf<"voteGranted" | "voteRefused">): Answer {
  const { node, event } = cast;
  const { candidate, term, preVote, decision } = event;
  const [n, past] = [nodeNoun(node), now.before(cast)];
  const noun = `${nodeName(candidate)}'s ${preVote ? "pre-vote" : "vote"} request`;
  const title = `Why did ${nodeName(node)} ${voteVerb(event)} ${noun}?`;
  const request = past.handledWith(node, (one) => one === decision);
  if (request === null) return untraced(now, title);
  const ladder = new Ladder(now);
  const start = past.last(
    "roleChanged",
    (one) =>
      one.node === candidate &&
      one.turn.id <= request.sentIn.id &&
      one.event.to === (preVote ? "preCandidate" : "candidate") &&
      one.event.term === term - Number(preVote),
  );
  if (start !== null) drawStart(ladder, start);
  ladder.message(request);
  drawVote(ladder, cast);
  const reason = event.kind === "voteRefused" ? event.reason : null;
  const isLease = decision?.kind === "voteIgnored";
  const rule = isLease
    ? say`With CheckQuorum, a node ignores candidates while it leads, and for an election timeout after it hears from a leader.`
    : say`${VOTE_RULES[reason ?? "granted"]}`;
  const leader = past.lastOn(node, "leaderLearned")?.event.leader ?? 0;
  const facts = !isLease
    ? rulingsOn(request)
    : past.role(node)?.event.to === "leader"
      ? say`${n} was the leader.`
      : say`${n} was following ${nodeNoun(leader)}.`;
  const earlier = reason === "alreadyVoted" && drawEarlierVote(ladder, past, node, term);
  return ladder.finish(
    reason === null ? "voted" : "voteRejected",
    title,
    paragraph(
      rule,
      say`The request arrived at ${seconds(request.handledIn.atUs)}:`,
      facts,
      earlier,
    ),
  );
}

const VOTE_RULES: Readonly<Record<VoteRefusal | "granted", string>> = {
  granted:
    "A node supports a candidate whose log is at least as up-to-date as its own, unless it has voted for another in that term.",
  alreadyVoted: "A node votes for at most one candidate per term.",
  logNotUpToDate:
    "A leader must have every committed entry, so a node rejects a candidate whose log is less up-to-date than its own.",
  leaderStillHeard: "A term has at most one leader.",
  staleTerm: "A node never votes in a term that is earlier than its own.",
};

function drawEarlierVote(ladder: Ladder, past: Past, node: number, term: number): RichText | null {
  const own = candidatesOf(past, term).find((one) => one.node === node);
  const granted = past.last(
    "voteGranted",
    (one) => one.node === node && !one.event.preVote && one.event.term === term,
  );
  if (granted !== null) drawVote(ladder, granted);
  else if (own !== undefined) drawStart(ladder, own);
  const [cast, start] = [granted ?? own, past.start(node)];
  if (cast === undefined) return null;
  const when = say`It cast that vote at ${seconds(cast.atUs)}`;
  if (start === null || start.id < cast.id) return say`${when}.`;
  ladder.event(
    start,
    say`${nodeNoun(node)} restarted.`,
    say`It read its term and vote from its disk.`,
  );
  return say`${when}, and read it back from its disk when it restarted.`;
}

/** Explains why a Raft leader became a follower. */
export function explainStepDown(now: Past, change: RoleChange): Answer {
  const { node, event, turn } = change;
  const n = nodeNoun(node);
  const title = `Why did ${nodeName(node)} step down?`;
  const past = now.before(change);
  if (!past.keeps("control", past.atUs - past.electionTimeoutUs)) return forgotten(title);
  const ladder = new Ladder(now);
  const what = say`${n} stepped down.`;
  if (event.cause === "quorumLost") {
    const rule = say`A leader steps down if it does not hear from a majority within an election timeout.`;
    ladder.event(change, what, say`It had not heard from a majority for an election timeout.`, {
      kind: "timeout",
      tone: "warn",
    });
    return ladder.finish("steppedDown", title, paragraph(rule, silentVoters(ladder, past, node)));
  }
  if (event.cause !== "higherTerm" || turn.message === null)
    return plainAnswer("steppedDown", title, UNRECORDED);
  ladder.event(change, what, reasonFor(event), { tone: "warn" });
  const rule = say`A leader that sees a higher term becomes a follower.`;
  return ladder.finish(
    "steppedDown",
    title,
    paragraph(drawNewTerm(ladder, past, turn.message, event.term), rule),
  );
}

/** Follows a term back through the messages that spread it, to the candidate that started it. */
export function drawNewTerm(
  ladder: Ladder,
  past: Past,
  message: Delivery,
  number: number,
): RichText {
  const { from, to, sentAtUs } = message.flight;
  const term = termNoun(number);
  let origin = from.id;
  const carriers = [message];
  for (const carrier of carriers) {
    const { flight, sentIn } = carrier;
    ladder.message(carrier, `${carrierNoun(carrier)}, ${term.text}`);
    origin = flight.from.id;
    const raised = past.last(
      "termRaised",
      (one) => one.node === flight.from.id && one.event.to === number && one.turn.id <= sentIn.id,
    );
    if (raised?.event.decision?.kind === "higherTermReceived" && raised.turn.message !== null)
      carriers.push(raised.turn.message);
  }
  const start = candidatesOf(past, number).find(({ node }) => node === origin);
  const winner = past.at(sentAtUs).winner(number);
  const hasWon = winner?.node === from.id;
  if (hasWon) ladder.election(winner, say`${nodeNoun(to.id)} did not know of it.`);
  return paragraph(
    start === undefined ? FORGOTTEN : campaignCause(ladder, past, start),
    hasWon && say`${nodeNoun(from.id)} won ${term}.`,
    say`${nodeNoun(from.id)}'s ${carrierNoun(message)} carried ${term} to ${nodeNoun(to.id)} at ${seconds(past.atUs)}.`,
  );
}

/** A response with a higher term acknowledges nothing. */
const carrierNoun = ({ flight }: Delivery): string =>
  flightView(flight).answer ? "response" : messageNoun(flight);

/** Draws and describes why a leader did not hear from its followers. */
function silentVoters(ladder: Ladder, past: Past, leader: number): RichText {
  const skew = past.faultOn(leader, "fastClock")?.event.event;
  const percent =
    skew?.kind === "actionTaken" && "percent" in skew.action ? skew.action.percent : 100;
  const sinceUs = past.atUs - (past.electionTimeoutUs * 100) / percent;
  const blames = new Map<number, Blame | Fault | null>();
  for (const voter of past.voters(leader).filter((one) => one !== leader)) {
    const expected = responses(past.group, voter, leader);
    const silence = findSilence(past, expected, past.role(leader)?.atUs ?? 0);
    if (silence.heard !== null && silence.fromUs > sinceUs) continue;
    // A follower only responds, so it is not to blame if the leader sent nothing.
    const wasAsked = past
      .between(nodeName(leader), nodeName(voter), ({ flight }) => flight.sentAtUs > sinceUs)
      .some(expected.prompts!);
    const held = wasAsked ? null : past.faults.onNode(leader, ["held"], sinceUs, past.atUs);
    drawSilence(ladder, past, expected, { ...silence, blame: null }, []);
    blames.set(
      voter,
      held ??
        silence.blame ??
        skewedClock(past, leader, leader) ??
        stalledWrite(past, wasAsked ? voter : leader, silence.fromUs),
    );
  }
  return ladder.blamedEach(
    [...blames.keys()],
    (voter) => blames.get(voter) ?? null,
    (voters) => say`No response arrived in time from ${voters}`,
  );
}
