import { capitalize } from "../../base/richText.ts";
import { maxElectionTicksOf } from "../../raft/config.ts";
import type { CausedEvent, Delivery } from "../../sim/index.ts";
import { startsCampaign } from "../cluster/eventContext.ts";
import { majorityOf } from "../cluster/summaryView.ts";
import { reasonFor } from "../decisions/decisions.ts";
import type { RichText } from "../model/text.ts";
import {
  atStart,
  joined,
  nodeList,
  nodeName,
  nodeNoun,
  say,
  seconds,
  termNoun,
} from "../narration/richText.ts";
import {
  because,
  duration,
  faultClause,
  FORGOTTEN,
  forgotten,
  Ladder,
  paragraph,
} from "./answer.ts";
import { plainAnswer, stopReason } from "./answer.ts";
import type { Answer } from "./answer.ts";
import type { Blame, Fault } from "./faults.ts";
import { isKind, isRaft, raftMessage } from "./past.ts";
import type { EventOf, Past, Leadership } from "./past.ts";
import { drawFault, drawSilence, findSilence } from "./silence.ts";
import type { Expectation } from "./silence.ts";

type RoleChange = EventOf<"roleChanged">;

/** Explains the leader of the highest term, or why no node leads. */
export function explainLeadership(past: Past): Answer {
  const leaders = past.nodes.flatMap((node) => {
    const leadership = past.leadership((one) => one.node === node);
    return leadership?.end === null ? leadership.elected : [];
  });
  const newest = leaders.sort((one, other) => other.event.term - one.event.term)[0];
  if (newest !== undefined) return explainElection(past, newest);
  if (isStandalone(past)) return explainNode(past, 1);
  const title = "Why is there no Raft leader?";
  if (!past.keeps("control") && past.leadership() === null) return forgotten(title);
  const ladder = new Ladder(past);
  return ladder.finish("noLeader", title, noLeader(ladder, past));
}

/** Explains the most notable part of a node's state. */
export function explainNode(past: Past, node: number): Answer {
  const [name, n] = [nodeName(node), nodeNoun(node)];
  const ladder = new Ladder(past);
  const fault = past.faults.onNode(node, ["down", "paused"], past.atUs);
  if (fault !== null) {
    const isDown = fault.kind === "down";
    const state = isDown
      ? say`It handles no messages until it is restarted.`
      : say`Its messages queue up until it is resumed.`;
    drawFault(ladder, { fault, message: null }, state);
    const cause = say`${n} is ${isDown ? "down" : "paused"}${because({ fault })}.`;
    const answer = paragraph(cause, stopReason(fault), state);
    return ladder.finish(
      isDown ? "down" : "paused",
      `Why is ${name} ${isDown ? "down" : "paused"}?`,
      answer,
    );
  }
  if (isStandalone(past)) {
    const answer = say`${n} runs alone, without Raft, so it needs no election.`;
    return plainAnswer("leader", `Why is ${name} in charge?`, answer);
  }
  const role = past.role(node);
  const started = past.last("processStarted", (one) => one.node === node);
  if (role === null && !past.keeps("control", started?.atUs))
    return forgotten(`Why is ${name} in this role?`);
  if (role?.event.to === "leader") return explainElection(past, role);
  if (role !== null && role.event.to !== "follower") {
    // A leader that has lost its majority soon campaigns in vain, but its step down is the news.
    const previous = past.before(campaignsOf(past, role)[0] ?? role).role(node);
    const hasFollowed = past.last(
      "leaderLearned",
      (one) => one.node === node && one.id > (previous?.id ?? 0),
    );
    if (previous?.event.from !== "leader" || hasFollowed !== null)
      return explainCampaign(past, role);
    const stepDown = explainStepDown(past, previous);
    const since = say`${n} started an election at ${seconds(role.atUs)}, and has not won it.`;
    return { ...stepDown, answer: paragraph(stepDown.answer, since) };
  }
  const sinceId = Math.max(role?.id ?? 0, started?.id ?? 0);
  const learned = past.last("leaderLearned", (one) => one.node === node && one.id > sinceId);
  const isSameTerm = learned === null || learned.event.term <= (role?.event.term ?? 0);
  if (role?.event.from === "leader" && isSameTerm) return explainStepDown(past, role);
  const title = `Why is ${name} a follower?`;
  if (learned === null) {
    if (started !== null && role === null) {
      ladder.event(started, say`${n} started.`, say`Every node starts as a follower.`);
    } else if (role !== null) {
      ladder.event(role, say`${n} gave up its campaign.`, say`It is a follower again.`);
    }
    const answer = say`${n} has been a follower since ${seconds((role ?? started)?.atUs ?? 0)}, and has not heard from a Raft leader since. A voter starts an election only when its election timer expires.`;
    return ladder.finish("follower", title, answer);
  }
  const { leader, term } = learned.event;
  const leadership = past.leadership((one) => one.event.term === term && one.node === leader);
  if (leadership !== null)
    drawElection(ladder, leadership.elected, say`A term has at most one leader.`);
  ladder.event(
    learned,
    say`${n} heard from ${nodeNoun(leader)}.`,
    say`It follows the leader of ${termNoun(term)}.`,
  );
  ladder.message(learned.turn.message);
  const answer = say`${n} heard from ${nodeNoun(leader)}, the Raft leader of ${termNoun(term)}, at ${seconds(learned.atUs)}. It stays a follower until its election timer expires, and every heartbeat resets that timer.`;
  return ladder.finish("follower", title, answer);
}

/** Explains why a node won an election. */
export function explainElection(now: Past, elected: RoleChange): Answer {
  const {
    node,
    event: { term },
  } = elected;
  const [name, n] = [nodeName(node), nodeNoun(node)];
  const isCurrent = now.leadership((one) => one.id === elected.id)?.end === null;
  const title = isCurrent ? `Why is ${name} the Raft leader?` : `Why did ${name} win term ${term}?`;
  const past = now.before(elected);
  const raised = past.last("termRaised", (one) => one.node === node && one.event.to === term);
  if (raised === null || !past.keeps("control", raised.atUs)) return forgotten(title);
  const ladder = new Ladder(now);
  const cause = campaignCause(ladder, past.at(raised.atUs), raised);
  const members = past.voters(node);
  const needed = `${majorityOf(members.length)} of ${members.length}`;
  const preVote = raised.turn.message;
  if (raftMessage(preVote, past.group, "MsgPreVoteResp") !== null) {
    ladder.event(
      raised,
      say`${n} became a candidate in ${termNoun(term)}.`,
      say`A majority had granted its pre-vote.`,
    );
    ladder.message(preVote?.sentIn.message);
    ladder.message(preVote);
  }
  const voters = members.filter((voter) => {
    const [vote] = past.handled(voter, node, (one) => {
      const message = raftMessage(one, past.group, "MsgVoteResp");
      return message?.term === term && !message.reject;
    });
    if (vote === undefined) return false;
    const granted = past.first(
      "voteGranted",
      (one) => one.node === voter && !one.event.preVote && one.event.term === term,
    );
    if (granted !== null)
      ladder.event(granted, say`${nodeNoun(voter)} voted for ${n}.`, reasonFor(granted.event), {
        isMinor: true,
      });
    ladder.message(
      past.handled(node, voter, (one) => raftMessage(one, past.group, "MsgVote")?.term === term)[0],
    );
    ladder.message(vote);
    return true;
  });
  const tally = say`With its own vote, it had ${voters.length + 1} of ${members.length}.`;
  ladder.event(
    elected,
    say`${n} won the election for ${termNoun(term)}.`,
    voters.length > 0 ? tally : say`Its own vote is a majority.`,
    { kind: "elected", tone: "ok" },
  );
  const votes =
    voters.length === 0
      ? say`Its own vote is a majority, so it won ${termNoun(term)}.`
      : say`${nodeList(voters)} voted for it in ${termNoun(term)}, which with its own vote made the ${needed} that it needed.`;
  const newer = now.leadership();
  const isStale = isCurrent && newer !== null && newer.elected.event.term > term;
  const stale =
    isStale &&
    say`It does not know yet that ${nodeNoun(newer.elected.node)} has won ${termNoun(newer.elected.event.term)}.`;
  return ladder.finish("leader", title, paragraph(cause, votes, stale));
}

/** Explains why a Raft leader became a follower. */
export function explainStepDown(now: Past, change: RoleChange): Answer {
  const { node, event, turn } = change;
  const n = nodeNoun(node);
  const title = `Why did ${nodeName(node)} step down?`;
  const past = now.before(change);
  const leadership = past.leadership((one) => one.node === node);
  if (!past.keeps("control", past.atUs - electionTimeoutUs(past))) return forgotten(title);
  const ladder = new Ladder(now);
  const what = say`${n} stepped down.`;
  if (event.cause === "quorumLost") {
    const rule = say`A leader steps down if it does not hear from a majority within an election timeout.`;
    const silent = silentVoters(ladder, past, node, leadership?.elected.atUs ?? 0);
    ladder.event(change, what, say`It had not heard from a majority for an election timeout.`, {
      kind: "timeout",
      tone: "warn",
    });
    return ladder.finish("steppedDown", title, paragraph(rule, silent));
  }
  const sender = turn.message?.flight.from.id;
  if (event.cause !== "higherTerm" || sender === undefined) {
    ladder.event(change, what, [], { tone: "warn" });
    ladder.message(turn.message);
    return ladder.finish(
      "steppedDown",
      title,
      say`${n} became a follower at ${seconds(change.atUs)}.`,
    );
  }
  const term = termNoun(event.term);
  ladder.event(change, what, say`A message from ${nodeNoun(sender)} had the newer ${term}.`, {
    tone: "warn",
  });
  ladder.message(turn.message);
  const rule = say`${n} stepped down when a message from ${nodeNoun(sender)} showed it that newer term.`;
  const raised = termOrigin(past, sender, event.term);
  if (raised === null)
    return ladder.finish(
      "steppedDown",
      title,
      paragraph(say`${nodeNoun(sender)} was in ${term}.`, rule),
    );
  const cause = campaignCause(ladder, past.at(raised.atUs), raised);
  const candidate = nodeNoun(raised.node);
  const winner = past.leadership((one) => one.event.term === event.term)?.elected;
  const sentAtUs = turn.message?.flight.sentAtUs ?? 0;
  const knewWinner = (one: EventOf<"leaderLearned">): boolean =>
    one.node === sender && one.event.term === event.term && one.atUs <= sentAtUs;
  const hasWon =
    winner?.node === raised.node &&
    (winner.node === sender
      ? winner.atUs <= sentAtUs
      : past.last("leaderLearned", knewWinner) !== null);
  if (hasWon) drawElection(ladder, winner, say`${n} did not know of it.`);
  else
    ladder.event(
      raised,
      say`${candidate} became a candidate in ${term}.`,
      say`Every election starts a new term.`,
    );
  const outcome = say`${candidate} ${hasWon ? "won" : "became a candidate in"} ${term}.`;
  return ladder.finish("steppedDown", title, paragraph(cause, outcome, rule));
}

/** Explains why a node has started an election, and why it has not won yet. */
export function explainCampaign(past: Past, role: RoleChange): Answer {
  const { node } = role;
  const ladder = new Ladder(past);
  const cause = campaignCause(ladder, past, role);
  const title = `Why did ${nodeName(node)} start an election?`;
  const isOver = past.role(node)?.id !== role.id;
  return ladder.finish(
    "candidate",
    title,
    paragraph(cause, !isOver && missingVotes(ladder, past, node)),
  );
}

/** Adds an election as one step, with its own question. */
export function drawElection(ladder: Ladder, elected: RoleChange, why: RichText): void {
  const what = say`${nodeNoun(elected.node)} won the election for ${termNoun(elected.event.term)}.`;
  ladder.event(elected, what, why, { kind: "elected", isFolded: true });
  ladder.message(elected.turn.message);
}

/** Draws the end of a leadership, and returns a clause such as "n2 stepped down at 4.000 s". */
export function drawLeadershipEnd(
  ladder: Ladder,
  past: Past,
  { elected }: Leadership,
  end: CausedEvent,
): RichText {
  const n = nodeNoun(elected.node);
  const role = say`${n} was the Raft leader of ${termNoun(elected.event.term)}.`;
  const fault = isKind(end, "roleChanged") ? null : crashAt(past, end);
  if (fault === null) {
    ladder.event(end, say`${n} stepped down.`, role, { tone: "warn", isFolded: true });
    return say`${n} stepped down at ${seconds(end.atUs)}`;
  }
  drawFault(ladder, { fault, message: null }, role);
  return faultClause(fault);
}

function crashAt(past: Past, { node, atUs }: CausedEvent): Fault | null {
  return (
    past.faults.all.findLast(
      (one) => one.kind === "down" && one.target === node && one.event.atUs <= atUs,
    ) ?? null
  );
}

/** Follows a term back through the messages that spread it, to the candidate that started it. */
function termOrigin(past: Past, from: number, term: number): EventOf<"termRaised"> | null {
  const raised = past.last("termRaised", (one) => one.node === from && one.event.to === term);
  const message = raised?.turn.message ?? null;
  if (raised === null || message === null || raftMessage(message, past.group, "MsgTimeoutNow"))
    return raised;
  const isOwn = raftMessage(message, past.group, "MsgPreVoteResp")?.reject === false;
  return isOwn ? raised : termOrigin(past.before(raised), message.flight.from.id, term);
}

/** The starts of a node's campaigns since it was last a follower, up to the one that `reached` is a part of. */
function campaignsOf(past: Past, reached: CausedEvent): readonly RoleChange[] {
  const starts = past
    .events("roleChanged")
    .filter((one) => isKind(one, "roleChanged"))
    .filter(
      ({ node, event, turn }) =>
        node === reached.node && turn.id <= reached.turn.id && startsCampaign(event),
    );
  return starts.slice(
    Math.max(
      0,
      starts.findLastIndex(({ event }) => event.from === "follower"),
    ),
  );
}

/** Draws and describes a node's first campaign and, if that failed, how it came to the latest. */
function campaignCause(ladder: Ladder, now: Past, reached: CausedEvent): RichText {
  const starts = campaignsOf(now, reached);
  const [first, failed, last] = [starts[0], starts.at(-2), starts.at(-1)];
  const cause = firstCampaignCause(ladder, now, first);
  if (failed === undefined || last === undefined) return cause;
  const { node, event } = last;
  const n = nodeNoun(node);
  const past = now.before(last);
  const responseTo = ({ node: voter, atUs }: CausedEvent): Delivery | undefined =>
    past
      .handled(voter, node, isRaft(past.group, "MsgVoteResp", "MsgPreVoteResp"))
      .find(({ flight }) => flight.sentAtUs >= atUs);
  const rejection = past.last(
    "voteRefused",
    (one) => one.id > failed.id && one.event.candidate === node && responseTo(one) !== undefined,
  );
  ladder.message(rejection && responseTo(rejection));
  const forced = now.last("actionTaken", ({ turn }) => turn === last.turn);
  const again =
    forced === null
      ? say`${n}'s election timer expired again`
      : say`${capitalize(now.actorOf(forced))} timed out ${n}`;
  const next =
    event.to === "candidate"
      ? say`the election for ${termNoun(event.term)}`
      : say`another pre-vote`;
  ladder.event(last, say`${again}.`, say`It had no majority, so it started ${next}.`, {
    kind: "timeout",
  });
  return paragraph(
    cause,
    say`${starts.length === 2 ? "That campaign" : `${starts.length - 1} campaigns`} ended without a majority.`,
    rejection && drawRejection(ladder, rejection),
    say`${again} at ${seconds(last.atUs)}, which started ${next}.`,
  );
}

function firstCampaignCause(ladder: Ladder, now: Past, start: RoleChange | undefined): RichText {
  if (start?.event.from !== "follower" || !now.keeps("control", start.atUs)) return FORGOTTEN;
  const { node } = start;
  const n = nodeNoun(node);
  const past = now.before(start);
  const handover = start.turn.message;
  if (handover !== null && raftMessage(handover, past.group, "MsgTimeoutNow") !== null) {
    const leader = nodeNoun(handover.flight.from.id);
    ladder.event(start, say`${n} started an election.`, say`${leader} handed over its leadership.`);
    ladder.message(handover);
    const full = past.faults.onNode(
      handover.flight.from.id,
      ["fullDisk"],
      handover.flight.sentAtUs,
    );
    if (full !== null)
      ladder.fault({ fault: full, message: null }, say`A leader that cannot write hands over.`);
    return say`${leader} asked ${n} to take over${because(full && { fault: full })}.`;
  }
  if (start.event.cause === "askedToTimeOut") {
    const forced = now.last("actionTaken", ({ turn }) => turn === start.turn);
    if (forced === null) {
      ladder.event(
        start,
        say`${n} started an election.`,
        say`It is the partition's preferred leader.`,
      );
      return say`${n} is the first replica of a new partition, so it campaigned immediately.`;
    }
    const options = { kind: "fault", tone: "warn", lane: nodeName(node) } as const;
    const what = say`${capitalize(now.actorOf(forced))} timed out ${n}`;
    ladder.event(forced, say`${what}.`, say`It started an election immediately.`, options);
    return say`${what} at ${seconds(forced.atUs)}, so it started an election.`;
  }
  const { reason, detail } = leaderSilence(ladder, past, node);
  ladder.event(start, say`${n}'s election timer expired.`, detail, { kind: "timeout" });
  return say`${reason}, so ${n}'s election timer expired at ${seconds(start.atUs)}.`;
}

/** Draws and describes why nothing had reset a follower's election timer. */
function leaderSilence(
  ladder: Ladder,
  past: Past,
  node: number,
): { reason: RichText; detail: RichText } {
  // A leader that was elected moments ago has had no time to reset the timer.
  const settledUs = past.atUs - electionTimeoutUs(past) / 2;
  const leadership = past.leadership((one) => one.atUs <= settledUs) ?? past.leadership();
  const resets = [
    past.last(past.group === 0 ? "processStarted" : "groupOpened", (one) => one.node === node),
    past.last("roleChanged", (one) => one.node === node),
    past.last("voteGranted", (one) => one.node === node && !one.event.preVote),
  ];
  const resetUs = Math.max(...resets.map((one) => one?.atUs ?? 0));
  if (leadership === null) {
    // A timeout is a number of ticks, of which the first comes early.
    const { tickUs } = past.world.options;
    const detail = say`Its random timeout was ${duration(Math.ceil((past.atUs - resetUs) / tickUs) * tickUs)}.`;
    const reason = past.keeps("control")
      ? "No leader had been elected yet"
      : "It heard from no leader";
    return { reason: say`${reason}`, detail };
  }
  const { elected, end } = leadership;
  const leader = elected.node;
  const expected: Expectation = {
    from: leader,
    to: node,
    noun: "heartbeat",
    matches: (one) =>
      raftMessage(one, past.group, "MsgHeartbeat", "MsgApp", "MsgSnap")?.term ===
      elected.event.term,
    stalls: ["paused", "held"],
  };
  const silence = findSilence(past, expected, resetUs);
  const detail = say`It had heard from no leader for ${duration(past.atUs - silence.fromUs)}.`;
  const fromUs = Math.min(Math.max(silence.fromUs, elected.atUs), past.atUs);
  const endUs = end?.atUs ?? past.atUs;
  // A crash early in the silence explains it, and no fault after the end of its leadership does.
  const hasCrashedEarly = !isKind(end, "roleChanged") && endUs - fromUs < (past.atUs - fromUs) / 2;
  const isBlocked = leader !== node && endUs > fromUs && !hasCrashedEarly;
  const blocked = isBlocked ? findSilence(past.at(endUs), expected, fromUs).blame : null;
  const skewed = blocked === null && end === null ? skewedClock(past, node, leader) : null;
  const blame = blocked ?? skewed;
  const role = say`${nodeNoun(leader)} was the Raft leader.`;
  if (leader !== node) drawSilence(ladder, past, expected, { ...silence, blame }, role);
  const missing = say`No heartbeat arrived from ${nodeNoun(leader)}`;
  if (blocked !== null) return { reason: say`${missing}${because(blocked)}`, detail };
  if (end === null) return { reason: say`${missing} in time${because(skewed)}`, detail };
  const ended = drawLeadershipEnd(ladder, past, leadership, end);
  return {
    reason:
      leader === node
        ? say`No other leader was heard from after ${ended}`
        : say`${missing} after ${ended}`,
    detail,
  };
}

/** A timer can expire although every message arrives, if the two clocks run at different rates. */
export function skewedClock(past: Past, waiting: number, sender: number): Blame | null {
  const fault =
    past.faults.onNode(waiting, ["fastClock"], past.atUs) ??
    past.faults.onNode(sender, ["slowClock"], past.atUs);
  return fault && { fault, message: null };
}

/** Draws and describes why a leader did not hear from its followers. */
function silentVoters(ladder: Ladder, past: Past, leader: number, electedUs: number): RichText {
  const skew = past.faults.onNode(leader, ["fastClock"], past.atUs)?.event.event;
  const percent =
    skew?.kind === "actionTaken" && "percent" in skew.action ? skew.action.percent : 100;
  const timeoutUs = (electionTimeoutUs(past) * 100) / percent;
  const silent = past.voters(leader).flatMap((voter) => {
    const expected: Expectation = {
      from: voter,
      to: leader,
      noun: "response",
      matches: isRaft(past.group, "MsgHeartbeatResp", "MsgAppResp"),
      prompts: isRaft(past.group, "MsgHeartbeat", "MsgApp"),
      stalls: ["down", "paused", "held"],
    };
    if (voter === leader) return [];
    const silence = findSilence(past, expected, electedUs);
    if (silence.heard !== null && past.atUs - silence.fromUs < timeoutUs) return [];
    // A follower only responds, so it is not to blame if the leader sent nothing.
    const isRecent = ({ flight }: Delivery): boolean => flight.sentAtUs > past.atUs - timeoutUs;
    const wasAsked = past
      .between(nodeName(leader), nodeName(voter), isRecent)
      .some(expected.prompts!);
    const held = wasAsked
      ? null
      : past.faults.onNode(leader, ["held"], past.atUs - timeoutUs, past.atUs);
    const blame =
      (held && { fault: held, message: null }) ??
      silence.blame ??
      skewedClock(past, leader, leader);
    drawSilence(
      ladder,
      past,
      expected,
      { ...silence, blame },
      say`${nodeNoun(leader)} got no more responses.`,
    );
    return { node: voter, fault: blame?.fault ?? null };
  });
  return paragraph(
    ...byFault(silent).map(
      ({ nodes, fault }) =>
        say`No response arrived in time from ${nodeList(nodes)}${because(fault && { fault })}.`,
    ),
  );
}

/** Groups nodes by the fault that affects them. */
function byFault(
  affected: readonly { readonly node: number; readonly fault: Fault | null }[],
): readonly { readonly nodes: number[]; readonly fault: Fault | null }[] {
  const groups = new Map<CausedEvent | null, { nodes: number[]; fault: Fault | null }>();
  for (const { node, fault } of affected) {
    const group = groups.get(fault?.event ?? null) ?? { nodes: [], fault };
    group.nodes.push(node);
    groups.set(fault?.event ?? null, group);
  }
  return [...groups.values()];
}

/** The voters that `node` cannot exchange messages with now. */
function unreachableVoters(past: Past, node: number): readonly { node: number; fault: Fault }[] {
  const { faults, atUs } = past;
  return past.voters(node).flatMap((voter) => {
    const fault =
      faults.onNode(voter, ["down", "paused"], atUs) ?? faults.cutBetween(node, voter, atUs);
    return fault === null ? [] : { node: voter, fault };
  });
}

const reachesMajority = (past: Past, node: number): boolean =>
  past.voters(node).length - unreachableVoters(past, node).length >=
  majorityOf(past.voters(node).length);

/** Draws and describes why a candidate has no majority yet. */
function missingVotes(ladder: Ladder, past: Past, node: number): RichText {
  const { length } = past.voters(node);
  const needs = say`${nodeNoun(node)} needs ${majorityOf(length)} of ${length} votes`;
  if (!reachesMajority(past, node)) {
    const groups = byFault(unreachableVoters(past, node));
    const clauses = groups.map(({ nodes, fault }) => {
      if (fault !== null)
        drawFault(
          ladder,
          { fault, message: null },
          say`${nodeList(nodes)} cannot vote for ${nodeNoun(node)}.`,
        );
      return say`${nodeList(nodes)}${fault === null ? "" : say` (${faultClause(fault)})`}`;
    });
    return say`${needs}, but cannot reach ${joined(clauses)}.`;
  }
  const sinceId = past.role(node)?.id ?? 0;
  const rejection = past.last(
    "voteRefused",
    (one) => one.id > sinceId && one.event.candidate === node,
  );
  if (rejection === null) return say`${needs}, and is still waiting for them.`;
  return say`${needs}. ${drawRejection(ladder, rejection)}`;
}

function drawRejection(ladder: Ladder, rejection: EventOf<"voteRefused">): RichText {
  const { node, event } = rejection;
  const what = say`${nodeNoun(node)} rejected ${nodeNoun(event.candidate)}`;
  ladder.event(rejection, say`${what}.`, reasonFor(event), { tone: "warn" });
  return say`${what}. ${reasonFor(event)}`;
}

/** Draws and describes how the last leader left, and why no other node has been elected. */
function noLeader(ladder: Ladder, past: Past): RichText {
  const leadership = past.leadership();
  const lost =
    leadership?.end == null
      ? say`No election has been won yet.`
      : say`${atStart(termNoun(leadership.elected.event.term))} lost its leader when ${drawLeadershipEnd(ladder, past, leadership, leadership.end)}.`;
  const running = past.nodes.filter(
    (node) => past.faults.onNode(node, ["down", "paused"], past.atUs) === null,
  );
  const able = running.filter((node) => reachesMajority(past, node));
  const [first] = running.toSorted(
    (a, b) => unreachableVoters(past, a).length - unreachableVoters(past, b).length,
  );
  if (first === undefined) return paragraph(lost, say`No node is running, so none can be elected.`);
  if (able.length === 0)
    return paragraph(lost, say`No node can reach a majority.`, missingVotes(ladder, past, first));
  const [campaign] = able
    .flatMap((node) => past.role(node) ?? [])
    .filter(({ event }) => event.to === "candidate" || event.to === "preCandidate")
    .sort((one, other) => other.id - one.id);
  if (campaign === undefined) {
    if (past.isManual)
      return paragraph(
        lost,
        say`Timers are stopped, so no election starts until you time out a node.`,
      );
    const { electionTicks, tickUs } = past.world.options;
    const maxElectionTicks = maxElectionTicksOf(past.world.options);
    return paragraph(
      lost,
      say`No election is under way: a follower first waits for its random election timeout of ${duration(electionTicks * tickUs)} to ${duration(maxElectionTicks * tickUs)}.`,
    );
  }
  const stage = campaign.event.to === "candidate" ? "became a candidate" : "started a pre-vote";
  const what = say`${nodeNoun(campaign.node)} ${stage}`;
  ladder.event(campaign, say`${what}.`, say`It has no majority yet.`, {
    kind: "timeout",
    isFolded: true,
  });
  return paragraph(
    lost,
    say`${what} at ${seconds(campaign.atUs)}.`,
    missingVotes(ladder, past, campaign.node),
  );
}

const electionTimeoutUs = ({ world: { options } }: Past): number =>
  options.electionTicks * options.tickUs;

export const isStandalone = ({ world }: Past): boolean => world.processes[0]?.isStandalone === true;
