import { majorityOf } from "../../metadata/majority.ts";
import { reasonFor } from "../decisions/decisions.ts";
import {
  count,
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
  Ladder,
  paragraph,
  plainAnswer,
  stopReason,
  untraced,
} from "./answer.ts";
import { candidatesOf, isCampaign } from "./ballot.ts";
import { campaignCause, campaignsOf, drawStanding, explainCampaign } from "./campaign.ts";
import { explainDiskEvent } from "./disk.ts";
import { drawNewTerm, explainElection, explainStepDown } from "./election.ts";
import { type EventOf, isKind, type Past } from "./past.ts";

/** Explains the most notable part of a node's state: a recent step down, or else its role. */
export function explainNode(past: Past, node: number): Answer {
  const role = past.faultOn(node, "down", "paused") === null ? past.role(node) : null;
  // A leader that has lost its majority soon campaigns in vain, but its step down is the news.
  const change =
    role !== null && isCampaign(role)
      ? past.before(campaignsOf(past, role)[0] ?? role).role(node)
      : role;
  if (change?.event.from !== "leader") return explainRole(past, node);
  const learned = past.last("leaderLearned", (one) => one.node === node && one.id > change.id);
  const isNews = learned === null || (change === role && learned.event.term <= change.event.term);
  return isNews ? explainStepDown(past, change) : explainRole(past, node);
}

/** Explains why a node is down or paused, or else why it has its role. */
export function explainRole(past: Past, node: number): Answer {
  const [name, n] = [nodeName(node), nodeNoun(node)];
  const ladder = new Ladder(past);
  const fault = past.faultOn(node, "down", "paused");
  if (fault !== null) {
    if (isKind(fault.event, "outOfService"))
      return { ...explainDiskEvent(past, fault.event), fact: "down" };
    const state = fault.kind === "down" ? "down" : "paused";
    const effect =
      state === "down"
        ? say`It handles no messages until it is restarted.`
        : say`Its messages queue up until it is resumed.`;
    return ladder.finish(
      state,
      `Why is ${name} ${state}?`,
      paragraph(say`${n} is ${state}${ladder.blame(fault, effect)}.`, stopReason(fault), effect),
    );
  }
  if (past.isStandalone)
    return plainAnswer(
      "leader",
      `Why is ${name} in charge?`,
      say`${n} runs alone, without Raft, so it needs no election.`,
    );
  const [role, start] = [past.role(node), past.start(node)];
  if (role === null && !past.keeps("control", start?.atUs))
    return forgotten(`Why is ${name} in this role?`);
  if (role?.event.to === "leader") return explainElection(past, role);
  if (role !== null && isCampaign(role)) return explainCampaign(past, role);
  const members = past.lastOn(past.leader?.node ?? node, "membershipChanged");
  if (members?.event.learners.some((one) => one === node))
    return explainMembership(past, members, node);
  return ladder.finish(
    "follower",
    `Why is ${name} a follower?`,
    paragraph(drawFollowerStart(ladder, past, node), drawFollowing(ladder, past, node)),
  );
}

function drawFollowerStart(ladder: Ladder, past: Past, node: number): RichText {
  const [n, role, start] = [nodeNoun(node), past.role(node), past.start(node)];
  if (role !== null) {
    const what = say`${n} ${role.event.from === "leader" ? "stepped down" : "gave up its campaign"}`;
    ladder.event(role, say`${what}.`, reasonFor(role.event), { isFolded: true });
    return say`${what} at ${seconds(role.atUs)}.`;
  }
  if (start === null) return say`Every node starts as a follower.`;
  const isRestart = (past.lastOn(node, "processStarted")?.event.incarnation ?? 1) > 1;
  const rule = isRestart
    ? say`Raft stores the term, the vote and the log, but not the role, so every node restarts as a follower.`
    : say`Every node starts as a follower.`;
  const what = say`${n} ${isRestart ? "restarted" : "started"}`;
  ladder.event(start, say`${what}.`, say`It was a follower in ${termNoun(start.event.term)}.`);
  return isRestart ? say`${what} at ${seconds(start.atUs)}. ${rule}` : rule;
}

/** The event with which a follower learned the leader of its current term; null if it knows of none. */
export function followingOf(past: Past, node: number): EventOf<"leaderLearned"> | null {
  const learned = past.lastOn(node, "leaderLearned");
  const sinceId = (past.role(node) ?? past.start(node))?.id ?? 0;
  return learned !== null && learned.id > sinceId && learned.event.term === past.term(node)
    ? learned
    : null;
}

function drawFollowing(ladder: Ladder, past: Past, node: number): RichText {
  const [n, term, learned] = [nodeNoun(node), termNoun(past.term(node)), followingOf(past, node)];
  const timer = past.isManual ? "timers are stopped" : "its election timer is still running";
  if (learned === null)
    return say`${n} knows of no leader in ${term}, and ${past.voters(node).includes(node) ? timer : "it is not a voter"}.`;
  const leader = nodeNoun(learned.event.leader);
  const elected = past.winner(learned.event.term);
  ladder.election(elected, say`A term has at most one leader.`);
  ladder.event(learned, say`${n} heard from ${leader}.`, say`It follows the leader of ${term}.`);
  ladder.message(learned.turn.message);
  const hasEnded = elected !== null && past.endOf(elected) !== null;
  const since = hasEnded
    ? say`${leader} no longer leads, but ${n} does not know that, and ${timer}.`
    : say`Every heartbeat that arrives resets its election timer.`;
  return say`${n} heard from ${leader}, the leader of ${term}, at ${seconds(learned.atUs)}. ${since}`;
}

/** Explains why a node is a learner or a voter in the configuration of `change`. */
export function explainMembership(
  now: Past,
  change: EventOf<"membershipChanged">,
  node: number,
): Answer {
  const [name, n] = [nodeName(node), nodeNoun(node)];
  const list = change.event.learners.some((one) => one === node) ? "learners" : "voters";
  const has = ({ event }: EventOf<"membershipChanged">): boolean =>
    event[list].some((one) => one === node);
  const asked = now.last("joinAsked", (one) => one.node === node && one.id < change.id);
  const joined = now.first(
    "joinAsked",
    (one) => one.node === node && one.event.generation === asked?.event.generation,
  );
  const first =
    now.first("membershipChanged", (one) => has(one) && one.id > (joined?.id ?? 0)) ?? change;
  const ladder = new Ladder(now);
  if (joined !== null) ladder.event(joined, say`${n} asked to join.`, say`Its log was empty.`);
  const { length } = change.event.voters;
  const role = list === "learners" ? "learner" : "voter";
  ladder.event(
    first,
    say`${nodeNoun(first.node)} made ${n} a ${role}.`,
    say`The membership change was committed.`,
  );
  ladder.message(first.turn.message);
  const rule =
    role === "learner"
      ? say`A node with an empty log would hold up commits if it counted toward the majority, so ${n} joined as a learner at ${seconds(first.atUs)}. A learner receives every entry, and votes only once it is promoted.`
      : say`${n} had caught up as a learner, and its promotion was committed at ${seconds(first.atUs)}.`;
  return ladder.finish(
    "follower",
    `Why did ${name} become a ${role}?`,
    say`${rule} With ${count(length, "voter", "voters")}, a majority is ${majorityOf(length)}.`,
  );
}

/** Explains why a node is in its current term. */
export function explainTerm(past: Past, node: number): Answer {
  const [name, term, role] = [nodeName(node), past.term(node), past.role(node)];
  const title = `Why is ${name} in term ${term}?`;
  if (role?.event.to === "preCandidate" && past.endOf(role) === null) {
    const ladder = new Ladder(past);
    const rule = say`A node starts an election, and with it a new term, only after a majority has granted its pre-vote.`;
    return ladder.finish(
      "term",
      `Why is ${name} still in term ${term}?`,
      paragraph(rule, drawStanding(ladder, past, role)),
    );
  }
  const raised = past.last("termRaised", (one) => one.node === node && one.event.to === term);
  if (raised !== null) return { ...explainNewTerm(past, raised), title };
  return term > 0
    ? untraced(past, title)
    : plainAnswer(
        "term",
        title,
        say`${nodeNoun(node)} has neither started an election nor heard of one.`,
      );
}

/** Explains why a node's term rose. */
export function explainNewTerm(now: Past, raised: EventOf<"termRaised">): Answer {
  const { node, event, turn } = raised;
  const title = `Why did ${nodeName(node)} move to term ${event.to}?`;
  const ladder = new Ladder(now);
  const start = candidatesOf(now, event.to).find((one) => one.turn === turn);
  if (start !== undefined)
    return ladder.finish(
      "term",
      title,
      say`Every election starts a new term. ${campaignCause(ladder, now, start)}`,
    );
  if (turn.message === null) return untraced(now, title);
  ladder.event(raised, say`${nodeNoun(node)} moved to ${termNoun(event.to)}.`, reasonFor(event));
  const origin = drawNewTerm(ladder, now.before(raised), turn.message, event.to);
  return ladder.finish(
    "term",
    title,
    say`${origin} A node adopts a term that is higher than its own.`,
  );
}
