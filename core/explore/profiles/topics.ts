import { PRODUCTION_LIMITS } from "../../broker/productionConfig.ts";
import type { ReplicaLog } from "../../broker/replicas/replicaLog.ts";
import { weighted } from "../../base/chance.ts";
import { isLeader } from "../faults/actor.ts";
import { diskFault, isolate, plain, reboot } from "../faults/moves.ts";
import type { World } from "../../world/world.ts";
import type { Director, Move, Profile } from "../director.ts";
import { endFaults, ISR, REPLICATION_OPTIONS, starve } from "./isr.ts";
import {
  anyPartitionLeader,
  consume,
  logOf,
  oftenAtLeader,
  partitionOf,
  partitionSituation,
  produce,
  produceFor,
  reassign,
  shrinkIsr,
  TOPIC,
} from "./partitionMoves.ts";
import * as requests from "./partitionRequests.ts";
import { boot } from "./rawRequests.ts";

const COMPACTED = "segment.bytes=300 cleanup.policy=compact,delete min.cleanable.dirty.ratio=0.01";
const CLEANING = [
  "segment.bytes=300",
  "segment.bytes=300 retention.bytes=600",
  "segment.ms=200 retention.ms=600",
  COMPACTED,
  `${COMPACTED} delete.retention.ms=1`,
] as const;

function createOrders(director: Director): void {
  const { nodeCount, logRetentionCheckIntervalMs } = director.world.options;
  const replicationFactor = Math.min(nodeCount, director.pick([2, 2, 3]));
  director.act({
    kind: "createTopic",
    topic: TOPIC,
    // With four partitions, a follower fetches two from one leader.
    partitionCount: director.pick([1, 1, 1, nodeCount === 1 ? 2 : 4]),
    replicationFactor,
    minInsyncReplicas: Math.min(replicationFactor, director.pick([1, 1, 1, 2])),
    ...(director.oneIn(4)
      ? { replicationMode: "raft" }
      : { uncleanLeaderElection: !director.oneIn(3) }),
    ...(logRetentionCheckIntervalMs !== undefined && { configs: director.pick(CLEANING) }),
  });
  director.until(["leadsPartition"], "heartbeat");
  director.calm();
}

/** A record must be acknowledged only if the cluster was settled and nothing happens meanwhile. */
function produceUndisturbed(director: Director): void {
  director.player.wait({ kind: "settled" });
  produce(-1)(director, director.anyNode());
  director.player.wait({ kind: "settled" });
}

/** The Workshop's searches have no external clients, whose requests a student could not read. */
const external =
  (move: Move, instead: Move): Move =>
  (director, at) =>
    (director.world.options.advertisedAddresses?.length ? move : instead)(director, at);

const write = external(requests.rawProduce, produce(-1, true));

/** Repeats a request. Each one sees the log that the previous one left, but does not wait for its replication. */
const several =
  (move: Move): Move =>
  (director, at) => {
    for (let left = director.pick([1, 2, 4, 7]); left > 0; left--) {
      move(director, at);
      director.player.wait({ kind: "time", us: director.world.options.clientLatencyMaxUs });
    }
  };

/** Brokers flush, evict and clean on their ticks. */
function passTicks(director: Director): void {
  director.sleep(director.pick([1, 1, 2, 4]) * director.world.options.tickUs);
}

/** Writes a few batches, and gives the replicas time to move them to their segments. */
const fill: Move = (director, at) => {
  several(write)(director, at);
  passTicks(director);
};

const stream: Move = (director) =>
  produceFor(director, director.chance.between(100_000, 200_000), {
    idempotent: true,
    valueBytes: 100,
  });

const recreate: Move = (director) => {
  director.act({ kind: "deleteTopic", topic: TOPIC });
  director.calm();
  createOrders(director);
};

/** Many requests with little idle time, and sometimes a fault. */
function requestRound(director: Director): void {
  endFaults(director, 1);
  for (let left = director.chance.between(3, 8); left > 0; left--) {
    director.request();
    if (director.oneIn(2)) director.calm();
  }
  if (director.oneIn(2)) director.fault();
}

/**
 * Followers leave the ISR while the leader's log moves on. Either they catch up, or one of them takes over in an
 * unclean election, and the old leader has to remove what it had committed.
 */
function lagRound(director: Director): void {
  const { world } = director;
  endFaults(director, 1);
  if (anyPartitionLeader(director) === undefined) director.until(["leadsPartition"], "election");
  const leader = anyPartitionLeader(director);
  const { replicas = [] } = partitionOf(world) ?? {};
  const followers = world.processes.filter(
    (each) => each !== leader && replicas.includes(each.node),
  );
  const follower = director.pick(followers);
  if (leader === undefined || follower === undefined) return requestRound(director);
  if (!director.oneIn(4)) fill(director, leader);
  // A controller that cannot reach its followers would lose its majority.
  if (isLeader(leader)) director.pick([isolate, plain("kill")])(director, follower);
  else for (const each of followers) starve(director, each);
  shrinkIsr(director, leader);
  director.until(["partitionChanged"], "heartbeat", [leader.node]);
  for (let left = director.chance.between(1, 3); left > 0; left--) fill(director, leader);
  const isFailover = director.oneIn(2);
  if (!isFailover || director.oneIn(3)) {
    director.pick([deleteRecords, deleteRecords, deleteRecords, recreate, reassign])(
      director,
      leader,
    );
    fill(director, leader);
  }
  endFaults(director, 1);
  if (isFailover) {
    director.pick([isolate, isolate, plain("kill")])(director, leader);
    director.until(["leadsPartition"], "election");
    if (!director.oneIn(4)) fill(director, follower);
    endFaults(director, 1);
  }
  const returning = isFailover ? leader : follower;
  director.until(["truncated", "recordAppended"], "election", [returning.node]);
  if (!director.oneIn(3)) fill(director, returning);
  if (director.oneIn(2)) reboot(director, returning);
}

const deleteRecords = external(requests.deleteRecords, consume);
const FLUSHING = [0, 0, 512].map((partitionMemoryBytes) => ({ partitionMemoryBytes }));

/** The rest of a partition's life in both replication modes: any request, segments, cleaning and deletion. */
export const TOPICS: Profile = {
  ...ISR,
  options: [
    [...[3, 3, 3, 3, 3, 1].map((nodeCount) => ({ nodeCount })), { nodeCount: 1, standalone: true }],
    ...REPLICATION_OPTIONS.map((row, at) => (at === 0 ? row.slice(1) : row)),
    [{ advertisedAddresses: ["n1:9092", "n2:9092", "n3:9092"] }],
    [
      {},
      {},
      PRODUCTION_LIMITS,
      { ...PRODUCTION_LIMITS, producerCheckpointBytes: 100 },
      { ...PRODUCTION_LIMITS, producerCheckpointBytes: 100 },
    ],
    FLUSHING,
    [100, 100, 1, 600].map((partitionFlushBytes) => ({ partitionFlushBytes })),
    [{ segmentBytes: 2_048 }, { segmentBytes: 600 }, {}],
    [{}, { snapshotEntries: 6, snapshotTrailingEntries: 1 }],
    [
      {},
      { logRetentionCheckIntervalMs: 100 },
      { logRetentionCheckIntervalMs: 100 },
      { logRetentionCheckIntervalMs: 100, producerIdExpirationMs: 200 },
    ],
    [{}, {}, {}, { forwardProduce: true }, { classicClients: true }],
  ],
  setup(director) {
    boot(director);
    createOrders(director);
    if (director.oneIn(4)) produceUndisturbed(director);
  },
  round: (director) =>
    weighted(director.chance, [
      [requestRound, 3],
      [lagRound, 4],
      [director.world.options.nodeCount === 1 ? requestRound : ISR.round, 2],
    ])(director),
  requests: [
    [fill, 4],
    [several(write), 6],
    [external(several(requests.rawFetch), consume), 4],
    [external(several(requests.listOffsets), consume), 2],
    [external(several(requests.offsetForLeaderEpoch), consume), 1],
    [deleteRecords, 2],
    [produce(-1), 1],
    [stream, 1],
  ],
  faults: [
    ...ISR.faults,
    [oftenAtLeader(reboot), 4],
    [plain("tear"), 3],
    [oftenAtLeader(diskFault("full")), 3],
    [recreate, 4],
  ],
  triggers: {
    ...ISR.triggers,
    flushed: (process) => logOf(process)?.flushedEndOffset ?? 0,
    segmentCreated: (process) => logOf(process)?.flushed.files.length ?? 0,
  },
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
    "a truncated segment": (world) =>
      anyLog(world, ({ flushed }) => Number(flushed.files.at(-1)?.isCut)),
    "a producer checkpoint": (world) => anyLog(world, (log) => log.producerCheckpoint?.offset ?? 0),
  },
};

/** Whether this offset is positive in any replica's log. */
function anyLog({ processes }: World, read: (log: ReplicaLog) => number): boolean {
  return processes.flatMap((process) => logOf(process) ?? []).some((log) => read(log) > 0);
}
