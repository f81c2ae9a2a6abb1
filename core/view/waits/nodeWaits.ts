/** The timers with which nodes notice that another one has failed. */
import { nodeId } from "../../base/ids.ts";
import { isLinkCut } from "../../base/links.ts";
import { isInternal } from "../cluster/partitionView.ts";
import { faultOf, reachableVoters } from "../cluster/reach.ts";
import type { NodeView } from "../model/node.ts";
import type { PartitionView } from "../model/partition.ts";
import type { RichText } from "../model/text.ts";
import type { WaitView } from "../model/wait.ts";
import {
  capitalize,
  nameNoun,
  nodeName,
  partitionNoun,
  say,
  spelled,
} from "../narration/richText.ts";
import { formMajority, isActive, nodesOf } from "../narration/status/sceneWords.ts";
import type { WorldSource } from "../source.ts";
import type { Scene, Timekeeper } from "./timers.ts";

/** A node that cannot write takes no part in an election or a commit. */
const canWrite = (node: NodeView): boolean => isActive(node) && !node.isDamaged && !node.isDiskFull;

function hasMajority(scene: Scene, node: NodeView): boolean {
  const reached = reachableVoters(scene, node.name, nodesOf(scene).filter(canWrite));
  return canWrite(node) && formMajority(scene, reached, node);
}

export const canElect = (scene: Scene): boolean =>
  nodesOf(scene).some((node) => hasMajority(scene, node));

/** The leader, if it can commit. */
export function workingLeader(scene: Scene): NodeView | null {
  const leader = scene.nodes[scene.summary.leader ?? ""];
  return leader !== undefined && hasMajority(scene, leader) ? leader : null;
}

/** The timers of the voters that could be elected, unless a leader resets them or votes are being collected. */
export function electionWaits(scene: Scene): WaitView[] {
  const leaders = nodesOf(scene).filter((node) => node.role === "leader" && isActive(node));
  const able = nodesOf(scene).filter((node) => node.timer !== null && hasMajority(scene, node));
  if (leaders.some((leader) => hasMajority(scene, leader)) || isVoting(scene, able)) return [];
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

function isVoting({ flights, nowUs, raft }: Scene, able: readonly NodeView[]): boolean {
  const isAble = (name: string): boolean => able.some((node) => node.name === name);
  return (
    able.some(({ isVoteUnsynced }) => isVoteUnsynced) ||
    flights.some(
      ({ kind, group = 0, from, to, lostAtUs, arrivesAtUs }) =>
        (kind === "vote" || kind === "preVote") &&
        group === (raft?.followed?.group ?? 0) &&
        (lostAtUs ?? arrivesAtUs) > nowUs &&
        isAble(from) &&
        isAble(to),
    )
  );
}

/** The controller's sessions with the brokers whose heartbeats cannot reach it. */
export function sessionWaits(scene: Scene, controller: Timekeeper): WaitView[] {
  return (controller.broker.deadlines ?? []).flatMap((deadline) => {
    if (deadline.kind !== "brokerSession") return [];
    const node = scene.nodes[nodeName(deadline.broker)];
    if (node === undefined || (isActive(node) && !isLinkCut(scene, node.name, controller.name)))
      return [];
    const n = nameNoun(node.name);
    return {
      kind: "brokerSession",
      node: node.name,
      timer: controller.timer(deadline.atUs, deadline.timeoutUs),
      label: say`${n}'s session expires in`,
      what: say`${whoWaitsFor(scene, node.name)} for ${n}'s session to expire.`,
      why: say`The controller changes leaders and ISRs only once a broker has missed its heartbeats for a whole session.`,
      subject: "waiting",
    };
  });
}

/** Names the user's partitions that the node leads, or in which it holds up a record. */
function whoWaitsFor({ partitions, pending }: Scene, node: string): RichText {
  const isHeldUp = ({ name, leader }: PartitionView): boolean =>
    leader === node ||
    pending.some(
      ({ partition, awaitedNodes }) => partition === name && awaitedNodes.includes(node),
    );
  const blocked = Object.values(partitions).filter(
    (one) => one.mode === "isr" && !isInternal(one.topic) && isHeldUp(one),
  );
  if (blocked.length === 0) return say`The controller waits`;
  if (blocked.length === 1) return say`${partitionNoun(blocked[0]!)} waits`;
  return say`${capitalize(spelled(blocked.length))} partitions wait`;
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
