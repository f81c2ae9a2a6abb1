/** The options and moves that the profiles of the two coordinators share. */
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../broker/replicas/internalTopic.ts";
import { partitionKey } from "../../metadata/index.ts";
import type { PartitionKey } from "../../metadata/index.ts";
import { isHeld, messageType } from "../../machines/network/messageSelector.ts";
import type { Flight } from "../../machines/network/network.ts";
import type { Process } from "../../machines/node/process.ts";
import type { World } from "../../world/world.ts";
import type { Director, Move, Profile } from "../director.ts";
import type { Patience } from "../step.ts";
import { KAFKA_CONFIGS, nodeCounts } from "./options.ts";
import { SESSION_TIMING, TOPIC } from "./partitionMoves.ts";

export const OUTPUT = "invoices";
export const OFFSETS_KEY = partitionKey(OFFSETS_TOPIC, 0);
export const TRANSACTIONS_KEY = partitionKey(TRANSACTIONS_TOPIC, 0);
/** The timeout of requests, of group sessions and of some transactions. */
const SHORT_TIMEOUT_MS = 600;
/** Long enough for that timeout to expire, and for a client or coordinator to react. */
export const EXPIRY_US = (SHORT_TIMEOUT_MS + 300) * 1_000;

export const COORDINATOR_OPTIONS: Profile["options"] = [
  // Races between clients need no replication, and a single broker plays them several times as fast.
  nodeCounts(3, 3, 3, 3, 4, 1, 1, 1, 1, 1),
  // With the default latencies, a transaction takes longer than the request timeout.
  SESSION_TIMING.slice(1),
  KAFKA_CONFIGS,
  [
    {
      clientRequestTimeoutUs: SHORT_TIMEOUT_MS * 1_000,
      produceTimeoutMs: 500,
      groupInitialRebalanceDelayMs: 50,
      groupSessionTimeoutMs: 1_000,
      groupConsumerSessionTimeoutMs: SHORT_TIMEOUT_MS,
      groupConsumerHeartbeatIntervalMs: 150,
      transactionAbortIntervalMs: 200,
    },
  ],
];

/** Small segments let the internal topics be compacted several times in a run. */
export const COMPACTION: Profile["options"][number] = [
  {},
  {},
  { logRetentionCheckIntervalMs: 200, segmentBytes: 512, partitionFlushBytes: 200 },
];

const COMPACTED = "segment.bytes=200 cleanup.policy=compact min.cleanable.dirty.ratio=0.01";
const CLEANING = [
  "segment.bytes=200 retention.bytes=300",
  COMPACTED,
  `${COMPACTED} delete.retention.ms=100`,
  `${COMPACTED.replace("compact", "compact,delete")} delete.retention.ms=100 retention.bytes=600`,
] as const;

export function createTopic(director: Director, topic: string, partitionCount: number): void {
  const { nodeCount, standalone, logRetentionCheckIntervalMs } = director.world.options;
  director.act({
    kind: "createTopic",
    topic,
    partitionCount,
    replicationFactor: Math.min(nodeCount, 3),
    minInsyncReplicas: Math.min(nodeCount, 2),
    ...(partitionCount > 1 && !standalone && director.oneIn(2) && { replicationMode: "raft" }),
    ...(topic === TOPIC &&
      logRetentionCheckIntervalMs !== undefined && { configs: director.pick(CLEANING) }),
  });
}

export function anyTransactionSettings(director: Director) {
  return {
    transactionVersion: director.pick<1 | 2>([1, 2]),
    timeoutMs: director.pick([SHORT_TIMEOUT_MS, 2_000, 2_000]),
  };
}

export const hasTopic = ({ processes }: World, topic: string): boolean =>
  processes.some(({ broker }) => broker?.metadata.topics.has(topic));

/** Mixing the protocols makes a group migrate in both directions. */
export const anyGroupProtocol = (director: Director) =>
  director.pick<"classic" | "consumer">(["classic", "consumer", "consumer", "consumer"]);

export function startProcessor(director: Director, client: number): void {
  director.act({
    kind: "startProcessor",
    client,
    source: TOPIC,
    groupProtocol: anyGroupProtocol(director),
    topic: OUTPUT,
    transactionalId: `billing-${client}`,
    ...anyTransactionSettings(director),
  });
}

/** Includes a deposed leader that still believes that it leads. */
export const leadersOf = ({ processes }: World, key: PartitionKey): readonly Process[] =>
  processes.filter(({ state, broker }) => state === "running" && broker!.led.has(key));

/** Redirects a move to the leader of a coordinator's partition. */
export const atLeaderOf =
  (key: PartitionKey) =>
  (move: Move): Move =>
  (director, at) =>
    move(director, director.pick(leadersOf(director.world, key)) ?? at);

/** Holds the next message of this type. The director's waits may release it, whereas the player's do not. */
export function holdNext(director: Director, type: string, patience: Patience): Flight | undefined {
  const { world } = director;
  const find = () => world.flights().findLast((one) => messageType(one) === type && !isHeld(one));
  if (find() === undefined) director.until([type], patience);
  const flight = find();
  if (flight !== undefined) director.actOn("holdMessage", flight);
  return flight;
}
