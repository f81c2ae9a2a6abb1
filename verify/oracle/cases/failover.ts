/** A broker stops and returns. These cases run one at a time in real time, so each checks several things. */
import {
  assigned,
  counted,
  create,
  elect,
  electPreferred,
  ledBy,
  placement,
  PREFERRED,
  reassign,
  reassignments,
  UNCLEAN,
} from "../steps/admin.ts";
import { isrOnly, restart, send, settle, stop } from "../steps/steps.ts";
import type { Cases, SendOptions, Step, Steps } from "../steps/steps.ts";
import {
  batch,
  fetch,
  filledTopic,
  listOffsets,
  metadata,
  produce,
  topic,
} from "../steps/topics.ts";

const ON_ALL = { replicas: [1, 2, 3] };
const SUCCEEDS = { until: { errorCode: "NONE" } };
/** Either survivor may win a Raft election. */
const AT_LEADER = { to: "leader:$t", mask: ["leaderId"] } as const;
const OLD_EPOCH = "@old.topics.0.partitions.0.leaderEpoch";
const NEW_EPOCH = "@new.topics.0.partitions.0.leaderEpoch";

/** Two moves wait for broker 3, and one of them is canceled before it restarts. */
const MOVES: Steps = [
  reassign("$moved", [1, 3]),
  reassignments("$moved"),
  placement("$moved"),
  reassign("$canceled", [3, 2]),
  reassignments("$canceled"),
  reassign("$canceled", null),
  reassignments("$canceled"),
  placement("$canceled"),
  restart,
  metadata("$moved", { until: { replicaNodes: [1, 3] }, quiet: true }),
  placement("$moved"),
  reassignments("$moved"),
];

/** Stops a broker that has a replica of $t, and waits until the others know that it is fenced. */
function fence(broker: number): Steps {
  // A Raft group may still be electing its next leader by then.
  const until = { offlineReplicas: 1, errorCode: "NONE" };
  return [stop(broker), metadata("$t", { until, quiet: true }), settle];
}

function inSync(name: string, isrNodes: number): Steps {
  return [metadata(name, { until: { isrNodes, offlineReplicas: 0 }, quiet: true }), settle];
}

function idempotent(baseSequence: number, options: SendOptions = AT_LEADER): Step {
  const records = batch(2, { producerId: "@p.producerId", baseSequence });
  return produce("$t", records, { omit: ["logAppendTimeMs"], ...options });
}

function endOfEpoch(leaderEpoch: string, currentLeaderEpoch: string): Step {
  const topics = [{ topic: "$t", partitions: [{ partition: 0, currentLeaderEpoch, leaderEpoch }] }];
  return send("OffsetForLeaderEpoch", 4, { replicaId: -1, topics }, AT_LEADER);
}

function commit(committedOffset: number): Step {
  const partitions = [{ partitionIndex: 0, committedOffset, committedMetadata: "note" }];
  return send("OffsetCommit", 9, { groupId: "$g", topics: [{ name: "$t", partitions }] }, SUCCEEDS);
}

/** Kafka's new coordinator omits the last commit until its high watermark has caught up. */
function committed(committedOffset: number): Step {
  return send("OffsetFetch", 7, { groupId: "$g", topics: null }, { until: { committedOffset } });
}

export default {
  leader: [
    topic("$t", ON_ALL),
    send("InitProducerId", 4, { transactionalId: null }, { as: "p", ...SUCCEEDS, quiet: true }),
    idempotent(0),
    listOffsets("$t", -1, { as: "old" }),
    fence(1),
    listOffsets("$t", -1, { ...AT_LEADER, ...SUCCEEDS, as: "new" }),
    metadata("$t", { ...AT_LEADER, until: { isrNodes: 2 } }),
    // The new leader recognizes a retry and a gap from the records that it replicated.
    idempotent(0),
    idempotent(4),
    idempotent(2),
    endOfEpoch(OLD_EPOCH, NEW_EPOCH),
    endOfEpoch(NEW_EPOCH, NEW_EPOCH),
    endOfEpoch(OLD_EPOCH, OLD_EPOCH),
    fetch("$t", 0, { ...AT_LEADER, fields: { currentLeaderEpoch: OLD_EPOCH } }),
    restart,
    inSync("$t", 3),
    // In Raft mode, the restart may cause another election.
    idempotent(2, { ...AT_LEADER, ...SUCCEEDS }),
    fetch("$t", 0, { ...AT_LEADER, until: { highWatermark: 4 } }),
  ],
  "min-isr-and-preferred-leader": [
    // A Raft group of two cannot lose a member.
    isrOnly,
    filledTopic("$t", { configs: { "min.insync.replicas": 2 } }),
    topic("$u", { replicas: [2, 1] }),
    fence(2),
    ledBy("$u", 1),
    elect(PREFERRED, { $u: [0] }),
    metadata("$t"),
    produce("$t", batch(1)),
    produce("$u", batch(1)),
    // The record is appended, but stays above the high watermark while the ISR is too small.
    produce("$t", batch(1), { request: { acks: 1 } }),
    listOffsets("$t", -1),
    restart,
    inSync("$t", 2),
    metadata("$t"),
    produce("$t", batch(1)),
    fetch("$t", 9),
    inSync("$u", 2),
    electPreferred("$u"),
    ledBy("$u", 2),
    settle,
    metadata("$u"),
    fetch("$u", 0, { to: 2, until: { highWatermark: 1 } }),
  ],
  coordinator: [
    topic("$t", ON_ALL),
    commit(5),
    stop("coordinator:$g"),
    committed(5),
    commit(7),
    restart,
    inSync("$t", 3),
    committed(7),
  ],
  "changes-while-stopped": [
    // A Raft group of two cannot lose a member.
    isrOnly,
    filledTopic("$t", { replicas: [1, 3] }),
    filledTopic("$moved"),
    topic("$canceled"),
    fence(3),
    create([counted("$wide", 1, 3), assigned("$offline", [3]), assigned("$new", [3, 1])]),
    placement("$new"),
    MOVES,
  ],
  "moves-to-stopped-broker": [
    topic("$t", ON_ALL),
    filledTopic("$moved"),
    topic("$canceled"),
    fence(3),
    MOVES,
  ],
  "reduction-to-stopped-broker": [
    filledTopic("$t", ON_ALL),
    fence(3),
    reassign("$t", [1, 3]),
    settle,
    reassignments("$t"),
    produce("$t", batch(1)),
    restart,
    metadata("$t", { until: { replicaNodes: [1, 3] }, quiet: true }),
    reassignments("$t"),
  ],
  "new-target": [
    // A Raft group drops the learners of the earlier target.
    isrOnly,
    topic("$t", ON_ALL),
    filledTopic("$offline", { replicas: [3] }),
    filledTopic("$moved", { replicas: [1] }),
    fence(3),
    reassign("$offline", [2]),
    reassign("$offline", [1]),
    reassignments("$offline"),
    // The move no longer waits for broker 3, which only the earlier target added.
    reassign("$moved", [3]),
    reassign("$moved", [2, 3]),
    ledBy("$moved", 2),
    placement("$moved"),
    reassignments("$moved"),
    restart,
    ledBy("$offline", 1),
    placement("$offline"),
    fetch("$offline", 0, { until: { highWatermark: 9 }, quiet: true }),
  ],
  "new-target-without-new-broker": [
    isrOnly,
    topic("$t", ON_ALL),
    filledTopic("$moved", { replicas: [1] }),
    fence(3),
    reassign("$moved", [2, 3]),
    metadata("$moved", { until: { isrNodes: 2 }, quiet: true }),
    reassign("$moved", [2]),
    settle,
    reassignments("$moved"),
  ],
  "cancel-without-leader": [
    isrOnly,
    topic("$t", ON_ALL),
    topic("$moved", { replicas: [3] }),
    fence(3),
    reassign("$moved", [2]),
    reassign("$moved", null),
  ],
  "stopped-preferred-leader": [
    topic("$t", { replicas: [3, 1, 2] }),
    topic("$alone", { replicas: [3] }),
    fence(3),
    elect(PREFERRED, { $t: [0], $alone: [0] }),
    elect(UNCLEAN, { $t: [0], $alone: [0] }),
  ],
  "unclean-election": [
    isrOnly,
    filledTopic("$t", { replicas: [3] }),
    stop(3),
    metadata("$t", { until: { leaderId: -1 }, quiet: true }),
    settle,
    metadata("$t"),
    elect(UNCLEAN, { $t: [0] }),
    // A replica that is added now cannot copy the log, so it stays out of sync.
    reassign("$t", [1, 3]),
    elect(PREFERRED, { $t: [0] }),
    elect(UNCLEAN, { $t: [0] }),
    ledBy("$t", 1),
    placement("$t"),
    produce("$t", batch(1)),
    restart,
    inSync("$t", 2),
    // The old leader has discarded its records, which shows once it leads again.
    reassign("$t", [3]),
    ledBy("$t", 3),
    fetch("$t", 0, { to: 3, until: { highWatermark: 1 }, mask: ["leaderEpoch"] }),
  ],
} satisfies Cases;
