/**
 * Chooses the broker for a request. Routes read the world instead of sending Metadata requests, so they are
 * never stale, and they can tell a passing outage from one that only the test can end.
 */
import { nodeNames } from "../../../base/format.ts";
import { partitionOfKey } from "../../../broker/coordinator/partitionOfKey.ts";
import type { Broker } from "../../../broker/index.ts";
import { isInternalTopic, OFFSETS_TOPIC } from "../../../broker/replicas/internalTopic.ts";
import { memberIds, partitionKey } from "../../../metadata/index.ts";
import type { ClusterMetadata, PartitionKey, TopicMetadata } from "../../../metadata/index.ts";
import { isObserver, majorityOf, votersOf } from "../../../metadata/majority.ts";
import { minIsrOf } from "../../../metadata/minIsr.ts";
import type { World } from "../../../sim/index.ts";
import { mostUpToDateBroker } from "../../../machines/node/mostUpToDateBroker.ts";
import { Failure, NotYet } from "../../client/errors.ts";
import type { Target, Topic } from "../../client/request.ts";
import { suggest } from "../../terminal/suggest.ts";

/** Work that cannot be done until a broker is restarted. */
export class Outage extends Failure {}

/** @throws Failure, or NotYet while the cluster may still provide the broker. */
type Route = (world: World) => Broker;

export function routeTo(target: Target): Route {
  if (target.kind === "broker") return toBroker(target.node);
  if (target.kind === "coordinator") return toCoordinator(target.groupId);
  if (target.kind === "leader") return toLeader(target.of, target.partition, target.acks === -1);
  return toController;
}

/** The newest metadata on any running broker. */
export function metadataOf({ processes }: World): ClusterMetadata {
  const broker = mostUpToDateBroker(processes);
  if (broker === null) throw new Outage("No broker is running. Start them with powerOn().");
  return broker.metadata;
}

/** The brokers that handle requests. */
export function activeBrokers({ processes }: World): readonly Broker[] {
  return processes.flatMap(({ state, isPaused, broker }) =>
    state === "running" && !isPaused && broker?.diskProblem === null ? [broker] : [],
  );
}

/** The controller, once it has applied its whole log. */
export const toController: Route = (world) => {
  const brokers = activeBrokers(world);
  const term = Math.max(...brokers.map(({ raft }) => raft?.term ?? 0));
  const controller = brokers.find(
    ({ raft }) => raft === null || (raft.role === "leader" && raft.term === term),
  );
  if (controller !== undefined && controller.appliedIndex >= (controller.raft?.lastIndex ?? 0)) {
    return controller;
  }
  requireQuorum(world, "The cluster has no controller");
  throw new NotYet(`The cluster has no controller that can reach a majority.${obstacles(world)}`);
};

/** Returns undefined if the topic does not exist. */
export function findTopic(world: World, name: string): TopicMetadata | undefined {
  // A restarted broker may not know a topic yet, so only the controller can say that there is none.
  return metadataOf(world).topics.get(name) ?? toController(world).metadata.topics.get(name);
}

export function topicOf(world: World, name: string): TopicMetadata {
  const topic = findTopic(world, name);
  if (topic === undefined) throw new Failure(noTopic(world, name));
  return topic;
}

export function noTopic(world: World, name: string): string {
  const names = [...metadataOf(world).topics.keys()].filter((one) => !isInternalTopic(one));
  const hint = names.length === 0 ? "Create it with createTopic()." : suggest(name, names);
  return `There is no topic "${name}". ${hint}`;
}

export function checkPartition({ topic, partitionCount }: TopicMetadata, partition: number): void {
  if (partition < partitionCount) return;
  throw new Failure(
    `Topic "${topic}" has partitions 0 to ${partitionCount - 1}, not ${partition}.`,
  );
}

export const partitionsOf = ({ partitionCount }: TopicMetadata): readonly number[] =>
  Array.from({ length: partitionCount }, (_, partition) => partition);

/** The partition's leader. With `needsReplicas`, enough replicas for acks=all must be running too. */
export function toLeader(
  { topic, topicId }: Topic,
  partition: number,
  needsReplicas = false,
): Route {
  const key = partitionKey(topic, partition);
  return (world) => {
    const current = findTopic(world, topic);
    if (current?.topicId !== topicId) throw new Failure(`Topic "${topic}" was deleted meanwhile.`);
    const known = metadataOf(world).partitions.get(key);
    if (known === undefined) throw new NotYet(`${key} has no replicas yet.`);
    const { replicas, leaderEpoch } = known;
    const { replicationMode } = current.config;
    const inSyncMin = needsReplicas ? minIsrOf(current, known) : 1;
    const [nodes = [], ...others] =
      replicationMode === "raft" ? votersOf(metadataOf(world), known) : [replicas];
    const needed = replicationMode === "raft" ? majorityOf(nodes.length) : inSyncMin;
    // Two sets of voters mean that the group is changing, and may soon need other replicas.
    if (others.length === 0)
      requireRunning(world, nodes, needed, `${key} needs ${needed} of its replicas`);
    const [leader] = activeBrokers(world)
      .filter((broker) => broker.replicas.get(key)?.topicId === topicId)
      .sort((a, b) => ledEpoch(b, key) - ledEpoch(a, key));
    if (leader !== undefined && ledEpoch(leader, key) >= leaderEpoch) return leader;
    if (replicationMode === "isr") requireQuorum(world, `${key} has no leader`);
    throw new NotYet(`${key} has no leader.${obstacles(world)}`);
  };
}

export function toCoordinator(groupId: string): Route {
  return (world) => toLeader(...offsetsPartitionOf(world, groupId))(world);
}

export function offsetsPartitionOf(world: World, groupId: string): [TopicMetadata, number] {
  const topic = topicOf(world, OFFSETS_TOPIC);
  return [topic, partitionOfKey(groupId, topic.partitionCount, topic.groupHash ?? null)];
}

/** A broker that the caller chose. */
function toBroker(node: number): Route {
  return ({ processes }) => {
    const process = processes[node - 1];
    if (process === undefined) {
      throw new Failure(`There is no n${node}; the brokers are n1 to n${processes.length}.`);
    }
    if (process.state === "running" && process.broker !== null) return process.broker;
    throw new Failure(`n${node} is not running. Start it with restart(${node}).`);
  };
}

/** The epoch in which the broker believes that it leads the partition, or -1. */
function ledEpoch({ id, led, raftPartitions }: Broker, key: PartitionKey): number {
  const group = raftPartitions?.leaders.get(key);
  return group?.leaderId === id ? group.leaderEpoch : (led.get(key)?.leaderEpoch ?? -1);
}

/** The faults that may prevent an election, as sentences. */
function obstacles({ processes, cuts }: World): string {
  const states = processes.flatMap(({ node, state, isPaused }) => {
    if (state !== "running") return ` n${node} is not running.`;
    return isPaused ? ` n${node} is paused.` : [];
  });
  return [...states, ...cuts.map(({ nodes }) => ` The network isolates ${nodeNames(nodes)}.`)].join(
    "",
  );
}

function requireQuorum(world: World, problem: string): void {
  const voters = memberIds(metadataOf(world)).filter((node) => !isObserver(world.options, node));
  const needed = majorityOf(voters.length);
  requireRunning(
    world,
    voters,
    needed,
    `${problem}. An election needs ${needed} brokers that vote`,
  );
}

function requireRunning(
  { processes }: World,
  nodes: readonly number[],
  needed: number,
  problem: string,
): void {
  const down = nodes.filter((node) => processes[node - 1]?.state !== "running");
  if (down.length === 0 || nodes.length - down.length >= needed) return;
  const are = down.length === 1 ? "is" : "are";
  throw new Outage(`${problem}, but ${nodeNames(down)} ${are} not running. Use restart().`);
}
