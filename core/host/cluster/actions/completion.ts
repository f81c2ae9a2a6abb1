/** Checks of whether an action's work is done. Each returns why it is not, and throws if it has failed. */
import { isLinkCut } from "../../../base/links.ts";
import { nodeName } from "../../../base/format.ts";
import { NO_NODE } from "../../../base/ids.ts";
import type { Broker } from "../../../broker/index.ts";
import { hasQuorum, isMember, isReassigning } from "../../../metadata/index.ts";
import { electableOf } from "../../../metadata/eligible.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../../metadata/index.ts";
import type { Process, RequestOutcome, World } from "../../../sim/index.ts";
import { mostUpToDateBroker } from "../../../machines/node/mostUpToDateBroker.ts";
import type { Check } from "../conditions.ts";

/**
 * Passes when every broker of the majority knows that this broker has registered and rejoined its ISRs. Also
 * passes if another fault may prevent that, because the test must then go on to remove the fault.
 */
export function isServing(node: number): Check {
  return (world) => {
    const process = world.processes[node - 1]!;
    const { broker, state } = process;
    if (state === "stopped") throw new Error(`n${node} failed to start. ${broker?.stopped}`);
    if (broker === null) return null;
    const { majority } = world;
    const [other] = majority;
    if (other === undefined) return null;
    if (isLinkCut({ cuts: world.cuts }, broker.id, other.id)) return null;
    throwIfRemoved(broker, other);
    if (broker.diskProblem !== null) return `n${node} is out of service. ${broker.diskProblem}`;
    for (const observer of majority) {
      const reason = whyNotServing(process, observer, majority);
      if (reason !== null) return reason;
    }
    return null;
  };
}

export function hasShutDown(node: number): Check {
  return ({ processes }) => {
    const { state, isShuttingDown } = processes[node - 1]!;
    return state === "running" && isShuttingDown ? `n${node} is still shutting down.` : null;
  };
}

function throwIfRemoved({ id, generation, isDiskEmpty }: Broker, { metadata }: Broker): void {
  const known = metadata.nodes.get(id);
  if (known?.state !== "removed" || known.isReplacing === true) return;
  if (known.generation === generation || isDiskEmpty) return;
  throw new Error(
    `n${id} was removed from the cluster. Call wipeDisk(${id}) before restarting it.`,
  );
}

function whyNotServing(
  { node, broker }: Process,
  { metadata, raft }: Broker,
  majority: readonly Broker[],
): string | null {
  if (raft?.status().lead === NO_NODE) return "The cluster has no controller.";
  const known = metadata.nodes.get(node);
  if (known?.generation !== broker?.generation || known === undefined) {
    return `n${node} has not joined the cluster.`;
  }
  if (broker?.config.controls?.heldLearners.has(node) === true) return null;
  const isRegistered = broker?.servesClients === true && known.brokerEpoch === broker.brokerEpoch;
  if (known.state !== "member" || !isRegistered || known.isFenced) {
    return `n${node} has not registered with the controller.`;
  }
  for (const [key, partition] of metadata.partitions) {
    if (!partition.replicas.includes(node) || !canBeLed(metadata, partition, majority)) continue;
    const leader = majority.find(({ id }) => id === partition.leader);
    const isLed =
      partition.group === 0
        ? leader?.led.get(key)?.leaderEpoch === partition.leaderEpoch
        : leader?.raftPartitions?.groups.get(key)?.raft.role === "leader";
    if (!isLed) return `${key} has no leader.`;
    // Learners become voters together, so they may wait for another broker.
    if (partition.group > 0 && isReassigning(partition)) continue;
    // A leader's restart can push its followers out too, which would make the next kill unsafe.
    const behind = majority.find(
      ({ id, generation }) =>
        partition.replicas.includes(id) &&
        (!partition.isr.includes(id) || partition.lagging?.includes(id)) &&
        isMember(metadata, id) &&
        metadata.nodes.get(id)?.generation === generation,
    );
    if (behind !== undefined) return `n${behind.id} has not rejoined the ISR of ${key}.`;
  }
  return null;
}

function canBeLed(
  metadata: ClusterMetadata,
  partition: PartitionMetadata,
  up: readonly Broker[],
): boolean {
  if (partition.group === 0) return up.some(({ id }) => electableOf(partition).includes(id));
  return hasQuorum(metadata, partition, (node) => up.some(({ id }) => id === node));
}

export function isVoter(node: number): Check {
  return ({ processes }) =>
    mostUpToDateBroker(processes)?.metadata.nodes.get(processes[node - 1]!.node)?.state === "member"
      ? null
      : `n${node} has not become a voter. It must catch up with a leader first.`;
}

/** Passes when the majority has applied all metadata that any broker has applied by now. */
export function isMetadataShared({ processes }: World): Check {
  const index = mostUpToDateBroker(processes)?.appliedIndex ?? 0;
  return ({ majority }) => {
    const behind = majority.find(
      ({ id, appliedIndex, metadata }) =>
        appliedIndex < index && metadata.nodes.get(id)?.state === "member",
    );
    return behind === undefined ? null : `${nodeName(behind.id)} has not applied the change.`;
  };
}

/** Passes when an admin operation of the interactive client has succeeded. */
export function hasSucceeded(where: string, operation: number): Check {
  return (world) => {
    const { state } = world.history.operations[operation - 1]!;
    if (state !== "gaveUp") return state === "done" ? null : "The controller has not responded.";
    const reason = lastResponse(world, operation)?.errorMessage;
    throw new Error(`${where} failed. ${reason ?? "No controller responded in time."}`);
  };
}

export function lastResponse(
  { history }: World,
  operation: number,
): Extract<RequestOutcome, { kind: "answered" }> | undefined {
  const outcome = history.requests.findLast(
    (request) =>
      request.operation === operation &&
      request.facts.kind === "admin" &&
      request.outcome.kind === "answered",
  )?.outcome;
  return outcome?.kind === "answered" ? outcome : undefined;
}

/** Passes when the broker has saved a snapshot of everything that it has applied by now. */
export function hasSnapshot(world: World, node: number): Check {
  const index = world.processes[node - 1]!.broker!.appliedIndex;
  return whileRunning(world, node, ({ lastSnapshot }) =>
    (lastSnapshot?.index ?? 0) >= index ? null : `n${node} has not saved its snapshot.`,
  );
}

const READ_FAILURES = {
  noLeader: "it knows no leader",
  leaderChanged: "the leader changed",
  timedOut: "the leader did not confirm the read in time",
} as const;

/** Passes when the broker has served its latest read of a partition, or by default of the metadata. */
export function hasRead(world: World, node: number, raftGroup?: string): Check {
  return whileRunning(world, node, (broker) => {
    const lastRead = broker.lastReadOf(raftGroup);
    if (lastRead?.failure === undefined) {
      return lastRead?.state === "served" ? null : `n${node} has not served the read.`;
    }
    throw new Error(
      `n${node} could not read ${raftGroup ?? "the metadata"}: ${READ_FAILURES[lastRead.failure]}.`,
    );
  });
}

export function hasEnded(client: number): Check {
  return ({ clients }) =>
    clients.some((probe) => probe.client === client) ? `c${client} has not stopped.` : null;
}

function whileRunning(world: World, node: number, check: (broker: Broker) => string | null): Check {
  const process = world.processes[node - 1]!;
  const broker = process.broker!;
  return () => {
    if (process.broker === broker && process.state === "running") return check(broker);
    throw new Error(`n${node} went down before it had finished. ${broker.stopped ?? ""}`.trim());
  };
}
