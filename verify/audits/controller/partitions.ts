/** Checks where the controller places replicas, and when it changes leaders and ISRs. */
import { formatSeconds, nodeName, nodeNames } from "../../../core/base/format.ts";
import { NO_NODE } from "../../../core/base/ids.ts";
import type { NodeId } from "../../../core/base/ids.ts";
import { isInternalTopic } from "../../../core/broker/replicas/internalTopic.ts";
import {
  aliveIds,
  assignReplicas,
  isAlive,
  isMember,
  isReassigned,
  memberIds,
  partitionKey,
  replicationFactorOf,
  targetOf,
} from "../../../core/metadata/index.ts";
import { partitionKeysOf } from "../../../core/metadata/clusterMetadata.ts";
import { electableOf } from "../../../core/metadata/eligible.ts";
import type {
  AssignPartition,
  ClusterMetadata,
  PartitionMetadata,
  SetPartitionLeader,
  TopicMetadata,
  UpdateIsr,
} from "../../../core/metadata/index.ts";
import type { ServedStep } from "../requests/servedRequests.ts";
import {
  ASSIGNMENTS_VALID,
  BROKER_LIFECYCLE,
  PARTITIONS_RECOVER,
} from "../../../core/invariants/rules.ts";
import type { AdminRequests } from "./adminRequests.ts";
import { canPreferredLead } from "./expectations.ts";
import type { Sessions } from "./sessions.ts";
import type { Watch } from "./watch.ts";

export function checkPartitions(
  watch: Watch,
  sessions: Sessions,
  requests: AdminRequests,
  { input, nowUs }: ServedStep,
): void {
  const { id, metadata } = watch.broker;
  const assigned: AssignPartition[] = [];
  for (const command of watch.commands) {
    if (!("partition" in command)) continue;
    const key = partitionKey(command.topic, command.partition);
    const fail = (text: string | null, rule = ASSIGNMENTS_VALID): void => {
      if (text !== null) watch.fail(rule, `proposed for ${key} ${text}`, { partition: key });
    };
    if (command.kind === "assignPartition") {
      const problem = placementProblem(command, assigned, watch, sessions);
      fail(problem && `the replicas ${nodeNames(command.replicas)}, ${problem}`);
      assigned.push(command);
    }
    if (command.kind !== "setPartitionLeader" && command.kind !== "updateIsr") continue;
    const partition = metadata.partitions.get(key);
    if (partition?.partitionEpoch !== command.partitionEpoch) continue;
    const isRequested = requests.explain(command);
    if (command.kind === "setPartitionLeader") {
      const problem = electionProblem(command, partition, watch, isRequested, nowUs);
      fail(problem && `the leader ${nodeName(command.leader)}, ${problem}`);
    } else if (partition.leader !== id && !isRequested) {
      fail(isrProblem(command, partition, metadata));
      if (sessions.lostDisks.has(partition.leader))
        fail("a smaller ISR, although its leader has lost its disk", BROKER_LIFECYCLE);
    }
  }
  if (input.kind === "tick" && watch.isIdle()) checkOwed(watch, sessions);
}

function electionProblem(
  { leader, unclean, isForced = false }: SetPartitionLeader,
  partition: PartitionMetadata,
  { broker: { id, metadata, config }, activeSinceUs }: Watch,
  isRequested: boolean,
  nowUs: number,
): string | null {
  if (isForced && !isRequested) return "in a forced election that nobody requested";
  if (unclean !== (leader !== NO_NODE && !electableOf(partition).includes(leader)))
    return `in ${unclean ? "an unclean" : "a clean"} election, with the ISR ${nodeNames(partition.isr)}`;
  if (!isAlive(metadata, partition.leader)) {
    const isAdded = (node: NodeId): boolean => partition.addingReplicas.includes(node);
    const hasOlder = partition.replicas.some((node) => isAlive(metadata, node) && !isAdded(node));
    const isWorst = isAdded(leader) && unclean && hasOlder;
    return isWorst ? "which is still being added, although an older replica is alive" : null;
  }
  // A leader may start a new epoch, or resign.
  if (partition.leader === id) return null;
  if (leader !== partition.replicas[0] || !canPreferredLead(metadata, partition))
    return `although ${nodeName(partition.leader)} is alive and need not yield to a preferred leader`;
  const intervalUs = config.preferredLeaderCheckUs;
  const isDue = intervalUs > 0 && nowUs - (activeSinceUs ?? nowUs) >= intervalUs;
  return isDue || isRequested ? null : "in a preferred election that is neither due nor requested";
}

function isrProblem(
  { isr }: UpdateIsr,
  partition: PartitionMetadata,
  metadata: ClusterMetadata,
): string | null {
  const alive = partition.isr.filter((node) => isAlive(metadata, node));
  if (isr.length === alive.length && isr.every((node) => alive.includes(node))) return null;
  return `the ISR ${nodeNames(isr)}, although its live members are ${nodeNames(alive)}`;
}

/** `earlier` has the assignments that precede this one in the same step. */
function placementProblem(
  command: AssignPartition,
  earlier: readonly AssignPartition[],
  watch: Watch,
  sessions: Sessions,
): string | null {
  const { metadata, config } = watch.broker;
  const { partition, replicas, isr = replicas } = command;
  const topic = metadata.topics.get(command.topic);
  if (topic === undefined || partition >= topic.partitionCount)
    return "but there is no such partition";
  const live = replicas.filter((node) => isAlive(metadata, node));
  const isRaft = topic.config.replicationMode === "raft";
  const inSync = isRaft || live.length === 0 ? replicas : live;
  if (isr.join() !== inSync.join())
    return `with ${nodeNames(isr)} in sync instead of ${nodeNames(inSync)}`;
  const chosen = chosenReplicas(topic, partition);
  if (chosen.length > 0)
    return chosen.join() === replicas.join() ? null : `but the client chose ${nodeNames(chosen)}`;
  const factor = replicationFactorOf(metadata, topic);
  const members = memberIds(metadata);
  if (replicas.length !== factor) return `but its replication factor is ${factor}`;
  const isUnknown = (node: NodeId): boolean =>
    metadata.nodes.get(node)!.brokerEpoch === 0 && !sessions.mayHaveEnded(node);
  if (config.rack !== undefined && members.some(isUnknown)) return "before all racks were known";
  const rackOf = (node: NodeId): string | undefined => metadata.nodes.get(node)?.rack;
  const inRack = (node: NodeId): number =>
    replicas.filter((other) => rackOf(other) === rackOf(node)).length;
  const fullest = Math.max(...replicas.map(inRack));
  if (members.some((node) => !replicas.includes(node) && inRack(node) < fullest - 1))
    return "which crowd a rack";
  const alive = aliveIds(metadata);
  const isAdaptive = alive.length > 0;
  const leaders = isAdaptive ? alive : members;
  if (isAdaptive && !alive.includes(replicas[0]!)) return "of which the first is fenced";
  const isOneRack = new Set(members.map(rackOf)).size === 1;
  if (isAdaptive && isOneRack && live.length < Math.min(factor, alive.length))
    return "although enough brokers are not fenced";
  const existing = assignedPrefix(metadata, topic).map((replicas, at) => ({
    partition: at,
    replicas,
  }));
  const last = isAdaptive && existing.length > (topic.grownFrom ?? 0) ? existing.slice(-1) : [];
  const placed = earlier.filter(
    (one) => one.topic === topic.topic && chosenReplicas(topic, one.partition).length === 0,
  );
  const twin = [...last, ...placed].find(
    (one) => one.replicas[0] === replicas[0] && (partition - one.partition) % leaders.length !== 0,
  );
  if (twin !== undefined) return `out of turn, with the same leader as partition ${twin.partition}`;
  return isAdaptive && placed.length === 0 ? startProblem(command, earlier, watch) : null;
}

const chosenReplicas = (topic: TopicMetadata, partition: number): readonly NodeId[] =>
  topic.assignment?.[partition] ?? [];

/** The replicas of the partitions before the first that has none. */
function assignedPrefix(metadata: ClusterMetadata, topic: TopicMetadata): (readonly NodeId[])[] {
  const all = partitionKeysOf(topic).map((key) => metadata.partitions.get(key));
  return all.slice(0, all.indexOf(undefined)).map((partition) => targetOf(partition!));
}

/**
 * New partitions go round-robin, those of an internal topic from the first broker. Any others start where their
 * leaders meet the fewest of their topic, then the fewest of all topics, and then where their replicas do.
 */
function startProblem(
  { topic, partition, replicas }: AssignPartition,
  earlier: readonly AssignPartition[],
  { broker: { metadata }, commands }: Watch,
): string | null {
  let missingCount = -metadata.partitions.size;
  for (const { partitionCount } of metadata.topics.values()) missingCount += partitionCount;
  // The controller also counts the assignments that it proposed in earlier steps.
  if (missingCount > commands.filter(({ kind }) => kind === "assignPartition").length) return null;
  const lists = [
    ...[...metadata.partitions.values()].map((partition) => ({
      topic: partition.topic,
      replicas: targetOf(partition),
    })),
    ...earlier,
  ].flatMap((one) => (isInternalTopic(one.topic) ? [] : [one.replicas]));
  const [members, alive] = [memberIds(metadata), aliveIds(metadata)];
  const fenced = members.filter((node) => !alive.includes(node));
  const rackOf = (node: NodeId): string | undefined => metadata.nodes.get(node)?.rack;
  const known = metadata.topics.get(topic)!;
  const own = assignedPrefix(metadata, known);
  const isContinued = own.length > (known.grownFrom ?? 0) || isInternalTopic(topic);
  const starts = isContinued ? [{}] : alive.map((firstLeader) => ({ firstLeader }));
  const elsewhere = lists.filter(([leader]) => members.includes(leader!)).length - own.length;
  const shift = members.length > 3 ? Math.max(0, Math.floor(elsewhere / alive.length)) : 0;
  const count = known.partitionCount - own.length;
  const choices = starts.map((start) => {
    const options = { ...start, fenced, earlier: own, shift };
    const layout = assignReplicas(members, count, replicas.length, rackOf, options);
    const rest = layout.slice(0, count % alive.length);
    const ledIn = (all: typeof lists): number =>
      rest.flatMap(([leader]) => all.filter((nodes) => nodes[0] === leader)).length;
    const stored = rest.flat().flatMap((node) => lists.filter((nodes) => nodes.includes(node)));
    const due = layout[partition - own.length]!;
    return { due, inTopic: ledIn(own), led: ledIn(lists), stored: stored.length };
  });
  type Choice = (typeof choices)[number];
  const compare = (a: Choice, b: Choice): number =>
    a.inTopic - b.inTopic || a.led - b.led || a.stored - b.stored;
  const best = choices.toSorted(compare)[0]!;
  const isBest = choices.some((one) => one.due[0] === replicas[0] && compare(one, best) === 0);
  return isBest ? null : `although it is the turn of ${nodeName(best.due[0]!)} to lead`;
}

/** An idle controller must have nothing left to propose. */
function checkOwed(watch: Watch, sessions: Sessions): void {
  const { metadata, config } = watch.broker;
  const fail = (work: string, key: string): void => {
    const text = `has proposed nothing for ${formatSeconds(watch.idleUs)}, although ${key} needs ${work}`;
    watch.fail(PARTITIONS_RECOVER, text, { partition: key });
  };
  const intervalUs = config.preferredLeaderCheckUs;
  const isPreferredDue = intervalUs > 0 && watch.isIdle(intervalUs);
  for (const [key, of] of metadata.partitions) {
    if (of.group > 0) continue;
    const work = owedWork(metadata, of, sessions);
    if (work !== null) fail(work, key);
    if (isPreferredDue && canPreferredLead(metadata, of)) fail("its preferred leader", key);
  }
  const members = memberIds(metadata);
  const areRacksKnown =
    config.rack === undefined ||
    aliveIds(metadata).every((id) => metadata.nodes.get(id)!.brokerEpoch > 0);
  for (const topic of metadata.topics.values()) {
    for (let partition = 0; partition < topic.partitionCount; partition++) {
      const key = partitionKey(topic.topic, partition);
      if (metadata.partitions.has(key)) continue;
      const chosen = chosenReplicas(topic, partition);
      const isPossible =
        chosen.length > 0
          ? chosen.every((node) => isMember(metadata, node))
          : areRacksKnown && members.length >= replicationFactorOf(metadata, topic);
      if (isPossible) fail("replicas", key);
      break;
    }
  }
}

function owedWork(
  metadata: ClusterMetadata,
  partition: PartitionMetadata,
  { lostDisks }: Sessions,
): string | null {
  const lives = (node: NodeId): boolean => isAlive(metadata, node);
  if (lives(partition.leader)) {
    if (!partition.isr.every(lives))
      return lostDisks.has(partition.leader) ? null : "an ISR without fenced brokers";
    return isReassigned(metadata, partition) ? "the end of its reassignment" : null;
  }
  const { uncleanLeaderElection } = metadata.topics.get(partition.topic)!.config;
  if ((uncleanLeaderElection ? partition.replicas : electableOf(partition)).some(lives))
    return "a leader";
  return partition.leader === NO_NODE ? null : "to go offline";
}
