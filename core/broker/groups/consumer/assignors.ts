import { required } from "../../../base/assert.ts";
import { partitionId } from "./member.ts";
import type { PartitionId } from "./member.ts";

export interface Subscriber {
  readonly memberId: string;
  readonly instanceId: string | null;
  /** Without duplicates. */
  readonly topics: readonly string[];
  /** The previous target assignment. */
  readonly target: readonly PartitionId[];
}

/** By name. */
export type Topics = ReadonlyMap<string, Topic>;
interface Topic {
  readonly topicId: string;
  readonly partitionCount: number;
}

/** Returns each subscriber's partitions. The result does not depend on the order of the subscribers. */
type Assignor = (subscribers: readonly Subscriber[], topics: Topics) => PartitionId[][];

export const DEFAULT_ASSIGNOR = "uniform";
export const ASSIGNORS: ReadonlyMap<string, Assignor> = new Map([
  [DEFAULT_ASSIGNOR, assignUniformly],
  ["range", assignRanges],
]);

/** A subscriber during an assignment. */
interface Reader extends Subscriber {
  /** Its position among the subscribers. */
  readonly index: number;
  /** The number of partitions that it has been given. */
  load: number;
}

/**
 * Splits each topic into consecutive ranges, so that members get the same partitions of topics of equal size,
 * as a join needs.
 */
function assignRanges(subscribers: readonly Subscriber[], topics: Topics): PartitionId[][] {
  const readers = subscribers.map((one) => ({ ...one, share: [] as PartitionId[] }));
  for (const [{ topicId, partitionCount }, ranked] of readersByTopic(readers, topics)) {
    const quota = Math.floor(partitionCount / ranked.length);
    let partition = 0;
    for (const [rank, { share }] of ranked.entries()) {
      const end = partition + quota + (rank < partitionCount % ranked.length ? 1 : 0);
      while (partition < end) share.push(partitionId(topicId, partition++));
    }
  }
  return readers.map(({ share }) => share);
}

/** The partitions of all topics that have the same subscribers, and so are interchangeable. */
interface Pool {
  readonly shares: ReadonlyMap<Reader | undefined, Share>;
  readonly unassigned: PartitionId[];
}

/** One subscriber's partitions of a pool. */
interface Share {
  readonly reader: Reader;
  readonly partitions: PartitionId[];
}

/**
 * Keeps the previous assignment as far as possible, and moves a partition only to a subscriber that has at
 * least two fewer than its owner.
 */
function assignUniformly(subscribers: readonly Subscriber[], topics: Topics): PartitionId[][] {
  const readers = subscribers.map((one, index): Reader => ({ ...one, index, load: 0 }));
  const pools = poolsOf(readers, topics);
  for (const pool of pools) {
    for (const one of pool.unassigned) give(extremesOf(pool).lightest, one);
  }
  // Every move lowers the sum of the squared loads, so the loop ends.
  for (let isBalanced = false; !isBalanced;) {
    isBalanced = true;
    for (const pool of pools) while (moveOne(pool)) isBalanced = false;
  }
  return readers.map((reader) =>
    pools.flatMap(({ shares }) => shares.get(reader)?.partitions ?? []).sort(),
  );
}

function give({ reader, partitions }: Share, partition: PartitionId): void {
  partitions.push(partition);
  reader.load++;
}

/** Returns false if the pool is balanced. */
function moveOne(pool: Pool): boolean {
  const { lightest, heaviest } = extremesOf(pool);
  if (heaviest === null || heaviest.reader.load - lightest.reader.load < 2) return false;
  heaviest.reader.load--;
  give(lightest, required(heaviest.partitions.pop(), "the heaviest share must not be empty"));
  return true;
}

/** The pools with the fewest subscribers come first, because their partitions have the least choice. */
function poolsOf(readers: readonly Reader[], topics: Topics): Pool[] {
  const owners = new Map<PartitionId, Reader>();
  for (const reader of readers) for (const id of reader.target) owners.set(id, reader);
  const pools = new Map<string, Pool>();
  for (const [{ topicId, partitionCount }, ranked] of readersByTopic(readers, topics)) {
    const key = ranked.map(({ index }) => index).join();
    const pool: Pool = pools.get(key) ?? {
      shares: new Map(ranked.map((reader) => [reader, { reader, partitions: [] }])),
      unassigned: [],
    };
    pools.set(key, pool);
    for (let partition = 0; partition < partitionCount; partition++) {
      const id = partitionId(topicId, partition);
      const share = pool.shares.get(owners.get(id));
      if (share === undefined) pool.unassigned.push(id);
      else give(share, id);
    }
  }
  return [...pools.values()].sort((a, b) => a.shares.size - b.shares.size);
}

/** The shares of the pool's least loaded subscriber, and of the most loaded one that has a partition of it. */
function extremesOf({ shares }: Pool): {
  readonly lightest: Share;
  readonly heaviest: Share | null;
} {
  let lightest: Share | null = null;
  let heaviest: Share | null = null;
  for (const share of shares.values()) {
    const { load } = share.reader;
    if (lightest === null || load < lightest.reader.load) lightest = share;
    if (share.partitions.length > 0 && load >= (heaviest?.reader.load ?? 0)) heaviest = share;
  }
  return { lightest: required(lightest, "a pool must have a subscriber"), heaviest };
}

/**
 * The existing topics in the order of their names, each with its subscribers. Static members come first and are
 * sorted by instance id, so that a restart does not change their rank.
 */
function readersByTopic<One extends Subscriber>(
  subscribers: readonly One[],
  topics: Topics,
): [Topic, One[]][] {
  const ranks = subscribers.map((one) => {
    return { one, key: one.instanceId === null ? `1${one.memberId}` : `0${one.instanceId}` };
  });
  const readers = new Map<string, [Topic, One[]]>();
  for (const { one } of ranks.sort((a, b) => (a.key < b.key ? -1 : 1))) {
    for (const name of one.topics) {
      const topic = topics.get(name);
      if (topic !== undefined && !readers.has(name)) readers.set(name, [topic, []]);
      readers.get(name)?.[1].push(one);
    }
  }
  return [...readers].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
}
