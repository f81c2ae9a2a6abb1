import { NO_NODE } from "../../base/ids.ts";
import type { ReplicaLog } from "../../broker/replicas/replicaLog.ts";
import { electionUs } from "../../machines/options/runOptions.ts";
import { weighted } from "../../base/chance.ts";
import { isLeader } from "../faults/actor.ts";
import {
  cutLink,
  diskFault,
  disturb,
  electPreferredLeaders,
  isolate,
  plain,
  reboot,
  rebootAll,
} from "../faults/moves.ts";
import { HEALTHY_LINK } from "../../machines/network/linkFaults.ts";
import type { Process } from "../../machines/node/process.ts";
import type { World } from "../../world/world.ts";
import { linger } from "../director.ts";
import type { Director, Move, Profile } from "../director.ts";
import { IDLE_TIMEOUTS } from "../strategies.ts";
import { CONFIGS, nodeCounts } from "./options.ts";
import {
  anyPartitionLeader,
  consume,
  handOver,
  KEY,
  leadsPartition,
  logOf,
  oftenAtLeader,
  PARTITION_TRIGGERS,
  partitionOf,
  partitionSituation,
  produce,
  produceAt,
  reassign,
  SESSION_TIMING,
  shrinkIsr,
  TOPIC,
} from "./partitionMoves.ts";
import { electLeader } from "./raft.ts";
import { RAFT_TRIGGERS } from "./triggers.ts";

/** Most of a run is spent waiting for a session or a follower's lag to run out. */
const SHORT_LIMITS = {
  brokerSessionTimeoutUs: 500_000,
  fetchTimeoutUs: 0,
  proposalRetryUs: 300_000,
};

/** The first row has the latencies, and starts with the defaults. */
export const REPLICATION_OPTIONS: Profile["options"] = [
  SESSION_TIMING.flatMap((timing) =>
    timing.electionTicks === undefined
      ? timing
      : [500_000, 1_000_000].map((replicaLagTimeMaxUs) => ({
          ...timing,
          ...SHORT_LIMITS,
          replicaLagTimeMaxUs,
        })),
  ),
  [{}, {}, { fetchMaxBytes: 1 }, { fetchMaxBytes: 200 }],
];

/** Stops the leader's responses, but leaves the follower alive in the eyes of the controller. */
export const starve: Move = (director, { node }) => {
  const from = anyPartitionLeader(director)?.node ?? node;
  director.act({ kind: "setLink", from, to: node, ...HEALTHY_LINK, isCut: true });
};

const changeMinIsr: Move = (director, { broker }) => {
  const { uncleanLeaderElection = false } = broker?.metadata.topics.get(TOPIC)?.config ?? {};
  const config = { minInsyncReplicas: director.pick([1, 2]), uncleanLeaderElection };
  director.act({ kind: "admin", command: { kind: "alterTopic", topic: TOPIC, ...config } });
};

/** One partition with Kafka's replication: high watermark, ISR changes, elections and truncation. */
export const ISR: Profile = {
  options: [
    nodeCounts(3, 3, 3, 3, 3, 3, 4, 5),
    ...REPLICATION_OPTIONS,
    CONFIGS,
    [{ snapshotTrailingEntries: 0 }],
  ],
  setup(director) {
    electLeader(director);
    director.act({
      kind: "createTopic",
      topic: TOPIC,
      partitionCount: 1,
      // With two replicas, the ISR can shrink to its leader while the metadata log keeps its majority.
      replicationFactor: Math.min(director.pick([3, 3, 2]), director.world.options.nodeCount),
      minInsyncReplicas: Math.min(director.pick([1, 2]), director.world.options.nodeCount),
    });
    director.calm("heartbeat");
  },
  round: (director) =>
    weighted(director.chance, [
      [epochRound, 8],
      [handoverRound, 2],
      [snapshotRound, 1],
    ])(director),
  requests: [
    [produce(-1), 5],
    [produce(1), 3],
    [produce(-1, true), 2],
    [consume, 2],
  ],
  faults: [
    [oftenAtLeader(plain("kill")), 6],
    [oftenAtLeader(isolate), 5],
    [oftenAtLeader(reboot), 5],
    [oftenAtLeader(plain("pause")), 2],
    [rebootAll, 1],
    [cutLink, 2],
    [starve, 3],
    [diskFault("slow"), 1],
    [reassign, 3],
    [electPreferredLeaders, 1],
    [changeMinIsr, 1],
    [oftenAtLeader(shrinkIsr), 2],
    [disturb("dropMessage"), 3],
    [disturb("holdMessage"), 2],
    [disturb("duplicateMessage"), 1],
    [linger, 5],
  ],
  triggers: {
    ...PARTITION_TRIGGERS,
    elected: RAFT_TRIGGERS["elected"]!,
  },
  situation: partitionSituation,
  milestones: {
    "two leaders of different epochs": ({ processes }) =>
      processes.filter(leadsPartition).length > 1,
    "an ISR of one": (world) => partitionOf(world)?.isr.length === 1,
    "an offline partition": (world) => partitionOf(world)?.leader === NO_NODE,
    "a reassignment in progress": (world) => (partitionOf(world)?.addingReplicas.length ?? 0) > 0,
    "a longer log with an older epoch": (world) =>
      anyLogs(world, (a, b) => a.logEndOffset > b.logEndOffset && a.lastEpoch < b.lastEpoch),
    "a new leader with records above its high watermark": ({ processes }) =>
      processes.some(({ broker }) => broker?.led.get(KEY)?.isHighWatermarkKnown === false),
  },
};

/** One leader epoch: a follower may fall behind, records get some way, and the leader is replaced. */
function epochRound(director: Director): void {
  const { world } = director;
  if (anyPartitionLeader(director) === undefined) {
    endFaults(director, 1);
    director.until(["leadsPartition"], "election");
  }
  const leader = anyPartitionLeader(director) ?? director.anyNode();
  const isr = partitionOf(world)?.isr ?? [];
  const followers = world.processes.filter((each) => each !== leader && isr.includes(each.node));
  const lagging = followers.filter(() => director.oneIn(2));
  for (const follower of lagging) {
    director.pick([starve, starve, starve, isolate, plain("kill")])(director, follower);
  }
  for (let left = director.pick([0, 1, 1, 2, 3]); left > 0; left--) {
    director.request(leader);
    if (left > 1) director.calm();
  }
  // Only a long wait takes the lagging followers out of the ISR.
  if (lagging.length > 0 && director.oneIn(3)) director.until(["partitionChanged"], "election");
  else if (director.oneIn(3)) director.calm();
  else
    director.until([director.pick(["recordSynced", "recordCommitted"])], "roundTrip", [
      leader.node,
    ]);
  if (director.oneIn(4)) consume(director, leader);
  replace(director, leader, director.pick(followers));
}

/** Ends the leader's epoch. A follower that restarts at the same time has only its own log to go by (KIP-101). */
function replace(director: Director, leader: Process, follower: Process | undefined): void {
  endFaults(director, 1);
  director.pick([plain("kill"), plain("kill"), isolate, isolate, plain("pause"), reboot, reassign])(
    director,
    leader,
  );
  // A leader that is cut off still accepts records, which its successor's then replace.
  if (director.oneIn(3)) produceAt(director, leader);
  if (follower !== undefined && director.oneIn(3)) reboot(director, follower);
  director.until(["leadsPartition"], "election");
  // A controller that keeps proposing an invalid leader shows only while the partition stays without one.
  if (anyPartitionLeader(director) === undefined && director.oneIn(2)) {
    director.player.wait({ kind: "settled" });
    director.sleep(IDLE_TIMEOUTS * electionUs(director.world.options));
  }
  if (director.oneIn(2)) {
    director.request();
    director.calm();
  }
  endFaults(director, 2);
  if (director.oneIn(2)) director.calm("heartbeat");
}

/**
 * Two replicas that cannot reach each other lead in turn, so each has epochs that the other lacks. A failover
 * cannot do that, because it takes the old leader out of the ISR.
 */
function handoverRound(director: Director): void {
  endFaults(director, 1);
  const isr = partitionOf(director.world)?.isr ?? [];
  // Both must still hear from the controller, so neither can be it.
  const members = director.world.processes.filter(
    (each) => isr.includes(each.node) && !isLeader(each),
  );
  const first = members.find(leadsPartition) ?? director.pick(members);
  const second = director.pick(members.filter((each) => each !== first));
  if (first === undefined || second === undefined) return epochRound(director);
  if (!leadsPartition(first)) handOver(director, first);
  // The followers learn that this record is committed only from their next fetch response.
  produce(-1)(director, first);
  director.until(["recordCommitted"], "roundTrip", [first.node]);
  const link = { from: first.node, to: second.node, bothWays: true };
  director.act({ kind: "setLink", ...HEALTHY_LINK, ...link, isCut: true });
  for (let turn = 0, turns = director.chance.between(1, 3); turn < turns; turn++) {
    const [leader, successor] = turn % 2 === 0 ? [first, second] : [second, first];
    for (let left = director.pick([1, 1, 2]); left > 0; left--) produceAt(director, leader);
    handOver(director, successor);
  }
  director.act({ kind: "setLink", ...HEALTHY_LINK, ...link });
  director.player.wait({ kind: "settled" });
}

/** The partition's leader misses a change of its ISR, and learns of it from a metadata snapshot. */
function snapshotRound(director: Director): void {
  endFaults(director, 1);
  const controller = director.anyLeader();
  const leader = anyPartitionLeader(director);
  if (controller === undefined || leader === undefined || leader === controller)
    return epochRound(director);
  const link = { ...HEALTHY_LINK, from: controller.node, to: leader.node };
  director.act({ kind: "setLink", ...link, isCut: true });
  shrinkIsr(director, leader);
  director.calm();
  plain("snapshot")(director, controller);
  director.calm();
  director.act({ kind: "setLink", ...link });
  director.calm("heartbeat");
}

/** Ends each fault with a probability of one in `odds`. */
export function endFaults(director: Director, odds: number): void {
  for (const { action } of director.remedies()) {
    if (director.oneIn(odds)) director.act(action);
  }
}

function anyLogs({ processes }: World, test: (a: ReplicaLog, b: ReplicaLog) => boolean): boolean {
  const logs = processes.flatMap((process) => logOf(process) ?? []);
  return logs.some((a) => logs.some((b) => test(a, b)));
}
