import { messageNoun } from "../cluster/flightView.ts";
import { longestTicks } from "../cluster/nodeView.ts";
import { voterWord } from "../narration/majority.ts";
import {
  duration,
  nodeList,
  nodeName,
  nodeNoun,
  partitionNoun,
  plainText,
  say,
  seconds,
  termNoun,
} from "../narration/richText.ts";
import { isAre } from "../narration/status/sceneWords.ts";
import {
  type Answer,
  answer,
  blamed,
  blamedAll,
  type Finding,
  forgotten,
  leadershipEnd,
  type Reasons,
  shown,
  tell,
} from "./answer.ts";
import { isCampaign } from "./elections/ballot.ts";
import { standing, timerStart } from "./elections/campaign.ts";
import { arrow, electionStep, type Marks, type Maybe, span } from "./diagram.ts";
import { explainElection } from "./elections/election.ts";
import type { Fault } from "./faults.ts";
import { fenceOf } from "./fence.ts";
import { explainRole, followingOf } from "./node.ts";
import { findPartition, type Partition } from "./partition.ts";
import type { Past } from "./past.ts";
import { reachableVoters, reachesMajority, separation } from "./silence.ts";

/** Explains the leader of the highest term, or why no node leads. */
export function explainLeadership(past: Past): Answer {
  const { leader } = past;
  if (leader !== null) return explainElection(past, leader);
  if (past.isStandalone) return explainRole(past, 1);
  const title = "Why is there no Raft leader?";
  if (!past.keeps("control") && past.leadership() === null) return forgotten(title);
  const [lost, next] = [lastLeaderEnd(past), succession(past)];
  const reasons: Reasons =
    lost && !next[1] ? [tell`The last leadership ended when ${lost}`, next[0]] : next;
  return answer("noLeader", title, reasons, lost);
}

/** Explains which voters a node cannot reach. */
export function explainQuorum(past: Past, node: number): Answer {
  const [name, lacking] = [nodeName(node), unreachableVoters(past, node)];
  const goal = reachesMajority(past, node) ? plainText(nodeList(lacking)) : "a majority";
  const title =
    lacking.length === 0 ? `Why does ${name} have a quorum?` : `Why can ${name} not reach ${goal}?`;
  return answer("quorum", title, quorumOf(past, node));
}

/** Explains why no node can reach a majority, or one that can write. */
export function explainSplit(past: Past): Answer {
  const reach = (node: number): number => reachableVoters(past, node).length;
  const running = past.nodes.filter(
    (node) => !past.isObserver(node) && past.faultOn(node, "down", "paused") === null,
  );
  const [best = 1] = running.sort((a, b) => reach(b) - reach(a));
  const [voters, noun] = [past.voters(best), voterWord(past.hasObservers)];
  const unable = (node: number): Fault | null =>
    past.obstacle(best, node) ?? past.faultOn(node, "fullDisk");
  if (reachesMajority(past, best) && voters.all.some((node) => past.faultOn(node, "fullDisk")))
    return answer("quorum", "Why can no majority write?", [
      blamedAll(voters.all, unable, (all) => tell`${all} cannot store an entry`),
      tell`An entry is committed only once a majority has it on disk`,
    ]);
  return answer("quorum", `Why can no ${noun} reach a majority?`, [
    separation(past, voters.all, "The voters"),
    tell`At best, a ${noun} is left with ${voters.shareOf(reachableVoters(past, best))}`,
  ]);
}

/** Explains what has to happen before the cluster is at rest again. */
export function explainWaiting(past: Past): Answer {
  if (past.isStandalone) return explainRole(past, 1);
  const title = `What is the cluster waiting for at ${seconds(past.atUs)}?`;
  if (!past.keeps("control") && past.leadership() === null) return forgotten(title);
  const { leader } = past;
  if (leader === null) {
    const [lost, next] = [lastLeaderEnd(past), succession(past)];
    return answer(
      "waiting",
      title,
      [tell`It is waiting for a leader${lost ? tell`, because ${lost}` : ""}`, next[0]],
      next,
    );
  }
  const { node } = leader;
  const [n, term, quorum] = [nodeNoun(node), termNoun(leader.event.term), quorumOf(past, node)];
  const stall = past.faultOn(node, "paused", "held");
  if (stall !== null || !reachesMajority(past, node)) {
    const stuck = stall === null ? quorum[0] : blamed(tell`${n} cannot make progress`, stall);
    return answer(
      "waiting",
      title,
      [stuck, tell`The cluster is waiting for a leader that can commit`],
      succession(past),
    );
  }
  const peers = reachableVoters(past, node).filter((one) => one !== node);
  const ahead = peers.filter((one) => past.term(one) > leader.event.term);
  const unaware = peers.filter(
    (one) => !ahead.includes(one) && followingOf(past, one)?.event.term !== leader.event.term,
  );
  const wait: Maybe<Reasons> =
    ahead.length > 0
      ? [
          tell`It is waiting for an election, because ${nodeList(ahead)} ${isAre(ahead)} in a later term than the leader`,
        ]
      : unaware.length > 0
        ? [tell`${nodeList(unaware)} ${isAre(unaware)} waiting for a message from the leader, ${n}`]
        : past.group === 0 && controllerWait(past, node);
  const reached =
    unreachableVoters(past, node).length === 0
      ? "every voter"
      : past.voters(node).shareOf([node, ...peers]);
  const hasOtherGroups =
    past.group === 0 &&
    past.last(
      "commandApplied",
      ({ event: { command } }) =>
        command.kind === "createTopic" && command.config.replicationMode === "raft",
    ) !== null;
  const calm = tell`No election is needed${hasOtherGroups ? " for the metadata log" : ""}, because ${n} leads ${term} and can reach ${reached}`;
  const won = electionStep(leader, say`It still leads.`);
  return answer(
    "waiting",
    title,
    wait ? [wait[0], wait[1] ?? (ahead.length === 0 && calm)] : [calm],
    won,
    quorum,
  );
}

function controllerWait(past: Past, controller: number): Maybe<Reasons> {
  const names = new Set(past.all("isrChanged").map(({ event }) => partitionNoun(event).text));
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
  if (leaving.length > 0)
    return [
      blamedAll(
        leaving,
        (node) => past.obstacle(controller, node),
        (all) => tell`The controller cannot reach ${all}`,
      ),
      tell`It waits ${timeout} for a heartbeat before it changes partition leaders and ISRs`,
    ];
  return (
    joining.length > 0 && [
      tell`${nodeList(joining)} must catch up with the partition leaders to rejoin the ISRs`,
    ]
  );
}

const unreachableVoters = (past: Past, node: number): readonly number[] =>
  past.voters(node).all.filter((voter) => past.obstacle(node, voter) !== null);

/** The faults between a node and the other voters. */
export function quorumOf(past: Past, node: number): Reasons {
  const [n, lacking] = [nodeNoun(node), unreachableVoters(past, node)];
  if (lacking.length === 0) return [tell`${n} can reach every voter`];
  return [
    blamedAll(
      lacking,
      (voter) => past.obstacle(node, voter),
      (voters) => tell`${n} cannot reach ${voters}`,
    ),
    tell`It is left with ${past.voters(node).shareOf(reachableVoters(past, node))}`,
  ];
}

function lastLeaderEnd(past: Past): Maybe<Finding> {
  const { elected, end } = past.leadership() ?? {};
  return elected && end && leadershipEnd(past, elected, end);
}

/** Why no new leader has been elected yet. */
function succession(past: Past): Reasons {
  if (past.group !== 0 && past.last("groupOpened") === null)
    return [tell`The Raft group has not been created yet`];
  const leader = past.leader?.node;
  const voters = past.nodes.filter((node) => past.isVoter(node) && past.removal(node) === null);
  const running = voters.filter((node) => past.faultOn(node, "down", "paused") === null);
  const able = running.filter((node) => node !== leader && reachesMajority(past, node));
  const [best] = running.toSorted(
    (a, b) => reachableVoters(past, b).length - reachableVoters(past, a).length,
  );
  if (best === undefined)
    return [
      blamedAll(
        voters,
        (node) => past.faultOn(node, "down", "paused"),
        (nodes) => tell`${nodes} cannot campaign or vote`,
      ),
    ];
  if (able.length === 0)
    return [
      tell`No ${voterWord(past.hasObservers)} can reach a majority of the voters`,
      leader === undefined && quorumOf(past, best)[0],
    ];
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
  const campaign = round && standing(past, round);
  if (campaign && past.endOf(round) === null) return campaign;
  const range = `${duration(past.electionTimeoutUs)} to ${duration(longestTicks(past.world) * past.world.options.tickUs)}`;
  const timed = able.filter((node) => past.hasStartedRaft(node) && !awaitsFounders(past, node));
  const timers = past.isManual
    ? tell`Timers are stopped, so no election starts until you time out a node`
    : timed.length === 0
      ? tell`Raft has not started yet on ${nodeList(able)}`
      : shown(
          tell`${nodeList(timed)} can reach a majority, but must wait for an election timeout of ${range}`,
          round === null && timed.map((node) => timerReset(past, node)),
        );
  return campaign ? [campaign[0], timers] : [timers];
}

/** A wiped founder runs no Raft until the others respond, and then goes out of service. */
function awaitsFounders(past: Past, node: number): boolean {
  const wiped = past.last(
    "actionTaken",
    ({ event: { action } }) => action.kind === "wipeDisk" && action.node === node,
  );
  const isUnnoticed = (wiped?.id ?? 0) > (past.lastOn(node, "outOfService")?.id ?? 0);
  return past.group === 0 && isUnnoticed && past.start(node) === null && past.term(node) === 0;
}

function timerReset(past: Past, node: number): Marks {
  const heard = past.handledWith(
    node,
    ({ kind }) => kind === "heartbeatAccepted" || kind === "appendAccepted",
  );
  if (heard === null || heard.handledIn.id < (past.start(node)?.turn.id ?? 0))
    return timerStart(past, node);
  return [
    arrow(heard, `last ${messageNoun(heard.flight)}`),
    span("waiting", nodeName(node), heard.handledIn.atUs, past.atUs, "timer"),
  ];
}
