import { required } from "../../../base/assert.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type {
  AddedPartitions,
  RequestOf,
  TransactionPartitionResult,
} from "../../../wire/index.ts";
import { partitionOfKey } from "../../coordinator/partitionOfKey.ts";
import { clientOf } from "../../outbox.ts";
import type { Origin } from "../../outbox.ts";
import { isInternalTopic, OFFSETS_TOPIC } from "../../replicas/internalTopic.ts";
import { hasPartition } from "../../transactions/markerSender.ts";
import { TRANSACTION_DEFAULTS } from "../../transactions/transactionConfig.ts";
import {
  addPartitions,
  endInOwnEpoch,
  endInSharedEpoch,
  initProducer,
  nextProducer,
  OWN_EPOCHS,
} from "../../transactions/transitions.ts";
import type { ApiContext } from "../apiContext.ts";

/** The first versions that know PRODUCER_FENCED (KIP-588). */
const INIT_FENCED_SINCE = 4;
const FENCED_SINCE = 2;
/** The first version of AddPartitionsToTxn that only brokers send. */
const BROKERS_SINCE = 4;
/** The first version of EndTxn that bumps the epoch (KIP-890). */
const OWN_EPOCHS_SINCE = 5;
const NO_PRODUCER = { producerId: -1, producerEpoch: -1 };

/** Handles InitProducerId for a producer with a transactional id. */
export function initTransactions(
  { config, out, transactions }: ApiContext,
  origin: Origin,
  request: RequestOf<"initProducerId">,
): void {
  const { api, transactionTimeoutMs: timeoutMs } = request;
  const transactionalId = request.transactionalId ?? "";
  const fail = (errorCode: ErrorCode): void =>
    out.respond(origin, {
      api,
      errorCode: errorFor(origin, errorCode, INIT_FENCED_SINCE),
      ...NO_PRODUCER,
    });
  if (transactionalId === "" || (request.producerId === -1) !== (request.producerEpoch === -1)) {
    return fail(ErrorCode.INVALID_REQUEST);
  }
  const timeoutMsMax =
    config.transactionMaxTimeoutMs ?? TRANSACTION_DEFAULTS.transactionMaxTimeoutMs;
  if (timeoutMs <= 0 || timeoutMs > timeoutMsMax)
    return fail(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
  transactions().coordinator.handle({
    transactionalId,
    transition: (known, environment) =>
      initProducer(known, { ...request, transactionalId, timeoutMs }, environment),
    mayWait: true,
    done: (errorCode, transaction) => {
      if (errorCode !== ErrorCode.NONE) return fail(errorCode);
      // The previous producer's transaction is being aborted, and the client tries again.
      if (transaction?.state !== "Empty") return fail(ErrorCode.CONCURRENT_TRANSACTIONS);
      out.respond(origin, { api, errorCode, ...nextProducer(transaction) });
    },
  });
}

export function addPartitionsToTxn(
  context: ApiContext,
  origin: Origin,
  request: RequestOf<"addPartitionsToTxn">,
): void {
  const { api, transactions: requested = [] } = request;
  const { out } = context;
  if (origin.kind === "client" && origin.apiVersion < BROKERS_SINCE) {
    const added = { ...NO_PRODUCER, ...request, verifyOnly: false };
    return addOrVerify(context, origin, added, 0, (partitions) =>
      out.respond(origin, { api, partitions }),
    );
  }
  const transactions = requested.map(({ transactionalId }) => {
    return { transactionalId, partitions: [] as readonly TransactionPartitionResult[] };
  });
  let left = requested.length;
  if (left === 0) out.respond(origin, { api, partitions: [], transactions });
  for (const [at, added] of requested.entries()) {
    addOrVerify(context, origin, added, OWN_EPOCHS, (partitions) => {
      transactions[at] = { transactionalId: added.transactionalId, partitions };
      if (--left === 0) out.respond(origin, { api, partitions: [], transactions });
    });
  }
}

/** Adds the group's partition of the offsets topic, so that it gets a marker like any other. */
export function addOffsetsToTxn(
  context: ApiContext,
  origin: Origin,
  request: RequestOf<"addOffsetsToTxn">,
): void {
  const { config, groups, out } = context;
  const { api, groupId } = request;
  const partition =
    groups.partitionOf(groupId) ?? partitionOfKey(groupId, config.offsetsTopicPartitions);
  const partitions = [{ topic: OFFSETS_TOPIC, partition }];
  add(context, { ...NO_PRODUCER, ...request, partitions }, 0, (errorCode) => {
    out.respond(origin, { api, errorCode: errorFor(origin, errorCode, FENCED_SINCE) });
  });
}

/** Responds once the decision is replicated. The markers follow. */
export function endTxn(
  { out, transactions }: ApiContext,
  origin: Origin,
  request: RequestOf<"endTxn">,
): void {
  const { api, transactionalId } = request;
  const hasOwnEpoch = clientOf(origin).apiVersion >= OWN_EPOCHS_SINCE;
  const end = hasOwnEpoch ? endInOwnEpoch : endInSharedEpoch;
  transactions().coordinator.handle({
    transactionalId,
    transition: (known, environment) => end(known, { ...NO_PRODUCER, ...request }, environment),
    // A held duplicate in a shared epoch could end the next transaction.
    mayWait: hasOwnEpoch,
    done: (errorCode, transaction) => {
      const producer =
        errorCode === ErrorCode.NONE
          ? nextProducer(required(transaction, "Only a known transaction can end."))
          : NO_PRODUCER;
      out.respond(origin, {
        api,
        errorCode: errorFor(origin, errorCode, FENCED_SINCE),
        ...producer,
      });
    },
  });
}

/** One invalid partition fails the others too. */
function addOrVerify(
  context: ApiContext,
  origin: Origin,
  request: AddedPartitions,
  version: number,
  done: (results: readonly TransactionPartitionResult[]) => void,
): void {
  const { partitions } = request;
  const finish = (errorCodes: readonly ErrorCode[]): void =>
    done(
      partitions.map(({ topic, partition }, at) => {
        const errorCode = required(errorCodes[at], "Every partition has a result.");
        return { topic, partition, errorCode: errorFor(origin, errorCode, FENCED_SINCE) };
      }),
    );
  const problems = partitions.map((one) => {
    if (version !== OWN_EPOCHS && isInternalTopic(one.topic))
      return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    return hasPartition(context.state.metadata, one) ? null : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  });
  if (problems.some((problem) => problem !== null)) {
    return finish(problems.map((problem) => problem ?? ErrorCode.OPERATION_NOT_ATTEMPTED));
  }
  if (request.verifyOnly) context.transactions().coordinator.verify(request, finish);
  else add(context, request, version, (errorCode) => finish(partitions.map(() => errorCode)));
}

function add(
  { transactions }: ApiContext,
  request: Omit<AddedPartitions, "verifyOnly">,
  version: number,
  done: (errorCode: ErrorCode) => void,
): void {
  transactions().coordinator.handle({
    transactionalId: request.transactionalId,
    transition: (known, environment) => addPartitions(known, { ...request, version }, environment),
    mayWait: true,
    done,
  });
}

function errorFor(origin: Origin, errorCode: ErrorCode, fencedSince: number): ErrorCode {
  const isOld = origin.kind === "client" && origin.apiVersion < fencedSince;
  return isOld && errorCode === ErrorCode.PRODUCER_FENCED
    ? ErrorCode.INVALID_PRODUCER_EPOCH
    : errorCode;
}
