import { PRODUCTION_LIMITS } from "../../broker/productionConfig.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../broker/replicas/internalTopic.ts";
import { replicationTimeoutUs, requestTimeoutUs } from "../../broker/timeouts.ts";
import type { ReplicaLog } from "../../broker/replicas/replicaLog.ts";
import { weighted } from "../../base/chance.ts";
import type { Weights } from "../../base/chance.ts";
import { TRANSACTION_PROTOCOL } from "../../invariants/rules.ts";
import { diskFault, isolate, plain, reboot, rebootAll } from "../faults/moves.ts";
import type { Flight } from "../../machines/network/network.ts";
import type { Process } from "../../machines/node/process.ts";
import type { World } from "../../world/world.ts";
import type { Director, Move, Profile } from "../director.ts";
import {
  anyTransactionSettings,
  atLeaderOf,
  COORDINATOR_OPTIONS,
  createTopic,
  EXPIRY_US,
  hasTopic,
  holdNext,
  leadersOf,
  OUTPUT,
  startProcessor,
  TRANSACTIONS_KEY,
} from "./coordinatorMoves.ts";
import { endFaults, ISR } from "./isr.ts";
import {
  anyPartitionLeader,
  handOver,
  KEY,
  logOf,
  partitionSituation,
  produce,
  shrinkIsr,
  TOPIC,
} from "./partitionMoves.ts";
import { boot, burst, coordinatorFaults, rawRound, shutDown } from "./rawRequests.ts";
import { RAW_REQUESTS, rawTransaction, transactionsOf } from "./transactionRequests.ts";

/** Both use the same transactional id, so each fences the other. */
const PRODUCERS = [2, 3] as const;
const PROCESSORS = [4, 5] as const;
const READER = 6;
/** Each has its own transactional id. */
const NEIGHBORS: readonly number[] = [7, 8];
const CLIENT_REQUESTS = ["produce", "addPartitionsToTxn", "txnOffsetCommit", "endTxn"];
const BROKER_MESSAGES = [
  "writeTxnMarkers",
  "addPartitionsToTxnResponse",
  "writeTxnMarkersResponse",
] as const;
const MESSAGES = [...CLIENT_REQUESTS, ...BROKER_MESSAGES];

const DAY_MS = 86_400_000;

const RAW = { advertisedAddresses: ["n1:9092", "n2:9092", "n3:9092", "n4:9092"] };
const RAW_ALONE = { ...RAW, nodeCount: 1, standalone: true };
const RAW_REPLICATED = { ...RAW, nodeCount: 3 };

/** Most runs send raw requests, which need the protocol's invariant to judge them. The others have clients. */
const isRaw = ({ options, rules }: World): boolean =>
  options.advertisedAddresses !== undefined && rules.includes(TRANSACTION_PROTOCOL);

/** Joins the moves of both kinds of runs. A run that draws one of the other kind draws again from its own. */
function eitherKind(raw: Weights<Move>, withClients: Weights<Move>): Weights<Move> {
  return [raw, withClients].flatMap((kind) =>
    kind.map(([move, weight]): Weights<Move>[number] => [
      (director, at) => {
        const own = isRaw(director.world) ? raw : withClients;
        (own === kind ? move : weighted(director.chance, own))(director, at);
      },
      weight,
    ]),
  );
}

const atCoordinator = atLeaderOf(TRANSACTIONS_KEY);

/** Starts a producer, unless it is running and has not been fenced. */
function startProducer(director: Director, client: number): void {
  const probe = director.world.clients.find((one) => one.client === client);
  if (probe?.kind === "producer" && probe.state === "failed")
    director.act({ kind: "stopClient", client, crash: true });
  director.act({
    kind: "startTransactionalProducer",
    client,
    transactionalId: NEIGHBORS.includes(client) ? `shop-${client}` : "shop",
    ...anyTransactionSettings(director),
  });
}

/** Writes to one or both partitions. The world rejects the steps that do not apply to the producer's state. */
function write(director: Director, client: number = PRODUCERS[0]): void {
  startProducer(director, client);
  director.act({ kind: "beginTransaction", client });
  for (const partition of director.pick([[0, 1], [0, 1], [0], [1]])) {
    const record = { key: director.pick(["a", "b"]), value: `v${director.player.steps.length}` };
    director.act({ kind: "produceInTransaction", client, topic: TOPIC, partition, ...record });
  }
}

export function transact(director: Director, client: number = PRODUCERS[0]): void {
  write(director, client);
  director.act({ kind: director.oneIn(2) ? "abortTransaction" : "commitTransaction", client });
}

const takeOver: Move = (director) => transact(director, PRODUCERS[1]);

const crashClient: Move = (director) =>
  director.act({
    kind: "stopClient",
    client: director.pick([PRODUCERS[0], ...PROCESSORS]),
    crash: true,
  });

const addProcessor: Move = (director) => {
  if (!hasTopic(director.world, OUTPUT)) {
    createTopic(director, OFFSETS_TOPIC, 1);
    createTopic(director, OUTPUT, 2);
  }
  startProcessor(director, director.pick(PROCESSORS));
};

/** Reads from the start, so that the brokers must still know the oldest aborted transaction. */
const read: Move = (director) => {
  director.act({ kind: "stopClient", client: READER, crash: true });
  director.act({
    kind: "startConsumer",
    client: READER,
    topic: TOPIC,
    group: null,
    isolationLevel: "read_committed",
  });
};

/** A transaction gets some way, and then its coordinator or a leader fails. */
function failoverRound(director: Director): void {
  endFaults(director, 1);
  transact(director);
  const trigger = director.pick([
    "stateAppended",
    "stateCommitted",
    "recordAppended",
    "writeTxnMarkers",
    "endTxn",
  ]);
  let at: Process | null = null;
  for (let left = director.chance.between(1, 3); left > 0; left--)
    at = director.until([trigger]) ?? at;
  const fault = director.pick([plain("kill"), isolate, reboot, reboot, plain("pause"), rebootAll]);
  (director.oneIn(2) ? atCoordinator(fault) : fault)(director, at ?? director.anyNode());
  if (director.oneIn(2)) director.request();
  director.until(["leadsPartition", "stateCommitted"], "election");
  director.calm(director.oneIn(3) ? "election" : "heartbeat");
  endFaults(director, 2);
}

/** A partition changes its leader or its ISR while a record or a marker is on its way. */
function newLeaderRound(director: Director): void {
  const { world, player } = director;
  endFaults(director, 1);
  const leader = anyPartitionLeader(director);
  if (leader === undefined || world.processes.length === 1) return overlapRound(director);
  write(director);
  if (director.oneIn(2)) {
    director.calm();
    transact(director);
    const marker = holdNext(director, "writeTxnMarkers", "roundTrip");
    if (director.oneIn(2)) handOver(director, director.otherThan(leader));
    else {
      shrinkIsr(director, leader);
      player.until(["partitionChanged"], "roundTrip", [leader.node]);
    }
    if (marker !== undefined) director.actOn("releaseMessage", marker);
  } else {
    director.until(["recordAppended"], "heartbeat", [leader.node]);
    isolate(director, leader);
    transact(director);
    director.until(["leadsPartition"], "election");
  }
  endFaults(director, 1);
  player.wait({ kind: "settled" });
}

/** A request arrives after its sender has moved on, or has been fenced. */
function lateRequestRound(director: Director): void {
  const { world } = director;
  const types = world.processes.length > 1 ? MESSAGES : CLIENT_REQUESTS;
  const type = director.pick(director.oneIn(4) ? types : ["produce", "endTxn"])!;
  if (type === "txnOffsetCommit") addProcessor(director, director.anyNode());
  transact(director);
  const flight = holdNext(director, type, type === "txnOffsetCommit" ? "election" : "heartbeat");
  if (flight === undefined) return;
  if (director.oneIn(type === "endTxn" ? 8 : 3)) write(director, PRODUCERS[1]);
  else director.player.wait({ kind: "time", us: EXPIRY_US });
  if (director.oneIn(4)) atCoordinator(reboot)(director, director.anyNode());
  // A later transaction could be harmed by the request, but its marker would also hide a hanging one.
  const isLast = type !== "endTxn" && director.oneIn(2);
  if (!isLast) write(director);
  director.player.calm(director.oneIn(3) ? "election" : "heartbeat");
  director.actOn("releaseMessage", flight);
  director.calm();
  if (isLast) director.player.wait({ kind: "settled" });
  else transact(director);
}

/** A producer stalls in a transaction, and continues after its timeout or after another has taken its place. */
function zombieRound(director: Director): void {
  write(director);
  director.calm();
  if (director.oneIn(2)) director.sleep(EXPIRY_US);
  else director.pick([startProducer, write, transact])(director, PRODUCERS[1]);
  director.calm("heartbeat");
  transact(director);
  director.calm();
}

/** The transactions of several producers overlap in one log, and end in any order. */
function overlapRound(director: Director): void {
  const clients = [PRODUCERS[0], ...NEIGHBORS];
  for (const client of clients) write(director, client);
  director.calm("heartbeat");
  for (let left = director.chance.between(2, 4); left > 0; left--) {
    const client = director.pick(clients)!;
    director.act({ kind: director.pick(["abortTransaction", "commitTransaction"]), client });
    if (director.oneIn(2)) write(director, client);
    director.calm();
  }
  read(director, director.anyNode());
  director.calm("heartbeat");
}

/** A replica misses transactions that are then cleaned, and takes over with what it has copied or recovered. */
function lagRound(director: Director): void {
  endFaults(director, 1);
  const follower = director.otherThan(anyPartitionLeader(director) ?? director.anyNode());
  write(director);
  director.calm();
  if (director.oneIn(2)) isolate(director, follower);
  for (let left = director.chance.between(2, 5); left > 0; left--) transact(director);
  if (director.oneIn(2)) write(director);
  director.calm("election");
  endFaults(director, 1);
  director.calm("heartbeat");
  if (director.oneIn(2)) director.pick([reboot, rebootAll])(director, follower);
  else plain("kill")(director, anyPartitionLeader(director) ?? follower);
  read(director, follower);
  director.calm("election");
}

/** Passes the timeouts of transactions, and sometimes the expiration time of their ids. */
const skipTime: Move = (director) => {
  director.act({
    kind: "advanceTime",
    ms: director.pick([1_000, 4 * DAY_MS, 8 * DAY_MS, 8 * DAY_MS]),
  });
  if (director.oneIn(2)) director.act({ kind: "cleanLogs" });
  else director.sleep(EXPIRY_US);
};

/** A timeout must not depend on the wall clock alone. */
const setClockBack: Move = (director, { node }) => {
  director.act({ kind: "moveWallClock", node, byMs: -DAY_MS });
  director.sleep(2 * EXPIRY_US);
};

/** The state topic's writes wait for space until they have timed out. */
const outlastFullDisk: Move = (director, at) => {
  const { options } = director.world;
  diskFault("full")(director, at);
  burst(director, director.chance.between(2, 8));
  director.sleep(requestTimeoutUs(options) + 3 * replicationTimeoutUs(options));
};

/** A transaction's partitions disappear, and may come back empty before it ends. */
const recreateTopic: Move = (director) => {
  director.act({ kind: "admin", command: { kind: "deleteTopic", topic: TOPIC } });
  director.calm();
  for (let left = director.chance.below(4); left > 0; left--) director.request();
  director.calm();
  createTopic(director, TOPIC, 2);
  director.calm();
};

const faultAtCoordinator: Move = (director, at) =>
  weighted(director.chance, coordinatorFaults(TRANSACTIONS_KEY))(director, at);

/** The coordinator fails at some stage of a transaction's end, and requests for its id pile up. */
const interruptEnd: Move = (director, at) => {
  rawTransaction(director, at);
  director.until([director.pick(["stateCommitted", "recordAppended", "recordCommitted"])]);
  faultAtCoordinator(director, at);
  burst(director, director.chance.below(6));
  if (director.oneIn(4)) director.sleep(2 * EXPIRY_US);
};

/** Idle time is cheap only on a single broker, so replicated runs interrupt a transaction instead. */
const ifAlone =
  (move: Move): Move =>
  (director, at) =>
    (director.world.processes.length === 1 ? move : interruptEnd)(director, at);

/** A message between a coordinator and a leader is lost or late, while the producers continue. */
const disturbCall: Move = (director, at) => {
  if (director.world.processes.length === 1) return director.sleep(EXPIRY_US);
  const type = director.pick(BROKER_MESSAGES);
  let flight: Flight | undefined;
  for (let left = 3; left > 0 && flight === undefined; left--) {
    rawTransaction(director, at);
    flight = holdNext(director, type, "roundTrip");
  }
  if (flight === undefined) return;
  const fate = director.pick(["lost", "lost", "late", "outlivesCoordinator"]);
  if (fate === "lost") director.actOn("dropMessage", flight);
  if (fate === "outlivesCoordinator") faultAtCoordinator(director, at);
  burst(director, director.chance.below(6));
  if (director.oneIn(2)) director.player.wait({ kind: "settled" });
};

/** Replication makes a request several times as expensive, so these runs spend their time on faults. */
function replicatedRound(director: Director): void {
  const { chance } = director;
  endFaults(director, 1);
  burst(director, chance.between(1, 4));
  if (director.oneIn(4)) weighted(chance, ISR.faults)(director, director.anyNode());
  else if (director.oneIn(3)) disturbCall(director, director.anyNode());
  else director.fault();
  burst(director, chance.between(0, 4));
  if (director.oneIn(3)) director.calm("election");
  endFaults(director, 1);
  director.calm("heartbeat");
}

const CLIENT_FAULTS: Weights<Move> = [
  ...ISR.faults,
  [atCoordinator(plain("kill")), 4],
  [atCoordinator(isolate), 4],
  [atCoordinator(reboot), 4],
  [takeOver, 4],
  [crashClient, 3],
  [lateRequestRound, 12],
];

const RAW_FAULTS: Weights<Move> = [
  ...coordinatorFaults(TRANSACTIONS_KEY),
  ...coordinatorFaults(KEY),
  [interruptEnd, 12],
  [disturbCall, 6],
  [ifAlone(skipTime), 8],
  [ifAlone(setClockBack), 4],
  [ifAlone(outlastFullDisk), 4],
  [recreateTopic, 4],
  [ifAlone(shutDown(TRANSACTIONS_KEY)), 4],
];

const stateLogOf = ({ broker }: Process): ReplicaLog | undefined =>
  broker?.replicas.get(TRANSACTIONS_KEY);

const isUnstable = (process: Process): boolean => {
  const log = logOf(process);
  return log !== undefined && log.lastStableOffset < log.highWatermark;
};

const outcomesOf = ({ history }: World): readonly string[] =>
  (history.transactions ?? []).map(({ outcome }) => outcome);

/** Transactions in both protocols and both replication modes: failover, fencing, late requests and cleaning. */
export const TRANSACTIONS: Profile = {
  options: [
    ...COORDINATOR_OPTIONS,
    [
      ...Array.from({ length: 8 }, () => RAW_ALONE),
      RAW_REPLICATED,
      RAW_REPLICATED,
      RAW_REPLICATED,
      {},
      {},
    ],
    // A producer that gives up on a batch aborts while that batch may still arrive.
    [{}, { clientDeliveryTimeoutUs: 600_000 }, { clientDeliveryTimeoutUs: 600_000 }],
    [
      {},
      {},
      { partitionFlushBytes: 100 },
      { partitionMemoryBytes: 0, partitionFlushBytes: 100, segmentBytes: 2_048 },
    ],
    [{}, {}, {}, { snapshotEntries: 6, snapshotTrailingEntries: 1 }],
    [{ logRetentionCheckIntervalMs: 100 }, { logRetentionCheckIntervalMs: 200 }, {}],
    [{}, {}, PRODUCTION_LIMITS],
    [{}, { requestTimeoutUs: 1_000_000 }, { requestTimeoutUs: 1_000_000 }],
    [{}, {}, { forwardProduce: true }],
    [{}, {}, {}, {}, {}, {}, {}, { transactionalIdsBytesMax: 1 }],
    [{ wallClockStartMs: 10 * DAY_MS }, {}],
  ],
  setup(director) {
    boot(director);
    // Some requests arrive before the state topic exists.
    if (isRaw(director.world) && director.oneIn(8)) burst(director, 3);
    createTopic(director, TOPIC, 2);
    createTopic(director, TRANSACTIONS_TOPIC, 1);
    director.calm("heartbeat");
    if (isRaw(director.world)) return burst(director, director.chance.below(8));
    startProducer(director, PRODUCERS[0]);
    director.calm("heartbeat");
  },
  round(director) {
    const isAlone = director.world.processes.length === 1;
    if (isRaw(director.world)) return (isAlone ? rawRound : replicatedRound)(director);
    // On a single broker, raw requests cover everything but a producer's reaction to a late request.
    if (isAlone && !director.oneIn(6)) return lateRequestRound(director);
    weighted(director.chance, [
      [failoverRound, 3],
      [lateRequestRound, 6],
      [newLeaderRound, 4],
      [zombieRound, 2],
      [overlapRound, 2],
      [lagRound, 1],
    ])(director);
  },
  requests: eitherKind(
    [...RAW_REQUESTS, [ifAlone(skipTime), 1]],
    [
      [(director) => transact(director), 6],
      [(director) => write(director), 2],
      [read, 3],
      [addProcessor, 1],
      [takeOver, 1],
      [produce(-1), 1],
    ],
  ),
  faults: eitherKind(RAW_FAULTS, CLIENT_FAULTS),
  triggers: {
    ...ISR.triggers,
    stateAppended: (process) => stateLogOf(process)?.logEndOffset ?? 0,
    stateCommitted: (process) => stateLogOf(process)?.highWatermark ?? 0,
  },
  situation: (world) =>
    [
      outcomesOf(world).slice(-2),
      transactionsOf(world).some(({ state }) => state.startsWith("Prepare")),
      leadersOf(world, TRANSACTIONS_KEY).length,
      world.processes.filter(isUnstable).length,
      partitionSituation(world),
    ].join(),
  milestones: {
    "a committed transaction": (world) => outcomesOf(world).includes("committed"),
    "an aborted transaction": (world) => outcomesOf(world).includes("aborted"),
    "a fenced producer": ({ clients }) =>
      clients.some((one) => one.kind === "producer" && one.state === "failed"),
    "two transaction coordinators": (world) => leadersOf(world, TRANSACTIONS_KEY).length > 1,
    "offsets committed by a processor": ({ history }) => history.commits.length > 0,
    "a late request that ends the next transaction": ({ waivers }) => waivers.length > 0,
  },
};
