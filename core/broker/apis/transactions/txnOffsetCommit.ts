import { ErrorCode } from "../../../wire/index.ts";
import type { TxnOffsetCommitRequest } from "../../../wire/index.ts";
import { clientOf } from "../../outbox.ts";
import type { Origin } from "../../outbox.ts";
import type { GroupApiContext } from "../apiContext.ts";
import { commitOffsets, prepareCommit } from "../offsetCommit.ts";

/** Earlier versions do not know TRANSACTION_ABORTABLE. */
const ABORTABLE_VERSION = 4;
/** From this version on, the request replaces AddOffsetsToTxn (KIP-890). */
const ADD_OFFSETS_VERSION = 5;
/** From this version on, topics are identified by id, and the errors of KIP-848 are reported (KIP-1319). */
const TOPIC_ID_VERSION = 6;

/** Writes offsets that stay pending until a marker ends the producer's transaction (KIP-447). */
export function txnOffsetCommit(
  context: GroupApiContext,
  origin: Origin,
  request: TxnOffsetCommitRequest,
): void {
  const { groups: coordinator } = context;
  const { groupId, transactionalId, producerId = -1, producerEpoch = -1 } = request;
  const { generationId = -1, memberId = "", groupInstanceId = null } = request;
  const { apiVersion } = clientOf(origin);
  const hasTopicIds = apiVersion >= TOPIC_ID_VERSION;
  const { partitions, respond } = prepareCommit(context, origin, request, hasTopicIds);
  if (partitions.length === 0) return respond(ErrorCode.NONE);
  const shard = groupId === "" ? ErrorCode.INVALID_GROUP_ID : coordinator.shardOf(groupId);
  if (typeof shard === "number") return respond(shard);
  const producer = { producerId, producerEpoch };
  const transaction = {
    ...producer,
    transactionalId,
    verifyOnly: apiVersion < ADD_OFFSETS_VERSION,
  };
  coordinator.topic.verify(shard.log.partition, transaction, (errorCode) => {
    if (errorCode !== ErrorCode.NONE) return respond(verificationError(errorCode, apiVersion));
    // Verification can be turned off, and no marker could end the transaction of such a producer.
    if (!Number.isSafeInteger(producerId) || producerId < 0 || producerEpoch < 0) {
      return respond(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    }
    // The member is checked only now, because the group may have rebalanced during the verification.
    const commit = { groupId, generationId, memberId, groupInstanceId, partitions, producer };
    commitOffsets(coordinator, { ...commit, hasMemberEpochs: hasTopicIds }, respond);
  });
}

function verificationError(errorCode: ErrorCode, apiVersion: number): ErrorCode {
  switch (errorCode) {
    case ErrorCode.TRANSACTION_ABORTABLE:
      return apiVersion < ABORTABLE_VERSION ? ErrorCode.INVALID_TXN_STATE : errorCode;
    // Producers retry after this error without looking for another group coordinator.
    case ErrorCode.CONCURRENT_TRANSACTIONS:
    case ErrorCode.NETWORK_EXCEPTION:
      return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    default:
      return errorCode;
  }
}
