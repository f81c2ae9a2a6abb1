import { ErrorCode } from "../../../wire/index.ts";
import type { RequestOf, ResponseOf } from "../../../wire/index.ts";
import { wallClockMs } from "../../clock.ts";
import { patternCompilerOf } from "../../config.ts";
import type { Pattern } from "../../patterns.ts";
import type { Transaction } from "../../transactions/transaction.ts";
import { STATES } from "../../transactions/transactionRecord.ts";
import type { ApiContext } from "../apiContext.ts";

/** Kafka's coordinator is in the last of these states only while it handles a request. */
const STATE_NAMES: readonly string[] = [...STATES, "PrepareEpochFence"];
/** The most steps that a pattern may take to match all ids, so that it cannot stall the broker. */
const PATTERN_STEPS_MAX = 50_000_000;

export function describeTransactionsResponse(
  { transactions }: ApiContext,
  { api, transactionalIds }: RequestOf<"describeTransactions">,
): ResponseOf<"describeTransactions"> {
  const transactionStates = transactionalIds.map((transactionalId) => {
    const shard = transactions().coordinator.shardOf(transactionalId);
    if (typeof shard === "number") return { transactionalId, errorCode: shard };
    const known = shard.describe(transactionalId);
    if (known === null) return { transactionalId, errorCode: ErrorCode.TRANSACTIONAL_ID_NOT_FOUND };
    return {
      transactionalId,
      errorCode: ErrorCode.NONE,
      transactionState: known.state,
      transactionTimeoutMs: known.timeoutMs,
      transactionStartTimeMs: known.startedAtMs,
      producerId: known.producerId,
      producerEpoch: known.producerEpoch,
      partitions: known.partitions,
    };
  });
  return { api, transactionStates };
}

/** Lists the transactional ids that this broker coordinates (KIP-664). */
export function listTransactionsResponse(
  { transactions, clock, config }: ApiContext,
  request: RequestOf<"listTransactions">,
): ResponseOf<"listTransactions"> {
  const { api, durationFilter = -1, transactionalIdPattern } = request;
  const { coordinator } = transactions();
  for (const shard of coordinator.shards()) {
    if (typeof shard === "number" && shard !== ErrorCode.NOT_COORDINATOR)
      return { api, errorCode: shard, unknownStateFilters: [] };
  }
  const states = new Set(request.stateFilters);
  const producerIds = new Set(request.producerIdFilters);
  const filtered = coordinator.all.filter(
    ({ state, producerId, startedAtMs }) =>
      (states.size === 0 || states.has(state)) &&
      (producerIds.size === 0 || producerIds.has(producerId)) &&
      (durationFilter < 0 || wallClockMs(clock) - startedAtMs > durationFilter),
  );
  const matching = transactionalIdPattern
    ? matchIds(filtered, patternCompilerOf(config)(transactionalIdPattern))
    : filtered;
  if (matching === null) {
    return { api, errorCode: ErrorCode.INVALID_REGULAR_EXPRESSION, unknownStateFilters: [] };
  }
  return {
    api,
    errorCode: ErrorCode.NONE,
    unknownStateFilters: [...states].filter((state) => !STATE_NAMES.includes(state)),
    transactionStates: matching.map(({ transactionalId, producerId, state }) => {
      return { transactionalId, producerId, transactionState: state };
    }),
  };
}

/** Returns null if the pattern is invalid or too expensive. */
function matchIds(all: readonly Transaction[], pattern: Pattern | string): Transaction[] | null {
  const length = all.reduce((sum, { transactionalId }) => sum + transactionalId.length, 0);
  if (typeof pattern === "string" || pattern.size * length > PATTERN_STEPS_MAX) return null;
  return all.filter(({ transactionalId }) => pattern.matches(transactionalId));
}
