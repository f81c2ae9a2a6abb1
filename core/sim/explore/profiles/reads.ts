import type { MetadataRead, ReadMode } from "../../../broker/consensus/metadataRead.ts";
import { createTopic } from "../../faults/moves.ts";
import type { Process } from "../../process.ts";
import type { World } from "../../world.ts";
import type { Director, Move, Profile } from "../director.ts";
import { electionRound } from "./electionRound.ts";
import { anyPair, RAFT, raftSituation } from "./raft.ts";
import { sendTriggers } from "./triggers.ts";

const MESSAGES = ["MsgHeartbeat", "MsgHeartbeatResp", "MsgReadIndex", "MsgReadIndexResp", "MsgApp"];

const read =
  (mode: ReadMode): Move =>
  (director, { node }) =>
    director.act({ kind: "readMetadata", node, mode });

/** A read on every node finds the one that is behind. */
const readEverywhere: Move = (director) => {
  const mode = director.oneIn(3) ? "lease" : "readIndex";
  for (const process of director.world.processes) read(mode)(director, process);
};

/** Linearizable reads of the metadata, on new leaders, deposed leaders and followers. */
export const READS: Profile = {
  ...RAFT,
  round(director) {
    if (director.oneIn(4)) return readOnLaggard(director);
    electionRound(director);
    if (director.oneIn(2)) readEverywhere(director, director.anyNode());
  },
  requests: [
    [createTopic(1), 2],
    [read("readIndex"), 2],
    [read("lease"), 1],
  ],
  // A read is most likely to go wrong at the same moments as a fault.
  faults: [...RAFT.faults, [read("readIndex"), 12], [read("lease"), 6], [readEverywhere, 8]],
  triggers: {
    ...RAFT.triggers,
    ...sendTriggers(MESSAGES),
    served: ({ broker }) => (broker?.lastRead?.state === "served" ? broker.lastRead.number : 0),
  },
  messages: MESSAGES,
  situation: (world) =>
    raftSituation(world, ({ id }) => String(isPending(world.processes[id - 1]!))),
  milestones: {
    "a read served by a follower": (world) =>
      anyRead(world, ({ state, confirmedBy, mode }) => {
        return state === "served" && mode === "readIndex" && confirmedBy.length === 0;
      }),
    "a read served under a lease": (world) =>
      anyRead(world, ({ leaseLeftUs }) => leaseLeftUs !== undefined),
    "a read that fails because the leader changed": (world) =>
      anyRead(world, ({ failure }) => failure === "leaderChanged"),
    "a read pending on a deposed leader": (world) =>
      anyPair(
        world,
        (a, b) =>
          a.role === "leader" && b.commit > a.commit && isPending(world.processes[a.id - 1]!),
      ),
  },
};

/** A follower that has missed a commit gets its read index before it gets the entries. */
function readOnLaggard(director: Director): void {
  const leader = director.anyLeader();
  if (leader === undefined) return electionRound(director);
  const follower = director.otherThan(leader);
  director.act({ kind: "cut", nodes: [follower.node] });
  createTopic(1)(director, leader);
  director.calm();
  director.act({ kind: "heal" });
  read("readIndex")(director, follower);
  director.calm();
}

const isPending = ({ broker }: Process): boolean => broker?.lastRead?.state === "confirming";

function anyRead({ processes }: World, test: (read: MetadataRead) => boolean): boolean {
  return processes.some(({ broker }) => broker?.lastRead != null && test(broker.lastRead));
}
