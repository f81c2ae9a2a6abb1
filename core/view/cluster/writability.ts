import { NO_NODE } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { isLinkCut } from "../../base/links.ts";
import type { Broker } from "../../broker/index.ts";
import { waitsPerFullFetch } from "../../wire/fullFetches.ts";
import { originOf } from "../../metadata/index.ts";
import type { PartitionKey, PartitionMetadata } from "../../metadata/index.ts";
import type { Process, SteppedWorld } from "../../sim/index.ts";
import type { RejectionReason, StallReason } from "../model/periods.ts";
import { isMajority } from "../narration/majority.ts";
import { obstacleTo } from "./obstacle.ts";

/** Why a write with acks=all cannot succeed now or, if it can, the leader's committed position and the end of its log. */
export type Writability =
  | StallReason
  | RejectionReason
  | { readonly committed: number; readonly end: number };

/** Reads the leader's own state, which decides a write and may differ from the newest metadata. */
export const writabilityOf = (
  world: SteppedWorld,
  key: PartitionKey,
  partition: PartitionMetadata,
): Writability => (partition.group === 0 ? ofIsr : ofRaftGroup)(world, key, partition);

function ofIsr(world: SteppedWorld, key: PartitionKey, partition: PartitionMetadata): Writability {
  if (partition.leader === NO_NODE) return "noLeader";
  const leader = world.processes[partition.leader - 1];
  const broker = activeBroker(leader);
  if (leader === undefined || broker === null) return "leaderDown";
  const led = broker.led.get(key);
  if (led === undefined) return "leaderChange";
  if (lacksSpace(broker)) return "diskFull";
  if (led.isUnderMinIsr) return "belowMinIsr";
  let isChanging = false;
  for (const [node, { fetchedAtUs, brokerEpoch }] of led.followers) {
    if (!led.isInMaximalIsr(node)) continue;
    if (!canStore(world, partition.leader, node)) return "followerSilent";
    const heardAtUs = leader.clock.worldUs(fetchedAtUs);
    const hasRestarted = world.processes[node - 1]!.sinceUs > heardAtUs;
    if (hasRestarted || world.nowUs - heardAtUs > fetchIntervalUs(world, leader, node))
      return "followerSilent";
    // The follower has not fetched in this leader epoch.
    isChanging ||= brokerEpoch === 0;
  }
  const { highWatermark: committed, logEndOffset: end } = led.log;
  return isChanging ? "leaderChange" : { committed, end };
}

/** The longest time between two fetches of a healthy follower. */
function fetchIntervalUs(world: SteppedWorld, leader: Process, follower: NodeId): number {
  const { fetchMaxWaitMs, tickUs, syncMaxUs } = world.options;
  // A follower lists its idle partitions only in some of its fetches, and may wait once more for the next.
  const waits = 2 * waitsPerFullFetch(leader.broker!.led.size) - 1;
  let intervalUs = leader.clock.spanUs(waits * fetchMaxWaitMs * 1_000 + 2 * tickUs) + syncMaxUs;
  for (const { from, to, extraLatencyUs } of world.links) {
    if ((from === leader.node && to === follower) || (from === follower && to === leader.node))
      intervalUs += extraLatencyUs;
  }
  return intervalUs + 2 * world.network.latencyMaxUs;
}

function ofRaftGroup(
  world: SteppedWorld,
  key: PartitionKey,
  partition: PartitionMetadata,
): Writability {
  const members = partition.replicas.flatMap((node) => {
    const member = world.processes[node - 1]?.broker?.raftPartitions?.groups.get(key);
    return member?.group === partition.group ? { node, raft: member.raft, loop: member.loop } : [];
  });
  const [leader] = members
    .filter(({ raft }) => raft.role === "leader")
    .sort((one, other) => other.raft.term - one.raft.term);
  const broker = activeBroker(world.processes[(leader?.node ?? partition.leader) - 1]);
  if (leader === undefined) {
    const voters = originOf(partition);
    const canWin = (node: NodeId): boolean =>
      isMajority(
        { voters, learners: [] },
        voters.filter((peer) => canStore(world, node, node) && canStore(world, node, peer)),
      );
    if (!voters.some(canWin)) return "noLeader";
    return broker === null && partition.leader !== NO_NODE ? "leaderDown" : "leaderChange";
  }
  if (broker === null) return "leaderDown";
  if (lacksSpace(broker)) return "diskFull";
  const { raft, loop } = leader;
  const { voters, learners, votersOutgoing } = loop.confState;
  const responding = members
    .filter(({ node }) => node === leader.node || !loop.isManual)
    .filter((one) => one.raft.term <= raft.term && canStore(world, leader.node, one.node))
    .map((one) => one.raft.id);
  const joint = votersOutgoing.length > 0 && { votersOutgoing };
  if (!isMajority({ voters, learners, ...joint }, responding)) {
    const isDeposed = members.some(
      (one) => one.raft.term > raft.term && canStore(world, leader.node, one.node),
    );
    return isDeposed ? "leaderChange" : "followerSilent";
  }
  if (raft.status().leadTransferee !== NO_NODE) return "leaderChange";
  return { committed: raft.commit, end: raft.lastIndex };
}

/** Whether `peer` can receive a record from `node`, store it, and respond. */
function canStore(world: SteppedWorld, node: NodeId, peer: NodeId): boolean {
  const broker = activeBroker(world.processes[peer - 1]);
  const isHalted = broker === null || lacksSpace(broker);
  return !obstacleTo(node, peer, isHalted, (from, to) => isLinkCut(world, from, to));
}

const activeBroker = (process: Process | undefined): Broker | null =>
  process?.state === "running" && !process.isPaused && process.broker?.diskProblem === null
    ? process.broker
    : null;

const lacksSpace = ({ wal }: Broker): boolean => wal !== null && (wal.isFull || wal.isOnReserve);
