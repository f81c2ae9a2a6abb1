import type { MetadataRead, ReadMode } from "../../broker/consensus/metadataRead.ts";
import { isolate, plain } from "../faults/moves.ts";
import type { Process } from "../../machines/node/process.ts";
import type { World } from "../../world/world.ts";
import type { Director, Move, Profile } from "../director.ts";
import { electionRound, startTransfer } from "./electionRound.ts";
import { CONFIGS, MESSAGE_SIZES, nodeCounts } from "./options.ts";
import { anyPair, electLeaders, FAST_TIMING, grow, RAFT, raftSituation } from "./raft.ts";

const read =
  (mode: ReadMode): Move =>
  (director, { node, broker }) => {
    director.act({ kind: "readMetadata", node, mode });
    const groups = [...(broker?.raftPartitions?.groups.keys() ?? [])];
    if (groups.length > 0)
      director.act({ kind: "readRecord", node, mode, raftGroup: director.pick(groups)! });
  };

/** A read on every node finds the one that is behind. */
const readEverywhere: Move = (director) => {
  const mode = director.oneIn(3) ? "lease" : "readIndex";
  for (const process of director.world.processes) read(mode)(director, process);
};

/** Linearizable reads of the metadata and of partitions in raft mode, on new leaders, deposed leaders and followers. */
export const READS: Profile = {
  ...RAFT,
  options: [
    nodeCounts(3, 3, 3, 3, 3, 3, 1, 4, 5),
    FAST_TIMING,
    // Leases need CheckQuorum, and a deposed leader lasts longer without it.
    [{}, { preVote: false }, { checkQuorum: false }, { preVote: false, checkQuorum: false }],
    MESSAGE_SIZES,
    CONFIGS,
  ],
  setup: (director) => (director.oneIn(2) ? director.calm() : electLeaders(director)),
  round(director) {
    if (director.oneIn(5)) return readOnLaggard(director);
    if (director.oneIn(5)) return readOnSuccessor(director);
    if (director.oneIn(5)) return readAgain(director, director.oftenTheLeader());
    electionRound(director);
    if (director.oneIn(2)) readEverywhere(director, director.anyNode());
  },
  requests: [
    [grow(1), 2],
    [read("readIndex"), 2],
    [read("lease"), 1],
    [read("local"), 1],
    [readEverywhere, 1],
  ],
  // A read is most likely to go wrong at the same moments as a fault.
  faults: [...RAFT.faults, [read("readIndex"), 12], [read("lease"), 6], [readEverywhere, 8]],
  triggers: {
    ...RAFT.triggers,
    served: ({ broker }) => (broker?.lastRead?.state === "served" ? broker.lastRead.number : 0),
  },
  situation: (world) =>
    raftSituation(world, ({ id }) => String(isPending(world.processes[id - 1]!))),
  milestones: {
    "a read served by a follower": (world) =>
      anyRead(world, ({ state, confirmedBy, mode }) => {
        return state === "served" && mode === "readIndex" && confirmedBy.length === 0;
      }),
    "a read of a partition's last record": ({ processes }) =>
      processes.some(({ broker }) =>
        [...(broker?.raftPartitions?.groups.values() ?? [])].some(
          ({ reads }) => reads?.last?.record,
        ),
      ),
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
  grow(1)(director, leader);
  director.calm();
  director.act({ kind: "heal" });
  read("readIndex")(director, follower);
  director.calm();
}

/** A new leader may not know yet what its predecessor has committed. */
function readOnSuccessor(director: Director): void {
  const leader = director.anyLeader();
  if (leader === undefined) return electionRound(director);
  grow(1)(director, leader);
  director.until(["applied"], "roundTrip", [leader.node]);
  isolate(director, leader);
  director.act({ kind: "timeOut", node: director.otherThan(leader).node });
  if (director.until(["elected"], "election") === null) return;
  readEverywhere(director, leader);
  director.calm();
}

/** A second read meets the lease of the first, or the responses to it, after the node has lost its right to them. */
function readAgain(director: Director, at: Process): void {
  const { tickUs, electionTicks } = director.world.options;
  read("readIndex")(director, at);
  if (director.oneIn(3)) director.untilAnything();
  else director.calm();
  const change = director.pick([null, isolate, startTransfer, plain("timeOut"), anyFault]);
  change?.(director, director.oneIn(3) ? director.otherThan(at) : at);
  for (let left = director.chance.between(1, 3); left > 0; left--) {
    director.sleep(director.chance.between(0, director.pick([0, 1, electionTicks])) * tickUs);
    read(director.oneIn(3) ? "readIndex" : "lease")(director, at);
  }
  // A read that nobody confirms must fail in the end.
  if (isPending(at) && director.oneIn(2)) director.sleep(3 * electionTicks * tickUs + tickUs);
}

const anyFault: Move = (director, at) => director.fault(at);

const isPending = ({ broker }: Process): boolean => broker?.lastRead?.state === "confirming";

function anyRead({ processes }: World, test: (read: MetadataRead) => boolean): boolean {
  return processes.some(({ broker }) => broker?.lastRead != null && test(broker.lastRead));
}
