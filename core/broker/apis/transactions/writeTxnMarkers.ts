import { assert, required } from "../../../base/assert.ts";
import { partitionKey } from "../../../metadata/clusterMetadata.ts";
import {
  ErrorCode,
  readBatchHeader,
  rewriteBatchOffsets,
  stampBatch,
} from "../../../wire/index.ts";
import type { RequestOf } from "../../../wire/index.ts";
import { encodeMarker } from "../../../wire/recordBatch.ts";
import { wallClockMs } from "../../clock.ts";
import type { GroupCoordinator } from "../../groups/groupCoordinator.ts";
import type { Origin } from "../../outbox.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../replicas/internalTopic.ts";
import type { LedPartition } from "../../replicas/ledPartition.ts";
import { EPOCH_GUARD } from "../../replicas/producerStates.ts";
import { appendAsLeader } from "../../replicas/replica.ts";
import { FIRST_OFFSET } from "../../replicas/replicaLog.ts";
import { markersTimeoutUs } from "../../timeouts.ts";
import { otherOptionOf } from "../../topicDefaults.ts";
import { ledLogFor } from "../partitions/ledLog.ts";
import { acknowledgement } from "../produce.ts";
import type { ServingContext } from "../servingContext.ts";
import { localLogFor } from "../tools/localLog.ts";
import { WaitingRequests } from "../waitingRequests.ts";

type Request = RequestOf<"writeTxnMarkers">;
type RequestedMarker = Request["markers"][number];

/** An error code, or a function that returns null until the marker is replicated or has failed. */
type Outcome = ErrorCode | (() => ErrorCode | null);

interface PendingMarkers {
  readonly origin: Origin;
  readonly request: Request;
  readonly deadlineUs: number;
  /** In the order of the request's markers and their partitions. */
  readonly outcomes: Outcome[][];
}

/** From this transaction version on, every marker bumps its producer's epoch (KIP-890). */
const BUMPS_EPOCH_SINCE = 2;

/** Appends the markers that end transactions, and responds once they are replicated, as with acks=all. */
export class WriteTxnMarkers {
  readonly #context: ServingContext;
  readonly #groups: Pick<GroupCoordinator, "markerAppended">;
  readonly #waiting: WaitingRequests<PendingMarkers>;

  constructor(context: ServingContext, groups: Pick<GroupCoordinator, "markerAppended">) {
    this.#context = context;
    this.#groups = groups;
    this.#waiting = new WaitingRequests(context.clock, context.partitions.changes);
  }

  handle(origin: Origin, request: Request): void {
    const { clock, config, partitions } = this.#context;
    const outcomes = request.markers.map((marker) =>
      marker.partitions.map(({ topic, partition }) => this.#write(marker, topic, partition)),
    );
    const deadlineUs = clock.nowUs + markersTimeoutUs(config);
    const pending = { origin, request, deadlineUs, outcomes };
    const keys = request.markers.flatMap((marker) =>
      marker.partitions.map(({ topic, partition }) => partitionKey(topic, partition)),
    );
    this.#waiting.add(pending, keys);
    this.#waiting.wake(pending);
    partitions.mayCompleteRequests = true;
  }

  isAnyOverdue(): boolean {
    return this.#waiting.isAnyOverdue;
  }

  /** Responds to all requests whose result is now known. */
  completePending(): void {
    this.#waiting.complete((pending) => this.#tryRespond(pending));
  }

  #tryRespond({ origin, request, deadlineUs, outcomes }: PendingMarkers): boolean {
    const { clock, out } = this.#context;
    let isComplete = true;
    for (const row of outcomes) {
      for (const [at, outcome] of row.entries()) {
        if (typeof outcome === "number") continue;
        row[at] = outcome() ?? (clock.nowUs < deadlineUs ? outcome : ErrorCode.REQUEST_TIMED_OUT);
        if (row[at] === outcome) isComplete = false;
      }
    }
    if (!isComplete) return false;
    const markers = request.markers.map(({ producerId, partitions }, row) => ({
      producerId,
      partitions: partitions.map(({ topic, partition }, at) => {
        const errorCode = outcomes[row]?.[at];
        assert(typeof errorCode === "number", "Every marker has a result before the response.");
        return { topic, partition, errorCode };
      }),
    }));
    out.respond(origin, { api: request.api, markers });
    return true;
  }

  #write(marker: RequestedMarker, topic: string, partition: number): Outcome {
    const { wal, raftPartitions } = this.#context;
    // Unlike with Produce, Kafka also reports a partition as unknown if this broker has no replica of it.
    if (typeof localLogFor(this.#context, topic, partition) === "number") {
      return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
    const found = ledLogFor(this.#context, topic, partition, -1);
    if (typeof found === "number") return found;
    if (topic === TRANSACTIONS_TOPIC) return ErrorCode.INVALID_TOPIC_EXCEPTION;
    const isProducerValid = Number.isSafeInteger(marker.producerId) && marker.producerId >= 0;
    if (!isProducerValid || marker.producerEpoch < 0) return ErrorCode.INVALID_REQUEST;
    if (wal.isFull || wal.isOnReserve) return ErrorCode.KAFKA_STORAGE_ERROR;
    const bytes = this.#encode(marker, topic);
    if (found.led !== null) return this.#append(found.led, marker, bytes);
    const guard = marker.transactionVersion >= BUMPS_EPOCH_SINCE ? EPOCH_GUARD : FIRST_OFFSET;
    const entry = rewriteBatchOffsets(bytes, guard, found.leaderEpoch);
    const proposal = raftPartitions.propose(found.log.key, entry);
    return typeof proposal === "number" ? proposal : () => proposal.errorCode;
  }

  #encode(marker: RequestedMarker, topic: string): Uint8Array {
    const { clock, config, state } = this.#context;
    const timestampMs = wallClockMs(clock);
    const bytes = encodeMarker({ ...marker, isCommit: marker.committed, timestampMs });
    const type = otherOptionOf(state.metadata.topics.get(topic), config, "message.timestamp.type");
    return type === "LogAppendTime" ? stampBatch(bytes, type, timestampMs).bytes : bytes;
  }

  #append(led: LedPartition, requested: RequestedMarker, bytes: Uint8Array): Outcome {
    const { log, leaderEpoch } = led;
    if (led.isUnderMinIsr) return ErrorCode.NOT_ENOUGH_REPLICAS;
    const marker = { ...requested, isCommit: requested.committed };
    const check = log.producers.checkMarker(marker, marker.transactionVersion >= BUMPS_EPOCH_SINCE);
    if (check.kind === "refused") return check.errorCode;
    const header = required(readBatchHeader(bytes), "An encoded marker has a complete header.");
    const { lastOffset } = appendAsLeader(this.#context, led, header, bytes);
    const appended = { leaderEpoch, lastOffset };
    if (log.topic === OFFSETS_TOPIC) this.#groups.markerAppended(log.partition, marker, appended);
    return () => {
      const current = this.#context.partitions.led.get(log.key);
      return acknowledgement(current?.log === log ? current : undefined, -1, appended);
    };
  }
}
