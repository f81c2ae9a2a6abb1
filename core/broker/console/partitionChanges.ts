/** Changes to the replicas and the leader of a partition. */
import { required } from "../../base/assert.ts";
import { NO_NODE } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import {
  isAlive,
  isReassigning,
  isSameTopic,
  keepsMinIsr,
  originOf,
  partitionKey,
  replicasDuringMove,
  targetOf,
} from "../../metadata/index.ts";
import type {
  ClusterMetadata,
  PartitionKey,
  PartitionMetadata,
  ReassignPartition,
} from "../../metadata/index.ts";
import { seenEpochs } from "../../metadata/clusterMetadata.ts";
import { canCommit } from "../../metadata/majority.ts";
import { awaitedByMove } from "../../metadata/moveProgress.ts";
import { ErrorCode } from "../../wire/index.ts";
import { done, lingering, proposing, rejected, waiting } from "../controller/change.ts";
import type { Change, ChangeStep, Proposal } from "../controller/change.ts";
import { forcedLeader, preferredLeader, smallerIsr } from "../controller/elector.ts";
import { replicasProblem } from "../controller/manualReplicas.ts";
import { nodeNames } from "./names.ts";
import { crowdedPartitions, planRebalance } from "./rebalance.ts";
import type { Move } from "./rebalance.ts";
import { noTopic, whileTopicExists } from "./topicChanges.ts";

/** Completes when the reassignment has started, like Kafka's AlterPartitionReassignments (KIP-455). */
export function reassign(
  before: ClusterMetadata,
  topic: string,
  partition: number,
  replicas: readonly NodeId[],
  mayChangeFactor = true,
): Change {
  const found = partitionOf(before, topic, partition);
  if (found === undefined) return () => noPartition(topic, partition);
  const key = partitionKey(topic, partition);
  // This is how the console cancels a move, whose original replicas may be on removed nodes.
  const isReturn = isReassigning(found) && replicas.join() === originOf(found).join();
  const problem = isReturn ? null : replicasProblem(before, key, replicas);
  if (problem !== null) return () => rejected(ErrorCode.INVALID_REPLICA_ASSIGNMENT, problem);
  const factor = targetOf(found).length;
  if (!mayChangeFactor && replicas.length !== factor) {
    const message = `The request does not allow the replication factor of ${key} to change from ${factor} to ${replicas.length}.`;
    return () => rejected(ErrorCode.INVALID_REPLICATION_FACTOR, message);
  }
  return whileTopicExists(before, topic, moveAll(before, [{ partition: found, replicas }]));
}

/** Moves a partition back to the replicas it had before the current reassignment. */
export function cancelReassignment(
  before: ClusterMetadata,
  topic: string,
  partition: number,
): Change {
  const found = partitionOf(before, topic, partition);
  if (found === undefined) return () => noPartition(topic, partition);
  const key = partitionKey(topic, partition);
  if (!isReassigning(found)) {
    return () => rejected(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, `${key} is not being reassigned.`);
  }
  return whileTopicExists(
    before,
    topic,
    moveAll(before, [{ partition: found, replicas: originOf(found) }], true),
  );
}

/** Spreads replicas over racks and nodes, and leaders evenly. Completes when all reassignments have started. */
export function rebalance(before: ClusterMetadata): Change {
  const moves = planRebalance(before);
  const crowded = new Set(crowdedPartitions(before));
  const value = moves.filter(({ partition }) => crowded.has(partition)).length;
  const change = moveAll(before, moves);
  return (metadata) => {
    const step = change(metadata);
    if (step.kind !== "done" || value === 0) return step;
    const { facts, columns, rows } = step.result;
    return done([...facts, { name: "partitions that leave a crowded rack", value }], columns, rows);
  };
}

/** Completes when all moves have started, except those of topics that were deleted in the meantime. */
function moveAll(before: ClusterMetadata, moves: readonly Move[], isCancel = false): Change {
  return (metadata) => {
    const proposals: Proposal[] = [];
    for (const { partition: planned, replicas } of moves) {
      if (!isSameTopic(before, metadata, planned.topic)) continue;
      const key = partitionKey(planned.topic, planned.partition);
      const partition = keptPartition(metadata, key);
      if (targetOf(partition).join() === replicas.join()) continue;
      const command = moveCommand(metadata, partition, replicas, isCancel);
      if (typeof command === "string")
        return rejected(ErrorCode.INVALID_REPLICA_ASSIGNMENT, command);
      proposals.push({ purpose: key, command, basis: partition });
    }
    if (proposals.length > 0) return waiting("Some reassignments have not started yet.", proposals);
    const rows = moves.map(({ partition, replicas }) => {
      return [
        partition.topic,
        partition.partition,
        nodeNames(targetOf(partition)),
        nodeNames(replicas),
      ];
    });
    const awaited = moves.flatMap(({ partition: { topic, partition } }) => {
      const found = partitionOf(metadata, topic, partition);
      return (found && awaitedByMove(metadata, found)) ?? [];
    });
    const facts = [
      { name: "partitions that change", value: moves.length },
      ...(awaited.length > 0
        ? [{ name: "waiting for", value: [...new Set(awaited)].join("; ") }]
        : []),
    ];
    return done(facts, ["topic", "partition", "from", "to"], rows);
  };
}

/** The command that starts a move, or why there is none. Each step checks again, because the ISR may change. */
function moveCommand(
  metadata: ClusterMetadata,
  partition: PartitionMetadata,
  replicas: readonly NodeId[],
  isCancel: boolean,
): ReassignPartition | string {
  const command = { kind: "reassignPartition", ...seenEpochs(partition), replicas } as const;
  // A Raft group keeps every replica that may be a voter.
  if (partition.group !== 0 || !isReassigning(partition)) return command;
  const key = partitionKey(partition.topic, partition.partition);
  const kept = replicasDuringMove(partition, replicas);
  // A move may have changed the order of the original replicas.
  const isReturn = kept.length === replicas.length && kept.length === originOf(partition).length;
  if (isCancel && isReturn) {
    if (kept.some((node) => partition.isr.includes(node))) return command;
    return `Canceling would lose records, because no original replica of ${key} is in sync. Start one, or give the move a new target.`;
  }
  return isReturn && keepsMinIsr(metadata, partition, kept)
    ? command
    : { ...command, keepsReplicas: true };
}

/**
 * Completes when the partition has changed. The leader readmits caught-up replicas immediately, so the ISR
 * may already have grown back by then.
 */
export function alterIsr(
  before: ClusterMetadata,
  topic: string,
  partition: number,
  replicas: readonly NodeId[],
): Change {
  const key = partitionKey(topic, partition);
  const first = partitionOf(before, topic, partition);
  if (first === undefined) return () => noPartition(topic, partition);
  const problem = isrProblem(before, first, replicas);
  if (problem !== null) return () => rejected(ErrorCode.INVALID_REQUEST, problem);
  const isr = first.isr.filter((node) => replicas.includes(node));
  const command = smallerIsr(before, first, isr);
  return whileTopicExists(before, topic, (metadata) => {
    const partition = keptPartition(metadata, key);
    if (isr.length < first.isr.length && partition.partitionEpoch === first.partitionEpoch) {
      return proposing(`The ISR of ${key} has not changed yet.`, `isr ${key}`, command, first);
    }
    return done([
      { name: "partition", value: key },
      { name: "was in sync", value: nodeNames(first.isr) },
      { name: "left", value: nodeNames(first.isr.filter((node) => !isr.includes(node))) },
    ]);
  });
}

function isrProblem(
  metadata: ClusterMetadata,
  partition: PartitionMetadata,
  replicas: readonly NodeId[],
): string | null {
  const key = partitionKey(partition.topic, partition.partition);
  if (partition.group !== 0) return `${key} is replicated by a Raft group and has no ISR.`;
  if (partition.leader === NO_NODE) return `${key} has no leader, so its ISR cannot change.`;
  const other = replicas.find((node) => !partition.isr.includes(node));
  if (other !== undefined) {
    return `n${other} is not in the ISR. Only the leader can add a replica, once it has caught up.`;
  }
  if (!replicas.includes(partition.leader))
    return `n${partition.leader} is the leader of ${key} and must stay in the ISR.`;
  if (keepsMinIsr(metadata, partition, replicas)) return null;
  return `${key} would have fewer in-sync replicas than min.insync.replicas.`;
}

/** Elects the first replica of each partition, in one topic or in all topics. */
export function electPreferredLeaders(before: ClusterMetadata, topic: string | null): Change {
  if (topic !== null && !before.topics.has(topic)) return () => noTopic(topic);
  const requested = [...before.partitions].filter(([, of]) => topic === null || of.topic === topic);
  return (metadata) => {
    const proposals: Proposal[] = [];
    const rows: (string | number)[][] = [];
    let isWaiting = false;
    for (const [key, { leader }] of requested) {
      const partition = metadata.partitions.get(key);
      if (partition === undefined || !isSameTopic(before, metadata, partition.topic)) continue;
      const command = preferredLeader(metadata, partition);
      isWaiting ||= command !== null;
      if (command !== null && command.leader !== partition.transferee)
        proposals.push({ purpose: key, command, basis: partition });
      const isElected =
        partition.leader === partition.replicas[0] && hasLeader(metadata, partition);
      if (isElected && partition.leader === leader) continue;
      const failure = command === null ? "not in sync or not alive" : "did not take over";
      const outcome = isElected ? "elected" : failure;
      rows.push([
        partition.topic,
        partition.partition,
        nodeNames(partition.replicas.slice(0, 1)),
        outcome,
      ]);
    }
    if (proposals.length > 0) return waiting("Some leaders have not been elected yet.", proposals);
    const elected = rows.filter((row) => row[3] === "elected").length;
    const columns = ["topic", "partition", "preferred leader", "outcome"];
    const end = done([{ name: "leaders elected", value: elected }], columns, rows);
    return isWaiting ? lingering(end) : end;
  };
}

/** Elects the preferred replica of a partition, or any replica of an offline one (KIP-460). */
export function electLeader(
  before: ClusterMetadata,
  topic: string,
  partition: number,
  type: "preferred" | "unclean",
): Change {
  const first = partitionOf(before, topic, partition);
  if (first === undefined) return () => noPartition(topic, partition);
  const key = partitionKey(topic, partition);
  const stepOf = type === "preferred" ? preferredStep : uncleanStep;
  if (stepOf(before, first).kind === "done") {
    return () => rejected(ErrorCode.ELECTION_NOT_NEEDED, `n${first.leader} already leads ${key}.`);
  }
  return whileTopicExists(before, topic, (metadata) =>
    stepOf(metadata, keptPartition(metadata, key)),
  );
}

function keptPartition({ partitions }: ClusterMetadata, key: PartitionKey): PartitionMetadata {
  return required(partitions.get(key), "A partition must exist as long as its topic.");
}

/** The metadata of a Raft group keeps its last leader until another one reports. */
function hasLeader(metadata: ClusterMetadata, partition: PartitionMetadata): boolean {
  return isAlive(metadata, partition.leader) && !lacksQuorum(metadata, partition);
}

function lacksQuorum(metadata: ClusterMetadata, partition: PartitionMetadata): boolean {
  return (
    partition.group !== 0 && !canCommit(metadata, partition, (node) => isAlive(metadata, node))
  );
}

function preferredStep(metadata: ClusterMetadata, partition: PartitionMetadata): ChangeStep {
  const [preferred] = partition.replicas;
  if (partition.leader === preferred && hasLeader(metadata, partition)) return done([]);
  const key = partitionKey(partition.topic, partition.partition);
  const command = preferredLeader(metadata, partition);
  if (command === null) {
    const message = lacksQuorum(metadata, partition)
      ? `The Raft group of ${key} has no quorum. Start its replicas.`
      : `n${preferred}, the preferred leader of ${key}, is not in sync or not alive.`;
    return rejected(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, message);
  }
  if (partition.transferee !== preferred)
    return proposing(`n${preferred} does not lead ${key} yet.`, key, command, partition);
  const message = `n${preferred}, the preferred leader of ${key}, has not taken over from n${partition.leader}. It will once it has caught up and can reach the other replicas.`;
  return lingering(rejected(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, message));
}

/** A Raft group never elects uncleanly: without a majority, it has no leader. */
function uncleanStep(metadata: ClusterMetadata, partition: PartitionMetadata): ChangeStep {
  if (hasLeader(metadata, partition)) return done([]);
  const key = partitionKey(partition.topic, partition.partition);
  if (partition.group !== 0 && !lacksQuorum(metadata, partition)) {
    const message = `The Raft group of ${key} has not elected a leader. Check the network between its replicas.`;
    return lingering(rejected(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, message));
  }
  const command = forcedLeader(metadata, partition);
  if (command !== null) return proposing(`${key} has no leader yet.`, key, command, partition);
  const message = `Too few replicas of ${key} are alive to elect a leader.`;
  return rejected(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, message);
}

/** The key "a--1" belongs to partition 1 of topic "a-", not to partition -1 of topic "a". */
function partitionOf(
  metadata: ClusterMetadata,
  topic: string,
  partition: number,
): PartitionMetadata | undefined {
  return partition < 0 ? undefined : metadata.partitions.get(partitionKey(topic, partition));
}

export function noPartition(topic: string, partition: number) {
  const message = `Partition ${partition} of topic ${topic} does not exist.`;
  return rejected(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
}
