/**
 * Requests of transactional producers that follow no protocol. Each takes its ids, epochs and sequence numbers from
 * the brokers' state, so that it usually applies.
 */
import { offset } from "../../base/ids.ts";
import { utf8Encode } from "../../base/utf8.ts";
import { coordinatorEpochOf } from "../../broker/replicas/producerStates.ts";
import type { ReplicaLog } from "../../broker/replicas/replicaLog.ts";
import { OFFSETS_TOPIC } from "../../broker/replicas/internalTopic.ts";
import type { Transaction } from "../../broker/transactions/transaction.ts";
import { NO_TOPIC_ID } from "../../metadata/clusterMetadata.ts";
import { partitionKey } from "../../metadata/index.ts";
import { encodeRecordBatch } from "../../wire/index.ts";
import type { ClientRequest, TransactionPartition } from "../../wire/index.ts";
import type { Weights } from "../../base/chance.ts";
import { EPOCH_MAX } from "../../invariants/replication/producerSpec.ts";
import type { Process } from "../../machines/node/process.ts";
import type { World } from "../../world/world.ts";
import type { Director, Move } from "../director.ts";
import { holdNext, leadersOf, TRANSACTIONS_KEY } from "./coordinatorMoves.ts";
import { TOPIC } from "./partitionMoves.ts";
import { send, usually } from "./rawRequests.ts";

type Producer = Pick<Transaction, "transactionalId" | "producerId" | "producerEpoch">;

const IDS = ["x", "y", "z"] as const;
/** The longest valid id. */
const LONG_ID = "w".repeat(32_767);
const NEW_PRODUCER = { producerId: -1, producerEpoch: -1 };

export const transactionsOf = (world: World): readonly Transaction[] =>
  leadersOf(world, TRANSACTIONS_KEY).at(-1)?.broker?.transactions ?? [];

const stateOf = (world: World, id: string): Transaction | undefined =>
  transactionsOf(world).find(({ transactionalId }) => transactionalId === id);

/** A producer keeps its protocol for an epoch, because mixing both within one defeats their fencing. */
function hasOwnEpochs({ run }: World, { producerId, producerEpoch }: Producer): boolean {
  return ((run.seed >> ((5 * producerId + (producerEpoch >> 1)) & 15)) & 1) === 1;
}

function init(director: Director, producer: Producer): void {
  const transactionTimeoutMs = usually(
    director,
    director.pick([150, 600, 1_500, 1_500]),
    0,
    1,
    900_001,
  );
  const request = { api: "initProducerId", ...producer, transactionTimeoutMs } as const;
  // Earlier versions cannot name a producer.
  send(director, TRANSACTIONS_KEY, request, producer.producerId === -1 ? [] : [3]);
}

/** The current producer of an id. Starts one if there is none. */
function currentProducer(
  director: Director,
  transactionalId: string = director.pick(IDS),
): Producer {
  if (stateOf(director.world, transactionalId) === undefined && !director.oneIn(6)) {
    init(director, { transactionalId, ...NEW_PRODUCER });
    director.calm();
  }
  const { producerId = 0, producerEpoch = 0 } = stateOf(director.world, transactionalId) ?? {};
  return { transactionalId, producerId, producerEpoch };
}

/** Often the current producer, and otherwise its predecessor or an impostor. */
function anyProducer(director: Director): Producer {
  const { transactionalId, producerId, producerEpoch } = currentProducer(director);
  const epoch = Math.max(0, producerEpoch - director.pick([0, 0, 0, 0, 0, 1, 1, 2]));
  if (director.oneIn(10))
    return {
      transactionalId,
      producerId: producerId + 1,
      producerEpoch: director.pick([epoch, EPOCH_MAX]),
    };
  return {
    transactionalId: director.oneIn(24) ? director.pick(["", "w", LONG_ID]) : transactionalId,
    producerId,
    producerEpoch: usually(director, epoch, producerEpoch + 1, EPOCH_MAX),
  };
}

const anyPartition = (director: Director): TransactionPartition => ({
  topic: TOPIC,
  partition: director.pick([0, 0, 1]),
});

function anyPartitions(director: Director): TransactionPartition[] {
  const invalid = [
    { topic: TOPIC, partition: 2 },
    { topic: TOPIC, partition: -1 },
    { topic: OFFSETS_TOPIC, partition: 0 },
  ] as const;
  return Array.from({ length: usually(director, director.pick([1, 1, 2]), 0) }, () =>
    usually<TransactionPartition>(director, anyPartition(director), ...invalid),
  );
}

/** Sends a request to the partition's leader in either replication mode, or to any broker if it has none. */
function toLeader(
  director: Director,
  { topic, partition }: TransactionPartition,
  apiVersion: number,
  request: (log?: ReplicaLog) => ClientRequest,
): void {
  const key = partitionKey(topic, partition);
  const leads = ({ broker }: Process): boolean =>
    broker !== null &&
    (broker.led.has(key) || broker.raftPartitions?.groups.get(key)?.raft.role === "leader");
  const { node, broker } =
    director.pick(director.world.processes.filter(leads)) ?? director.anyNode();
  const socket = director.player.steps.length + 1;
  director.send(socket, node, request(broker?.replicas.get(key)), { apiVersion, correlationId: 1 });
}

/** Sends batches that may overtake each other. In the older protocol, their partition is usually added first. */
function write(director: Director, producer: Producer): void {
  const { world } = director;
  const { transactionalId, producerId, producerEpoch } = producer;
  const place = anyPartition(director);
  const isImplicit = hasOwnEpochs(world, producer);
  const isAdded = stateOf(world, transactionalId)?.partitions.some(
    ({ partition }) => partition === place.partition,
  );
  if (!isImplicit && !isAdded && !director.oneIn(8)) {
    send(
      director,
      TRANSACTIONS_KEY,
      { api: "addPartitionsToTxn", ...producer, partitions: [place] },
      [0, 3],
    );
    director.calm();
  }
  const apiVersion = isImplicit ? 12 : director.pick([10, 11]);
  for (let sent = 0, count = director.pick([1, 1, 1, 2, 3]); sent < count; sent++) {
    const isTransactional = usually(director, true, false);
    toLeader(director, place, apiVersion, (log) => {
      const known = log?.producers.states.get(producerId);
      const last = known?.epoch === producerEpoch ? known.batches.at(-1) : undefined;
      const records = encodeRecordBatch({
        producerId,
        producerEpoch,
        isTransactional,
        baseSequence: (last?.baseSequence ?? -1) + 1 + sent + usually(director, 0, 1),
        baseOffset: 0,
        leaderEpoch: -1,
        firstTimestampMs: world.wallClockMs,
        records: [
          {
            key: utf8Encode(director.pick(["a", "b"])),
            value: utf8Encode(`v${director.player.steps.length}`),
          },
        ],
      });
      const { produceTimeoutMs: timeoutMs } = world.options;
      return {
        api: "produce",
        transactionalId: isTransactional ? transactionalId : null,
        acks: -1,
        timeoutMs,
        partitions: [{ ...place, records }],
      };
    });
  }
}

function end(director: Director, producer: Producer): void {
  const request = { api: "endTxn", ...producer, committed: director.oneIn(2) } as const;
  send(director, TRANSACTIONS_KEY, request, hasOwnEpochs(director.world, producer) ? [5] : [0, 4]);
}

/** The end may race with the last batch, and may be repeated with either outcome. */
export const rawTransaction: Move = (director) => {
  const producer = currentProducer(director);
  if (director.world.processes.length > 1 && director.oneIn(4)) {
    // The transaction ends while the leader still waits for the confirmation of its first batch (KIP-890).
    write(director, producer);
    const flight = holdNext(director, "addPartitionsToTxnResponse", "roundTrip");
    end(director, producer);
    director.player.calm();
    if (flight !== undefined) director.actOn("releaseMessage", flight);
    return;
  }
  for (let left = director.pick([1, 1, 2]); left > 0; left--) {
    write(director, producer);
    if (!director.oneIn(5)) director.calm();
  }
  end(director, producer);
  if (!director.oneIn(3)) return;
  if (director.oneIn(2)) director.calm();
  director.pick([end, end, write, init])(director, producer);
};

const restartProducer: Move = (director) => {
  const producer = { transactionalId: director.pick(IDS), ...NEW_PRODUCER };
  init(director, usually<Producer>(director, producer, { ...producer, transactionalId: "" }));
};

const initIdempotent: Move = (director) =>
  send(director, TRANSACTIONS_KEY, {
    api: "initProducerId",
    transactionalId: null,
    transactionTimeoutMs: 0,
    ...NEW_PRODUCER,
  });

const add: Move = (director) => {
  const producer = anyProducer(director);
  if (director.oneIn(4))
    return send(director, TRANSACTIONS_KEY, {
      api: "addOffsetsToTxn",
      ...producer,
      groupId: "billing",
    });
  send(
    director,
    TRANSACTIONS_KEY,
    { api: "addPartitionsToTxn", ...producer, partitions: anyPartitions(director) },
    [0, 3],
  );
};

/** The form that partition leaders send, whose response shows the result of a verification directly. */
const addAsBroker: Move = (director) => {
  const transactions = Array.from({ length: usually(director, director.pick([1, 2]), 0) }, () => ({
    ...anyProducer(director),
    verifyOnly: !director.oneIn(4),
    partitions: anyPartitions(director),
  }));
  send(
    director,
    TRANSACTIONS_KEY,
    { api: "addPartitionsToTxn", transactionalId: "", partitions: [], transactions },
    [4],
  );
};

/** Sends an earlier request again, usually a recent one, like a retry or a copy that was delayed. */
const repeat: Move = (director) => {
  const { steps } = director.player;
  const sent = steps.flatMap(({ action }, at) => {
    const before = steps[at - 1]?.action;
    return action?.kind === "send" && before?.kind === "connect" ? { action, connect: before } : [];
  });
  const earlier = director.pick(sent.slice(-director.pick([1, 3, 10, 30])));
  if (earlier === undefined) return;
  const socket = steps.length + 1;
  if (director.act({ ...earlier.connect, socket })) director.act({ ...earlier.action, socket });
};

/** Reads from several offsets, because the list of aborted transactions depends on both ends of a read. */
const read: Move = (director) => {
  const place = anyPartition(director);
  for (let left = director.chance.between(1, 4); left > 0; left--) {
    toLeader(director, place, 12, (log) => {
      const { logStartOffset = 0, lastStableOffset = 0 } = log ?? {};
      const fetchOffset = offset(
        director.chance.between(logStartOffset, Math.max(logStartOffset, lastStableOffset - 1)),
      );
      const maxBytes = director.pick([1, 160, 400, 100_000]);
      const partition = {
        ...place,
        topicId: NO_TOPIC_ID,
        fetchOffset,
        currentLeaderEpoch: -1,
        lastFetchedEpoch: -1,
        maxBytes,
      } as const;
      // A read from the disk needs time.
      const limits = { maxWaitMs: 100, minBytes: 1, maxBytes };
      return {
        api: "fetch",
        replicaId: -1,
        replicaEpoch: -1,
        isolationLevel: 1,
        ...limits,
        partitions: [partition],
      };
    });
  }
};

const describe: Move = (director) => {
  if (director.oneIn(2))
    return send(director, TRANSACTIONS_KEY, { api: "describeTransactions", transactionalIds: IDS });
  const stateFilters = director.pick([[], [], ["Ongoing"], ["Empty", "CompleteAbort"]]);
  const producerIdFilters = director.pick([[], [], [0], [1, 2]]);
  send(director, TRANSACTIONS_KEY, { api: "listTransactions", stateFilters, producerIdFilters });
};

const deleteRecords: Move = (director) => {
  const place = anyPartition(director);
  toLeader(director, place, 2, (log) => {
    const { highWatermark = 0 } = log ?? {};
    const to = director.oneIn(2) ? highWatermark : director.chance.below(highWatermark + 1);
    const partitions = [{ ...place, offset: to }];
    return { api: "deleteRecords", partitions, timeoutMs: 500 };
  });
};

/**
 * Markers that a deposed coordinator could still send: from its own epoch, or for an earlier transaction. They concern
 * only one id, because some invariants do not apply to a producer whose markers a client writes.
 */
const staleMarkers: Move = (director) => {
  const place = anyPartition(director);
  const { producerId = -1 } = stateOf(director.world, IDS[0]) ?? {};
  toLeader(director, place, 2, (log) => {
    const state = log?.producers.states.get(producerId);
    if (state === undefined) return { api: "writeTxnMarkers", markers: [] };
    const coordinatorEpoch = coordinatorEpochOf(state);
    const current = { producerEpoch: state.epoch, coordinatorEpoch, transactionVersion: 1 };
    const stale = [
      state.epoch > 0 && { ...current, producerEpoch: state.epoch - 1 },
      coordinatorEpoch >= 0 && { ...current, coordinatorEpoch: coordinatorEpoch - 1 },
      log!.producers.transactions.isOpen(producerId, state.epoch) && {
        ...current,
        transactionVersion: 2,
      },
    ];
    const markers = stale.flatMap((one) =>
      one ? { producerId, committed: director.oneIn(2), partitions: [place], ...one } : [],
    );
    return { api: "writeTxnMarkers", markers };
  });
};

export const RAW_REQUESTS: Weights<Move> = [
  [rawTransaction, 8],
  [(director) => write(director, currentProducer(director)), 6],
  [(director) => write(director, anyProducer(director)), 2],
  [(director) => end(director, anyProducer(director)), 6],
  [(director) => init(director, anyProducer(director)), 3],
  [restartProducer, 2],
  [initIdempotent, 1],
  [add, 3],
  [addAsBroker, 5],
  [repeat, 5],
  [read, 6],
  [describe, 2],
  [deleteRecords, 2],
  [staleMarkers, 1],
];
