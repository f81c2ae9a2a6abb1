import { assert } from "../base/assert.ts";
import { NO_NODE, offset } from "../base/ids.ts";
import type { NodeId, Offset } from "../base/ids.ts";
import { partitionKey } from "../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../metadata/clusterMetadata.ts";
import { ErrorCode } from "../wire/index.ts";
import type { AdminResponse, ClientResponse } from "../wire/index.ts";
import type {
  AcknowledgedRecord,
  AssignmentChange,
  CommittedOffset,
  History,
  OperationRecord,
  ProcessedRun,
  ReadRun,
  Reply,
  RequestFacts,
  RequestFrames,
  RequestOutcome,
  RequestRecord,
  Seek,
  StaleRead,
  TransactionRecord,
  UnacknowledgedRecord,
} from "./history.ts";
import { readBatches } from "./records.ts";

/**
 * Exceeds the number of requests that the view shows. When the list reaches twice this length, the older half
 * is dropped.
 */
const REQUESTS_KEPT = 5_000;
/** The number of entries that each of the other lists keeps in a bounded history. */
const OTHERS_KEPT = 10_000;
/** The objects behind one request and one record, as measured in V8. */
const REQUEST_BYTES = 500;
const RECORD_BYTES = 150;

/** Records the history of all clients. */
export class HistoryLog implements History {
  /** Receives the frame in which a produce request is sent. */
  onProduceFrame?: (frame: Uint8Array, request: number) => void;
  /** Receives each acknowledged record, and the time since its first request was sent. */
  onAcknowledged?: (record: AcknowledgedRecord, tookUs: number) => void;
  /** Receives each run of records that a consumer has processed. */
  onProcessed?: (run: ProcessedRun) => void;
  onSeek?: (seek: Seek) => void;
  onAssigned?: (change: AssignmentChange) => void;
  readonly #keepsAll: boolean;
  #requests: RequestRecord[] = [];
  #requestCount = 0;
  readonly #operations: OperationRecord[] = [];
  readonly #acknowledgedEnds = new Map<PartitionKey, number>();
  /** By partition, and then by client. */
  readonly #acknowledgedCounts = new Map<PartitionKey, Map<number, number>>();
  readonly #acknowledged: AcknowledgedRecord[] = [];
  readonly unacknowledged: UnacknowledgedRecord[] = [];
  readonly reads: ReadRun[] = [];
  readonly #processed: ProcessedRun[] = [];
  readonly #forgottenClients = new Set<number>();
  readonly seeks: Seek[] = [];
  readonly assignments: AssignmentChange[] = [];
  readonly commits: CommittedOffset[] = [];
  readonly staleReads: StaleRead[] = [];
  readonly transactions: TransactionRecord[] = [];
  /** The consumers that have ever been set to commit before their work, and so may skip records. */
  readonly earlyCommitters = new Set<number>();

  /**
   * `checkHistory` requires `keepsAll`, but keeping everything would exhaust the memory of a page that runs
   * for hours.
   */
  constructor(keepsAll = true) {
    this.#keepsAll = keepsAll;
  }

  get requests(): readonly RequestRecord[] {
    return this.#requests;
  }

  get nextRequestId(): number {
    return this.#requestCount + 1;
  }

  get operations(): readonly OperationRecord[] {
    return this.#operations;
  }

  get acknowledged(): readonly AcknowledgedRecord[] {
    return this.#acknowledged;
  }

  get processed(): readonly ProcessedRun[] {
    return this.#processed;
  }

  /** The estimated memory of the requests with the records that they fetched, and of the operations. */
  get sizeBytes(): number {
    let bytes = (this.#requests.length + this.#operations.length) * REQUEST_BYTES;
    // A producer that reaches no broker fails its records without a request, which would trim this list.
    bytes += this.unacknowledged.length * RECORD_BYTES;
    for (const { outcome } of this.#requests) {
      if (outcome.kind !== "answered") continue;
      for (const { key, value } of outcome.records)
        bytes += RECORD_BYTES + key.length + value.length;
    }
    return bytes;
  }

  startOperation(
    client: number,
    kind: OperationRecord["kind"],
    nowUs: number,
    details?: Pick<OperationRecord, "record" | "reset">,
  ): number {
    const id = this.#operations.length + 1;
    this.#operations.push({
      id,
      client,
      kind,
      startedAtUs: nowUs,
      endedAtUs: null,
      state: "running",
      ...details,
    });
    return id;
  }

  /** Reopens an operation for another attempt. */
  resumeOperation(id: number): void {
    this.#operations[id - 1] = { ...this.#operations[id - 1]!, endedAtUs: null, state: "running" };
  }

  endOperation(id: number, state: "done" | "gaveUp", nowUs: number): void {
    const operation = this.#operations[id - 1];
    assert(operation?.state === "running", "an operation must end only once");
    this.#operations[id - 1] = { ...operation, endedAtUs: nowUs, state };
  }

  sendRequest(
    client: number,
    operation: number,
    attempt: number,
    node: NodeId,
    facts: RequestFacts,
    nowUs: number,
  ): number {
    if (this.#requests.length >= 2 * REQUESTS_KEPT) {
      this.#requests = this.#requests.slice(REQUESTS_KEPT);
      this.#forget();
    }
    const id = ++this.#requestCount;
    this.#requests.push({
      id,
      client,
      operation,
      attempt,
      node,
      facts,
      sentAtUs: nowUs,
      endedAtUs: null,
      outcome: { kind: "waiting" },
      frames: null,
    });
    return id;
  }

  /** Stores a request's frames when it is sent and when its response arrives. */
  noteFrames(id: number, frames: RequestFrames): void {
    const at = id - (this.#requests[0]?.id ?? 0);
    const request = at < 0 ? undefined : this.#requests[at];
    if (request !== undefined) this.#requests[at] = { ...request, frames };
  }

  /** Ignored for a request that was dropped from the history. */
  endRequest(id: number, outcome: RequestOutcome, nowUs: number): void {
    const at = id - (this.#requests[0]?.id ?? 0);
    if (at < 0) return;
    const request = this.#requests[at];
    assert(request?.outcome.kind === "waiting", "a request must end only once");
    this.#requests[at] = { ...request, endedAtUs: nowUs, outcome };
  }

  acknowledge(record: AcknowledgedRecord): void {
    this.#acknowledged.push(record);
    const first = this.#requests[record.requests[0]! - (this.#requests[0]?.id ?? 0)];
    // A transaction's records count as acknowledged only at its commit, long after their responses.
    const last = this.#requests[record.requests.at(-1)! - (this.#requests[0]?.id ?? 0)];
    if (first !== undefined && last !== undefined)
      this.onAcknowledged?.(record, (last.endedAtUs ?? record.atUs) - first.sentAtUs);
    // Check here too, because one request can acknowledge many records.
    if (this.#acknowledged.length >= 2 * OTHERS_KEPT) this.#forget();
    const key = partitionKey(record.topic, record.partition);
    const counts = this.#acknowledgedCounts.get(key) ?? new Map<number, number>();
    counts.set(record.client, (counts.get(record.client) ?? 0) + 1);
    this.#acknowledgedCounts.set(key, counts);
    if (record.acks !== -1) return;
    const end = Math.max(record.offset + 1, this.acknowledgedEnd(key));
    this.#acknowledgedEnds.set(key, end);
  }

  process(run: ProcessedRun): void {
    this.#processed.push(run);
    if (this.#processed.length >= 2 * OTHERS_KEPT) this.#forget();
    this.onProcessed?.(run);
  }

  seek(seek: Seek): void {
    this.seeks.push(seek);
    this.onSeek?.(seek);
  }

  assign(change: AssignmentChange): void {
    this.assignments.push(change);
    this.onAssigned?.(change);
  }

  acknowledgedCount(client: number, topic: string, partition: number): number {
    return this.#acknowledgedCounts.get(partitionKey(topic, partition))?.get(client) ?? 0;
  }

  /** The offset after the partition's last record acknowledged with acks=all. */
  acknowledgedEnd(key: PartitionKey): number {
    return this.#acknowledgedEnds.get(key) ?? 0;
  }

  hasForgottenRecords(client: number): boolean {
    return this.#forgottenClients.has(client);
  }

  #forget(): void {
    if (this.#keepsAll) return;
    for (const list of [this.#acknowledged, this.#processed])
      for (const { client } of list.slice(0, -OTHERS_KEPT)) this.#forgottenClients.add(client);
    const { unacknowledged, reads, seeks, commits, staleReads, transactions } = this;
    for (const list of [
      this.#acknowledged,
      unacknowledged,
      reads,
      this.#processed,
      seeks,
      this.assignments,
      commits,
      staleReads,
      transactions,
    ]) {
      list.splice(0, list.length - OTHERS_KEPT);
    }
  }
}

type Answered = Extract<RequestOutcome, { kind: "answered" }>;

export function summarizeReply(reply: Reply<ClientResponse>, facts: RequestFacts): RequestOutcome {
  return reply.kind === "answered" ? summarizeResponse(reply.response, facts) : reply;
}

export function summarizeAdminReply(reply: Reply<AdminResponse>): RequestOutcome {
  if (reply.kind !== "answered") return reply;
  const { errorCode, errorMessage, controllerId: leaderHint, result } = reply.response;
  return withDefaults({ errorCode, errorMessage, leaderHint, result });
}

/**
 * Summarizes a response for the history. If it has several partitions, the first failed one is used, or the
 * first one if none failed.
 */
function summarizeResponse(response: ClientResponse, facts: RequestFacts): Answered {
  switch (response.api) {
    case "produce": {
      const result = firstFailed(response.partitions);
      if (result === undefined) return withDefaults({});
      const { errorCode, errorMessage, baseOffset, currentLeader } = result;
      const leaderHint = currentLeader?.leaderId ?? NO_NODE;
      return withDefaults({ errorCode, errorMessage, baseOffset, leaderHint });
    }
    case "fetch": {
      const result = response.partitions[0];
      if (result === undefined) return withDefaults({ errorCode: response.errorCode });
      const { errorCode, highWatermark, currentLeader } = result;
      const leaderHint = currentLeader?.leaderId ?? NO_NODE;
      const from: Offset = facts.kind === "fetch" ? facts.fetchOffset : offset(0);
      return withDefaults({
        errorCode,
        highWatermark,
        leaderHint,
        records: readBatches(result, from).records,
      });
    }
    case "createTopics":
    case "incrementalAlterConfigs": {
      const results = response.api === "createTopics" ? response.topics : response.responses;
      const { errorCode, errorMessage } = firstFailed(results) ?? {};
      return withDefaults({
        errorCode: errorCode ?? ErrorCode.NONE,
        errorMessage: errorMessage ?? null,
      });
    }
    case "metadata":
      return withDefaults({
        leaderHint: response.controllerId === -1 ? NO_NODE : response.controllerId,
      });
    case "findCoordinator":
      return withDefaults({
        errorCode: firstFailed(response.coordinators)?.errorCode ?? ErrorCode.NONE,
      });
    case "offsetFetch":
      return withDefaults({ errorCode: firstFailed(response.groups)?.errorCode ?? ErrorCode.NONE });
    case "offsetCommit":
    case "txnOffsetCommit":
    case "addPartitionsToTxn":
    case "listOffsets":
      return withDefaults({
        errorCode: firstFailed(response.partitions)?.errorCode ?? ErrorCode.NONE,
      });
    default:
      return withDefaults("errorCode" in response ? { errorCode: response.errorCode } : {});
  }
}

/** Returns the first failed element, or the first element if none failed. */
function firstFailed<All extends readonly { readonly errorCode: ErrorCode }[]>(
  all: All,
): All[number] | undefined {
  return all.find(({ errorCode }) => errorCode !== ErrorCode.NONE) ?? all[0];
}

function withDefaults(facts: Partial<Answered>): Answered {
  return {
    kind: "answered",
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    baseOffset: -1,
    leaderHint: NO_NODE,
    highWatermark: -1,
    records: [],
    result: null,
    ...facts,
  };
}
