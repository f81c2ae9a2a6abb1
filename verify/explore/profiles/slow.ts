import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../core/broker/replicas/internalTopic.ts";
import { diskFault, disturb, isolate, plain, reboot } from "../../../core/explore/faults/moves.ts";
import { HEALTHY_LINK } from "../../../core/machines/network/linkFaults.ts";
import type { World } from "../../../core/world/world.ts";
import type { Director, Move, Profile } from "../../../core/explore/director.ts";
import { createTopic } from "../../../core/explore/profiles/coordinatorMoves.ts";
import { endFaults, ISR } from "../../../core/explore/profiles/isr.ts";
import { KAFKA_CONFIGS, nodeCounts } from "../../../core/explore/profiles/options.ts";
import { produce, TOPIC } from "../../../core/explore/profiles/partitionMoves.ts";
import { electLeader } from "../../../core/explore/profiles/raft.ts";
import { transact } from "../../../core/explore/profiles/transactions.ts";

const MEMBERS = [4, 5] as const;

/** Kafka's limits, and clients that wait for as long as they allow. Long ticks make a minute cheap. */
const LONG_LIMITS = {
  tickUs: 500_000,
  electionTicks: 4,
  heartbeatTicks: 1,
  fetchMaxWaitMs: 1_000,
  replicaLagTimeMaxUs: 30_000_000,
  brokerSessionTimeoutUs: 9_000_000,
  brokerHeartbeatIntervalUs: 1_000_000,
  slowDiskFactor: 1_000,
  produceTimeoutMs: 60_000,
  clientRequestTimeoutUs: 60_000_000,
  clientDeliveryTimeoutUs: 60_000_000,
  producerDeliveryTimeoutUs: 120_000_000,
  groupSessionTimeoutMs: 45_000,
  groupInitialRebalanceDelayMs: 0,
  consumerCommitIntervalUs: 5_000_000,
};

/** The same limits with half as many heartbeats and empty fetches, which are most of a run's cost. */
const FEW_HEARTBEATS = {
  tickUs: 1_000_000,
  electionTicks: 2,
  heartbeatTicks: 1,
  fetchMaxWaitMs: 2_000,
  brokerHeartbeatIntervalUs: 2_000_000,
};

const slowLinks: Move = (director, at) => {
  const extraLatencyUs = director.pick([700_000, 2_000_000, 4_000_000]);
  const others = director.oneIn(2)
    ? [director.otherThan(at)]
    : director.world.processes.filter((other) => other !== at);
  for (const { node: to } of others) {
    const fault = { ...HEALTHY_LINK, bothWays: true, extraLatencyUs };
    director.act({ kind: "setLink", from: at.node, to, ...fault });
  }
};

const commit: Move = (director) => {
  const transactionVersion = director.pick<1 | 2>([1, 2]);
  const producer = { client: 2, transactionalId: "shop", transactionVersion, timeoutMs: 120_000 };
  if (director.oneIn(3)) director.act({ kind: "stopClient", client: 2, crash: true });
  director.act({ kind: "startTransactionalProducer", ...producer });
  transact(director);
};

const join: Move = (director) => {
  const client = director.pick(MEMBERS);
  const groupProtocol = director.pick<"classic" | "consumer">(["classic", "classic", "consumer"]);
  director.act({ kind: "stopClient", client, crash: director.oneIn(4) });
  director.act({ kind: "startConsumer", client, topic: TOPIC, group: "billing", groupProtocol });
};

/** One broker becomes slow, and the cluster must finish its work anyway. */
function slowRound(director: Director): void {
  endFaults(director, 1);
  const slow = director.anyNode();
  const isLate = director.oneIn(2);
  if (isLate) {
    director.request();
    director.untilAnything("heartbeat");
  }
  (director.oneIn(3) ? slowLinks : diskFault("slow"))(director, slow);
  if (!isLate) director.request();
  if (director.oneIn(4)) reboot(director, director.anyNode());
  for (let left = director.chance.between(1, 3); left > 0; left--) {
    director.calm("election");
    director.player.wait({ kind: "settled" });
  }
}

const slowCount = (world: World): number =>
  world.processes.filter(({ node }) => world.disk(node).faults.slow).length +
  Math.sign(world.links.length);

const isEndingSlowly = (world: World): boolean =>
  slowCount(world) === 1 &&
  world.processes.some(({ broker }) => broker?.transactions[0]?.state === "PrepareCommit");

/** Disks and links that take seconds, but stay within the limits: no timeout may keep work from finishing. */
export const SLOW: Profile = {
  options: [
    [LONG_LIMITS],
    [FEW_HEARTBEATS, FEW_HEARTBEATS, FEW_HEARTBEATS, {}],
    nodeCounts(3, 3, 4),
    // The slow fault turns these milliseconds into seconds.
    [3_500, 1_500, 6_000].map((syncUs) => ({ syncMinUs: syncUs - 500, syncMaxUs: syncUs })),
    KAFKA_CONFIGS,
    [{}, {}, { snapshotEntries: 6, snapshotTrailingEntries: 1 }],
    [{}, {}, { partitionMemoryBytes: 0, partitionFlushBytes: 100, segmentBytes: 2_048 }],
  ],
  setup(director) {
    electLeader(director);
    createTopic(director, TOPIC, 2);
    createTopic(director, TRANSACTIONS_TOPIC, 1);
    createTopic(director, OFFSETS_TOPIC, 1);
    director.calm("heartbeat");
  },
  round: slowRound,
  requests: [
    [commit, 4],
    [join, 3],
    [produce(-1), 1],
  ],
  faults: [
    [diskFault("slow"), 4],
    [slowLinks, 2],
    [reboot, 2],
    [plain("kill"), 1],
    [isolate, 1],
    [disturb("dropMessage"), 1],
  ],
  triggers: ISR.triggers,
  situation: (world) =>
    [
      slowCount(world),
      isEndingSlowly(world),
      world.clients.map((one) => "state" in one && one.state),
    ].join(),
  milestones: {
    "markers on their way to a slow broker": isEndingSlowly,
    "a rebalance with a slow broker": (world) =>
      slowCount(world) === 1 &&
      world.clients.some((one) => one.kind === "consumer" && one.state === "joining"),
  },
};
