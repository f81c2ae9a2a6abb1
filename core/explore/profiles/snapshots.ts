import { nodeId } from "../../base/ids.ts";
import type { Snapshot } from "../../raft/index.ts";
import { createTopic, diskFault, isolate, plain, reboot } from "../faults/moves.ts";
import { isHeld, messageType } from "../../machines/network/messageSelector.ts";
import type { Flight } from "../../machines/network/network.ts";
import type { Process } from "../../machines/node/process.ts";
import type { World } from "../../world/world.ts";
import type { Director, Move, Profile } from "../director.ts";
import { electionRound } from "./electionRound.ts";
import { CONFIGS, ELECTION_RULES, MESSAGE_SIZES, nodeCounts } from "./options.ts";
import { anyPair, electLeaders, FAST_TIMING, grow, RAFT, raftSituation } from "./raft.ts";
import { diskStarts } from "./triggers.ts";

/** Enough waits for an election to outlast the leader's timeout for a snapshot. */
const RESEND_WAITS_MAX = 4;

const ROUNDS = [
  catchUpRound,
  catchUpRound,
  unheardRound,
  electionRound,
  electionRound,
  deposedRound,
] as const;

const STANDALONE = { nodeCount: 1, standalone: true };
const CHANGED = { topic: "changed", partitionCount: 3, minInsyncReplicas: 1 } as const;

/** Changes one topic again and again. A snapshot shows only the result to a node that has missed the steps. */
const changeTopic: Move = (director) => {
  const { broker } = director.anyLeader() ?? director.anyNode();
  const { topic } = CHANGED;
  const known = broker?.metadata.topics.get(topic);
  const {
    partition,
    leader = 0,
    isr = [],
  } = broker?.metadata.partitions.get(`${topic}-${director.chance.below(3)}`) ?? {};
  if (known !== undefined && director.oneIn(2)) {
    const minInsyncReplicas = known.config.minInsyncReplicas === 1 ? known.replicationFactor : 1;
    const command =
      partition !== undefined && isr.length > 1 && director.oneIn(2)
        ? ({ kind: "alterIsr", topic, partition, replicas: [nodeId(leader)] } as const)
        : ({ kind: "alterTopic", topic, minInsyncReplicas, uncleanLeaderElection: false } as const);
    return void director.act({ kind: "admin", command });
  }
  if (known !== undefined) director.act({ kind: "deleteTopic", topic });
  if (known !== undefined) director.calm();
  const replicationFactor = Math.min(2, director.world.options.nodeCount);
  director.act({ kind: "createTopic", ...CHANGED, replicationFactor });
};

/** A snapshot that finds no space must be taken, or installed, once there is some. */
const fillDisk: Move = (director, at) => {
  diskFault("full")(director, at);
  plain("snapshot")(director, at);
  director.calm();
  director.act({ kind: "diskFault", node: at.node, fault: "full", on: false });
  director.sleep(4 * director.world.options.tickUs);
};

/** Taking, sending and installing snapshots of the metadata. */
export const SNAPSHOTS: Profile = {
  options: [
    [...nodeCounts(3, 3, 3, 3, 3, 3, 3, 3, 1, 5), STANDALONE, STANDALONE],
    FAST_TIMING,
    ELECTION_RULES,
    MESSAGE_SIZES,
    CONFIGS,
    [4, 2, 3, 7, 1_000].map((snapshotEntries) => ({ snapshotEntries })),
    [0, 0, 0, 1, 3].map((snapshotTrailingEntries) => ({ snapshotTrailingEntries })),
    [{}, { segmentBytes: 512 }],
  ],
  setup(director) {
    electLeaders(director);
    if (!director.oneIn(4)) return;
    changeTopic(director, director.anyNode());
    director.calm();
  },
  round: (director) =>
    director.world.processes.length === 1
      ? restartRound(director)
      : director.pick(ROUNDS)(director),
  requests: [
    [grow(1), 2],
    [grow(3), 2],
    [changeTopic, 1],
    [plain("snapshot"), 1],
  ],
  faults: [
    ...RAFT.faults,
    [plain("snapshot"), 4],
    [fillDisk, 1],
    [plain("tear"), 2],
    [diskFault("lostNames"), 2],
  ],
  triggers: {
    ...RAFT.triggers,
    saving: ({ broker }) => broker?.snapshotSaving?.index ?? 0,
    saved: ({ broker }) => broker?.lastSnapshot?.index ?? 0,
    installing: (process) => installing(process)?.metadata.index ?? 0,
    renaming: diskStarts("rename"),
    syncingDirectory: diskStarts("syncDirectory"),
    removing: diskStarts("remove"),
  },
  situation: (world) =>
    raftSituation(world, ({ id }) => {
      const process = world.processes[id - 1]!;
      if (installing(process) !== null) return "installing";
      return snapshotsTo(id, world).length > 0 ? "awaiting" : "";
    }),
  milestones: {
    "a follower behind the leader's first entry": (world) =>
      anyPair(world, (a, b) => a.role === "leader" && b.lastIndex + 1 < a.firstIndex),
    "a snapshot being installed": ({ processes }) => processes.some((p) => installing(p) !== null),
    "a crash while a snapshot is installed": ({ processes }) =>
      processes.some(({ interruptedReady }) => interruptedReady?.ready.snapshot != null),
    "a snapshot on its way to a node whose log extends beyond it": (world) =>
      world.processes.some(({ node, broker }) =>
        snapshotsTo(node, world).some(
          ({ metadata }) => (broker?.raft?.lastIndex ?? 0) > metadata.index,
        ),
      ),
    "a restart from a snapshot": ({ processes }) =>
      processes.some(({ incarnation, broker }) => incarnation > 1 && broker?.lastSnapshot != null),
  },
};

/** A single node restarts with any number of entries before and after its snapshot. */
function restartRound(director: Director): void {
  const at = director.anyNode();
  for (const { action } of director.remedies()) director.act(action);
  for (let left = director.chance.between(2, 4); left > 0; left--) {
    director.act({ kind: "timeOut", node: at.node });
    director.calm();
    if (director.oneIn(2)) plain("snapshot")(director, at);
    if (director.oneIn(2)) director.calm();
    director.request(at);
    if (director.oneIn(2)) director.untilAnything();
    else director.calm();
    reboot(director, at);
  }
}

/** A follower falls behind the leader's snapshot and returns, and its catching up is disturbed. */
function catchUpRound(director: Director): void {
  const { world, chance } = director;
  const leader = director.anyLeader();
  if (leader === undefined) return electionRound(director);
  const follower = director.otherThan(leader);
  const append = (): void => grow(chance.between(1, 4))(director, leader);
  append();
  if (director.oneIn(2)) director.until(["committed"], "roundTrip", [leader.node]);
  // The follower may have the entries already, without the leader knowing it.
  if (director.oneIn(2))
    director.until([director.pick(["appended", "stored"])], "roundTrip", [follower.node]);
  (director.oneIn(3) ? plain("kill") : isolate)(director, follower);
  director.calm();
  const isChanging = leader.broker?.metadata.topics.has(CHANGED.topic) ?? false;
  if (isChanging) changeTopic(director, leader);
  else if (director.oneIn(2)) append();
  director.calm();
  if (isChanging || director.oneIn(2)) plain("snapshot")(director, leader);
  director.calm();
  for (const { action } of director.remedies()) director.act(action);
  director.until(["MsgSnap"], "heartbeat");
  const flight = world.flights().findLast((each) => messageType(each) === "MsgSnap");
  if (flight !== undefined && director.oneIn(3)) {
    if (director.oneIn(2)) director.actOn("duplicateMessage", flight);
    director.actOn("holdMessage", flight);
    if (director.oneIn(3)) return overlapSnapshots(director, leader, follower, flight);
  }
  if (director.oneIn(2)) append();
  if (director.oneIn(4)) plain("snapshot")(director, follower);
  const moment = director.pick(["installing", "renaming", "syncingDirectory", "saved", "applied"]);
  if (director.until([moment], "roundTrip", [follower.node]) === null) return;
  if (!director.oneIn(3)) director.fault(follower);
}

/** The leader gives up on a delayed snapshot and sends a newer one, and both arrive together. */
function overlapSnapshots(
  director: Director,
  leader: Process,
  follower: Process,
  held: Flight,
): void {
  const { world } = director;
  createTopic(1)(director, leader);
  director.calm();
  plain("snapshot")(director, leader);
  diskFault("slow")(director, follower);
  for (let left = RESEND_WAITS_MAX; left > 0; left--) {
    if (director.until(["MsgSnap"], "election") !== null) break;
  }
  const newer = world
    .flights()
    .findLast((each) => messageType(each) === "MsgSnap" && !isHeld(each));
  if (newer !== undefined) director.actOn("holdMessage", newer);
  for (const flight of [held, newer]) {
    if (flight === undefined || !isHeld(flight)) continue;
    director.actOn("releaseMessage", flight);
    director.until(["installing"], "roundTrip", [follower.node]);
  }
  director.act({ kind: "diskFault", node: follower.node, fault: "slow", on: false });
  director.player.wait({ kind: "settled" });
}

/** A follower is cut off before it can acknowledge some entries, and later gets a snapshot that ends among them. */
function unheardRound(director: Director): void {
  const leader = director.anyLeader();
  if (leader === undefined) return electionRound(director);
  const follower = director.otherThan(leader);
  grow(director.chance.between(2, 5))(director, leader);
  // A topic's partitions are proposed together once the topic is committed.
  director.until(["committed"], "roundTrip", [leader.node]);
  director.until(["appended"], "roundTrip", [leader.node]);
  director.until(["appended"], "roundTrip", [follower.node]);
  isolate(director, follower);
  director.until(["applied"], "roundTrip", [leader.node]);
  plain("snapshot")(director, leader);
  director.calm();
  grow(1)(director, leader);
  director.calm();
  for (const { action } of director.remedies()) director.act(action);
  director.calm("heartbeat");
}

/** A deposed leader returns with uncommitted entries that reach past its successor's snapshot. */
function deposedRound(director: Director): void {
  const deposed = director.anyLeader();
  if (deposed === undefined) return electionRound(director);
  const { node } = deposed;
  createTopic(1, director.chance.between(3, 6))(director, deposed);
  director.until(["committed"], "roundTrip", [node]);
  isolate(director, deposed);
  const successor = director.until(["elected"], "election");
  if (successor === null) return;
  director.until(["committed"], "roundTrip", [successor.node]);
  plain("snapshot")(director, successor);
  director.calm();
  director.act({ kind: "heal" });
  director.until(["installing"], "heartbeat", [node]);
  director.until([director.pick(["applied", "saved"])], "roundTrip", [node]);
  if (director.oneIn(2)) reboot(director, deposed);
  else director.fault(deposed);
}

const installing = ({ broker }: Process): Snapshot | null =>
  broker?.openReady?.ready.snapshot ?? null;

/** The snapshots that are in flight to the node. */
function snapshotsTo(node: number, world: World): Snapshot[] {
  return world
    .flights()
    .flatMap(({ to, payload }) =>
      payload.kind === "raft" && to.id === node ? (payload.message.snapshot ?? []) : [],
    );
}
