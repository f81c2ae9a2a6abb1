import { messageNoun } from "../cluster/flightView.ts";
import { longestTicks } from "../cluster/nodeView.ts";
import { majorityOf } from "../../metadata/majority.ts";
import {
  atStart,
  nodeList,
  nodeName,
  nodeNoun,
  partitionNoun,
  plainText,
  type RichText,
  say,
  seconds,
  termNoun,
} from "../narration/richText.ts";
import { isAre } from "../narration/status/sceneWords.ts";
import { type Answer, duration, forgotten, Ladder, paragraph } from "./answer.ts";
import { ballotOf, isCampaign, isOpen } from "./ballot.ts";
import { drawStanding } from "./campaign.ts";
import { explainElection } from "./election.ts";
import { fenceOf } from "./fence.ts";
import { explainRole, followingOf } from "./node.ts";
import { findPartition, type Partition } from "./partition.ts";
import type { Past } from "./past.ts";

/** Explains the leader of the highest term, or why no node leads. */
export function explainLeadership(past: Past): Answer {
  const { leader } = past;
  if (leader !== null) return explainElection(past, leader);
  if (past.isStandalone) return explainRole(past, 1);
  const title = "Why is there no Raft leader?";
  if (!past.keeps("control") && past.leadership() === null) return forgotten(title);
  const ladder = new Ladder(past);
  return ladder.finish(
    "noLeader",
    title,
    paragraph(drawLastLeader(ladder, past), drawSuccession(ladder, past)),
  );
}

/** Explains which voters a node cannot reach. */
export function explainQuorum(past: Past, node: number): Answer {
  const [name, ladder] = [nodeName(node), new Ladder(past)];
  const lacking = unreachableVoters(past, node);
  const goal = reachesMajority(past, node) ? plainText(nodeList(lacking)) : "a majority";
  const title =
    lacking.length === 0 ? `Why does ${name} have a quorum?` : `Why can ${name} not reach ${goal}?`;
  return ladder.finish("quorum", title, drawQuorum(ladder, past, node));
}

/** Lists what has to happen before the cluster is at rest again. */
export function explainWaiting(past: Past): Answer {
  if (past.isStandalone) return explainRole(past, 1);
  const title = `What is the cluster waiting for at ${seconds(past.atUs)}?`;
  if (!past.keeps("control") && past.leadership() === null) return forgotten(title);
  const ladder = new Ladder(past);
  const { leader } = past;
  const finish = (...sentences: readonly (RichText | false)[]): Answer =>
    ladder.finish("waiting", title, paragraph(...sentences));
  if (leader === null)
    return finish(
      say`It is waiting for a leader.`,
      drawLastLeader(ladder, past),
      drawSuccession(ladder, past),
    );
  const { node } = leader;
  const [n, term] = [nodeNoun(node), termNoun(leader.event.term)];
  const stall = past.faultOn(node, "paused", "held");
  if (stall !== null || !reachesMajority(past, node)) {
    const stuck =
      stall === null
        ? drawQuorum(ladder, past, node)
        : ladder.blamed(say`${n} cannot make progress`, stall);
    return finish(
      say`It is waiting for a leader that can commit. ${n} still acts as the leader of ${term}.`,
      stuck,
      drawSuccession(ladder, past),
    );
  }
  const peers = past
    .voters(node)
    .filter((one) => one !== node && past.obstacle(node, one) === null);
  const ahead = peers.filter((one) => past.term(one) > leader.event.term);
  const unaware = peers.filter(
    (one) => !ahead.includes(one) && followingOf(past, one)?.event.term !== leader.event.term,
  );
  const waits = paragraph(
    ahead.length > 0 &&
      say`It is waiting for an election, because ${nodeList(ahead)} ${isAre(ahead)} in a later term than the leader.`,
    unaware.length > 0 &&
      say`${nodeList(unaware)} ${isAre(unaware)} waiting for a message from ${n}.`,
    past.group === 0 && controllerWaits(past, node),
  );
  ladder.election(leader, say`It still leads.`);
  return finish(
    waits.length > 0 ? waits : say`No election is needed.`,
    say`${n} leads ${term}.`,
    drawQuorum(ladder, past, node),
  );
}

function controllerWaits(past: Past, controller: number): RichText {
  const names = new Set(
    past.all("isrChanged", () => true).map(({ event }) => partitionNoun(event).text),
  );
  // Every partition costs a pass over the history, and a few show which brokers are affected.
  const partitions = [...names]
    .slice(0, 12)
    .flatMap((name) => findPartition(past, name) ?? [])
    .filter(({ group }) => group === 0);
  const isInIsr = (node: number, { isrChanges }: Partition): boolean =>
    isrChanges.at(-1)?.change.to.includes(node) === true;
  const isCutOff = (node: number): boolean => past.obstacle(controller, node) !== null;
  const leaving = past.nodes.filter(
    (node) =>
      isCutOff(node) &&
      fenceOf(past, controller, node) === null &&
      partitions.some((one) => isInIsr(node, one)),
  );
  const joining = past.nodes.filter(
    (node) =>
      !isCutOff(node) &&
      partitions.some((one) => one.replicas.includes(node) && !isInIsr(node, one)),
  );
  const timeout = duration(past.world.options.brokerSessionTimeoutUs);
  return paragraph(
    leaving.length > 0 &&
      say`The controller has not fenced ${nodeList(leaving)} yet. It waits ${timeout} for a broker's heartbeat before it replaces that broker as a partition leader and removes it from the ISRs.`,
    joining.length > 0 &&
      say`${nodeList(joining)} must catch up with the partition leaders to rejoin the ISRs.`,
  );
}

const unreachableVoters = (past: Past, node: number): readonly number[] =>
  past.voters(node).filter((voter) => past.obstacle(node, voter) !== null);

const reachableCount = (past: Past, node: number): number =>
  past.voters(node).length - unreachableVoters(past, node).length;

const reachesMajority = (past: Past, node: number): boolean =>
  reachableCount(past, node) >= majorityOf(past.voters(node).length);

/** Draws and describes the faults between a node and the other voters. */
export function drawQuorum(ladder: Ladder, past: Past, node: number): RichText {
  const [n, lacking, { length }] = [
    nodeNoun(node),
    unreachableVoters(past, node),
    past.voters(node),
  ];
  if (lacking.length === 0) return say`${n} can reach every voter.`;
  const faults = ladder.blamedEach(
    lacking,
    (voter) => past.obstacle(node, voter),
    (voters) => say`${n} cannot exchange messages with ${voters}`,
  );
  return say`${faults} That leaves ${length - lacking.length} of ${length} voters, ${reachesMajority(past, node) ? "which is still a majority" : `and a majority is ${majorityOf(length)}`}.`;
}

function drawLastLeader(ladder: Ladder, past: Past): RichText {
  const { elected, end } = past.leadership() ?? {};
  return elected && end
    ? say`${atStart(termNoun(elected.event.term))} lost its leader when ${ladder.leadershipEnd(elected, end)}.`
    : say`No election has been won yet.`;
}

/** Draws and describes why no new leader has been elected yet. */
function drawSuccession(ladder: Ladder, past: Past): RichText {
  if (past.group !== 0 && past.last("groupOpened") === null)
    return say`The partition's Raft group does not exist until the controller has created its topic.`;
  const leader = past.leader?.node;
  const running = past.nodes.filter(
    (node) => past.faultOn(node, "down", "paused") === null && past.voters(node).includes(node),
  );
  const able = running.filter((node) => node !== leader && reachesMajority(past, node));
  const [best] = running.toSorted((a, b) => reachableCount(past, b) - reachableCount(past, a));
  if (best === undefined)
    return ladder.blamedEach(
      past.voters(1),
      (node) => past.faultOn(node, "down", "paused"),
      (nodes) => say`${nodes} cannot campaign or vote`,
    );
  if (able.length === 0)
    return leader === undefined
      ? say`No node can reach a majority. ${drawQuorum(ladder, past, best)}`
      : say`No other node can reach a majority.`;
  const sinceId = past.leadership()?.elected.id ?? 0;
  const round =
    able
      .flatMap((node) => past.role(node) ?? [])
      .filter(isCampaign)
      .sort((one, other) => one.id - other.id)
      .at(-1) ??
    past.last(
      "roleChanged",
      (one) => one.id > sinceId && one.event.to === "candidate" && able.includes(one.node),
    );
  const standing = round && drawStanding(ladder, past, round);
  if (round !== null && isOpen(ballotOf(past, round))) return paragraph(standing);
  if (past.isManual)
    return paragraph(
      standing,
      say`Timers are stopped, so no election starts until you time out a node.`,
    );
  const { options } = past.world;
  const range = `${duration(past.electionTimeoutUs)} to ${duration(longestTicks(past.world) * options.tickUs)}`;
  if (round === null) for (const node of able) drawTimerReset(ladder, past, node);
  return paragraph(
    standing,
    say`${nodeList(able)} can reach a majority, but a node campaigns only when its random election timeout of ${range} expires.`,
  );
}

function drawTimerReset(ladder: Ladder, past: Past, node: number): void {
  const [n, start] = [nodeNoun(node), past.start(node)];
  const heard = past.handledWith(
    node,
    ({ kind }) => kind === "heartbeatAccepted" || kind === "appendAccepted",
  );
  if (heard !== null && heard.handledIn.atUs > (start?.atUs ?? 0)) {
    ladder.message(heard, `last ${messageNoun(heard.flight)}`);
    ladder.span("waiting", n.text, heard.handledIn.atUs, past.atUs, "timer");
  } else if (start !== null)
    ladder.event(
      start,
      say`${n} started as a follower.`,
      say`It picked a random election timeout.`,
      { isMinor: true },
    );
}
