import { afterEach, expect, test, vi } from "vitest";
import { encodeBase64 } from "../../base/base64.ts";
import { WriteTxnMarkers } from "../../broker/apis/transactions/writeTxnMarkers.ts";
import { GroupCoordinator } from "../../broker/groups/groupCoordinator.ts";
import { Outbox } from "../../broker/outbox.ts";
import { ProducerStates } from "../../broker/replicas/producerStates.ts";
import { TransactionIndex } from "../../broker/replicas/transactionIndex.ts";
import { MarkerSender } from "../../broker/transactions/markerSender.ts";
import { TransactionCoordinator } from "../../broker/transactions/transactionCoordinator.ts";
import { TransactionShard } from "../../broker/transactions/transactionShard.ts";
import { partitionKey } from "../../metadata/index.ts";
import { encodeRecordBatch, encodeRequest, ErrorCode } from "../../wire/index.ts";
import type { ActionBody } from "../../actions/actions.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import { AuditedWorld } from "../../../verify/audits/auditedWorld.ts";
import { COORDINATORS_MATCH_LOGS, OFFSETS_KEPT, TRANSACTION_PROTOCOL } from "../rules.ts";

const SETTINGS = { transactionalId: "shop", transactionVersion: 2, timeoutMs: 20_000 } as const;
const START = { kind: "startTransactionalProducer", client: 2, ...SETTINGS } as const;
const BEGIN = { kind: "beginTransaction", client: 2 } as const;
const COMMIT = { kind: "commitTransaction", client: 2 } as const;
const ABORT = { kind: "abortTransaction", client: 2 } as const;
const READ = {
  kind: "startConsumer",
  client: 3,
  topic: "orders",
  group: null,
  isolationLevel: "read_committed",
} as const;
const PROCESS = {
  kind: "startProcessor",
  client: 4,
  source: "orders",
  topic: "invoices",
  ...SETTINGS,
  transactionalId: "billing",
} as const;

const CLEANS = {
  logRetentionCheckIntervalMs: 100,
  partitionFlushBytes: 100,
  segmentBytes: 1_024,
  snapshotEntries: 6,
  advertisedAddresses: ["n1:9092"],
};

const write = (partition: number, value = "v"): ActionBody => ({
  kind: "produceInTransaction",
  client: 2,
  topic: "orders",
  partition,
  key: "k",
  value,
});

afterEach(() => void vi.restoreAllMocks());

/** One broker with two topics. */
class Cluster {
  readonly world: AuditedWorld;

  constructor(skippedInvariants: readonly string[] = [], cleaning?: string) {
    const fast = { transactionAbortIntervalMs: 500, groupInitialRebalanceDelayMs: 0 };
    const options = {
      ...DEFAULT_RUN_OPTIONS,
      ...fast,
      nodeCount: 1,
      checkProgress: true,
      checkSpecifications: true,
      ...(cleaning !== undefined && CLEANS),
    };
    this.world = new AuditedWorld({
      seed: 1,
      options: { ...options, skippedInvariants },
      actions: [],
    });
    const sizes = {
      partitionCount: 2,
      replicationFactor: 1,
      minInsyncReplicas: 1,
      ...(cleaning && { configs: cleaning }),
    };
    this.play(
      3,
      ...["orders", "invoices"].map((topic) => ({ kind: "createTopic", topic, ...sizes }) as const),
    );
  }

  /** Takes the actions and lets time pass. Returns the violation as "Invariant: text", or null. */
  play(seconds: number, ...actions: readonly ActionBody[]): string | null {
    const { world } = this;
    for (const action of actions) expect(world.act(action)).toEqual({ ok: true });
    world.runUntil(world.nowUs + seconds * 1_000_000);
    return world.violation && `${world.violation.rule}: ${world.violation.text}`;
  }

  get read(): readonly string[] {
    return this.world.history.reads.flatMap(({ client, values }) => (client === 3 ? values : []));
  }
}

/** Makes brokers write the opposite marker to these partitions. */
function flipMarkers(...flipped: readonly number[]): void {
  const handle: WriteTxnMarkers["handle"] = Reflect.get(WriteTxnMarkers.prototype, "handle");
  vi.spyOn(WriteTxnMarkers.prototype, "handle").mockImplementation(function (
    this: WriteTxnMarkers,
    origin,
    request,
  ) {
    const markers = request.markers.flatMap((marker) =>
      marker.partitions.map((one) => ({
        ...marker,
        partitions: [one],
        committed: marker.committed !== flipped.includes(one.partition),
      })),
    );
    handle.call(this, origin, { ...request, markers });
  });
}

test.each([
  [[1], COMMIT, /offset 0 of orders-. was \w+, but its part at offset 0 of orders-. was/],
  [[0, 1], COMMIT, /was aborted, but c2 was told that it had committed/],
  [[0, 1], ABORT, /was committed, but c2 never asked to commit it/],
])("atomicity fails if partitions %j get the wrong marker after %j", (partitions, end, text) => {
  flipMarkers(...partitions);
  const violation = new Cluster([TRANSACTION_PROTOCOL.id]).play(
    4,
    START,
    BEGIN,
    write(0),
    write(1),
    end,
  );
  expect(violation).toMatch(/^Transactions are atomic/);
  expect(violation).toMatch(text);
});

test.each([
  [1, ["first", "aborted"], ["Transactions are atomic"]],
  [2, ["first"], []],
] as const)(
  "with transaction version %i, a late EndTxn leaves %j",
  (transactionVersion, values, waived) => {
    const cluster = new Cluster();
    const { world } = cluster;
    cluster.play(3, READ, { ...START, transactionVersion }, BEGIN, write(0, "first"));
    cluster.play(0, COMMIT);
    const { id: message } = world.flights().at(-1)!;
    cluster.play(5, { kind: "holdMessage", message }, BEGIN, write(0, "aborted"));
    cluster.play(1, { kind: "releaseMessage", message });
    expect(cluster.play(1, ABORT)).toBeNull();
    expect(cluster.read).toEqual(values);
    const cause = expect.stringContaining("KAFKA-17754") as string;
    expect(world.waivers).toMatchObject(waived.map((rule) => ({ rule, cause })));
  },
);

test("isolation fails if a fetch omits an aborted transaction", () => {
  const respond: Outbox["respond"] = Reflect.get(Outbox.prototype, "respond");
  vi.spyOn(Outbox.prototype, "respond").mockImplementation(function (
    this: Outbox,
    origin,
    response,
  ) {
    if (response.api !== "fetch") return respond.call(this, origin, response);
    const partitions = response.partitions.map((one) => ({ ...one, abortedTransactions: [] }));
    respond.call(this, origin, { ...response, partitions });
  });
  expect(new Cluster().play(4, READ, START, BEGIN, write(0), ABORT)).toMatch(
    /^read_committed .*: n1 returned offset 0 of orders-0 .* is aborted/,
  );
});

test("isolation fails if the last stable offset passes an open transaction", () => {
  vi.spyOn(TransactionIndex.prototype, "firstUnstableOffset", "get").mockReturnValue(Infinity);
  expect(new Cluster().play(4, START, BEGIN, write(0))).toMatch(
    /^read_committed .*: n1 has last stable offset 1 in orders-0, but the transaction at offset 0 has no marker/,
  );
});

test("fencing fails if a leader accepts a zombie's batch", () => {
  // That invariant would find the bug before the zombie does.
  const cluster = new Cluster(["sequences-once"]);
  cluster.play(3, START, BEGIN, write(0));
  cluster.play(2, { ...START, client: 5 });
  vi.spyOn(TransactionIndex.prototype, "isOpen").mockImplementation((_, epoch) => epoch === 0);
  vi.spyOn(ProducerStates.prototype, "checkEpoch").mockReturnValue(ErrorCode.NONE);
  expect(cluster.play(1, write(1))).toMatch(
    /^Fenced producers write nothing: .* in epoch 0, after epoch 2/,
  );
});

test("the last stable offset must pass a marker", () => {
  vi.spyOn(TransactionIndex.prototype, "replicatedTo").mockReturnValue();
  expect(new Cluster().play(4, START, BEGIN, write(0), COMMIT)).toMatch(
    /^The last stable offset advances: n1 has last stable offset 0 in orders-0/,
  );
});

test("an abandoned transaction must be aborted after its timeout", () => {
  const abandon = () =>
    new Cluster([TRANSACTION_PROTOCOL.id]).play(
      16,
      { ...START, timeoutMs: 1_000 },
      BEGIN,
      write(0),
    );
  expect(abandon()).toBeNull();
  vi.spyOn(TransactionShard.prototype, "expire").mockReturnValue(false);
  expect(abandon()).toMatch(/^The last stable offset advances: .* of orders-0 has stayed open for/);
});

test("a restarted processor repeats an input only if its offsets were lost", () => {
  const restart = (): string | null => {
    // These would halt the run at the lost offset, before an input is repeated.
    const cluster = new Cluster([OFFSETS_KEPT.name, COORDINATORS_MATCH_LOGS.name]);
    cluster.play(5, { ...READ, topic: "invoices" }, PROCESS, START, BEGIN, write(0), COMMIT);
    cluster.play(1, { kind: "stopClient", client: 4, crash: false });
    const violation = cluster.play(4, PROCESS);
    expect(cluster.read).toEqual(["V"]);
    return violation;
  };
  expect(restart()).toBeNull();
  const appended: GroupCoordinator["markerAppended"] = Reflect.get(
    GroupCoordinator.prototype,
    "markerAppended",
  );
  vi.spyOn(GroupCoordinator.prototype, "markerAppended").mockImplementation(function (
    this: GroupCoordinator,
    partition,
    marker,
    at,
  ) {
    appended.call(this, partition, { ...marker, isCommit: false }, at);
  });
  expect(restart()).toMatch(
    /^Each input is processed once: .* offset 0 of orders-0, but that input was already processed/,
  );
});

test("a step that does not fit the producer's state is rejected", () => {
  const { world } = new Cluster();
  const results = [
    BEGIN,
    START,
    COMMIT,
    BEGIN,
    BEGIN,
    write(2),
    { ...PROCESS, topic: "orders" },
  ].map((action) => world.act(action));
  expect(results.map((result) => (result.ok ? "ok" : result.message))).toEqual([
    "c2 is not a running transactional producer.",
    "ok",
    "c2 is not in a transaction. Begin one first.",
    "ok",
    "c2 is already in a transaction. Commit or abort it first.",
    'Topic "orders" has partitions 0 to 1, not 2.',
    "A processor cannot write to the topic that it reads.",
  ]);
});

const startMarkers: MarkerSender["start"] = Reflect.get(MarkerSender.prototype, "start");
const writeState: TransactionShard["write"] = Reflect.get(TransactionShard.prototype, "write");

test.each([
  [
    "a marker contradicts the decision",
    () => flipMarkers(0),
    /is an abort marker .* is PrepareCommit/,
  ],
  [
    "a transaction completes without its markers",
    () =>
      vi.spyOn(MarkerSender.prototype, "start").mockImplementation(function (
        this: MarkerSender,
        decided,
        ...rest
      ) {
        return startMarkers.call(this, { ...decided, partitions: [] }, ...rest);
      }),
    /to CompleteCommit .* orders-0 has no committed marker/,
  ],
  [
    "a record differs from its request",
    () =>
      vi.spyOn(TransactionShard.prototype, "write").mockImplementation(function (
        this: TransactionShard,
        change,
        done,
      ) {
        return writeState.call(this, { ...change, next: { ...change.next, timeoutMs: 1 } }, done);
      }),
    /from unknown to Empty .* no request calls for that record/,
  ],
  [
    "a valid request is rejected",
    () =>
      vi
        .spyOn(TransactionCoordinator.prototype, "handle")
        .mockImplementation(({ done }) => done(ErrorCode.PRODUCER_FENCED)),
    /responded to InitProducerId .* with PRODUCER_FENCED, although "shop" was unknown/,
  ],
])("the protocol is violated if %s", (_, plantBug, text) => {
  plantBug();
  const violation = new Cluster().play(2, START, BEGIN, write(0), COMMIT);
  expect(violation).toMatch(/^Transactions follow their protocol/);
  expect(violation).toMatch(text);
});

test("the protocol is violated if a coordinator misses a timeout", () => {
  vi.spyOn(TransactionShard.prototype, "expire").mockReturnValue(false);
  expect(new Cluster().play(3, { ...START, timeoutMs: 500 }, BEGIN, write(0))).toMatch(
    /^Transactions follow their protocol: n1 has kept "shop" Ongoing .* after its timeout/,
  );
});

test("a coordinator whose records are committed must respond", () => {
  vi.spyOn(TransactionCoordinator.prototype, "handle").mockReturnValue();
  expect(new Cluster().play(3, START)).toMatch(/has not responded to InitProducerId for 1/);
});

test("isolation fails without a fetch if the index loses an aborted transaction", () => {
  vi.spyOn(TransactionIndex.prototype, "abortedBetween").mockReturnValue([]);
  expect(new Cluster().play(2, START, BEGIN, write(0), ABORT)).toMatch(
    /would return offset 0 of orders-0/,
  );
});

test("a leader must accept the next batch of a transaction", () => {
  const cluster = new Cluster();
  cluster.play(2, START, BEGIN, write(0));
  const errorCode = ErrorCode.INVALID_TXN_STATE;
  vi.spyOn(ProducerStates.prototype, "check").mockReturnValue({ kind: "refused", errorCode });
  expect(cluster.play(1, write(0))).toMatch(/wrongly returned INVALID_TXN_STATE for sequence 1 /);
});

test("a snapshot must restore an open transaction", () => {
  vi.spyOn(TransactionIndex.prototype, "restoreOpen").mockReturnValue();
  const cluster = new Cluster([], "replication.mode=raft");
  expect(cluster.play(2, START, BEGIN, write(0))).toMatch(/would restore producer 0 of /);
});

test("compaction empties an aborted batch, and keeps the plain one before it", () => {
  const cluster = new Cluster(
    [],
    "segment.bytes=200 cleanup.policy=compact min.cleanable.dirty.ratio=0.01 delete.retention.ms=100",
  );
  const plain = {
    kind: "produce",
    topic: "orders",
    partition: 0,
    key: "a",
    value: "plain",
    acks: -1,
    node: 1,
  } as const;
  cluster.play(2, START, BEGIN, write(0), ABORT);
  cluster.play(1, plain);
  for (let count = 0; count < 8; count++) cluster.play(1, BEGIN, write(0), ABORT);
  const { batches } = cluster.world.processes[0]!.broker!.replicas.get(partitionKey("orders", 0))!;
  expect(batches.slice(2, 4)).toMatchObject([
    { baseOffset: 2, lastOffset: 2, recordCount: 1 },
    { baseOffset: 3, lastOffset: 3, recordCount: 0 },
  ]);
  expect(cluster.play(2, READ)).toBeNull();
  expect(cluster.read).toEqual(["plain"]);
});

test("a producer that has expired after its marker may use any epoch and sequence number", () => {
  const cluster = new Cluster([], "retention.ms=-1");
  cluster.play(2, START, BEGIN, write(0), COMMIT);
  cluster.play(1, { kind: "advanceTime", ms: 4 * 86_400_000 }, { kind: "cleanLogs" });
  const producer = { producerId: 0, producerEpoch: 0, baseSequence: 0 };
  const header = { baseOffset: 0, leaderEpoch: -1, firstTimestampMs: cluster.world.wallClockMs };
  const records = encodeRecordBatch({
    ...header,
    ...producer,
    records: [{ key: null, value: null }],
  });
  const partitions = [{ topic: "orders", partition: 0, records }];
  const request = {
    api: "produce",
    transactionalId: null,
    acks: -1,
    timeoutMs: 500,
    partitions,
  } as const;
  const frame = encodeBase64(
    encodeRequest(request, { apiVersion: 9, correlationId: 1, clientId: "app" }),
  );
  const connect = { kind: "connect", socket: 1, node: 1, clientId: "app" } as const;
  expect(cluster.play(1, connect, { kind: "send", socket: 1, frame })).toBeNull();
  expect(
    cluster.world.processes[0]!.broker!.replicas.get(partitionKey("orders", 0))!.logEndOffset,
  ).toBe(3);
});

test("a partition may fence a producer because of a batch that is not committed yet", () => {
  const cluster = new Cluster([], "cleanup.policy=delete");
  cluster.play(3, START);
  const produce = (socket: number, producerEpoch: number, transactionalId: string | null) => {
    const records = encodeRecordBatch({
      baseOffset: 0,
      leaderEpoch: -1,
      firstTimestampMs: cluster.world.wallClockMs,
      producerId: 0,
      producerEpoch,
      baseSequence: 0,
      isTransactional: transactionalId !== null,
      records: [{ key: null, value: null }],
    });
    const partitions = [{ topic: "orders", partition: 0, records }];
    const request = {
      api: "produce",
      transactionalId,
      acks: -1,
      timeoutMs: 500,
      partitions,
    } as const;
    const frame = encodeRequest(request, { apiVersion: 12, correlationId: 1, clientId: "app" });
    return [
      { kind: "connect", socket, node: 1, clientId: "app" },
      { kind: "send", socket, frame: encodeBase64(frame) },
    ] as const;
  };
  const slowDisk = { kind: "diskFault", node: 1, fault: "slow", on: true } as const;
  cluster.play(0.01, slowDisk, ...produce(1, 1, null));
  expect(cluster.play(1, ...produce(2, 0, SETTINGS.transactionalId))).toBeNull();
  expect(cluster.world.processes[0]!.broker!.replicas.get("orders-0")!.logEndOffset).toBe(1);
});
