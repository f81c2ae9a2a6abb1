import type { RawNode } from "../../raft/index.ts";
import { add, createTopic, disturb, plain } from "../faults/moves.ts";
import type { Process } from "../../machines/node/process.ts";
import type { Director, Move, Profile } from "../director.ts";
import { electionRound } from "./electionRound.ts";
import { CONFIGS, ELECTION_RULES, MESSAGE_SIZES, nodeCounts } from "./options.ts";
import { SESSION_TIMING } from "./partitionMoves.ts";
import { anyPair, electLeaders, grow, lag, RAFT, raftSituation, raftsOf } from "./raft.ts";
import { ofRaft } from "./triggers.ts";

const promote: Move = (director) => {
  for (const { node } of director.world.processes) director.act({ kind: "promote", node });
};

/** The controller removes only a node whose session has expired. An isolated one keeps running meanwhile. */
const remove: Move = (director, { node }) => {
  director.act(director.oneIn(2) ? { kind: "kill", node } : { kind: "cut", nodes: [node] });
  director.act({ kind: "admin", command: { kind: "removeNode", node } });
};

/** The node rejoins with an empty disk. */
export const replace: Move = (director, { node }) => {
  director.act({ kind: "kill", node });
  director.act({ kind: "repair", node });
};

/** Adding, promoting, removing and replacing nodes. */
export const MEMBERSHIP: Profile = {
  options: [
    nodeCounts(3, 3, 3, 3, 4, 4, 1, 5),
    // A node is removed only once its session has expired.
    [...SESSION_TIMING.slice(1), ...SESSION_TIMING],
    ELECTION_RULES,
    MESSAGE_SIZES,
    CONFIGS,
    [{}, { snapshotEntries: 4, snapshotTrailingEntries: 0 }],
  ],
  setup: electLeaders,
  round: (director) => (director.oneIn(2) ? changeRound(director) : electionRound(director)),
  requests: [
    [add("addNode"), 3],
    [add("addLearner"), 1],
    [promote, 2],
    [createTopic(2), 1],
    [grow(1), 1],
  ],
  faults: [...RAFT.faults, [remove, 4], [replace, 2], [add("addNode"), 3], [plain("snapshot"), 1]],
  triggers: {
    ...RAFT.triggers,
    changeAppended: ofRaft(pendingChange),
    changeApplied: ({ broker }) => {
      const entries = broker?.lastReady?.ready.committedEntries ?? [];
      return entries.findLast(({ type }) => type !== "EntryNormal")?.index ?? 0;
    },
  },
  situation: (world) =>
    raftSituation(world, (raft) => `${votersOf(raft).length} ${pendingChange(raft) > 0}`),
  milestones: {
    "a learner": (world) =>
      raftsOf(world).some((raft) => raft.status().confState.learners.length > 0),
    "two leaders with different voters": (world) =>
      anyPair(
        world,
        (a, b) =>
          a.role === "leader" && b.role === "leader" && votersOf(a).join() !== votersOf(b).join(),
      ),
    "a candidate with an uncommitted membership change": (world) =>
      raftsOf(world).some((raft) => raft.role === "candidate" && pendingChange(raft) > 0),
    "a removed node that is still running": ({ processes }) =>
      processes.some(({ broker }) =>
        processes.some(
          ({ node, state }) =>
            state === "running" && broker?.metadata.nodes.get(node)?.state === "removed",
        ),
      ),
    "a replaced disk": ({ processes }) =>
      processes.some(({ broker }) => (broker?.generation ?? 0) > 0),
  },
};

/** Starts one or two changes, and strikes while one of them is under way. */
function changeRound(director: Director): void {
  const leader = director.anyLeader();
  if (leader === undefined) return electionRound(director);
  if (director.oneIn(6)) return removeLearner(director);
  if (director.oneIn(4)) return replaceDisk(director, director.otherThan(leader));
  for (let left = director.chance.between(1, 2); left > 0; left--) {
    const change = director.pick([add("addNode"), add("addNode"), remove, replace]);
    change(director, director.otherThan(leader));
  }
  for (let left = director.chance.between(1, 3); left > 0; left--) {
    const at = director.until([director.pick(["changeAppended", "changeApplied"])], "election");
    if (at === null) return;
    if (director.oneIn(2)) director.fault(at);
    else if (director.oneIn(3)) lag(director, director.otherThan(at));
  }
}

/** The new disk receives messages for the old one, and campaigns among nodes that may not know of it. */
function replaceDisk(director: Director, at: Process): void {
  const { node } = at;
  director.request();
  director.until([director.pick(["MsgApp", "MsgAppResp"])]);
  disturb("holdMessage")(director, at);
  replace(director, at);
  for (const moment of ["changeAppended", "changeApplied", "changeApplied", "changeApplied"]) {
    const other = director.otherThan(at);
    director.until([moment], "election", [other.node]);
    if (director.oneIn(5)) director.fault(other);
    else if (director.oneIn(4)) director.act({ kind: "timeOut", node });
  }
  director.calm("election");
  director.act({ kind: "timeOut", node });
  director.calm();
}

function removeLearner(director: Director): void {
  add("addLearner")(director, director.anyNode());
  director.until(["changeApplied"], "election");
  remove(director, director.world.processes.at(-1)!);
  director.calm("election");
  director.player.wait({ kind: "settled" });
}

const votersOf = (raft: RawNode): readonly number[] => raft.status().confState.voters;

/** The index of the last uncommitted membership change in the log, or 0. */
function pendingChange(raft: RawNode): number {
  const { commit, lastIndex } = raft;
  if (!(commit < lastIndex)) return 0;
  const entries = raft.entries((commit + 1) as typeof commit, (lastIndex + 1) as typeof commit);
  if (typeof entries === "string") return 0;
  return entries.findLast(({ type }) => type !== "EntryNormal")?.index ?? 0;
}
