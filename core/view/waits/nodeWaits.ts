/** The timers with which nodes notice that another one has failed. */
import { nodeId } from "../../base/ids.ts";
import { isLinkCut } from "../../base/links.ts";
import { rackNoun } from "../../base/racks.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../metadata/index.ts";
import { majorityOf } from "../../metadata/majority.ts";
import { groupMembers, statusOf } from "../cluster/followedGroup.ts";
import { electionState, isVoteUnsynced } from "../cluster/nodeView.ts";
import { faultOf, reachableVoters } from "../cluster/reach.ts";
import type { NodeView } from "../model/node.ts";
import type { PartitionView } from "../model/partition.ts";
import type { RichText } from "../model/text.ts";
import type { WaitView } from "../model/wait.ts";
import { nameNoun, nodeName, partitionNoun, say } from "../narration/richText.ts";
import { userPartitions } from "../narration/status/harmSentence.ts";
import {
  formMajority,
  isActive,
  listOf,
  nodesOf,
  racksAmong,
  withoutObservers,
} from "../narration/status/sceneWords.ts";
import type { WorldSource } from "../source.ts";
import type { Scene, Timekeeper } from "./timers.ts";

/** A node that cannot write takes no part in an election or a commit. */
const canWrite = (node: NodeView): boolean =>
  isActive(node) && !node.isDamaged && !node.isDiskFull && !node.awaitsMetadata;

function hasMajority(scene: Scene, node: NodeView): boolean {
  const reached = reachableVoters(scene, node.name, nodesOf(scene).filter(canWrite));
  return canWrite(node) && formMajority(scene, reached, node);
}

export const canElect = (scene: Scene): boolean =>
  withoutObservers(scene).some((node) => hasMajority(scene, node));

/** The leader, if it can commit. */
export function workingLeader(scene: Scene): NodeView | null {
  const leader = scene.nodes[scene.summary.leader ?? ""];
  return leader !== undefined && hasMajority(scene, leader) ? leader : null;
}

/** The timers of the voters that could be elected, unless a leader resets them or votes are being collected. */
export function electionWaits(scene: Scene, group: number): WaitView[] {
  const leaders = nodesOf(scene).filter((node) => node.role === "leader" && isActive(node));
  const able = nodesOf(scene).filter((node) => node.timer !== null && hasMajority(scene, node));
  if (leaders.some((leader) => hasMajority(scene, leader)) || isVoting(scene, group, able))
    return [];
  const isFirst = able.every(({ role }) => role === "follower");
  return able
    .filter(({ name, term }) =>
      leaders.every((leader) => leader.term < term || isLinkCut(scene, leader.name, name)),
    )
    .map(({ name, timer }) => ({
      kind: "election",
      node: name,
      timer: timer!,
      label: say`${nameNoun(name)}'s election timer expires in`,
      what: isFirst
        ? say`The followers wait for an election timeout.`
        : say`The nodes wait for another election timeout.`,
      why: say`A node campaigns when its election timer expires.`,
      subject: "waiting",
    }));
}

function isVoting({ flights, nowUs }: Scene, own: number, able: readonly NodeView[]): boolean {
  const isAble = (name: string): boolean => able.some((node) => node.name === name);
  return (
    able.some(({ isVoteUnsynced }) => isVoteUnsynced) ||
    flights.some(
      ({ kind, group = 0, from, to, lostAtUs, arrivesAtUs }) =>
        (kind === "vote" || kind === "preVote") &&
        group === own &&
        (lostAtUs ?? arrivesAtUs) > nowUs &&
        isAble(from) &&
        isAble(to),
    )
  );
}

/** The election timers of the first of the user's Raft partitions whose leader is cut off from its majority. */
export function partitionElectionWaits(
  world: WorldSource,
  scene: Scene,
  metadata: ClusterMetadata,
): WaitView[] {
  for (const { name, mode, leader, replicas } of userPartitions(scene)) {
    const partition = metadata.partitions.get(name);
    if (mode !== "raft" || leader === null || partition === undefined) continue;
    const nodes = replicas.flatMap((one) => scene.nodes[one] ?? []);
    const reached = reachableVoters(scene, leader, nodes).map((one) => one.name);
    if (reached.includes(leader) && reached.length >= majorityOf(nodes.length)) continue;
    const waits = electionWaits(groupScene(world, scene, partition), partition.group);
    const what = say`${partitionNoun(partition)} waits for an election timeout.`;
    if (waits.length > 0)
      return waits.map((one) => ({ ...one, what, subject: `partition:${name}` }));
  }
  return [];
}

/** The scene with each node's role and timer in a partition's group. */
function groupScene(world: WorldSource, scene: Scene, partition: PartitionMetadata): Scene {
  const members = groupMembers(world, partition).map((member): [string, NodeView] => {
    const [name, status] = [nodeName(member.node), statusOf(member)];
    const isVoter = partition.replicas.includes(member.node);
    const membership = isVoter ? "voter" : "outside";
    const state = electionState(world, member, status, isVoter);
    const isUnsynced = isVoteUnsynced(status, member.broker?.storage);
    const own = { ...state, ...(member.awaitsMetadata && { awaitsMetadata: true as const }) };
    return [name, { ...scene.nodes[name]!, ...own, membership, isVoteUnsynced: isUnsynced }];
  });
  return { ...scene, nodes: Object.fromEntries(members) };
}

/** The controller's sessions with the brokers whose heartbeats cannot reach it. */
export function sessionWaits(scene: Scene, controller: Timekeeper): WaitView[] {
  const silent = (controller.broker.deadlines ?? []).flatMap((deadline) => {
    if (deadline.kind !== "brokerSession") return [];
    const node = scene.nodes[nodeName(deadline.broker)];
    if (node === undefined || (isActive(node) && !isLinkCut(scene, node.name, controller.name)))
      return [];
    return { node, deadline };
  });
  const racks = racksAmong(
    scene,
    silent.map(({ node }) => node),
  );
  return silent.map(({ node, deadline }) => {
    const [n, rack] = [nameNoun(node.name), racks.find(({ name }) => name === node.rack)];
    const sessions = rack ? say`${rackNoun(rack)}'s sessions` : say`${n}'s session`;
    return {
      kind: "brokerSession",
      node: node.name,
      timer: controller.timer(deadline.atUs, deadline.timeoutUs),
      label: say`${n}'s session expires in`,
      what: say`${whoWaitsFor(scene, (rack?.nodes ?? [node.id]).map(nodeName))} for ${sessions} to expire.`,
      why: say`The controller changes leaders and ISRs only once a broker has missed its heartbeats for a whole session.`,
      subject: "waiting",
    };
  });
}

/** Names the user's partitions that one of the nodes leads, or in which it holds up a record. */
function whoWaitsFor(scene: Scene, nodes: readonly string[]): RichText {
  const awaiting = new Set(
    scene.pending
      .filter(({ awaitedNodes }) => awaitedNodes.some((node) => nodes.includes(node)))
      .map(({ partition }) => partition),
  );
  const isHeldUp = ({ name, leader }: PartitionView): boolean =>
    awaiting.has(name) || (leader !== null && nodes.includes(leader));
  const blocked = userPartitions(scene).filter((one) => one.mode === "isr" && isHeldUp(one));
  if (blocked.length === 0) return say`The controller waits`;
  return say`${listOf(scene, blocked)} ${blocked.length === 1 ? "waits" : "wait"}`;
}

/** The followers that hold up a record, and cannot fetch it from the partition's leader. */
export function lagWaits(world: WorldSource, scene: Scene, leader: Timekeeper): WaitView[] {
  const { replicaLagTimeMaxUs } = world.options;
  return scene.pending.flatMap(({ node, partition, awaitedNodes }) =>
    awaitedNodes.flatMap((name): WaitView[] => {
      const [follower, place] = [scene.nodes[name], scene.partitions[partition]];
      if (
        node !== leader.name ||
        !follower ||
        place?.leader !== node ||
        !faultOf(scene, follower, node)
      )
        return [];
      const progress = leader.broker.led.get(partition)?.followers.get(nodeId(follower.id));
      if (progress === undefined) return [];
      const n = nameNoun(name);
      return [
        {
          kind: "replicaLag",
          node: name,
          timer: leader.timer(progress.caughtUpAtUs + replicaLagTimeMaxUs, replicaLagTimeMaxUs),
          label: say`${n} reaches the lag limit in`,
          what: say`${partitionNoun(place)} waits for ${n}, which cannot fetch.`,
          why: say`With acks=all, a leader waits for every in-sync replica, until it exceeds the lag limit.`,
          subject: `isr:${partition}`,
        },
      ];
    }),
  );
}
