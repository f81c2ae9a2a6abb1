import * as v from "valibot";
import type { RunOptions } from "@chronik/core/sim";
import {
  DEFAULT_RUN_OPTIONS,
  FIRST_RELEASE,
  NODES_MAX,
  WALL_CLOCK_MAX_MS,
} from "@chronik/core/sim";
import { STORED_DEFAULTS, TIME_MAX_US } from "@chronik/core/sim/actions";
import { SEED_MAX } from "./limits.ts";
import type { Origin } from "./origin.ts";

/** Each error message is appended to the field's path to form a sentence. */
const FIELDS = ({ expected }: v.BaseIssue<unknown>): string => {
  if (expected === "never") return "is not a known field; correct or remove it";
  return expected === "Object" ? "is not an object" : "is missing";
};

/** A quoted number gets its own message, because its value may be in range. */
const numberOr =
  (message: string) =>
  ({ input }: v.BaseIssue<unknown>): string =>
    typeof input === "string" && /^\d+$/.test(input)
      ? "is a string; write the number without quotes"
      : message;

const boundedInteger = (min: number, max: number) => {
  const message = `is not a whole number from ${min} to ${max}`;
  return v.pipe(
    v.number(numberOr(message)),
    v.integer(message),
    v.minValue(min, message),
    v.maxValue(max, message),
  );
};
const timeUs = boundedInteger(0, TIME_MAX_US);
const optionalInteger = (min: number, max: number) => v.exactOptional(boundedInteger(min, max));
const truth = v.boolean("is not true or false");

/** The longest timeout in the Kafka protocol. */
const TIMEOUT_MAX_MS = 2 ** 31 - 1;

/** The ranges leave room to experiment, but keep a link from hanging the page. */
const optionsFields = v.strictObject(
  {
    nodeCount: optionalInteger(1, NODES_MAX),
    standalone: v.exactOptional(truth),
    tickUs: optionalInteger(10_000, 1_000_000),
    electionTicks: optionalInteger(3, 100),
    heartbeatTicks: optionalInteger(1, 50),
    latencyMinUs: optionalInteger(2, 10_000_000),
    latencyMaxUs: optionalInteger(2, 10_000_000),
    writeMinUs: optionalInteger(1, 10_000_000),
    writeMaxUs: optionalInteger(1, 10_000_000),
    syncMinUs: optionalInteger(1, 10_000_000),
    syncMaxUs: optionalInteger(1, 10_000_000),
    tornTails: v.exactOptional(truth),
    clientLatencyMinUs: optionalInteger(2, 10_000_000),
    clientLatencyMaxUs: optionalInteger(2, 10_000_000),
    clientRequestTimeoutUs: optionalInteger(10_000, 60_000_000),
    clientRetryBackoffUs: optionalInteger(10_000, 60_000_000),
    clientDeliveryTimeoutUs: optionalInteger(10_000, 60_000_000),
    clientCreateTimeoutUs: optionalInteger(10_000, 60_000_000),
    produceTimeoutMs: optionalInteger(10, 60_000),
    replicaLagTimeMaxUs: optionalInteger(10_000, 60_000_000),
    brokerHeartbeatIntervalUs: optionalInteger(10_000, 60_000_000),
    brokerSessionTimeoutUs: optionalInteger(10_000, 60_000_000),
    fetchMaxWaitMs: optionalInteger(10, 60_000),
    fetchBackoffUs: optionalInteger(1, 60_000_000),
    fetchTimeoutUs: optionalInteger(1, 60_000_000),
    segmentBytes: optionalInteger(512, 16_777_216),
    snapshotEntries: optionalInteger(0, 1_000_000),
    snapshotTrailingEntries: optionalInteger(0, 1_000_000),
    slowDiskFactor: optionalInteger(2, 1_000),
    preferredLeaderCheckUs: optionalInteger(0, 1_000_000_000),
    partitionFlushBytes: optionalInteger(1, 16_777_216),
    partitionMemoryBytes: optionalInteger(0, 16_777_216),
    autoCreateTopics: v.exactOptional(truth),
    defaultPartitions: optionalInteger(1, 100),
    rackCount: optionalInteger(0, NODES_MAX),
    rackAwareReplicaSelector: v.exactOptional(truth),
    forwardProduce: v.exactOptional(truth),
    groupInitialRebalanceDelayMs: optionalInteger(0, 60_000),
    groupSessionTimeoutMs: optionalInteger(100, 60_000),
    groupMinSessionTimeoutMs: optionalInteger(1, TIMEOUT_MAX_MS),
    groupMaxSessionTimeoutMs: optionalInteger(100, TIMEOUT_MAX_MS),
    groupForcedSessionTimeoutMs: optionalInteger(100, TIMEOUT_MAX_MS),
    transactionAbortIntervalMs: optionalInteger(1, TIMEOUT_MAX_MS),
    transactionPartitionVerification: v.exactOptional(truth),
    groupConsumerHeartbeatIntervalMs: optionalInteger(1, TIMEOUT_MAX_MS),
    groupConsumerSessionTimeoutMs: optionalInteger(1, TIMEOUT_MAX_MS),
    groupForcedRebalanceTimeoutMs: optionalInteger(1, TIMEOUT_MAX_MS),
    producerDeliveryTimeoutUs: optionalInteger(10_000, 600_000_000),
    consumerCommitIntervalUs: optionalInteger(10_000, 60_000_000),
    metadataMaxAgeUs: optionalInteger(100_000, 86_400_000_000),
    classicClients: v.exactOptional(truth),
    minIsrHoldsHighWatermark: v.exactOptional(truth),
    logRetentionCheckIntervalMs: optionalInteger(10, 86_400_000),
    indexSegments: v.exactOptional(truth),
    followAtOnce: v.exactOptional(truth),
    strictConfigs: v.exactOptional(truth),
    syncTogether: v.exactOptional(truth),
    preVote: v.exactOptional(truth),
    checkQuorum: v.exactOptional(truth),
    onlyStateMachineSafety: v.exactOptional(truth),
    skippedInvariants: v.exactOptional(
      v.pipe(v.array(v.string("is not the name of an invariant"), "is not a list"), v.readonly()),
    ),
    checkProgress: v.exactOptional(truth),
    contractChecker: v.exactOptional(truth),
    oneEntryPerMessage: v.exactOptional(truth),
    keepDiskMarks: v.exactOptional(truth),
    silentPowerOff: v.exactOptional(truth),
    partialFetches: v.exactOptional(truth),
    queuedRequestBytesMax: optionalInteger(1, 1_073_741_824),
    unwrittenBytesMax: optionalInteger(1, 1_073_741_824),
    shippedConfig: v.exactOptional(truth),
    wallClockStartMs: optionalInteger(0, WALL_CLOCK_MAX_MS),
    advertisedAddresses: v.exactOptional(
      v.pipe(
        v.array(
          v.pipe(
            v.string("is not a host:port address"),
            v.regex(/^[\w.-]{1,253}:\d{1,5}$/, "is not a host:port address"),
          ),
        ),
        v.maxLength(NODES_MAX, `has more than ${NODES_MAX} addresses`),
        v.readonly(),
      ),
    ),
  },
  FIELDS,
);

const optionsSchema = (defaults: RunOptions) =>
  v.pipe(
    optionsFields,
    v.check((options) => {
      const all = { ...defaults, ...options };
      return (
        all.latencyMinUs <= all.latencyMaxUs &&
        all.writeMinUs <= all.writeMaxUs &&
        all.syncMinUs <= all.syncMaxUs &&
        all.clientLatencyMinUs <= all.clientLatencyMaxUs &&
        all.heartbeatTicks < all.electionTicks
      );
    }, "contradict each other: a minimum exceeds its maximum, or heartbeatTicks is not below electionTicks"),
  );
const storedOptions = optionsSchema(STORED_DEFAULTS);
const chosenOptions = optionsSchema(DEFAULT_RUN_OPTIONS);

const seed = boundedInteger(0, SEED_MAX);
const textLike = (pattern: RegExp, message: string) =>
  v.pipe(v.string(message), v.regex(pattern, message));
/** Release 0.1.0 wrote neither field. */
const originFields = {
  release: v.exactOptional(
    textLike(/^(?:\d{1,4}\.){2}\d{1,4}$/, "is not a version such as 0.2.0"),
    FIRST_RELEASE,
  ),
  traceHash: v.exactOptional(textLike(/^(?:[0-9a-f]{16})?$/, "is not 16 hex digits"), ""),
};

/** The JSON payload of a link of either version. Its actions are validated separately. */
const linkSchema = v.strictObject(
  {
    v: v.literal(1, numberOr("is not 1, the only supported version")),
    seed,
    options: storedOptions,
    actions: v.array(v.unknown(), "is not a list"),
    at: timeUs,
  },
  FIELDS,
);

/** The first line of a run file. */
const headSchema = v.strictObject(
  {
    format: v.literal("chronik-run", "is not chronik-run, so this is not a run file"),
    version: v.literal(1, numberOr("is not 1, the only supported version")),
    ...originFields,
    seed,
    options: storedOptions,
    scenario: v.exactOptional(textLike(/^[a-z0-9-]{1,64}$/, "is not a name")),
    caption: v.exactOptional(v.string("is not a string")),
    viewAtUs: timeUs,
  },
  FIELDS,
);

/** A validated value, or an error that starts with the field's path and has no final period. */
export type Checked<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly error: string };

export type LinkText = v.InferOutput<typeof linkSchema>;
export type FileHead = v.InferOutput<typeof headSchema>;

export const checkLinkText = (data: unknown): Checked<LinkText> =>
  check(linkSchema, data, "the run");
export const checkFileHead = (data: unknown): Checked<FileHead> =>
  check(headSchema, data, "the header");
export const checkOrigin = (data: unknown): Checked<Origin> =>
  check(v.strictObject(originFields, FIELDS), data, "the release");
export const checkOptions = (data: unknown): Checked<Partial<RunOptions>> =>
  check(chosenOptions, data, "the options");

function check<Schema extends v.GenericSchema>(
  schema: Schema,
  data: unknown,
  whole: string,
): Checked<v.InferOutput<Schema>> {
  const result = v.safeParse(schema, data, { abortEarly: true });
  if (result.success) return { ok: true, value: result.output };
  const [issue] = result.issues;
  const path = v.getDotPath(issue);
  return { ok: false, error: `${path ?? whole} ${issue.message}` };
}
