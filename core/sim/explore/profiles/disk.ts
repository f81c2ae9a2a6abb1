import {
  createTopic,
  diskFault,
  flipBit,
  isolate,
  plain,
  reboot,
  rebootAll,
} from "../../faults/moves.ts";
import type { Process } from "../../process.ts";
import type { World } from "../../world.ts";
import { linger } from "../director.ts";
import type { Director, Move, Profile } from "../director.ts";
import { CONFIGS, ELECTION_RULES, nodeCounts, TIMING } from "./options.ts";
import { TOPIC } from "./partitionMoves.ts";
import { electLeader } from "./raft.ts";
import { diskStarts, RAFT_TRIGGERS, sendTriggers } from "./triggers.ts";

const MESSAGES = ["MsgVoteResp", "MsgAppResp"];
const SECTOR_BYTES = 512;

/** A long value spans several sectors. */
const produce: Move = (director) => produceBytes(director, director.pick([1, 1, 200, 900]));

function produceBytes(director: Director, length: number): void {
  const value = `${director.world.history.operations.length}`.padEnd(length, ".");
  director.act({
    kind: "produce",
    topic: TOPIC,
    partition: 0,
    key: "k",
    value,
    acks: -1,
    node: null,
  });
}

/** No cluster survives the loss of every replica, so one disk at most is corrupted. */
const flipBitOnce: Move = (director, at) => {
  const hasFlipped = director.world.run.actions.some(({ kind }) => kind === "flipBit");
  (hasFlipped ? reboot : flipBit)(director, at);
};

/** The write-ahead log, snapshot files and partition segments under crashes and disk faults. */
export const DISK: Profile = {
  options: [
    nodeCounts(3, 3, 3, 1, 1),
    TIMING,
    ELECTION_RULES,
    CONFIGS,
    [{}, { segmentBytes: 512 }, { segmentBytes: 1_024 }, { segmentBytes: 2_048 }],
    [{}, {}, { snapshotEntries: 3, snapshotTrailingEntries: 0 }, { snapshotEntries: 8 }],
    [{}, { partitionFlushBytes: 200, partitionMemoryBytes: 0 }],
    [{}, {}, {}, { tornTails: false }],
  ],
  setup(director) {
    const { nodeCount } = director.world.options;
    electLeader(director);
    director.act({
      kind: "createTopic",
      topic: TOPIC,
      partitionCount: 1,
      replicationFactor: Math.min(nodeCount, 3),
      minInsyncReplicas: Math.min(nodeCount, 2),
      ...(director.oneIn(4) && { replicationMode: "raft" }),
    });
    director.calm();
  },
  round: (director) =>
    director.pick([crashRound, crashRound, tornSectorsRound, corruptionRound])(director),
  requests: [
    [produce, 4],
    [createTopic(3), 1],
    [plain("snapshot"), 1],
  ],
  faults: [
    [reboot, 6],
    [rebootAll, 2],
    [plain("kill"), 2],
    [plain("killProcess"), 2],
    [plain("tear"), 5],
    [plain("failSync"), 3],
    [flipBitOnce, 4],
    [diskFault("full"), 3],
    [diskFault("slow"), 1],
    [plain("timeOut"), 1],
    [isolate, 1],
    [linger, 1],
  ],
  triggers: {
    ...RAFT_TRIGGERS,
    ...sendTriggers(MESSAGES),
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
  messages: MESSAGES,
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

/** One node writes, fails in a disk operation, and restarts, possibly to fail again while it recovers. */
function crashRound(director: Director): void {
  const { world } = director;
  const victim = director.oftenTheLeader();
  const { node } = victim;
  const leniency = director.pick(["lostCache", "tornSectors", "lostNames", null] as const);
  if (leniency !== null) diskFault(leniency)(director, victim);
  if (director.anyLeader() === undefined) electLeader(director);
  for (let left = director.chance.between(1, 4); left > 0; left--) director.request(victim);
  do {
    const moment = director.pick([
      "appending",
      "appending",
      "synced",
      "creating",
      "syncingDirectory",
      "renaming",
      "removing",
      "truncating",
    ]);
    for (let left = director.pick([1, 1, 2, 3]); left > 0; left--) {
      if (director.until([moment], "roundTrip", [node]) === null) break;
    }
    director.fault(victim);
    if (victim.state === "running" && victim.sinceUs < world.nowUs) director.calm();
    for (const remedy of director.remedies()) director.act(remedy.action);
  } while (director.oneIn(3));
  director.calm();
}

/** The power fails during a write of several sectors, of which any may survive. */
function tornSectorsRound(director: Director): void {
  for (const process of director.world.processes) diskFault("tornSectors")(director, process);
  produceBytes(director, 1_000);
  const writer = director.until(["appendingSectors"], "heartbeat");
  if (writer === null) return;
  director.act({ kind: director.oneIn(2) ? "tear" : "kill", node: writer.node });
  director.calm();
  director.act({ kind: "restart", node: writer.node });
  director.calm();
}

/** A bit flips right after an fsync, while the last record in the log is one that others rely on. */
function corruptionRound(director: Director): void {
  if (director.oneIn(3)) plain("timeOut")(director, director.anyNode());
  else director.request();
  const writer = director.until(["synced"], "heartbeat");
  if (writer !== null) flipBitOnce(director, writer);
  director.calm();
}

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
