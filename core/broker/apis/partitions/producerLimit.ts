import type { PartitionKey } from "../../../metadata/clusterMetadata.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type { PartitionsContext } from "../../context.ts";
import type { ProducerStates } from "../../replicas/producerStates.ts";
import { TRANSACTION_DEFAULTS } from "../../transactions/transactionConfig.ts";
import type { Rejection } from "./producedBatch.ts";

/** A partition with a smaller share of the limit stays usable when another one has exhausted it. */
const SHARE_MIN = 0.01;

/** Rejects a producer that a partition has no room for, because forgetting another one could duplicate its retry. */
export function producerLimitRejection(
  { config, partitions: { logs } }: Pick<PartitionsContext, "config" | "partitions">,
  key: PartitionKey,
  producerId: number,
): Rejection | null {
  if (producerId < 0) return null;
  const { producersMax = TRANSACTION_DEFAULTS.producersMax } = config;
  const known = logs.get(key)?.producers;
  if (known === undefined || countProducers(known) < SHARE_MIN * producersMax) return null;
  if (known.states.has(producerId) || known.firstBatches.has(producerId)) return null;
  let count = 0;
  for (const { producers } of logs.values()) count += countProducers(producers);
  if (count < producersMax) return null;
  return {
    errorCode: ErrorCode.POLICY_VIOLATION,
    errorMessage: `Partition ${key} cannot accept producer id ${producerId}: the broker has reached its limit of ${producersMax} producers. Reuse producers, or lower producer.id.expiration.ms.`,
  };
}

function countProducers({ states, firstBatches }: ProducerStates): number {
  return states.size + firstBatches.size;
}
