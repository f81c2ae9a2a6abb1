import { INIT_PRODUCER_ID } from "../../sim/client/networkClient.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { MetadataTopic } from "../../wire/index.ts";
import { CommandError } from "../terminal/commandError.ts";
import { brokerError, leaderOf, withRetries } from "./cluster.ts";
import type { Cluster } from "./cluster.ts";
import { MESSAGE_BYTES_MAX, Producer } from "./producer.ts";
import type { Identity, Outgoing, Transport, WriteOptions } from "./producer.ts";
import { topicConfigs } from "./topicConfigs.ts";

const TIMEOUT_MS = 10_000;
/** How long to wait for the brokers to auto-create a topic. */
const CREATION_MS = 3_000;

/** A producer for one topic of a cluster that is reached over TCP. */
export interface TopicWriter {
  readonly partitionCount: number;
  /** The largest batch that the topic accepts (max.message.bytes). */
  readonly messageBytesMax: number;
  /** Resolves when all records are acknowledged. With acks=all, retries create no duplicates. */
  write(
    records: readonly Outgoing[],
    onAcknowledged?: WriteOptions["onAcknowledged"],
  ): Promise<void>;
}

export async function openTopicWriter(
  cluster: Cluster,
  topic: string,
  acks: 0 | 1 | -1,
): Promise<TopicWriter> {
  const { partitions } = await withRetries(() => cluster.topic(topic, true), CREATION_MS);
  const transport = tcpTransport(cluster, topic, acks);
  const isIdempotent = acks === -1;
  const producer = new Producer(isIdempotent ? await transport.initProducerId() : null);
  const batchBytesMax = await fetchMessageBytesMax(cluster, topic);
  return {
    partitionCount: partitions.length,
    messageBytesMax: batchBytesMax,
    write: (records, onAcknowledged = () => {}) =>
      producer.write(transport, partitions.length, records, {
        isIdempotent,
        isSticky: true,
        batchBytesMax,
        onAcknowledged,
      }),
  };
}

function tcpTransport(cluster: Cluster, topic: string, acks: 0 | 1 | -1): Transport {
  /** Null before the first lookup and after a failure. */
  let metadata: MetadataTopic | null = null;
  const attempt = async (partition: number, records: Uint8Array): Promise<number> => {
    metadata ??= await cluster.topic(topic, true);
    const leader = leaderOf(metadata, metadata.partitions[partition]!);
    const partitions = [{ topic, partition, records }];
    const request = {
      api: "produce",
      transactionalId: null,
      acks,
      timeoutMs: TIMEOUT_MS,
      partitions,
    } as const;
    if (acks === 0) {
      await (await cluster.connectionTo(leader)).sendOneWay(request);
      return -1;
    }
    const { errorCode, errorMessage, baseOffset } = (await cluster.send(leader, request))
      .partitions[0]!;
    const isStored =
      errorCode === ErrorCode.NONE || errorCode === ErrorCode.DUPLICATE_SEQUENCE_NUMBER;
    if (!isStored) throw brokerError(errorCode, `${topic}-${partition}`, errorMessage);
    return baseOffset;
  };
  return {
    nowMs: () => Date.now(),
    initProducerId: () => withRetries(() => initProducerId(cluster)),
    produce: (partition, batch) =>
      withRetries(() =>
        attempt(partition, batch).catch((error: unknown) => {
          metadata = null;
          throw error;
        }),
      ),
  };
}

async function initProducerId(cluster: Cluster): Promise<Identity> {
  const { errorCode, producerId, producerEpoch } =
    await cluster.requestAny<"initProducerId">(INIT_PRODUCER_ID);
  if (errorCode !== ErrorCode.NONE) throw brokerError(errorCode, "Cannot get a producer id");
  return { producerId, producerEpoch };
}

async function fetchMessageBytesMax(cluster: Cluster, topic: string): Promise<number> {
  try {
    const configs = await withRetries(() => topicConfigs(cluster, topic), CREATION_MS);
    const limit = configs.find(({ name }) => name === "max.message.bytes")?.value;
    return Math.min(Number(limit ?? MESSAGE_BYTES_MAX), MESSAGE_BYTES_MAX);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    // A Kafka user may be allowed to write to a topic but not to describe it. The broker still enforces its limit.
    return MESSAGE_BYTES_MAX;
  }
}
