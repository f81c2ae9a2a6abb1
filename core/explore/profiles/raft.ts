import type { RawNode } from "../../raft/index.ts";
import { isLeader } from "../faults/actor.ts";
import {
  createTopic,
  cutLink,
  diskFault,
  disturb,
  holdStage,
  isolate,
  plain,
  reboot,
  rebootAll,
} from "../faults/moves.ts";
import type { World } from "../../world/world.ts";
import { linger } from "../director.ts";
import type { Director, Move, Profile } from "../director.ts";
import { electionRound, transfer } from "./electionRound.ts";
import { CONFIGS, ELECTION_RULES, MESSAGE_SIZES, nodeCounts, TIMING } from "./options.ts";
import { partitionOf, produce, TOPIC } from "./partitionMoves.ts";
import { RAFT_TRIGGERS } from "./triggers.ts";

/** Short timeouts make an election cheap, and an odd ratio to the heartbeat tests the bounds of both timers. */
const TICKS = [
  { electionTicks: 5 },
  { electionTicks: 4, heartbeatTicks: 3 },
  { electionTicks: 3, heartbeatTicks: 1 },
  { electionTicks: 4 },
];

/** The other Raft profiles start with a cheaper choice than the defaults. */
export const FAST_TIMING: Profile["options"][number] = [
  ...TICKS.map((ticks) => ({ ...TIMING[1], ...ticks })),
  TIMING[0]!,
  TIMING.at(-1)!,
];

const switchPreVote: Move = (director) =>
  director.act({ kind: "setPreVote", on: director.oneIn(2) });

/** A node keeps receiving and ticking while its Ready is held, and then works off all that has piled up. */
export const lag: Move = (director, at) => {
  const stage = director.pick(["persist", "sendAfter", "apply", "apply", "advance"]);
  const hold = { kind: "holdStage", node: at.node, stage } as const;
  director.act({ ...hold, on: true });
  director.request();
  director.calm("heartbeat");
  if (director.oneIn(2)) director.act({ kind: "timeOut", node: director.anyNode().node });
  else director.fault();
  director.calm();
  director.act({ ...hold, on: false });
};

/** Elections and replication in the metadata group. The other Raft profiles extend this one. */
export const RAFT: Profile = {
  options: [
    nodeCounts(3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 1, 4, 5, 5),
    [{}, ...FAST_TIMING.filter((timing) => timing !== TIMING[0])],
    ELECTION_RULES,
    MESSAGE_SIZES,
    CONFIGS,
  ],
  setup: (director) => (director.oneIn(2) ? director.calm() : electLeader(director)),
  round: electionRound,
  requests: [
    [createTopic(1), 1],
    [createTopic(1, 3), 2],
  ],
  faults: [
    [isolate, 6],
    [plain("kill"), 4],
    [reboot, 6],
    [rebootAll, 1],
    [plain("timeOut"), 4],
    [cutLink, 2],
    [plain("pause"), 1],
    [holdStage, 2],
    [lag, 1],
    [switchPreVote, 1],
    [diskFault("slow"), 1],
    [transfer, 1],
    [disturb("dropMessage"), 3],
    [disturb("holdMessage"), 2],
    [disturb("duplicateMessage"), 2],
    [linger, 1],
  ],
  triggers: RAFT_TRIGGERS,
  situation: raftSituation,
  milestones: {
    "two leaders of different terms": ({ processes }) => processes.filter(isLeader).length > 1,
    "two candidates in one term": (world) =>
      anyPair(world, (a, b) => a.role === "candidate" && b.role === a.role && a.term === b.term),
    "conflicting entries": (world) => anyPair(world, conflicts),
    "a longer log with an older last term": (world) =>
      anyPair(world, (a, b) => a.lastIndex > b.lastIndex && lastTerm(a) < lastTerm(b)),
    "a leader with an uncommitted entry of an earlier term": (world) =>
      raftsOf(world).some(hasOldEntry),
    "an uncommitted entry on a majority that a node could overwrite (Figure 8)": (world) =>
      raftsOf(world).some((leader) => hasOldEntry(leader) && isFigure8(leader, raftsOf(world))),
    "a crash with an open Ready": ({ processes }) =>
      processes.some(({ interruptedReady }) => interruptedReady?.isDurable === false),
    "a leadership transfer": (world) =>
      raftsOf(world).some((raft) => raft.role === "leader" && raft.status().leadTransferee > 0),
  },
};

/** Starts an election as soon as the nodes are up, and waits until its winner has settled in. */
export function electLeader(director: Director): void {
  director.calm();
  director.act({ kind: "timeOut", node: director.anyNode().node });
  director.until(["elected"], "election");
  director.calm();
}

/** Some runs get a partition in "raft" mode, which is a second Raft group with the same faults. */
export function electLeaders(director: Director): void {
  electLeader(director);
  if (director.world.processes.length < 3 || !director.oneIn(5)) return;
  director.act({ kind: "createTopic", ...RAFT_TOPIC, node: director.oftenTheLeader().node });
  director.calm();
}

const RAFT_TOPIC = {
  topic: TOPIC,
  partitionCount: 1,
  replicationFactor: 3,
  minInsyncReplicas: 1,
  replicationMode: "raft",
} as const;

/** Appends entries to the metadata log, and as many to the partition in "raft" mode if the run has one. */
export const grow =
  (count: number): Move =>
  (director, at) => {
    createTopic(1, count)(director, at);
    if (partitionOf(director.world) === undefined) return;
    for (let left = count; left > 0; left--) produce(-1)(director, at);
  };

/** The running members of the metadata group. */
export function raftsOf({ processes }: World): RawNode[] {
  const rafts: RawNode[] = [];
  for (const { state, broker } of processes) {
    if (state === "running" && broker?.raft) rafts.push(broker.raft);
  }
  return rafts;
}

/** Whether the test holds for two different running members. */
export function anyPair(world: World, test: (a: RawNode, b: RawNode) => boolean): boolean {
  const rafts = raftsOf(world);
  return rafts.some((a) => rafts.some((b) => a !== b && test(a, b)));
}

/** The roles, and how the logs compare. Ranks stand in for terms and indexes, and node IDs are ignored. */
export function raftSituation(world: World, detail?: (raft: RawNode) => string): string {
  const rafts = raftsOf(world);
  const rank = (raft: RawNode, of: (raft: RawNode) => number): number =>
    rafts.filter((other) => of(other) < of(raft)).length;
  const nodes = rafts.map((raft) =>
    [
      raft.role === "preCandidate" ? "follower" : raft.role,
      rank(raft, lastTerm),
      rank(raft, ({ lastIndex }) => lastIndex),
      raft.commit === raft.lastIndex ? "committed" : hasOldEntry(raft),
      rafts.filter((other) => conflicts(raft, other)).length,
      detail?.(raft),
    ].join(),
  );
  // Larger clusters have too many patterns to visit them all, so equal nodes count once.
  return [...new Set(nodes)].sort().join(" ");
}

function termAt(raft: RawNode, index: number): number {
  const term = raft.termAt(index as RawNode["lastIndex"]);
  return typeof term === "number" ? term : 0;
}

const lastTerm = (raft: RawNode): number => termAt(raft, raft.lastIndex);

function conflicts(a: RawNode, b: RawNode): boolean {
  const index = Math.min(a.lastIndex, b.lastIndex);
  const [ofA, ofB] = [termAt(a, index), termAt(b, index)];
  return ofA !== ofB && ofA > 0 && ofB > 0;
}

function hasOldEntry(raft: RawNode): boolean {
  const { role, commit, lastIndex, term } = raft;
  return role === "leader" && commit < lastIndex && termAt(raft, commit + 1) < term;
}

function isFigure8(leader: RawNode, rafts: readonly RawNode[]): boolean {
  const index = leader.commit + 1;
  const term = termAt(leader, index);
  const copies = rafts.filter((raft) => termAt(raft, index) === term).length;
  return 2 * copies > rafts.length && rafts.some((raft) => termAt(raft, index) > term);
}
