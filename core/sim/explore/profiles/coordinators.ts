import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../broker/replicas/internalTopic.ts";
import { reboot, rebootAll } from "../../faults/moves.ts";
import type { Move, Profile } from "../director.ts";
import {
  approachTriggers,
  atLeaderOf,
  COMPACTION,
  COORDINATOR_OPTIONS,
  createTopic,
  EXPIRY_US,
  hasTopic,
  OFFSETS_KEY,
  OUTPUT,
  TRANSACTIONS_KEY,
} from "./coordinatorMoves.ts";
import * as requests from "./coordinatorRequests.ts";
import { GROUP, groupOf, transactionsOf } from "./coordinatorRequests.ts";
import { TOPIC } from "./partitionMoves.ts";
import { boot, coordinatorFaults, RAW_OPTIONS, rawRound } from "./rawRequests.ts";
import { RAFT_TRIGGERS } from "./triggers.ts";

const MESSAGES = ["consumerGroupHeartbeat", "offsetCommit", "endTxn", "writeTxnMarkers"];
const DAY_MS = 86_400_000;

const atTransactionCoordinator = atLeaderOf(TRANSACTIONS_KEY);

const growTopic: Move = (director) => {
  const partitionCount = director.chance.between(3, 4);
  director.act({
    kind: "admin",
    command: { kind: "createPartitions", topic: TOPIC, partitionCount },
  });
};

const createOrDeleteTopic: Move = (director) => {
  if (!hasTopic(director.world, OUTPUT)) return createTopic(director, OUTPUT, 2);
  director.act({ kind: "admin", command: { kind: "deleteTopic", topic: OUTPUT } });
};

/** Passes the retention times of unused groups, of offsets or of transactional ids. */
const skipTime: Move = (director) => {
  director.act({ kind: "advanceTime", ms: director.pick([DAY_MS, 4 * DAY_MS, 8 * DAY_MS]) });
  director.act({ kind: "cleanLogs" });
};

const formClassicGroup: Move = (director, at) => {
  requests.joinGroup(director, at);
  director.until(["generationFormed"], "heartbeat");
  requests.syncGroup(director, at);
};

/** Arbitrary requests for one group and two transactional ids: static members, migration and expiry. */
export const COORDINATORS: Profile = {
  options: [...COORDINATOR_OPTIONS, COMPACTION, ...RAW_OPTIONS],
  setup(director) {
    boot(director);
    createTopic(director, TOPIC, 2);
    createTopic(director, OFFSETS_TOPIC, 1);
    createTopic(director, TRANSACTIONS_TOPIC, 1);
    director.calm("heartbeat");
  },
  round: rawRound,
  requests: [
    [formClassicGroup, 4],
    [requests.joinGroup, 3],
    [requests.syncGroup, 3],
    [requests.heartbeat, 1],
    [requests.leaveGroup, 2],
    [requests.joinConsumerGroup, 4],
    [requests.consumerGroupHeartbeat, 6],
    [requests.leaveConsumerGroup, 2],
    [requests.offsetCommit, 3],
    [requests.offsetFetch, 2],
    [requests.offsetDelete, 1],
    [requests.deleteGroup, 1],
    [requests.initProducerId, 3],
    [requests.addPartitionsToTxn, 1],
    [requests.addOffsetsToTxn, 1],
    [requests.txnOffsetCommit, 3],
    [requests.endTxn, 2],
    [growTopic, 1],
    [createOrDeleteTopic, 2],
  ],
  faults: [
    ...coordinatorFaults(OFFSETS_KEY),
    [atTransactionCoordinator(reboot), 2],
    [rebootAll, 1],
    [(director) => director.act({ kind: "rebalance", group: GROUP }), 1],
    [(director) => director.sleep(EXPIRY_US), 3],
    [skipTime, 2],
  ],
  triggers: {
    ...approachTriggers(MESSAGES),
    elected: RAFT_TRIGGERS["elected"]!,
    generationFormed: ({ broker }) => broker?.groups[0]?.generation ?? 0,
    groupAppended: ({ broker }) => broker?.replicas.get(OFFSETS_KEY)?.logEndOffset ?? 0,
  },
  messages: MESSAGES,
  situation(world) {
    const group = groupOf(world);
    const members = [...(group?.members.values() ?? [])];
    return [
      group?.type,
      group?.state,
      members.map(({ groupInstanceId }) => groupInstanceId ?? "").sort(),
      (group?.offsets.size ?? 0) > 0,
      transactionsOf(world).map(({ state }) => state),
    ].join();
  },
  milestones: {
    "a stable classic group with a static member": (world) => {
      const group = groupOf(world);
      const isStable = group?.type === undefined && group?.state === "stable";
      return isStable && [...group.members.values()].some((one) => one.groupInstanceId !== null);
    },
    "a consumer group that is reconciling": (world) =>
      groupOf(world)?.type === "consumer" && groupOf(world)?.state === "completingRebalance",
    "a committed transaction beside committed offsets": (world) =>
      transactionsOf(world).some(({ state }) => state === "CompleteCommit") &&
      (groupOf(world)?.offsets.size ?? 0) > 0,
  },
};
