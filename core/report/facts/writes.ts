import type { NodeId } from "../../base/ids.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import { ErrorCode, readBatchHeader } from "../../wire/index.ts";
import type { BatchRecord } from "../../wire/index.ts";
import type { AppendedBatch } from "../../world/appendedBatch.ts";
import type { Ledger } from "../../world/ledger.ts";
import { filterRequests } from "./clientRequests.ts";
import type { SentRequest } from "./clientRequests.ts";
import type { PartitionLog, PartitionLogs } from "./partitionLogs.ts";
import { recordContent, recordsIn } from "./recordContent.ts";

/** The records that one produce request sends to one partition. */
export interface Write {
  readonly request: SentRequest<"produce">;
  /** The client ID. */
  readonly client: string;
  readonly topic: string;
  readonly key: PartitionKey;
  /** Undefined if the partition did not exist. */
  readonly log: PartitionLog | undefined;
  /** The node that the request was sent to. */
  readonly node: NodeId;
  readonly acks: number;
  readonly records: readonly BatchRecord[];
  /** The `recordContent` each record. */
  readonly contents: readonly string[];
  /** The producer ID and first sequence number, or null if the producer is not idempotent. */
  readonly sequence: string | null;
  readonly sentAtUs: number;
  /** When the response arrived or the connection closed. `Infinity` if the write is still pending. */
  readonly endedAtUs: number;
  /** The error code in the response, or null without a response. NONE for acks=0. */
  readonly errorCode: ErrorCode | null;
  /** The offset of the first record, or -1 without a response. */
  readonly baseOffset: number;
  /** The batch that holds these records, or null if no broker appended them. */
  readonly batch: AppendedBatch | null;
}

export const isAcknowledged = ({ errorCode }: Write): boolean => errorCode === ErrorCode.NONE;

export const countRecords = (writes: readonly Write[]): number =>
  writes.reduce((sum, { records }) => sum + records.length, 0);

/** The writes in the order in which they were sent. */
export function collectWrites(
  requests: readonly SentRequest[],
  logs: PartitionLogs,
  ledger: Ledger,
): readonly Write[] {
  return filterRequests(requests, "produce").flatMap((request) => writesIn(request, logs, ledger));
}

function writesIn(request: SentRequest<"produce">, logs: PartitionLogs, ledger: Ledger): Write[] {
  const { client, node, sentAtUs, endedAtUs, body, response } = request;
  return body.partitions.map((sent) => {
    const { topicId, partition, records: bytes } = sent;
    const log = logs.find(sent, sentAtUs);
    const topic = sent.topic || (log?.topic ?? topicId ?? "");
    const records = recordsIn(bytes);
    const [contents, sequence] = [records.map(recordContent), sequenceKey(bytes)];
    const batch = ledger.writeOf(request, { topic, partition })?.batch ?? null;
    // A leader takes any batch with a known sequence number for a retry, whatever its records are.
    const stored = sequence === null || batch === null ? null : log?.bytes.get(batch.id);
    const isOther = stored && recordsIn(stored).map(recordContent).join() !== contents.join();
    const result = response?.partitions.find(
      (one) => one.topic === sent.topic && one.topicId === topicId && one.partition === partition,
    );
    return {
      request,
      client,
      topic,
      key: partitionKey(topic, partition),
      log,
      node,
      acks: body.acks,
      records,
      contents,
      sequence,
      sentAtUs,
      endedAtUs,
      errorCode: body.acks === 0 ? ErrorCode.NONE : (result?.errorCode ?? null),
      baseOffset: result?.baseOffset ?? -1,
      batch: isOther ? null : batch,
    };
  });
}

function sequenceKey(batch: Uint8Array | null): string | null {
  const header = batch === null ? null : readBatchHeader(batch);
  if (header === null || header.producerId < 0) return null;
  return `${header.producerId} ${header.producerEpoch} ${header.baseSequence}`;
}
