import { NO_NODE } from "../../../core/base/ids.ts";
import { CREATIONS_IN_FLIGHT_MAX } from "../../../core/broker/controller/controller.ts";
import { isAlive, isReassigning } from "../../../core/metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../../core/metadata/index.ts";
import {
  diskFault,
  isolate,
  plain,
  reboot,
  rebootAll,
  skewClock,
} from "../../../core/explore/faults/moves.ts";
import type { World } from "../../../core/world/world.ts";
import type { Director, Move, Profile } from "../../../core/explore/director.ts";
import * as requests from "./controllerRequests.ts";
import { metadataOf, TIMEOUT_MS } from "./controllerRequests.ts";
import { endFaults } from "../../../core/explore/profiles/isr.ts";
import {
  KAFKA_CONFIGS,
  MESSAGE_SIZES,
  nodeCounts,
  TIMING,
} from "../../../core/explore/profiles/options.ts";
import { RAFT_TRIGGERS } from "../../../core/explore/profiles/triggers.ts";

const NODE_COUNT_MAX = 4;
/** A run sends no more bursts after this many steps, because a new cluster is worth more than a long history. */
const STEPS_MAX = 200;

const isLong = ({ player }: Director): boolean => player.steps.length > STEPS_MAX;

/** Most requests see the result of the one before, and some race with it. */
function burst(director: Director, countMax: number): void {
  for (
    let left = director.chance.between(countMax >> 2, countMax);
    left > 0 && !isLong(director);
    left--
  ) {
    director.request();
    if (!director.oneIn(3)) director.calm();
  }
}

/** Tries each kind of change in the current state, whichever requests the run favors. */
const sweep: Move = (director, at) => {
  if (isLong(director)) return;
  const { createTopic, createTopics, createPartitions, reassign, electEverywhere } = requests;
  for (const request of [electEverywhere, createTopic, createTopics, createPartitions, reassign]) {
    request(director, at);
    if (!director.oneIn(3)) director.calm();
  }
  burst(director, 2);
};

/** Lets the sessions of the brokers that have just failed expire. */
function outlastSessions(director: Director): void {
  const { brokerSessionTimeoutUs, tickUs } = director.world.options;
  director.sleep(brokerSessionTimeoutUs + tickUs);
  director.calm();
}

/** Gives the controller the time to finish its work, and lets requests that cannot finish time out. */
const outlastRequests: Move = (director) => director.sleep(TIMEOUT_MS * 1_200);

/** The controller proposes but cannot apply, so every kind of change has to wait, and may time out. */
const stall: Move = (director, at) => {
  const hold = {
    kind: "holdStage",
    node: (director.anyLeader() ?? at).node,
    stage: "apply",
  } as const;
  if (!director.act({ ...hold, on: true })) return;
  sweep(director, at);
  if (director.oneIn(2)) outlastRequests(director, at);
  director.act({ ...hold, on: false });
};

/** Takes a move at a broker other than the controller. */
const atFollower =
  (move: Move): Move =>
  (director, at) =>
    move(director, director.isLeader(at) ? director.otherThan(at) : at);

/** Has a broker fenced, and sends requests while it is. */
const fence: Move = (director, at) => {
  director.pick([plain("kill"), plain("kill"), isolate, diskFault("full"), plain("pause")])(
    director,
    at,
  );
  outlastSessions(director);
  sweep(director, at);
};

/** The heartbeat that announces the shutdown may arrive after the restart. */
const shutDown: Move = (director, at) => {
  const { node } = at;
  if (!director.act({ kind: "handOver", node })) return;
  const late = director.oneIn(2) ? director.world.flights().at(-1) : undefined;
  if (late !== undefined) director.actOn("holdMessage", late);
  director.calm("heartbeat");
  burst(director, 4);
  reboot(director, at);
  director.calm("heartbeat");
  if (late !== undefined) director.actOn("releaseMessage", late);
};

/** Fails two brokers in turn, so that the ISR shrinks to the one that then fails. */
const failInTurn: Move = (director, at) => {
  director.act({ kind: "kill", node: at.node });
  outlastSessions(director);
  requests.reassign(director, at);
  const next = director.otherThan(director.anyLeader() ?? at);
  director.act({ kind: "kill", node: next.node });
  director.act({ kind: "restart", node: at.node });
  outlastSessions(director);
  sweep(director, at);
};

const addNode: Move = (director) => {
  const { processes } = director.world;
  if (processes.length >= NODE_COUNT_MAX || !director.oneIn(3)) return;
  director.act({ kind: director.oneIn(4) ? "addLearner" : "addNode" });
};

const promote: Move = (director) => {
  for (const { node } of director.world.processes) director.act({ kind: "promote", node });
};

/** Deletes the topics of which the broker has the only in-sync copy, because they prevent its removal. */
const release: Move = (director, { node }) => {
  for (const { topic, isr } of metadataOf(director.world).partitions.values()) {
    if (isr.every((id) => id === node))
      director.act({ kind: "admin", command: { kind: "deleteTopic", topic } });
  }
  director.calm();
};

/** The controller must refuse while the broker is running or a partition depends on it. */
const removeNode: Move = (director, at) => {
  const { node } = at;
  const remove = (): void => {
    if (director.oneIn(2)) requests.unregisterBroker(director, at);
    else if (!director.oneIn(2) || !director.act({ kind: "repair", node }))
      director.act({ kind: "admin", command: { kind: "removeNode", node } });
    director.calm("heartbeat");
  };
  if (director.oneIn(3)) remove();
  fence(director, at);
  remove();
  if (director.oneIn(3)) return;
  release(director, at);
  remove();
};

/** Campaigns grow the log of an isolated broker to the length that its peers remember. */
const writeAlone: Move = (director, at) => {
  const { node } = at;
  const marks = director.world.processes.flatMap(({ broker }) => broker?.diskMarks ?? []);
  const known = Math.max(...marks.map((mark) => (mark.node === node ? mark.sequence : 0)));
  isolate(director, at);
  const hadPreVote = director.act({ kind: "setPreVote", on: false });
  for (let left = known - (at.broker?.wal?.lastSequence ?? known); left > 0; left--) {
    director.act({ kind: "timeOut", node });
    director.calm();
  }
  if (hadPreVote) director.act({ kind: "setPreVote", on: true });
  director.act({ kind: "heal" });
};

/** Restarts a broker on an empty or outdated disk. Only one disk is ever lost, so that Raft's assumptions hold. */
const loseDisk: Move = (director, at) => {
  const { node } = at;
  const { world } = director;
  if (world.processes.length < 3 || world.run.actions.some(({ kind }) => kind === "backUpDisk"))
    return;
  endFaults(director, 1);
  director.player.wait({ kind: "settled" });
  if (world.majority.length < world.processes.length) return;
  director.act({ kind: "backUpDisk", node });
  requests.createTopic(director, at);
  director.calm("heartbeat");
  if (!director.oneIn(3)) release(director, at);
  if (director.oneIn(4)) removeNode(director, at);
  director.act({ kind: director.pick(["wipeDisk", "restoreDisk"]), node });
  if (director.oneIn(3)) outlastSessions(director);
  director.act({ kind: "restart", node });
  if (director.oneIn(3)) writeAlone(director, at);
  director.calm("heartbeat");
  // A broker that shuts down is fenced, but still votes.
  if (director.oneIn(2)) shutDown(director, director.otherThan(at));
  outlastRequests(director, at);
  // The new disk must count like any other.
  if (!director.oneIn(3)) return;
  requests.createTopic(director, at);
  director.player.wait({ kind: "settled" });
  plain("kill")(director, director.otherThan(at));
  outlastSessions(director);
  outlastRequests(director, at);
};

const flood: Move = (director) => {
  if (director.world.processes.length > 1 || director.oneIn(2)) return;
  if (director.oneIn(2)) requests.flood(director, 1, CREATIONS_IN_FLIGHT_MAX + 1);
  else requests.flood(director, CREATIONS_IN_FLIGHT_MAX + 1, 1);
};

/** The first requests often reach a controller that does not know all brokers and racks yet. */
function setup(director: Director): void {
  const at = director.anyNode();
  director.calm();
  if (director.act({ kind: "timeOut", node: at.node })) director.until(["elected"], "election");
  for (let left = 3; left > 0; left--) {
    requests.createTopic(director, at);
    director.sleep(director.world.options.tickUs);
  }
  requests.validateTopics(director, at);
  // One broker handles requests several times as fast as three.
  burst(director, director.world.processes.length === 1 ? 32 : 4);
}

function round(director: Director): void {
  if (isLong(director)) return;
  endFaults(director, 2);
  if (director.oneIn(2)) sweep(director, director.anyNode());
  else burst(director, 6);
  director.fault();
}

const anyPartition =
  (test: (partition: PartitionMetadata, metadata: ClusterMetadata) => boolean) =>
  (world: World): boolean => {
    const metadata = metadataOf(world);
    return [...metadata.partitions.values()].some((partition) => test(partition, metadata));
  };

/** Valid and invalid admin requests, while brokers are fenced, replaced and removed, and the controller fails. */
export const CONTROLLER: Profile = {
  options: [
    [...nodeCounts(1, 3, 3, 3, 3, 3, 3, 4, 2, 1), { nodeCount: 1, standalone: true }],
    TIMING.slice(1),
    KAFKA_CONFIGS,
    [{}, ...MESSAGE_SIZES],
    [{ topicSegmentBytesMin: 2 ** 20 }, { topicSegmentBytesMin: 2 ** 20 }, {}],
    [{}, {}, { rackCount: 2 }, { rackCount: 2 }, { rackCount: 3 }],
    [{}, { preferredLeaderCheckUs: 0 }, { preferredLeaderCheckUs: 500_000 }],
    [{}, { autoCreateTopics: true, defaultPartitions: 2 }],
    [
      {
        // Few ticks, heartbeats and fetches fit into a session or a timeout, which makes waiting cheap.
        tickUs: 300_000,
        electionTicks: 4,
        brokerHeartbeatIntervalUs: 500_000,
        brokerSessionTimeoutUs: 1_000_000,
        fetchMaxWaitMs: 1_500,
        replicaLagTimeMaxUs: 4_000_000,
        produceTimeoutMs: TIMEOUT_MS,
        clientCreateTimeoutUs: TIMEOUT_MS * 1_000,
        advertisedAddresses: ["n1:9092"],
      },
    ],
  ],
  setup,
  round,
  requests: [
    [requests.createTopic, 4],
    [requests.createTopics, 6],
    [requests.validateTopics, 3],
    [requests.useTopic, 1],
    [requests.createPartitions, 3],
    [requests.deleteTopics, 3],
    [requests.alterConfigs, 4],
    [requests.alterDefaults, 1],
    [requests.reassign, 5],
    [requests.electLeaders, 4],
    [requests.adminCommand, 3],
    [addNode, 2],
    [promote, 1],
  ],
  faults: [
    [atFollower(fence), 6],
    [atFollower(failInTurn), 4],
    [atFollower(removeNode), 4],
    [atFollower(loseDisk), 4],
    [shutDown, 3],
    [outlastRequests, 3],
    [stall, 4],
    [fence, 1],
    [removeNode, 1],
    [reboot, 2],
    [rebootAll, 1],
    [plain("timeOut"), 1],
    [diskFault("slow"), 1],
    [skewClock, 1],
    [flood, 1],
  ],
  triggers: RAFT_TRIGGERS,
  situation(world) {
    const { nodes, partitions } = metadataOf(world);
    const states = [...partitions.values()].map((partition) =>
      [partition.group > 0, partition.leader === NO_NODE, isReassigning(partition)]
        .map(Number)
        .join(""),
    );
    const brokers = [...nodes.values()].map(({ state, isFenced }) => `${state} ${isFenced}`);
    return [...brokers.sort(), ...new Set(states.sort())].join();
  },
  milestones: {
    "an offline partition with a live replica": anyPartition(
      (partition, metadata) =>
        partition.leader === NO_NODE && partition.replicas.some((id) => isAlive(metadata, id)),
    ),
    "a reassignment to a fenced broker": anyPartition((partition, metadata) =>
      partition.addingReplicas.some((id) => !isAlive(metadata, id)),
    ),
    "a forced election": anyPartition((partition) => partition.forcedEpoch !== undefined),
    "a broker that is replacing its lost disk": (world) =>
      [...metadataOf(world).nodes.values()].some(({ isReplacing }) => isReplacing),
  },
};
