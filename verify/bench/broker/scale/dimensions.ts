import { NO_BYTES } from "../../../../core/base/bytes.ts";
import type { Cluster } from "../../../../core/host/client/cluster.ts";
import { encodeRecordBatch, ErrorCode } from "../../../../core/wire/index.ts";
import { check, fetchOf, FOREVER_MS, produceOf, range } from "./session.ts";
import type { Session } from "./session.ts";

/** Something that a cluster can have many of. */
export interface Dimension {
  readonly what: string;
  readonly usualSize: number;
  /** Creates whatever every size needs. Not measured. */
  prepare?(session: Session): Promise<unknown>;
  create(session: Session, size: number): Promise<unknown>;
  /** Resolves once the clients are served again, after a broker has failed or returned. */
  resume?(session: Session, size: number): Promise<unknown>;
}

const TOPIC = "shared";
const TOPIC_PARTITIONS = 30;
const [GROUP_KEY, TRANSACTION_KEY] = [0, 1];

export const DIMENSIONS = {
  topics: {
    what: "topics of one partition",
    usualSize: 500,
    create: (session, size) => session.createTopics(namesOf("topic", size), 1),
  },
  partitions: {
    what: 'partitions in "isr" mode',
    usualSize: 500,
    create: (session, size) => session.createTopics(namesOf("topic", 10), size / 10),
  },
  raft: {
    what: 'partitions in "raft" mode',
    usualSize: 100,
    create: (session, size) => session.createTopics(namesOf("topic", 10), size / 10, "raft"),
  },
  groups: {
    what: "groups with a member and an offset",
    usualSize: 500,
    prepare: (session) => prepareCoordinators(session, GROUP_KEY),
    create: (session, size) =>
      session.forEach(size, (at, client) => joinAndCommit(client, `id-${at}`)),
    resume: (session) => untilCoordinated(session, fetchOffsets),
  },
  producers: {
    what: "producers with a transactional id and a record",
    usualSize: 500,
    prepare: (session) => prepareCoordinators(session, TRANSACTION_KEY),
    create: async (session, size) => {
      const leaders = await session.leadersOf(TOPIC);
      await session.forEach(size, (at, client) => startProducer(client, at, leaders));
    },
    resume: (session) => untilCoordinated(session, describeTransaction),
  },
  connections: {
    what: "idle connections",
    usualSize: 900,
    create: reconnect,
    resume: reconnect,
  },
  waiting: {
    what: "consumers that wait on another topic",
    usualSize: 300,
    prepare: (session) => session.createTopics([TOPIC], TOPIC_PARTITIONS),
    create: waitForRecords,
    resume: waitForRecords,
  },
} as const satisfies Record<string, Dimension>;

function namesOf(prefix: string, count: number): readonly string[] {
  return range(count).map((at) => `${prefix}-${at}`);
}

/** The first lookup creates the coordinators' topic. */
async function prepareCoordinators(session: Session, keyType: number): Promise<void> {
  await session.createTopics([TOPIC], TOPIC_PARTITIONS);
  await session.retry(() => coordinatorOf(session.client, keyType, "first"));
}

async function coordinatorOf(client: Cluster, keyType: number, key: string): Promise<number> {
  const request = { api: "findCoordinator", keyType, keys: [key] } as const;
  const found = (await client.requestAny(request)).coordinators[0]!;
  check(found);
  return found.nodeId;
}

/** Queries enough ids to reach all partitions of the coordinators' topic. */
function untilCoordinated(
  session: Session,
  query: (client: Cluster, id: string) => Promise<void>,
): Promise<void> {
  return session.forEach(300, (at, client) => query(client, `id-${at}`));
}

/** The member's session outlasts the case, so it sends no heartbeats. */
async function joinAndCommit(client: Cluster, groupId: string): Promise<void> {
  const coordinator = await coordinatorOf(client, GROUP_KEY, groupId);
  const ids = { groupId, groupInstanceId: null, protocolType: "bench" };
  const join = {
    api: "joinGroup",
    ...ids,
    sessionTimeoutMs: FOREVER_MS,
    rebalanceTimeoutMs: FOREVER_MS,
    protocols: [{ name: "range", metadata: NO_BYTES }],
    reason: null,
  } as const;
  const first = await client.send(coordinator, { ...join, memberId: "" });
  if (first.errorCode !== ErrorCode.MEMBER_ID_REQUIRED) check(first);
  const { memberId } = first;
  const joined = await client.send(coordinator, { ...join, memberId });
  check(joined);
  const member = { ...ids, memberId, generationId: joined.generationId };
  const assignments = [{ memberId, assignment: NO_BYTES }];
  const sync = { api: "syncGroup", ...member, protocolName: "range", assignments } as const;
  check(await client.send(coordinator, sync));
  const position = { committedOffset: 0, committedLeaderEpoch: -1, metadata: null };
  const partitions = [{ topic: TOPIC, partition: 0, ...position }];
  const committed = await client.send(coordinator, { api: "offsetCommit", ...member, partitions });
  committed.partitions.forEach(check);
}

async function fetchOffsets(client: Cluster, groupId: string): Promise<void> {
  const coordinator = await coordinatorOf(client, GROUP_KEY, groupId);
  const request = { api: "offsetFetch", groups: [{ groupId, partitions: null }] } as const;
  (await client.send(coordinator, request)).groups.forEach(check);
}

async function startProducer(
  client: Cluster,
  number: number,
  leaders: readonly number[],
): Promise<void> {
  const transactionalId = `id-${number}`;
  const started = await client.send(await coordinatorOf(client, TRANSACTION_KEY, transactionalId), {
    api: "initProducerId",
    transactionalId,
    transactionTimeoutMs: 60_000,
    producerId: -1,
    producerEpoch: -1,
  });
  check(started);
  const records = encodeRecordBatch({
    baseOffset: 0,
    leaderEpoch: -1,
    firstTimestampMs: Date.now(),
    producerId: started.producerId,
    producerEpoch: started.producerEpoch,
    baseSequence: 0,
    records: [{ key: null, value: NO_BYTES }],
  });
  const partition = number % TOPIC_PARTITIONS;
  const written = await client.send(leaders[partition]!, produceOf(TOPIC, partition, records));
  written.partitions.forEach(check);
}

async function describeTransaction(client: Cluster, id: string): Promise<void> {
  const coordinator = await coordinatorOf(client, TRANSACTION_KEY, id);
  const request = { api: "describeTransactions", transactionalIds: [id] } as const;
  (await client.send(coordinator, request)).transactionStates.forEach(check);
}

/** Replaces all connections with ones to the running brokers. */
async function reconnect(session: Session, size: number): Promise<void> {
  const { running } = session;
  session.closeConnections();
  await session.forEach(size, (at) => session.connect(running[at % running.length]!));
}

/** Each consumer connects to one leader, and fetches its partitions of the empty topic. */
async function waitForRecords(session: Session, size: number): Promise<void> {
  session.closeConnections();
  const { topicId } = await session.client.topic(TOPIC);
  const leaders = await session.leadersOf(TOPIC);
  await session.forEach(size, async (at) => {
    const leader = leaders[at % leaders.length]!;
    const led = range(leaders.length).filter((partition) => leaders[partition] === leader);
    const connection = await session.connect(leader);
    // The fetch fails when its connection is closed.
    connection.send(fetchOf(TOPIC, topicId, led), FOREVER_MS).catch(() => {});
  });
}
