import { weighted } from "../../base/chance.ts";
import { SECTOR_BYTES } from "../../machines/disk/diskFiles.ts";
import { add, createTopic, diskFault, isolate, plain, reboot, rebootAll } from "../faults/moves.ts";
import type { Process } from "../../machines/node/process.ts";
import type { World } from "../../world/world.ts";
import type { Profile } from "../director.ts";
import {
  absenceRound,
  awaitTick,
  corruptionRound,
  crashRound,
  createOrders,
  fillSegments,
  flipBitOnce,
  fullRound,
  produce,
  recreate,
  rest,
  tornSectorsRound,
  transact,
} from "./diskMoves.ts";
import { CONFIGS, ELECTION_RULES } from "./options.ts";
import { consume, PARTITION_TRIGGERS, SESSION_TIMING } from "./partitionMoves.ts";
import { electLeader } from "./raft.ts";
import { diskStarts, RAFT_TRIGGERS } from "./triggers.ts";

const segmentSizes = (nodeCount: number, sizes: readonly number[]): Profile["options"][number] =>
  sizes.map((segmentBytes) => ({ nodeCount, segmentBytes }));

/** `realWeight` is the weight of each round that really tears or corrupts a write. */
export function diskRound(realWeight: number): Profile["round"] {
  return (director) =>
    weighted(director.chance, [
      [crashRound, 6],
      [fullRound, 2],
      [tornSectorsRound, realWeight],
      [corruptionRound, realWeight],
      [absenceRound, director.world.processes.length > 1 ? 8 : 0],
    ])(director);
}

/** The write-ahead log, snapshot files and partition segments under crashes and disk faults. */
export const DISK: Profile = {
  options: [
    // One node is enough for most crashes, and small segments make a cluster's runs expensive.
    [
      ...segmentSizes(1, [16_384, 16_384, 300, 512, 512, 1_024, 1_024, 2_048]),
      ...segmentSizes(3, [16_384, 512, 1_024, 2_048]),
      { nodeCount: 1, standalone: true, segmentBytes: 512 },
    ],
    SESSION_TIMING,
    ELECTION_RULES,
    CONFIGS,
    [{ producerDeliveryTimeoutUs: 1_000_000 }],
    [
      {},
      { snapshotEntries: 2, snapshotTrailingEntries: 0 },
      { snapshotEntries: 4, snapshotTrailingEntries: 1 },
      { snapshotEntries: 8, snapshotTrailingEntries: 0 },
    ],
    [{}, { partitionFlushBytes: 1 }, { partitionFlushBytes: 200, partitionMemoryBytes: 0 }],
    [{}, {}, { logRetentionCheckIntervalMs: 100 }],
    [{}, {}, {}, { tornTails: false }],
  ],
  setup(director) {
    if (!director.world.options.standalone) electLeader(director);
    createOrders(director);
  },
  // Without the audit of copies, only a real torn write or corruption tests how recovery tells them apart.
  round: diskRound(16),
  requests: [
    [produce, 8],
    [fillSegments, 6],
    [createTopic(3), 1],
    [plain("snapshot"), 2],
    [recreate, 2],
    [transact, 1],
    [consume, 1],
    [awaitTick, 2],
  ],
  faults: [
    [reboot, 10],
    [rebootAll, 2],
    [plain("kill"), 2],
    [plain("killProcess"), 2],
    [plain("tear"), 5],
    [plain("failSync"), 3],
    [flipBitOnce, 1],
    [diskFault("full"), 3],
    [diskFault("slow"), 1],
    [plain("timeOut"), 1],
    [isolate, 1],
    [add("addLearner"), 1],
    [rest, 1],
  ],
  triggers: {
    ...RAFT_TRIGGERS,
    ...PARTITION_TRIGGERS,
    snapshotting: ({ broker }) => broker?.snapshotSaving?.index ?? 0,
    installing: ({ broker }) => {
      const groups = [broker, ...(broker?.raftPartitions?.groups.values() ?? [])];
      return groups.filter((group) => group?.openReady?.ready.snapshot != null).length;
    },
    synced: ({ broker }) => broker?.wal?.durableSequence ?? 0,
    appending: diskStarts("append"),
    appendingSectors: ({ node }, world) => {
      const write = world.writes(node).at(-1);
      return write !== undefined && write.sizeBytes > SECTOR_BYTES ? write.number : 0;
    },
    creating: diskStarts("create"),
    syncingDirectory: diskStarts("syncDirectory"),
    renaming: diskStarts("rename"),
    removing: diskStarts("remove"),
    truncating: diskStarts("truncate"),
  },
  situation: (world) =>
    [...new Set(world.processes.map((each) => diskSituation(each, world)))].sort().join(" "),
  milestones: {
    "a torn tail being truncated": (world) =>
      world.processes.some((process) => diskStarts("truncate")(process, world) > 0),
    "a node stopped by corruption": ({ processes }) =>
      processes.some(({ broker }) => broker?.damage != null),
    "a node stopped by a failed fsync": ({ processes }) =>
      processes.some(({ state, broker }) => state === "stopped" && broker?.damage === null),
    "a full disk": ({ processes }) => processes.some(({ broker }) => broker?.isDiskFull),
    "a restart after log segments were removed": ({ processes }) =>
      processes.some(
        ({ incarnation, broker }) =>
          incarnation > 1 && (broker?.wal?.segments[0]?.segment ?? 0) > 1,
      ),
    "a node in its fourth incarnation": ({ processes }) =>
      processes.some(({ incarnation }) => incarnation >= 4),
    "a repaired disk": ({ processes }) =>
      processes.some(({ broker }) => (broker?.generation ?? 0) > 0),
  },
};

function diskSituation({ node, state, incarnation, broker }: Process, world: World): string {
  const { files, faults } = world.disk(node);
  const operation = world.writes(node).at(-1)?.operation.kind;
  if (operation === undefined && state === "running") return faults.full ? "full" : "idle";
  const unsynced = files.some((file) => file.durableBytes < file.sizeBytes);
  const unnamed = files.some((file) => !file.isNameDurable);
  return [
    state,
    operation,
    unsynced,
    unnamed,
    incarnation > 1,
    broker?.lastSnapshot != null,
  ].join();
}
