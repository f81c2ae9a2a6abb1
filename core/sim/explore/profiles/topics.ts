import type { ReplicaLog } from "../../../broker/replicas/replicaLog.ts";
import type { ActionOf } from "../../actions/actions.ts";
import { isolate, plain, reboot } from "../../faults/moves.ts";
import type { World } from "../../world.ts";
import { linger } from "../director.ts";
import type { Director, Move, Profile } from "../director.ts";
import { ISR } from "./isr.ts";
import { CONFIGS, nodeCounts } from "./options.ts";
import {
  anyPartitionLeader,
  consume,
  logOf,
  partitionOf,
  partitionSituation,
  produce,
  SESSION_TIMING,
  TOPIC,
} from "./partitionMoves.ts";
import { electLeader } from "./raft.ts";

const CLEANING = [
  "segment.bytes=300",
  "segment.bytes=300 retention.bytes=600",
  "segment.bytes=300 retention.ms=1000",
  "segment.bytes=300 cleanup.policy=compact min.cleanable.dirty.ratio=0.1",
] as const;

function createOrders(director: Director): void {
  const { nodeCount, logRetentionCheckIntervalMs } = director.world.options;
  const action: ActionOf<"createTopic"> = {
    kind: "createTopic",
    topic: TOPIC,
    partitionCount: director.pick([1, 1, 2]),
    replicationFactor: Math.min(nodeCount, 3),
    minInsyncReplicas: Math.min(nodeCount, 2),
    ...(director.oneIn(2) && { replicationMode: "raft" }),
    ...(logRetentionCheckIntervalMs !== undefined && { configs: director.pick(CLEANING) }),
  };
  director.act(action);
  director.calm("heartbeat");
}

/** A record must be acknowledged only if the cluster was settled and nothing happens meanwhile. */
function produceUndisturbed(director: Director): void {
  director.player.wait({ kind: "settled" });
  produce(-1)(director, director.anyNode());
  director.player.wait({ kind: "settled" });
}

/** A producer that fills several segments, with batches in flight when the next fault strikes. */
const burst: Move = (director) => {
  const client = 2;
  director.act({
    kind: "startProducer",
    client,
    topic: TOPIC,
    acks: -1,
    recordsPerSecond: 50,
    idempotent: !director.oneIn(4),
    keyCount: 3,
    valueBytes: 100,
  });
  director.sleep(director.chance.between(100_000, 400_000));
  director.act({ kind: "stopClient", client, crash: false });
};

/** Starts or stops a consumer, which rebalances its group. */
const toggleConsumer: Move = (director) => {
  const client = director.pick([3, 4]);
  const group = director.oneIn(3) ? null : "billing";
  if (director.act({ kind: "startConsumer", client, topic: TOPIC, group })) return;
  director.act({ kind: "stopClient", client, crash: director.oneIn(2) });
};

const recreate: Move = (director) => {
  director.act({ kind: "deleteTopic", topic: TOPIC });
  director.calm();
  createOrders(director);
};

const addPartition: Move = (director) =>
  director.act({
    kind: "admin",
    command: { kind: "createPartitions", topic: TOPIC, partitionCount: 3 },
  });

/** A follower misses several segments, catches up, and then has to recover from what it stored. */
function lagRound(director: Director): void {
  const follower = director.otherThan(anyPartitionLeader(director) ?? director.anyNode());
  if (director.oneIn(2)) burst(director, follower);
  isolate(director, follower);
  burst(director, follower);
  director.calm();
  director.act({ kind: "heal" });
  director.until(["recordAppended"], "heartbeat", [follower.node]);
  if (director.oneIn(2)) director.calm();
  reboot(director, follower);
}

/** The rest of a topic's life in both replication modes: segments, cleaning, producers, groups and deletion. */
export const TOPICS: Profile = {
  ...ISR,
  options: [
    nodeCounts(3, 3, 3, 3, 1, 4),
    SESSION_TIMING,
    CONFIGS,
    [{ groupInitialRebalanceDelayMs: 100, consumerCommitIntervalUs: 300_000 }],
    [
      {},
      ...[0, 0, 512].map((partitionMemoryBytes) => ({
        partitionMemoryBytes,
        partitionFlushBytes: 200,
        segmentBytes: 2_048,
      })),
    ],
    [{}, { snapshotEntries: 6, snapshotTrailingEntries: 1 }],
    [{}, { logRetentionCheckIntervalMs: 200 }],
    [{}, { indexSegments: true }],
    [{}, {}, { forwardProduce: true }, { classicClients: true }],
  ],
  setup(director) {
    electLeader(director);
    createOrders(director);
    if (director.oneIn(4)) produceUndisturbed(director);
  },
  round: (director) => (director.oneIn(4) ? lagRound(director) : ISR.round(director)),
  requests: [
    [burst, 4],
    [produce(-1), 2],
    [produce(-1, true), 2],
    [consume, 3],
    [toggleConsumer, 2],
  ],
  faults: [...ISR.faults, [plain("tear"), 3], [recreate, 3], [addPartition, 1], [linger, 2]],
  situation: (world) =>
    [
      partitionOf(world)?.group === 0,
      anyLog(world, (log) => log.flushedEndOffset),
      anyLog(world, (log) => log.firstOffset),
      partitionSituation(world),
    ].join(),
  milestones: {
    "a partition replicated by Raft": (world) => (partitionOf(world)?.group ?? 0) > 0,
    "records flushed to a segment": (world) => anyLog(world, (log) => log.flushedEndOffset),
    "records deleted by retention": (world) => anyLog(world, (log) => log.firstOffset),
    "a group that has rebalanced twice": ({ processes }) =>
      processes.some(({ broker }) => broker?.groups.some(({ generation }) => generation > 1)),
  },
};

/** Whether this offset is positive in any replica's log. */
function anyLog({ processes }: World, read: (log: ReplicaLog) => number): boolean {
  return processes.flatMap((process) => logOf(process) ?? []).some((log) => read(log) > 0);
}
