import { startsCampaign } from "../cluster/eventContext.ts";
import {
  capitalize,
  count,
  nodeName,
  nodeNoun,
  type RichText,
  say,
  seconds,
  termNoun,
} from "../narration/richText.ts";
import { type Answer, because, FORGOTTEN, Ladder, paragraph } from "./answer.ts";
import {
  type Ballot,
  ballotOf,
  candidatesOf,
  drawShortfall,
  drawVotes,
  isCampaign,
  isOpen,
} from "./ballot.ts";
import { decisionOn, isKind, type Past, raftMessage, type RoleChange } from "./past.ts";
import {
  blameSince,
  drawSilence,
  type Expectation,
  findSilence,
  skewedClock,
  stalledWrite,
} from "./silence.ts";

/** Explains why a node started a round of votes or pre-votes, and says how that round has gone. */
export function explainCampaign(now: Past, start: RoleChange): Answer {
  const { node, event } = start;
  const did =
    event.to === "candidate" ? `become a candidate in term ${event.term}` : "start a pre-vote";
  const ladder = new Ladder(now);
  const cause = campaignCause(ladder, now, start);
  const outcome = drawOutcome(ladder, now, ballotOf(now, start));
  return ladder.finish("candidate", `Why did ${nodeName(node)} ${did}?`, paragraph(cause, outcome));
}

/** Explains why a round has no majority, or ended without one. */
export function explainDefeat(now: Past, start: RoleChange): Answer {
  const { end, isPreVote, isWon } = ballotOf(now, start);
  if (isWon) return explainCampaign(now, start);
  const goal = isPreVote ? "its pre-vote" : `term ${start.event.term}`;
  const name = nodeName(start.node);
  const title =
    end === null ? `Why has ${name} not won ${goal}?` : `Why did ${name} not win ${goal}?`;
  const ladder = new Ladder(now);
  return ladder.finish("notElected", title, drawStanding(ladder, now, start));
}

/** Draws and describes a round without a majority and, while it is still open, the failure of the one before. */
export function drawStanding(ladder: Ladder, now: Past, start: RoleChange): RichText {
  const ballot = ballotOf(now, start);
  const failures = isOpen(ballot) && drawFailures(ladder, now, start);
  const earlier = campaignsOf(now, start).length - 1;
  const after =
    !failures && earlier > 0
      ? `, after ${count(earlier, "failed campaign", "failed campaigns")}`
      : "";
  const rivals = ballot.isPreVote ? [] : candidatesOf(now, start.event.term);
  for (const one of [start, ...rivals]) drawStart(ladder, one);
  drawVotes(ladder, now, ballot, "counted");
  return paragraph(
    failures,
    say`${startText(start)} at ${seconds(start.atUs)}${after}.`,
    !failures && drawOutcome(ladder, now, ballot),
  );
}

const startText = ({ node, event }: RoleChange): RichText =>
  event.to === "candidate"
    ? say`${nodeNoun(node)} became a candidate in ${termNoun(event.term)}`
    : say`${nodeNoun(node)} started a pre-vote`;

/** Adds the start of a round as one step. */
export function drawStart(ladder: Ladder, start: RoleChange): void {
  const { to, cause } = start.event;
  const why =
    cause === "preVoteWon"
      ? say`A majority had granted its pre-vote.`
      : to === "candidate"
        ? say`It voted for itself.`
        : say`A pre-vote changes no term.`;
  ladder.event(start, say`${startText(start)}.`, why, {
    kind: cause === "electionTimeout" ? "timeout" : "event",
  });
  if (cause !== "preVoteWon") return;
  ladder.message(start.turn.message?.sentIn.message);
  ladder.message(start.turn.message);
}

function drawOutcome(ladder: Ladder, now: Past, ballot: Ballot): RichText {
  const { start, end, isWon, isPreVote } = ballot;
  const n = nodeNoun(start.node);
  if (end === null) return drawShortfall(ladder, now, ballot);
  const at = seconds(end.atUs);
  if (isWon) return say`${n} won that ${isPreVote ? "pre-vote" : "election"} at ${at}.`;
  const shortfall = drawShortfall(ladder, now, ballot);
  if (!isKind(end, "roleChanged"))
    return paragraph(shortfall, ladder.blamed(say`The campaign ended`, now.faults.crashAt(end)));
  if (isCampaign(end)) return say`${shortfall} ${n} tried again at ${at}.`;
  const { cause, term } = end.event;
  const sender = nodeNoun(end.turn.message?.flight.from.id ?? 0);
  const news =
    cause === "leaderFound"
      ? say`heard from ${sender}, the leader of ${termNoun(term)}`
      : cause === "higherTerm"
        ? say`learned of ${termNoun(term)} from ${sender}`
        : say`could no longer get a majority`;
  ladder.event(end, say`${n} became a follower again.`, say`It ${news}.`);
  ladder.message(end.turn.message);
  return say`${shortfall} ${n} gave up at ${at}, when it ${news}.`;
}

/** The timeouts with which a node has campaigned since it was last a follower, up to this round. */
export function campaignsOf(past: Past, round: RoleChange): readonly RoleChange[] {
  const starts = past.all(
    "roleChanged",
    ({ id, node, event }) => node === round.node && id <= round.id && startsCampaign(event),
  );
  return starts.slice(
    Math.max(
      0,
      starts.findLastIndex(({ event }) => event.from === "follower"),
    ),
  );
}

/** Counts the campaigns that failed before this round, and explains the last of them. Null if there are none. */
function drawFailures(ladder: Ladder, now: Past, round: RoleChange): RichText | null {
  const starts = campaignsOf(now, round);
  const failed = starts.length > 1 ? now.before(starts.at(-1)!).role(round.node) : null;
  if (failed === null) return null;
  drawStart(ladder, failed);
  const shortfall = drawShortfall(ladder, now, ballotOf(now, failed));
  return paragraph(
    starts.length > 2 &&
      say`${starts.length - 1} campaigns by ${nodeNoun(round.node)} failed, the last one as follows.`,
    shortfall,
  );
}

/** Draws and describes a node's first campaign and, if that failed, how the node came to this round. */
export function campaignCause(ladder: Ladder, now: Past, round: RoleChange): RichText {
  const starts = campaignsOf(now, round);
  const [first, last = round] = [starts[0], starts.at(-1)];
  const isKept = first?.event.from === "follower" && now.keeps("control", first.atUs);
  const cause = isKept ? timeoutCause(ladder, now, first) : FORGOTTEN;
  const failures = drawFailures(ladder, now, round);
  const again = failures && timeoutCause(ladder, now, last);
  drawStart(ladder, round);
  return paragraph(cause, failures, again, last !== round && say`A majority granted its pre-vote.`);
}

function timeoutCause(ladder: Ladder, now: Past, start: RoleChange): RichText {
  const { node, event, turn } = start;
  const [n, at] = [nodeNoun(node), seconds(start.atUs)];
  const goal =
    event.to === "candidate" ? say`the election for ${termNoun(event.term)}` : say`a pre-vote`;
  if (event.cause === "askedToTakeOver" && turn.message !== null) {
    const { from, sentAtUs } = turn.message.flight;
    ladder.event(
      start,
      say`${n} started ${goal}.`,
      say`${nodeNoun(from.id)} handed over its leadership.`,
    );
    ladder.message(turn.message);
    return ladder.blamed(
      say`${nodeNoun(from.id)} asked ${n} to take over`,
      now.faults.onNode(from.id, ["fullDisk"], sentAtUs),
    );
  }
  if (event.cause === "askedToTimeOut") {
    const forced = now.last(
      "actionTaken",
      ({ id, event: { action } }) =>
        id < start.id &&
        action.kind === "timeOut" &&
        action.node === node &&
        (action.raftGroup === undefined) === (now.group === 0),
    );
    if (forced === null || forced.id < (now.before(start).role(node)?.id ?? 0))
      return say`${n} is the first replica of a new Raft group, so it did not wait for its election timer.`;
    const what = say`${capitalize(now.actorOf(forced))} timed out ${n}`;
    ladder.event(forced, say`${what}.`, say`It did not wait for its election timer.`, {
      kind: "fault",
      tone: "warn",
      lane: nodeName(node),
    });
    return say`${what} at ${seconds(forced.atUs)}, so it started ${goal}.`;
  }
  const isFirst = event.from === "follower";
  const expired = say`${n}'s election timer expired${isFirst ? "" : " again"}`;
  ladder.event(start, say`${expired}.`, say`It started ${goal}.`, { kind: "timeout" });
  const past = now.before(start);
  const skew = past.faultOn(node, "fastClock");
  const { leader } = past;
  const unheard =
    leader !== null &&
    leader.atUs > past.atUs - past.electionTimeoutUs / 2 &&
    past.obstacle(node, leader.node);
  return isFirst
    ? paragraph(
        say`${leaderSilence(ladder, past, start)}, so ${expired} at ${at}.`,
        unheard &&
          ladder.blamed(
            say`${n} could not exchange messages with the new leader, ${nodeNoun(leader.node)}`,
            unheard,
          ),
        skew && ladder.blamed(say`That timer ran fast`, skew),
      )
    : say`${expired} at ${at}, which started ${goal}.`;
}

/** Draws and describes why no leader had reset a follower's election timer. */
function leaderSilence(ladder: Ladder, past: Past, { node, event }: RoleChange): RichText {
  const n = nodeNoun(node);
  const followed = past.lastOn(node, "leaderLearned")?.event.term;
  // A leader that was elected moments ago has had no time to reset the timer.
  const settledUs = past.atUs - past.electionTimeoutUs / 2;
  const leadership = past.leadership(
    (one) => one.atUs <= settledUs || one.node === node || one.event.term === followed,
  );
  const start = past.start(node);
  const term = event.to === "candidate" ? event.term - 1 : event.term;
  const isVacant =
    term > (leadership?.elected.event.term ?? 0) &&
    past.winner(term) === null &&
    candidatesOf(past, term).length > 0;
  const vacancy = isVacant ? say`, and no node had won ${termNoun(term)}` : "";
  if (leadership === null && !past.keeps("control")) return say`${n} heard from no leader`;
  if (leadership === null || (leadership.end?.id ?? Infinity) < (start?.id ?? 0)) {
    if (start !== null)
      ladder.event(
        start,
        say`${n} started as a follower.`,
        say`It picked a random election timeout.`,
        { isMinor: true },
      );
    return say`${n} had heard from no leader since it started${vacancy}`;
  }
  const { elected, end } = leadership;
  const leader = elected.node;
  if (leader === node && end !== null)
    return say`${n} heard from no other leader after ${ladder.leadershipEnd(elected, end)}${vacancy}`;
  const expected: Expectation = {
    from: leader,
    to: node,
    noun: "heartbeat",
    matches: (one) =>
      raftMessage(one, past.group, "MsgHeartbeat", "MsgApp", "MsgSnap")?.term ===
      elected.event.term,
    stalls: ["paused", "held"],
  };
  const silence = findSilence(past, expected, Math.max(elected.atUs, start?.atUs ?? 0));
  if (decisionOn(silence.heard, "lowerTermIgnored", "staleLeaderRejected"))
    return say`${n} no longer followed ${nodeNoun(leader)}, the leader of the earlier ${termNoun(elected.event.term)}${vacancy}`;
  const { fromUs } = silence;
  const endUs = end?.atUs ?? past.atUs;
  // An end early in the silence explains it, unless a heartbeat was blocked before.
  const hasEndedEarly =
    endUs - fromUs < (isKind(end, "roleChanged") ? 1 : (past.atUs - fromUs) / 2);
  const found = blameSince(past.at(endUs), expected, fromUs);
  const blocked = hasEndedEarly && !found?.message ? null : found;
  const blame =
    blocked ??
    (end === null
      ? past.faultOn(node, "fastClock")
        ? null
        : (skewedClock(past, node, leader) ?? stalledWrite(past, leader, fromUs))
      : null);
  drawSilence(
    ladder,
    past,
    expected,
    { ...silence, blame },
    say`${nodeNoun(leader)} was the leader.`,
  );
  const missing = say`No heartbeat arrived from ${nodeNoun(leader)}`;
  if (blocked === null && end !== null)
    return say`${missing} after ${ladder.leadershipEnd(elected, end)}${vacancy}`;
  const later =
    end === null || isKind(end, "roleChanged")
      ? ""
      : say`, and then ${ladder.leadershipEnd(elected, end)}`;
  return say`${missing}${blocked === null ? " in time" : ""}${because(blame)}${later}${vacancy}`;
}
