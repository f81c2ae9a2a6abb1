import { ErrorCode, NO_TOPIC_ID } from "../../wire/index.ts";
import type {
  FetchPartition,
  FetchPartitionResponse,
  FetchRequest,
  FetchResponse,
} from "../../wire/index.ts";
import type { Clock } from "../clock.ts";

/** Kafka's max.incremental.fetch.session.cache.slots. */
const SESSIONS_MAX = 1_000;
/** Bounds the memory of all sessions, because a client can list any number of partitions. */
const CACHE_BYTES_MAX = 33_554_432;
/** An estimate of a cached partition's size, without its topic name. */
const PARTITION_BYTES = 300;
/** A session that was unused for this long may be evicted. Fixed because its client only sends a full fetch again. */
const STALE_US = 120_000_000;
const INT32_MAX = 0x7fff_ffff;
const TOPIC_IDS_SINCE = 13;

const NO_SESSION = 0;
/** The epoch of a full fetch that asks for a new session. */
const INITIAL_EPOCH = 0;
/** The epoch of a full fetch without a session. */
const FINAL_EPOCH = -1;

/** A partition's latest request, and the offsets that the client was last sent. */
interface CachedPartition {
  readonly requested: FetchPartition;
  highWatermark: number;
  logStartOffset: number;
}

/** In the order in which the partitions are read. */
type CachedPartitions = Map<string, CachedPartition>;

interface Session {
  readonly id: number;
  readonly usesTopicIds: boolean;
  /** The epoch that the next request must have. */
  readonly epoch: number;
  readonly partitions: CachedPartitions;
  readonly sizeBytes: number;
  readonly usedAtUs: number;
}

/** A fetch with the partitions that its session implies. */
export interface SessionFetch {
  /** Lists each partition once. */
  readonly partitions: readonly FetchPartition[];
  /** Selects the results to send, and remembers them. */
  finish(
    results: readonly FetchPartitionResponse[],
  ): Pick<FetchResponse, "errorCode" | "sessionId" | "partitions">;
}

/**
 * The incremental fetch sessions of consumers (KIP-227). Within a session, requests and responses list only
 * the partitions that have changed. A client that gets no session, or loses it, sends full fetches.
 */
export class FetchSessions {
  readonly #clock: Pick<Clock, "nowUs">;
  /** Least recently used first. */
  readonly #sessions = new Map<number, Session>();
  #sizeBytes = 0;
  #lastId: number;

  constructor(clock: Pick<Clock, "nowUs">) {
    this.#clock = clock;
    // Ids start at the start time, so that a session from before a restart is unlikely to match a new one.
    this.#lastId = clock.nowUs % INT32_MAX;
  }

  /** Applies a request to its session. */
  start(request: FetchRequest, apiVersion: number): SessionFetch {
    const { sessionId = NO_SESSION, sessionEpoch = FINAL_EPOCH } = request;
    const usesTopicIds = apiVersion >= TOPIC_IDS_SINCE;
    if (!isIncremental(request)) {
      this.#remove(sessionId);
      const partitions = updated(new Map(), request);
      if (sessionEpoch === FINAL_EPOCH) return withoutSession(partitions);
      const id = this.#nextId();
      const session = this.#store({ id, usesTopicIds, epoch: 1, partitions });
      return session === null ? withoutSession(partitions) : this.#within(session, false);
    }
    const known = this.#sessions.get(sessionId);
    if (known === undefined) return failed(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    if (known.epoch !== sessionEpoch) return failed(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
    if (known.usesTopicIds !== usesTopicIds) return failed(ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR);
    this.#remove(sessionId);
    const partitions = updated(known.partitions, request);
    // As in Kafka, the request that ends a session is served as a full fetch, which forgets nothing.
    if (partitions.size === 0) {
      return withoutSession(updated(partitions, { ...request, sessionEpoch: FINAL_EPOCH }));
    }
    const session = this.#store({ ...known, epoch: (known.epoch % INT32_MAX) + 1, partitions });
    return session === null
      ? failed(ErrorCode.FETCH_SESSION_ID_NOT_FOUND)
      : this.#within(session, true);
  }

  /** The request with the partitions that it omits because its session has them. Changes nothing. */
  expanded(request: FetchRequest): FetchRequest {
    const session = this.#sessions.get(request.sessionId ?? NO_SESSION);
    if (session === undefined || session.epoch !== request.sessionEpoch) return request;
    return afterFetch(requestsOf(session.partitions), request);
  }

  #within({ id: sessionId, epoch, partitions }: Session, omitsUnchanged: boolean): SessionFetch {
    const finish: SessionFetch["finish"] = (results) => {
      // While this fetch was waiting, another connection may have continued the session.
      if ((this.#sessions.get(sessionId)?.epoch ?? epoch) !== epoch) {
        return { errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH, sessionId, partitions: [] };
      }
      const changed = results.filter((result) => remember(partitions, result, omitsUnchanged));
      return { errorCode: ErrorCode.NONE, sessionId, partitions: changed };
    };
    return { partitions: requestsOf(partitions), finish };
  }

  /** Returns null if the session does not fit in the cache, even after evicting the stale ones. */
  #store(fields: Omit<Session, "sizeBytes" | "usedAtUs">): Session | null {
    const { nowUs } = this.#clock;
    let sizeBytes = 0;
    for (const { requested } of fields.partitions.values()) {
      sizeBytes += PARTITION_BYTES + 4 * requested.topic.length;
    }
    while (this.#sessions.size >= SESSIONS_MAX || this.#sizeBytes + sizeBytes > CACHE_BYTES_MAX) {
      const [oldest] = this.#sessions.values();
      if (oldest === undefined || nowUs - oldest.usedAtUs <= STALE_US) return null;
      this.#remove(oldest.id);
    }
    const session = { ...fields, sizeBytes, usedAtUs: nowUs };
    this.#sessions.set(session.id, session);
    this.#sizeBytes += sizeBytes;
    return session;
  }

  #remove(id: number): void {
    this.#sizeBytes -= this.#sessions.get(id)?.sizeBytes ?? 0;
    this.#sessions.delete(id);
  }

  #nextId(): number {
    do this.#lastId = (this.#lastId % INT32_MAX) + 1;
    while (this.#sessions.has(this.#lastId));
    return this.#lastId;
  }
}

/** A request with all its partitions, given those of the previous fetch in its session. */
export function afterFetch(
  previous: readonly FetchPartition[],
  request: FetchRequest,
): FetchRequest {
  if (!isIncremental(request)) return request;
  const partitions = [...previous, ...request.partitions];
  return { ...request, partitions: requestsOf(updated(new Map(), { ...request, partitions })) };
}

function isIncremental({ sessionEpoch = FINAL_EPOCH }: FetchRequest): boolean {
  return sessionEpoch !== INITIAL_EPOCH && sessionEpoch !== FINAL_EPOCH;
}

function withoutSession(cached: CachedPartitions): SessionFetch {
  return {
    partitions: requestsOf(cached),
    finish: (partitions) => ({ errorCode: ErrorCode.NONE, partitions }),
  };
}

function failed(errorCode: ErrorCode): SessionFetch {
  return { partitions: [], finish: () => ({ errorCode, partitions: [] }) };
}

function keyOf({
  topic,
  topicId,
  partition,
}: Pick<FetchPartition, "topic" | "topicId" | "partition">): string {
  return `${partition} ${topicId === NO_TOPIC_ID ? topic : topicId}`;
}

function requestsOf(cached: CachedPartitions): readonly FetchPartition[] {
  return Array.from(cached.values(), ({ requested }) => requested);
}

/** A partition that is listed twice keeps its first position and its last values, as in Kafka. */
function updated(cached: CachedPartitions, request: FetchRequest): CachedPartitions {
  for (const listed of request.partitions) {
    const key = keyOf(listed);
    const { requested: before, highWatermark = -1, logStartOffset = -1 } = cached.get(key) ?? {};
    // The id of a deleted topic no longer resolves, but the session still knows its name.
    const requested = listed.topic === "" && before ? { ...listed, topic: before.topic } : listed;
    cached.set(key, { requested, highWatermark, logStartOffset });
  }
  if (!isIncremental(request)) return cached;
  for (const one of request.forgottenPartitions ?? []) cached.delete(keyOf(one));
  return cached;
}

/** Records a partition's result. Returns true if the response must include it. */
function remember(
  cached: CachedPartitions,
  result: FetchPartitionResponse,
  omitsUnchanged: boolean,
): boolean {
  const { errorCode, highWatermark, logStartOffset, records, preferredReadReplica = -1 } = result;
  const key = keyOf(result);
  const known = cached.get(key);
  if (known === undefined) return true;
  const isSame = known.highWatermark === highWatermark && known.logStartOffset === logStartOffset;
  // An error has a high watermark of -1, so the partition is sent again once the error is gone.
  known.highWatermark = highWatermark;
  known.logStartOffset = logStartOffset;
  if (!omitsUnchanged) return true;
  if (records.length > 0) {
    // Partitions take turns, because those at the end may not fit in the response.
    cached.delete(key);
    cached.set(key, known);
    return true;
  }
  const needsAction =
    errorCode !== ErrorCode.NONE || result.divergingEpoch !== null || preferredReadReplica !== -1;
  return needsAction || !isSame;
}
