import type { Director, Move, Profile } from "../../../core/explore/director.ts";
import { add, createTopic, diskFault, plain, reboot } from "../../../core/explore/faults/moves.ts";
import { electionRound } from "../../../core/explore/profiles/electionRound.ts";
import { endFaults } from "../../../core/explore/profiles/isr.ts";
import { MEMBERSHIP, replace } from "../../../core/explore/profiles/membership.ts";
import { ELECTION_RULES, KAFKA_CONFIGS } from "../../../core/explore/profiles/options.ts";
import {
  produce,
  reassign,
  SESSION_TIMING,
  TOPIC,
} from "../../../core/explore/profiles/partitionMoves.ts";
import { isObserver } from "../../../core/metadata/majority.ts";
import type { Process } from "../../../core/machines/node/process.ts";
import type { World } from "../../../core/world/world.ts";

/** A row of options, from pairs of a node count and a controller count. */
export const shapes = (...pairs: (readonly [number, number])[]): Profile["options"][number] =>
  pairs.map(([nodeCount, controllerCount]) => ({ nodeCount, controllerCount }));

export const observersOf = ({ processes, options }: World): Process[] =>
  processes.filter(({ node }) => isObserver(options, node));

/** n1 votes in every run. */
export function electController(director: Director): void {
  director.calm();
  director.act({ kind: "timeOut", node: 1 });
  director.until(["elected"], "election");
  director.calm();
}

/** Restarts a broker on an empty or outdated disk. Raft survives that only once, and never on its only voter. */
export const loseDisk: Move = (director, at) => {
  const { node } = at;
  const { world } = director;
  const voters = director.anyLeader()?.broker?.raft?.status().confState.voters ?? [];
  if (voters.length < 3 && !isObserver(world.options, node)) return;
  if (world.run.actions.some(({ kind }) => kind === "backUpDisk")) return;
  endFaults(director, 1);
  director.player.wait({ kind: "settled" });
  if (world.majority.length < world.processes.length) return;
  director.act({ kind: "backUpDisk", node });
  produce(-1)(director, at);
  director.calm("heartbeat");
  director.act({ kind: director.pick(["wipeDisk", "restoreDisk"]), node });
  if (director.oneIn(2)) director.calm("election");
  director.act({ kind: "restart", node });
  director.calm("election");
};

const remove: Move = (director, { node }) => {
  director.act({ kind: "kill", node });
  director.act({ kind: "removeNode", node });
};

/** The broker keeps its vote, but loses its session. */
const shutDown: Move = (director, at) => {
  director.act({ kind: "handOver", node: at.node });
  director.calm("heartbeat");
  if (director.oneIn(2)) changeMembers(director);
  reboot(director, at);
};

/** The other voters keep their votes, so an observer can be replaced although they have lost their sessions. */
const replaceAmidShutdowns: Move = (director) => {
  const { processes, options } = director.world;
  const observer = director.pick(observersOf(director.world));
  if (observer === undefined) return;
  const voters = processes.filter(
    (one) => !isObserver(options, one.node) && !director.isLeader(one),
  );
  for (const { node } of voters) director.act({ kind: "handOver", node });
  director.pick([remove, replace])(director, observer);
  director.sleep(options.brokerSessionTimeoutUs + options.produceTimeoutMs * 1_000);
  for (const voter of voters) reboot(director, voter);
};

const read: Move = (director) => {
  const mode = director.pick(["readIndex", "lease"]);
  director.act({ kind: "readMetadata", node: director.anyNode().node, mode });
};

/** Changes one or two members, mostly observers, and may strike while that is under way. */
function changeMembers(director: Director): void {
  for (let left = director.chance.between(1, 2); left > 0; left--) {
    const observer = director.oneIn(4) ? undefined : director.pick(observersOf(director.world));
    const change = director.pick([add("addNode"), remove, replace, replace, loseDisk])!;
    change(director, observer ?? director.anyNode());
  }
  for (let left = director.chance.between(1, 3); left > 0; left--) {
    const at = director.until([director.pick(["changeAppended", "changeApplied"])], "election");
    if (at === null) return;
    if (director.oneIn(3)) director.fault(at);
  }
}

const anyObserver =
  (test: (observer: Process) => boolean) =>
  (world: World): boolean =>
    observersOf(world).some(test);

/** Elections and changes of the members in a cluster in which only the first nodes vote. */
export const OBSERVERS: Profile = {
  options: [
    shapes([4, 3], [5, 3], [5, 3], [6, 3], [3, 3], [3, 1], [4, 1], [4, 2]),
    [...SESSION_TIMING.slice(1), ...SESSION_TIMING],
    [{}, {}, ...ELECTION_RULES],
    KAFKA_CONFIGS,
    [{}, { snapshotEntries: 4, snapshotTrailingEntries: 0 }],
    [{}, { rackCount: 3 }],
  ],
  setup(director) {
    electController(director);
    const replicationMode = director.pick(["isr", "raft"]);
    const shape = { partitionCount: 2, replicationFactor: 3, replicationMode };
    director.act({ kind: "createTopic", topic: TOPIC, ...shape });
    director.calm("heartbeat");
  },
  round: (director) => (director.oneIn(3) ? electionRound(director) : changeMembers(director)),
  requests: [
    [produce(-1), 3],
    [createTopic(2), 2],
    [reassign, 2],
    [add("addNode"), 2],
    [read, 1],
  ],
  faults: [
    ...MEMBERSHIP.faults,
    [loseDisk, 3],
    [shutDown, 3],
    [replaceAmidShutdowns, 3],
    [diskFault("full"), 1],
    [plain("snapshot"), 1],
  ],
  triggers: MEMBERSHIP.triggers,
  situation: MEMBERSHIP.situation,
  milestones: {
    "a controller although half of the nodes are down": ({ processes, majority }) =>
      majority.length > 0 && 2 * majority.length <= processes.length,
    "an observer on a replaced disk": anyObserver(({ broker }) => (broker?.generation ?? 0) > 0),
    "an observer that leads a Raft partition": anyObserver(({ broker }) =>
      [...(broker?.raftPartitions?.groups.values() ?? [])].some(
        ({ raft }) => raft.role === "leader",
      ),
    ),
  },
};
