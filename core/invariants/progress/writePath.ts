import { nodeName } from "../../base/format.ts";
import type { NodeId } from "../../base/ids.ts";
import { nodeOfMember } from "../../broker/consensus/memberId.ts";
import type { Broker } from "../../broker/index.ts";
import { isMember } from "../../metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../metadata/index.ts";
import { minIsrOf } from "../../metadata/minIsr.ts";
import { isQuorum } from "../raft/quorum.ts";

/** The state of a partition's replicas that decides a write with acks=all. */
export interface WritePath {
  /** The reachable brokers that have a replica. */
  readonly replicas: readonly Broker[];
  /** The replicas on which the next acknowledgment depends: those in the ISR, or the voters that have all committed entries. */
  readonly inSync: readonly NodeId[];
  /** The leader's epoch or term; null while there is no leader. */
  readonly epoch: number | null;
  /** Why no write is accepted, or null. It is also null during an election that can succeed. */
  readonly obstacle: string | null;
  /** The first offset or entry that the leader has not committed, or null. */
  readonly uncommitted: number | null;
  /** Whether these replicas can acknowledge a write, once the others have left the ISR. */
  readonly suffice: (nodes: readonly NodeId[]) => boolean;
}

/** Reads the path from the replicas' logs and Raft state, because the metadata may be wrong about them. */
export function writePathOf(
  key: string,
  metadata: ClusterMetadata,
  reachable: readonly Broker[],
): WritePath {
  const partition = metadata.partitions.get(key)!;
  const replicas = reachable.filter(
    ({ id, generation }) =>
      partition.replicas.includes(id) &&
      isMember(metadata, id) &&
      metadata.nodes.get(id)!.generation === generation,
  );
  return partition.group === 0
    ? isrPath(key, partition, replicas, minIsrOf(metadata.topics.get(partition.topic)!, partition))
    : raftPath(key, partition, replicas);
}

function isrPath(
  key: string,
  { isr, leader: leaderId }: PartitionMetadata,
  replicas: readonly Broker[],
  minIsr: number,
): WritePath {
  const suffice = (nodes: readonly NodeId[]): boolean =>
    isr.filter((id) => nodes.includes(id)).length >= minIsr;
  const leader = replicas.find(({ id }) => id === leaderId);
  const led = leader?.led.get(key);
  if (leader === undefined || led === undefined) {
    const obstacle = "it has no reachable leader";
    return { replicas, inSync: isr, epoch: null, obstacle, uncommitted: null, suffice };
  }
  const { highWatermark, logEndOffset } = led.log;
  return {
    replicas,
    inSync: [leaderId, ...[...led.followers.keys()].filter((id) => led.isInMaximalIsr(id))],
    epoch: led.leaderEpoch,
    obstacle: isr.length < minIsr ? `its ISR is only ${names(isr)}` : lackOfSpace(leader),
    uncommitted: highWatermark < logEndOffset ? highWatermark : null,
    suffice,
  };
}

function raftPath(
  key: string,
  partition: PartitionMetadata,
  replicas: readonly Broker[],
): WritePath {
  const members = replicas.flatMap((broker) => {
    const member = broker.raftPartitions?.groups.get(key);
    return member?.group === partition.group ? { broker, raft: member.raft } : [];
  });
  const [leader] = members
    .filter(({ raft }) => raft.role === "leader")
    .sort((a, b) => b.raft.term - a.raft.term);
  const [newest] = members.toSorted((a, b) => b.raft.applied - a.raft.applied);
  const status = (leader ?? newest)?.raft.status();
  const voters = [...(status?.confState.voters ?? []), ...(status?.confState.votersOutgoing ?? [])];
  const hasReplica = (voter: NodeId, nodes?: readonly NodeId[]): boolean =>
    members.some(({ broker, raft }) => raft.id === voter && (nodes?.includes(broker.id) ?? true));
  const suffice = (nodes?: readonly NodeId[]): boolean =>
    status !== undefined && isQuorum(status.confState, (voter) => hasReplica(voter, nodes));
  const inSync = members
    .filter(({ raft }) => voters.includes(raft.id) && raft.lastIndex >= status!.commit)
    .map(({ broker }) => broker.id);
  const path = { replicas, inSync, epoch: null, obstacle: null, uncommitted: null, suffice };
  if (!suffice()) {
    const missing = new Set(voters.filter((voter) => !hasReplica(voter)).map(nodeOfMember));
    return { ...path, obstacle: `its Raft group has no quorum without ${names([...missing])}` };
  }
  if (leader === undefined) {
    const canElect = suffice(replicas.flatMap(({ id, isDiskFull }) => (isDiskFull ? [] : id)));
    return canElect ? path : { ...path, obstacle: "its Raft group needs a full disk for a quorum" };
  }
  const { term, commit, lastIndex } = leader.raft;
  const transfer = status!.leadTransferee > 0 ? "its leader is handing over" : null;
  const obstacle = transfer ?? lackOfSpace(leader.broker);
  return { ...path, epoch: term, obstacle, uncommitted: commit < lastIndex ? commit + 1 : null };
}

function lackOfSpace({ id, wal }: Broker): string | null {
  return wal?.isFull || wal?.isOnReserve ? `its leader ${nodeName(id)} has a full disk` : null;
}

export const names = (nodes: readonly NodeId[]): string =>
  nodes.map(nodeName).join(" and ") || "any replica";
