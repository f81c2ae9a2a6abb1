import type { Offset } from "../../base/ids.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import { decodeRecordBatch, ErrorCode } from "../../wire/index.ts";
import type {
  ListOffsetsPartition,
  ListOffsetsPartitionResponse,
  ListOffsetsRequest,
} from "../../wire/index.ts";
import type { Origin } from "../outbox.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import type { StoredBatch } from "../replicas/storedBatch.ts";
import type { ReadTicket, SegmentReader } from "../segments/segmentReader.ts";
import { distinctPartitions } from "./partitions/distinctPartitions.ts";
import { ledLogFor, READ_COMMITTED } from "./partitions/ledLog.ts";
import type { ServingContext } from "./servingContext.ts";
import { TimeSearch } from "./partitions/timeSearch.ts";
import { WaitingRequests } from "./waitingRequests.ts";

/** Older clients do not know OFFSET_NOT_AVAILABLE. */
const OFFSET_NOT_AVAILABLE_SINCE = 5;

const EARLIEST = -2;
const LATEST = -1;
const MAX_TIMESTAMP = -3;
/** The earliest offset on local disk (KIP-405). Without tiered storage, it equals the earliest offset. */
const EARLIEST_LOCAL = -4;
/** Without tiered storage, there are no such offsets (KIP-1005, KIP-1023). */
const LATEST_TIERED = -5;
const EARLIEST_PENDING_UPLOAD = -6;

/** The first version that supports each special timestamp. */
const SUPPORTED_SINCE: Readonly<Record<number, number>> = {
  [LATEST]: 1,
  [EARLIEST]: 1,
  [MAX_TIMESTAMP]: 7,
  [EARLIEST_LOCAL]: 8,
  [LATEST_TIERED]: 9,
  [EARLIEST_PENDING_UPLOAD]: 11,
};

/** The replica id of tools that inspect any replica, including its uncommitted records. */
const DEBUGGING_REPLICA = -2;

/** One partition of a request. */
interface Lookup {
  readonly requested: ListOffsetsPartition;
  /** Null if the request is for the start or the end of the log. */
  readonly search: TimeSearch | null;
  /** The batch that the search is waiting for. */
  reading: { readonly batch: StoredBatch; readonly ticket: ReadTicket } | null;
  response: ListOffsetsPartitionResponse | null;
}

interface PendingRequest {
  readonly origin: Origin;
  /** Infinite, because the request waits only for the disk. */
  readonly deadlineUs: number;
  readonly replicaId: number;
  readonly isReadCommitted: boolean;
  /** The error to return until the leader knows the high watermark. */
  readonly errorWhileUnknown: ErrorCode;
  readonly lookups: readonly Lookup[];
}

/** Looks up a partition's start or end offset, or the first record at or after a timestamp. */
export class ListOffsets {
  readonly #context: ServingContext;
  readonly #reader: SegmentReader;
  readonly #waiting: WaitingRequests<PendingRequest>;

  constructor(context: ServingContext, reader: SegmentReader) {
    this.#context = context;
    this.#reader = reader;
    this.#waiting = new WaitingRequests(context.clock, context.partitions.changes);
  }

  handle(origin: Origin, request: ListOffsetsRequest, apiVersion: number): void {
    const { replicaId, partitions } = request;
    const isReadCommitted = replicaId === -1 && request.isolationLevel === READ_COMMITTED;
    const errorWhileUnknown =
      apiVersion < OFFSET_NOT_AVAILABLE_SINCE
        ? ErrorCode.LEADER_NOT_AVAILABLE
        : ErrorCode.OFFSET_NOT_AVAILABLE;
    const lookups = distinctPartitions(partitions).map(({ item, isRepeated }) =>
      lookupOf(item, isRepeated, apiVersion),
    );
    const deadlineUs = Number.POSITIVE_INFINITY;
    const pending = { origin, deadlineUs, replicaId, isReadCommitted, errorWhileUnknown, lookups };
    if (this.#tryRespond(pending)) return;
    const keys = partitions.map(({ topic, partition }) => partitionKey(topic, partition));
    this.#waiting.add(pending, keys);
  }

  /** Drops the pending requests of a closed connection. */
  disconnected(connection: number): void {
    this.#waiting.disconnected(connection);
  }

  /** Responds to all requests whose batches have been read. */
  completePending(): void {
    this.#waiting.complete((pending) => this.#tryRespond(pending));
  }

  #tryRespond(pending: PendingRequest): boolean {
    for (const lookup of pending.lookups) lookup.response ??= this.#find(lookup, pending);
    const partitions = pending.lookups.flatMap(({ response }) => response ?? []);
    if (partitions.length < pending.lookups.length) return false;
    this.#context.out.respond(pending.origin, { api: "listOffsets", partitions });
    return true;
  }

  /** Returns null while a batch is being read from disk. */
  #find(
    lookup: Lookup,
    { replicaId, isReadCommitted, errorWhileUnknown }: PendingRequest,
  ): ListOffsetsPartitionResponse | null {
    const { requested, search } = lookup;
    const { topic, partition, currentLeaderEpoch, timestampMs } = requested;
    const isConsumer = replicaId === -1;
    const acceptsFollower = replicaId === DEBUGGING_REPLICA;
    const led = ledLogFor(this.#context, topic, partition, currentLeaderEpoch, acceptsFollower);
    if (typeof led === "number") return withoutOffset(requested, led);
    const { log, leaderEpoch } = led;
    const end = isConsumer ? log.highWatermark : log.logEndOffset;
    const visibleEnd = isReadCommitted ? log.lastStableOffset : end;
    // An earlier leader may have committed records beyond this leader's high watermark.
    const isEndKnown = !isConsumer || led.isHighWatermarkKnown;
    const found = (offset: number): ListOffsetsPartitionResponse => {
      const errorCode = ErrorCode.NONE;
      return { topic, partition, errorCode, timestampMs: -1, offset, leaderEpoch };
    };
    if (timestampMs === EARLIEST || timestampMs === EARLIEST_LOCAL) {
      const first = log.batches.find(({ lastOffset }) => lastOffset >= log.logStartOffset);
      return { ...found(log.logStartOffset), leaderEpoch: first?.leaderEpoch ?? leaderEpoch };
    }
    if (timestampMs <= LATEST_TIERED) return withoutOffset(requested, ErrorCode.NONE);
    if (search !== null && (timestampMs >= 0 || isEndKnown)) {
      if (!this.#runSearch(lookup, search, log, end)) return null;
      if (search.found !== null && search.found.offset < visibleEnd)
        return { ...found(-1), ...search.found };
    }
    if (!isEndKnown) return withoutOffset(requested, errorWhileUnknown);
    return timestampMs === LATEST ? found(visibleEnd) : withoutOffset(requested, ErrorCode.NONE);
  }

  /** Returns false if the search has to wait for the disk. */
  #runSearch(lookup: Lookup, search: TimeSearch, log: ReplicaLog, end: Offset): boolean {
    const { decodeBatch = decodeRecordBatch } = this.#context.config;
    for (;;) {
      if (lookup.reading !== null) {
        const { batch, ticket } = lookup.reading;
        if (ticket.result === "waiting") return false;
        search.visit(batch, ticket.result, log.logStartOffset, decodeBatch);
      }
      const batch = search.nextBatch(log, end);
      if (batch === null) return true;
      const ticket = this.#reader.request(log, batch.baseOffset, end, batch.sizeBytes);
      lookup.reading = { batch, ticket };
    }
  }
}

function lookupOf(
  requested: ListOffsetsPartition,
  isRepeated: boolean,
  apiVersion: number,
): Lookup {
  const { timestampMs } = requested;
  const isSupported = timestampMs >= 0 || apiVersion >= (SUPPORTED_SINCE[timestampMs] ?? Infinity);
  if (isRepeated || !isSupported) {
    const errorCode = isRepeated ? ErrorCode.INVALID_REQUEST : ErrorCode.UNSUPPORTED_VERSION;
    return {
      requested,
      search: null,
      reading: null,
      response: withoutOffset(requested, errorCode),
    };
  }
  const wanted = timestampMs === MAX_TIMESTAMP ? "max" : timestampMs;
  const search = wanted === "max" || wanted >= 0 ? new TimeSearch(wanted) : null;
  return { requested, search, reading: null, response: null };
}

function withoutOffset(
  { topic, partition }: ListOffsetsPartition,
  errorCode: ErrorCode,
): ListOffsetsPartitionResponse {
  return { topic, partition, errorCode, timestampMs: -1, offset: -1, leaderEpoch: -1 };
}
