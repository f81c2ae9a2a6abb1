/** The state, triggers and requests of the partition that the Kafka profiles exercise. */
import type { ReplicaLog } from "../../broker/replicas/replicaLog.ts";
import { partitionKey } from "../../metadata/index.ts";
import type { PartitionMetadata } from "../../metadata/index.ts";
import { electPreferredLeaders } from "../faults/moves.ts";
import type { Process } from "../../machines/node/process.ts";
import type { World } from "../../world/world.ts";
import type { Director, Move, Profile } from "../director.ts";
import type { Trigger } from "../step.ts";
import { TIMING } from "./options.ts";

export const TOPIC = "orders";
export const KEY = partitionKey(TOPIC, 0);
const PARTITION = { topic: TOPIC, partition: 0 } as const;

const SHORT_SESSIONS = {
  brokerHeartbeatIntervalUs: 200_000,
  brokerSessionTimeoutUs: 700_000,
  replicaLagTimeMaxUs: 700_000,
  fetchMaxWaitMs: 300,
  fetchBackoffUs: 50_000,
  clientRetryBackoffUs: 100_000,
};

/** Sessions shrink with the election timeout, because most of a run is spent waiting for them to expire. */
export const SESSION_TIMING: Profile["options"][number] = TIMING.map((timing) =>
  timing.electionTicks === undefined ? timing : { ...timing, ...SHORT_SESSIONS },
);

/** The partition according to the running node that has applied the most metadata. */
export function partitionOf({ processes }: World): PartitionMetadata | undefined {
  let newest: Process["broker"] = null;
  for (const { broker } of processes) {
    if (broker !== null && broker.appliedIndex >= (newest?.appliedIndex ?? 0)) newest = broker;
  }
  return newest?.metadata.partitions.get(KEY);
}

export const logOf = ({ broker }: Process): ReplicaLog | undefined => broker?.replicas.get(KEY);

/** One more than the epoch or term in which the node leads the partition; 0 if it does not. */
const leadership = ({ broker }: Process): number => {
  const raft = broker?.raftPartitions?.groups.get(KEY)?.raft;
  return (raft?.role === "leader" ? raft.term : (broker?.led.get(KEY)?.leaderEpoch ?? -1)) + 1;
};

export const leadsPartition = (process: Process): boolean =>
  process.state === "running" && leadership(process) > 0;

/** Includes a deposed leader that still believes that it leads. */
export const anyPartitionLeader = (director: Director): Process | undefined =>
  director.pick(director.world.processes.filter(leadsPartition));

/** Redirects a move from the controller, which the strategies favor, to the partition's leader. */
export const oftenAtLeader =
  (move: Move): Move =>
  (director, at) =>
    move(director, (director.oneIn(2) ? anyPartitionLeader(director) : undefined) ?? at);

/** Usually lets the client find the leader, and otherwise addresses any node or a deposed leader. */
function anyTarget(director: Director): number | null {
  if (!director.oneIn(4)) return null;
  const leader = director.oneIn(3) ? undefined : anyPartitionLeader(director);
  return (leader ?? director.anyNode()).node;
}

function nextRecord(director: Director) {
  const value = `${director.world.history.operations.length}`;
  return { kind: "produce", ...PARTITION, key: director.pick(["a", "b"]), value } as const;
}

export const produce =
  (acks: -1 | 1, idempotent = false): Move =>
  (director) => {
    const record = { ...nextRecord(director), acks, ...(idempotent && { idempotent }) };
    director.act({ ...record, node: anyTarget(director) });
  };

/** With acks=1, a leader that has lost its followers still responds, so the client does not retry elsewhere. */
export const produceAt: Move = (director, { node }) =>
  director.act({ ...nextRecord(director), acks: 1, node });

/** Runs a producer that retries and pipelines, so that the next fault finds batches in flight. */
export function produceFor(
  director: Director,
  us: number,
  batches: { readonly idempotent: boolean; readonly valueBytes: number },
): void {
  const client = 2;
  const load = { acks: -1, recordsPerSecond: 50, keyCount: 3, ...batches } as const;
  director.act({ kind: "startProducer", client, topic: TOPIC, ...load });
  // Unlike `sleep`, this wait cannot end a prefix, whose continuation would never stop the producer.
  director.player.wait({ kind: "time", us });
  director.act({ kind: "stopClient", client, crash: false });
}

export const consume: Move = (director) =>
  director.act({ kind: "consume", ...PARTITION, node: anyTarget(director) });

/** Moves the partition to two or three random nodes, and then often to its new preferred leader. */
export const reassign: Move = (director, at) => {
  const replicas = director.someNodes(director.pick([2, 3, 3]));
  director.act({ kind: "admin", command: { kind: "reassign", ...PARTITION, replicas } });
  if (director.oneIn(2)) return;
  director.calm();
  electPreferredLeaders(director, at);
};

/** Removes all replicas but this one from the ISR. */
export const shrinkIsr: Move = (director, { node }) =>
  director.act({ kind: "admin", command: { kind: "alterIsr", ...PARTITION, replicas: [node] } });

/** Makes a replica the preferred leader, and waits until it leads. */
export const handOver: Move = (director, at) => {
  const others = partitionOf(director.world)?.replicas.filter((node) => node !== at.node) ?? [];
  const replicas = [at.node, ...others];
  director.act({ kind: "admin", command: { kind: "reassign", ...PARTITION, replicas } });
  director.calm();
  electPreferredLeaders(director, at);
  director.until(["leadsPartition"], "heartbeat", [at.node]);
};

const ofLog =
  (read: (log: ReplicaLog) => number): Trigger =>
  (process) => {
    const log = logOf(process);
    return log === undefined ? 0 : read(log);
  };

export const PARTITION_TRIGGERS: Readonly<Record<string, Trigger>> = {
  recordAppended: ofLog((log) => log.logEndOffset),
  recordSynced: ofLog((log) => log.durableEndOffset),
  recordCommitted: ofLog((log) => log.highWatermark),
  truncated: ofLog((log) => 0 - log.logEndOffset),
  leadsPartition: leadership,
  isrProposed: ({ broker }) => broker?.led.get(KEY)?.proposals.length ?? 0,
  partitionChanged: ({ broker }) => broker?.metadata.partitions.get(KEY)?.partitionEpoch ?? 0,
};

/** Each replica's role and how its log compares with the others. Node IDs are ignored. */
export function partitionSituation(world: World): string {
  const { isr = [], replicas = [] } = partitionOf(world) ?? {};
  const members = world.processes.filter(({ node }) => replicas.includes(node));
  const logs = members.flatMap((process) => logOf(process) ?? []);
  const states = members.map((process) => {
    const log = logOf(process);
    const isInSync = isr.includes(process.node);
    if (log === undefined) return `down,${isInSync}`;
    return [
      leadsPartition(process),
      isInSync,
      logs.filter((other) => other.logEndOffset < log.logEndOffset).length,
      logs.filter((other) => other.lastEpoch < log.lastEpoch).length,
      log.highWatermark < log.logEndOffset,
    ].join();
  });
  return states.sort().join(" ");
}
