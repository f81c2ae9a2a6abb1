import type { Process, World } from "@chronik/core/sim";
import { greatest } from "d3-array";
import type { NodeId } from "../../core/base/ids.ts";
import type { Broker } from "../../core/broker/index.ts";
import { EMPTY_METADATA, isAlive, memberIds, partitionKey } from "../../core/metadata/index.ts";
import type { ClusterMetadata } from "../../core/metadata/index.ts";
import { majorityOf } from "../../core/metadata/majority.ts";
import type { RawNode } from "../../core/raft/index.ts";
import { isLeader } from "../../core/explore/faults/actor.ts";
import { remediesOf } from "../../core/explore/faults/remedies.ts";
import { mostUpToDateBroker } from "../../core/machines/node/mostUpToDateBroker.ts";
import { isInternal } from "../../ui/controls/command/partitionCommands.ts";

const PROBE = { kind: "produce", key: "k", value: "healed", acks: -1 } as const;
const ROUND_US = 1_000_000;
const ROUNDS_MAX = 60;

export interface Outcome {
  /** A violated invariant, or the reason why the cluster did not recover; null if there is none. */
  readonly problem: string | null;
  /** The limit of the manual that the run has met. */
  readonly limit?: string;
}

/**
 * Ends all faults as the manual's operator would, and requires a leader, full ISRs and acknowledged records. Only
 * the `harmed` node may keep the cluster waiting, and only for a reason that the manual lists.
 */
export function recover(world: World, harmed: Process | null): Outcome {
  const problem = settle(world);
  if (problem === null || world.violation !== null || harmed?.broker?.repairObstacle == null)
    return { problem };
  const metadata = metadataOf(world);
  const isNeeded = (
    members: readonly NodeId[],
    raftOf: (broker: Broker) => RawNode | null | undefined,
  ): boolean => {
    const rafts = world.processes.flatMap(({ broker }) => (broker && raftOf(broker)) ?? []);
    const voters = greatest(rafts, ({ applied }) => applied)?.status().confState.voters ?? [];
    return members.includes(harmed.node) && members.length === majorityOf(voters.length);
  };
  if (isNeeded(memberIds(metadata), ({ raft }) => raft))
    return { problem: null, limit: "a voter that the metadata group needs" };
  // A partition in "isr" mode has no voters, and needs one replica.
  const topics = [...metadata.partitions]
    .filter(([key, { isr }]) =>
      isNeeded(isr, ({ raftPartitions }) => raftPartitions?.groups.get(key)?.raft),
    )
    .map(([, { topic }]) => topic);
  if (topics.some(isInternal))
    return { problem: null, limit: "an internal topic's only in-sync replica" };
  for (const topic of new Set(topics)) world.act({ kind: "deleteTopic", topic });
  return { problem: settle(world), limit: "a replica that its partition needs" };
}

function settle(world: World): string | null {
  const served = new Set<string>();
  let problem: string | null = null;
  for (let round = 0; round < ROUNDS_MAX; round++) {
    if (world.violation === null) heal(world);
    world.runUntil(world.nowUs + ROUND_US);
    if (world.violation !== null) return `${world.violation.rule}: ${world.violation.text}`;
    problem = notInService(world) ?? notAcknowledging(world, served);
    if (problem === null) break;
  }
  return problem;
}

function heal(world: World): void {
  const { nodes, partitions } = metadataOf(world);
  for (const [raftGroup, { group }] of partitions) {
    if (world.manualGroups.has(group)) world.act({ kind: "setManual", raftGroup, on: false });
  }
  for (const { node, broker } of world.processes) {
    const known = nodes.get(node);
    const isRemoved =
      known?.state === "removed" &&
      !known.isReplacing &&
      broker?.outOfService != null &&
      !broker.isDiskEmpty;
    if (isRemoved || broker?.damage != null) world.act({ kind: "wipeDisk", node });
    world.act({ kind: "promote", node });
  }
  for (const { action } of remediesOf(world)) world.act(action);
}

function notInService(world: World): string | null {
  if (!world.processes.some(isLeader)) return "The metadata group has no leader.";
  const metadata = metadataOf(world);
  for (const { node, broker } of world.processes) {
    if (metadata.nodes.has(node) && !(broker?.isInService && isAlive(metadata, node)))
      return `n${node} is not in service. ${broker?.diskProblem ?? broker?.stopped ?? ""}`;
  }
  for (const [key, { isr, replicas }] of metadata.partitions) {
    if (isr.length < replicas.length)
      return `${key} has the ISR ${isr.join()} of ${replicas.join()}.`;
  }
  return null;
}

/** Sends a record to each partition that has not acknowledged one yet. */
function notAcknowledging(world: World, served: Set<string>): string | null {
  for (const { topic, partition, value } of world.history.acknowledged) {
    if (value === PROBE.value) served.add(partitionKey(topic, partition));
  }
  const silent = [...metadataOf(world).partitions].filter(
    ([key, { topic }]) => !served.has(key) && !isInternal(topic),
  );
  for (const [, { topic, partition, leader }] of silent)
    world.act({ ...PROBE, topic, partition, node: leader });
  return silent[0] === undefined ? null : `${silent[0][0]} acknowledges no record.`;
}

function metadataOf({ processes }: World): ClusterMetadata {
  return mostUpToDateBroker(processes)?.metadata ?? EMPTY_METADATA;
}
