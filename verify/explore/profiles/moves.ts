import { isReassigning } from "../../../core/metadata/index.ts";
import type { RawNode } from "../../../core/raft/index.ts";
import { linger } from "../../../core/explore/director.ts";
import type { Director, Profile } from "../../../core/explore/director.ts";
import * as faults from "../../../core/explore/faults/moves.ts";
import { endFaults, REPLICATION_OPTIONS, starve } from "../../../core/explore/profiles/isr.ts";
import { replace } from "../../../core/explore/profiles/membership.ts";
import { CONFIGS, ELECTION_RULES, nodeCounts } from "../../../core/explore/profiles/options.ts";
import {
  consume,
  KEY,
  oftenAtLeader,
  PARTITION_TRIGGERS,
  partitionOf,
  produce,
  TOPIC,
} from "../../../core/explore/profiles/partitionMoves.ts";
import { electLeader } from "../../../core/explore/profiles/raft.ts";
import { endure, retry } from "../../../core/explore/strategies.ts";
import type { SimWorld } from "../../../core/explore/faults/simWorld.ts";
import type { Process } from "../../../core/machines/node/process.ts";
import { cancel, move, operationRound, queryHealth } from "./operations.ts";

/** Long enough for most moves to complete. */
const MOVE_TICKS = 25;

/** Replicas that are behind get their records in many small pieces. */
const IN_PIECES = {
  snapshotEntries: 2,
  snapshotTrailingEntries: 0,
  partitionFlushBytes: 1,
  fetchMaxBytes: 60,
};

const raftOf = ({ broker }: Process): RawNode | undefined =>
  broker?.raftPartitions?.groups.get(KEY)?.raft;

/** Starts a move, and disturbs it at some of its steps. */
function moveRound(director: Director): void {
  endFaults(director, director.pick([1, 1, 2]));
  for (let left = director.pick([0, 1, 4]); left > 0; left--)
    produce(-1)(director, director.anyNode());
  if (director.oneIn(4))
    director.pick([faults.plain("pause"), faults.isolate])(director, director.anyNode());
  move(director, director.anyNode());
  if (director.oneIn(4)) return director.sleep(MOVE_TICKS * director.world.options.tickUs);
  for (let left = director.chance.between(1, 12); left > 0; left--) {
    const at = director.until(["leaderAppended", "partitionChanged"], "election");
    if (at === null) return;
    if (director.oneIn(5)) director.fault(director.oneIn(2) ? at : director.anyNode());
    else if (director.oneIn(8)) director.request();
    if (director.oneIn(2)) director.calm();
  }
}

/** A node's role, and its part in the configuration that it has applied. */
function standing(process: Process): string {
  const status = raftOf(process)?.status();
  if (status === undefined) return process.state;
  const { voters, votersOutgoing } = status.confState;
  return [status.role === "leader", voters.includes(status.id), votersOutgoing.length > 0].join();
}

/** Moves, repairs and leader changes of a partition. Every run ends healed, so every move must complete. */
export const MOVES: Profile = {
  options: [
    nodeCounts(4, 3, 4, 5, 5, 6),
    ...REPLICATION_OPTIONS.slice(0, 2),
    // Kafka's lag limit is many times as long as a handover.
    [{}, { replicaLagTimeMaxUs: 6_000_000 }],
    ELECTION_RULES,
    CONFIGS,
    [
      {},
      {
        snapshotEntries: 4,
        snapshotTrailingEntries: 0,
        partitionFlushBytes: 1,
        partitionMemoryBytes: 0,
      },
      IN_PIECES,
      IN_PIECES,
    ],
    [{}, {}, { segmentBytes: 2_048 }],
  ],
  setup(director) {
    electLeader(director);
    const replicationFactor = director.pick([3, 3, 3, 3, 2, 1]);
    director.act({
      kind: "createTopic",
      topic: TOPIC,
      partitionCount: 1,
      replicationFactor,
      minInsyncReplicas: Math.min(replicationFactor, director.pick([1, 2])),
      replicationMode: director.pick(["raft", "raft", "raft", "isr", "isr"]),
    });
    director.calm("heartbeat");
  },
  round: (director) => director.pick([moveRound, operationRound, operationRound])(director),
  ending(director, isFaultless) {
    const any = director as unknown as Director<SimWorld>;
    if (!isFaultless && director.oneIn(4)) endure(any);
    retry(any);
    produce(-1)(director, director.anyNode());
    director.player.wait({ kind: "settled" });
  },
  requests: [
    [move, 4],
    [cancel, 3],
    [produce(-1), 3],
    [produce(-1, true), 2],
    [consume, 1],
    [queryHealth, 1],
    [faults.electPreferredLeaders, 1],
  ],
  faults: [
    [oftenAtLeader(faults.plain("kill")), 5],
    [oftenAtLeader(faults.isolate), 5],
    [faults.reboot, 5],
    [faults.plain("pause"), 3],
    [faults.plain("tear"), 2],
    [faults.rebootAll, 1],
    [faults.cutLink, 2],
    [starve, 3],
    [faults.diskFault("slow"), 1],
    [faults.diskFault("full"), 1],
    [faults.disturb("dropMessage"), 3],
    [faults.disturb("holdMessage"), 2],
    [faults.disturb("duplicateMessage"), 1],
    [cancel, 3],
    [move, 2],
    [replace, 4],
    [linger, 2],
  ],
  triggers: {
    ...PARTITION_TRIGGERS,
    leaderAppended: (process) =>
      raftOf(process)?.role === "leader" ? raftOf(process)!.lastIndex : 0,
  },
  situation: (world) =>
    [partitionOf(world)?.preparedVoters?.length, ...world.processes.map(standing).sort()].join(" "),
  milestones: {
    "a copy in pieces": ({ processes }) =>
      processes.some(({ broker }) => broker?.replicas.get(KEY)?.incoming?.flushed.files.length),
    "a joint configuration": ({ processes }) =>
      processes.some((each) => raftOf(each)?.status().confState.votersOutgoing.length),
    "a new target after the voters may have changed": (world) =>
      (partitionOf(world)?.preparedVoters?.length ?? 0) > 1,
    "a replica that was added twice": (world) =>
      partitionOf(world)?.joins?.some(({ count }) => count > 1) === true,
    "a replica that has missed its removal": (world) => {
      const partition = partitionOf(world);
      const isStray = (each: Process): boolean =>
        each.isPaused && raftOf(each) !== undefined && !partition!.replicas.includes(each.node);
      return partition !== undefined && !isReassigning(partition) && world.processes.some(isStray);
    },
  },
};
