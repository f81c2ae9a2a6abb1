import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../broker/replicas/internalTopic.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import { CoordinatorType, decodeRequest, ErrorCode, errorName } from "../../wire/index.ts";
import type { ErrorCodeName } from "../../wire/index.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import { UNKNOWN_API } from "./exchange.ts";
import type { Exchange } from "./exchange.ts";
import { clientText } from "./faultText.ts";
import { errorsOf, targetText } from "./targets.ts";
import type { Target, TargetError } from "./targets.ts";

/** A request, or a part of one, that a broker did not accept. */
export interface Rejection {
  readonly api: string;
  readonly clientId: string;
  readonly target: Target;
  /** Null if the broker closed the connection instead of responding. */
  readonly error: ErrorCodeName | null;
  /** The error with its cause and fix, if they are known. Ends with a period. */
  readonly reason: string;
  /** The part of `reason` that gives the cause and fix. Absent if they are not known. */
  readonly cause?: string;
  /** The number of the fault that injected the error, or null. */
  readonly fault: number | null;
  /** All of the above in one line. A client that repeats the request gets the same text. */
  readonly text: string;
}

const NO_SASL =
  "SASL is not enabled. Start the cluster with the sasl option, or remove SASL from the client.";
const NO_SHARE_GROUPS = "Share groups (KIP-932) are not supported. Use a consumer group.";

/** The features behind the APIs that brokers cannot decode. */
const MISSING_FEATURES: Readonly<Record<string, string>> = {
  SaslHandshake: NO_SASL,
  SaslAuthenticate: NO_SASL,
  ShareGroupHeartbeat: NO_SHARE_GROUPS,
  ShareFetch: NO_SHARE_GROUPS,
};

/** The rejections in an exchange, without the errors that are routine steps of the protocol. */
export function rejectionsOf(exchange: Exchange, options: RunOptions): readonly Rejection[] {
  const { request, response, metadata, reason, outcome } = exchange;
  if (reason !== null) {
    const fault = exchange.injectedError === null ? null : exchange.fault;
    const cause = whyClosed(exchange, reason);
    return [{ ...rejection(exchange, {}, null, cause, fault), cause }];
  }
  if (outcome !== "error" || request === null || response === null) return [];
  return errorsOf(request, response, metadata.topics).flatMap((error) => {
    const { errorCode, target } = error;
    const name = errorName(errorCode);
    if (errorCode === exchange.injectedError) {
      const { fault } = exchange;
      return rejection(exchange, target, name, `${name}, injected by fault ${fault}.`, fault);
    }
    if (isRoutine(exchange, error, options)) return [];
    const cause = errorCause(exchange, error, options);
    if (!cause) return rejection(exchange, target, name, `${name}.`, null);
    return { ...rejection(exchange, target, name, `${name}. ${cause}`, null), cause };
  });
}

function rejection(
  { api, clientId }: Exchange,
  target: Target,
  error: ErrorCodeName | null,
  reason: string,
  fault: number | null,
): Rejection {
  const name = targetText(target);
  const what = api === UNKNOWN_API ? "a request" : api;
  const text = `Rejected ${what}${name && ` for ${name}`} from ${clientText(clientId)}: ${reason}`;
  return { api, clientId, target, error, reason, fault, text };
}

/** Whether a correct client gets this error from a healthy cluster, and carries on. */
function isRoutine(
  { api, request, metadata }: Exchange,
  { errorCode }: TargetError,
  options: RunOptions,
): boolean {
  switch (errorCode) {
    case ErrorCode.MEMBER_ID_REQUIRED:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
    case ErrorCode.CONCURRENT_TRANSACTIONS:
    case ErrorCode.UNSTABLE_OFFSET_COMMIT:
      return true;
    case ErrorCode.UNSUPPORTED_VERSION:
      return api === "ApiVersions";
    case ErrorCode.REBALANCE_IN_PROGRESS:
      return api !== "OffsetCommit";
    // The topic is being created.
    case ErrorCode.LEADER_NOT_AVAILABLE:
      return api === "Metadata";
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      return (
        request?.api === "metadata" && request.allowAutoTopicCreation && options.autoCreateTopics
      );
    // The first group or transaction makes the brokers create its coordinator's topic.
    case ErrorCode.COORDINATOR_NOT_AVAILABLE: {
      if (request?.api !== "findCoordinator") return false;
      const topic = request.keyType === CoordinatorType.GROUP ? OFFSETS_TOPIC : TRANSACTIONS_TOPIC;
      const count = metadata.topics.get(topic)?.partitionCount ?? 1;
      return !metadata.partitions.has(partitionKey(topic, count - 1));
    }
    default:
      return false;
  }
}

function errorCause(exchange: Exchange, error: TargetError, options: RunOptions): string | null {
  const { errorCode, errorMessage, target } = error;
  if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && target.topic !== undefined) {
    return whyUnknown(exchange, target.topic, target.partition, options);
  }
  const { request } = exchange;
  if (errorCode === ErrorCode.INVALID_SESSION_TIMEOUT && request?.api === "joinGroup") {
    return `A session timeout of ${request.sessionTimeoutMs} ms is outside the range of the options groups.minSessionTimeoutMs and groups.maxSessionTimeoutMs, by default 6 s to 30 min as on a real broker.`;
  }
  if (errorCode === ErrorCode.INVALID_TRANSACTION_TIMEOUT && request?.api === "initProducerId") {
    return `A transaction timeout of ${request.transactionTimeoutMs} ms must be positive and at most the broker's transaction.max.timeout.ms (15 minutes by default).`;
  }
  return errorMessage && errorMessage.replace(/\.?$/, ".");
}

function whyUnknown(
  { api, metadata }: Exchange,
  topic: string,
  partition: number | undefined,
  { autoCreateTopics }: RunOptions,
): string | null {
  const count = metadata.topics.get(topic)?.partitionCount;
  if (count !== undefined) {
    if (partition === undefined || (partition >= 0 && partition < count)) return null;
    return `Topic "${topic}" has ${count} ${count === 1 ? "partition" : "partitions"}.`;
  }
  const missing = `Topic "${topic}" does not exist.`;
  if (api !== "Metadata" && api !== "Produce") return missing;
  if (!autoCreateTopics) return `${missing} Create it, or set the option autoCreateTopics to true.`;
  if (api === "Produce") return missing;
  return `${missing} Create it, or allow automatic topic creation in the client.`;
}

function whyClosed({ api, request, frame }: Exchange, reason: string): string {
  const decoded = request === null ? decodeRequest(frame) : null;
  if (decoded === null || decoded.ok || decoded.kind === "malformed") {
    return reason.replace(/\.?$/, ".");
  }
  const fix =
    decoded.header.api === null ? "" : " Configure or upgrade the client to use one of them.";
  return MISSING_FEATURES[api] ?? `${reason}${fix}`;
}
