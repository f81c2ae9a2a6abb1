import { PRODUCTION_LIMITS } from "../../../core/broker/productionConfig.ts";
import type { Director, Move, Profile } from "../../../core/explore/director.ts";
import { lossyLink, skewClock, slowLink } from "../../../core/explore/faults/moves.ts";
import { ELECTION_RULES, nodeCounts } from "../../../core/explore/profiles/options.ts";
import {
  handOver,
  KEY,
  produce,
  reassign,
  TOPIC,
} from "../../../core/explore/profiles/partitionMoves.ts";
import { electLeader, FAST_TIMING, RAFT } from "../../../core/explore/profiles/raft.ts";
import type { Process } from "../../../core/machines/node/process.ts";
import type { World } from "../../../core/world/world.ts";

const memberOn = ({ broker }: Process) => broker?.raftPartitions?.groups.get(KEY);

const isQuiescent = (process: Process): boolean => memberOn(process)?.stoppedTimers != null;

const hasQuiescentLeader = ({ processes }: World): boolean =>
  processes.some((process) => isQuiescent(process) && memberOn(process)?.raft.role === "leader");

const read: Move = (director, { node }) => {
  const mode = director.pick(["readIndex", "lease"] as const);
  director.act({ kind: "readRecord", node, mode, raftGroup: KEY });
};

const timeOut: Move = (director, { node }) =>
  director.act({ kind: "timeOut", node, raftGroup: KEY });

const shutDown: Move = (director, { node }) => director.act({ kind: "handOver", node });

/** Ends at any phase of the timers, before or after the groups quiesce. */
function rest(director: Director): void {
  const { tickUs, electionTicks } = director.world.options;
  director.sleep(director.chance.between(1, director.pick([1, 3]) * electionTicks * tickUs));
}

/** Faults and requests that meet partitions' Raft groups whose timers are stopped. */
export const QUIESCENCE: Profile = {
  ...RAFT,
  options: [nodeCounts(3, 3, 4, 5), FAST_TIMING, [{}, {}, ...ELECTION_RULES], [PRODUCTION_LIMITS]],
  setup(director) {
    electLeader(director);
    director.act({
      kind: "createTopic",
      topic: TOPIC,
      partitionCount: 2,
      replicationFactor: director.pick([3, director.world.options.nodeCount]),
      minInsyncReplicas: 1,
      replicationMode: "raft",
    });
    director.until(["quiesced"], "election");
    rest(director);
  },
  round(director) {
    director.fault(director.anyNode());
    rest(director);
    director.request(director.anyNode());
    rest(director);
  },
  requests: [
    [produce(-1), 4],
    [read, 2],
    [reassign, 1],
    [handOver, 1],
  ],
  faults: [
    ...RAFT.faults,
    [timeOut, 3],
    [shutDown, 1],
    [lossyLink, 3],
    [slowLink, 3],
    [skewClock, 1],
    [rest, 8],
  ],
  triggers: { ...RAFT.triggers, quiesced: (process) => Number(isQuiescent(process)) },
  situation: ({ processes }) =>
    processes
      .map((process) => `${memberOn(process)?.raft.role} ${isQuiescent(process)}`)
      .sort()
      .join(),
  milestones: {
    "a quiescent leader with a follower that is down": (world) =>
      hasQuiescentLeader(world) && world.processes.some(({ broker }) => broker === null),
    "a quiescent follower without a quiescent leader": (world) =>
      !hasQuiescentLeader(world) && world.processes.some(isQuiescent),
    "a quiescent member beside a candidate": ({ processes }) =>
      processes.some(isQuiescent) &&
      processes.some((process) => memberOn(process)?.raft.role === "candidate"),
  },
};
