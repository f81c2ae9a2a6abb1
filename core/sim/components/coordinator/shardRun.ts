/** Drives a coordinator's partition, because few cluster runs stall, fail or abandon its writes and loads. */
import { NO_BYTES } from "../../../base/bytes.ts";
import { leaderEpoch } from "../../../base/ids.ts";
import { partitionOfKey } from "../../../broker/coordinator/partitionOfKey.ts";
import { ShardLog } from "../../../broker/coordinator/shardLog.ts";
import { Shards } from "../../../broker/coordinator/shards.ts";
import type { LoadedShard } from "../../../broker/coordinator/shards.ts";
import { isStorable } from "../../../broker/groups/offsetsRecord.ts";
import { ErrorCode } from "../../../wire/index.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { resultName } from "../../checkers/classicGroups/comparisons.ts";
import { assertNoProblem } from "../componentRun.ts";
import { ScratchTopic } from "./scratchTopic.ts";

const { NONE, NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE } = ErrorCode;
const STEP_COUNT = 200;
const NAME_BYTES_MAX = 32_767;
const STEPS = ["write", "write", "await", "await", "tick", "tick", "replicate", "elect"] as const;
const RECORD = { key: NO_BYTES, value: NO_BYTES };

/** The results of a write, each with the error for the client. With the first two, its records are committed. */
const RESULTS = [
  [NONE, NONE],
  [ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND, COORDINATOR_NOT_AVAILABLE],
  [ErrorCode.NOT_LEADER_OR_FOLLOWER, NOT_COORDINATOR],
  [ErrorCode.KAFKA_STORAGE_ERROR, NOT_COORDINATOR],
  [ErrorCode.NOT_ENOUGH_REPLICAS, COORDINATOR_NOT_AVAILABLE],
  [ErrorCode.CORRUPT_MESSAGE, ErrorCode.UNKNOWN_SERVER_ERROR],
] as const;

/** A caller that waits for a batch, named after the step in which it came. */
interface Caller {
  readonly step: number;
  readonly batch: number;
  readonly hasOnCommit: boolean;
  /** Null once it has its result. */
  deadlineUs: number | null;
}

export function playShard(chance: Chance, played: string[]): void {
  const wrong = wrongSizeLimit() ?? wrongName(chance) ?? wrongCompletion(chance, played);
  assertNoProblem("the coordinator would", wrong);
}

function wrongCompletion(chance: Chance, played: string[]): string | null {
  const clock = { nowUs: 0 };
  const topic = new ScratchTopic();
  const shards = new Shards<LoadedShard>(topic, clock, (log) => {
    return { log, state: new Map(), unload: () => log.unload() };
  });
  const [calls, due]: [string[], string[]] = [[], []];
  let callers: Caller[] = [];
  let loadDeadlineUs = topic.writeTimeoutUs;
  let shard = shards.get(0);
  const finish = (caller: Caller, errorCode: ErrorCode): void => {
    if (caller.deadlineUs !== null) due.push(`${caller.step} with ${resultName(errorCode)}`);
    caller.deadlineUs = null;
  };
  for (let step = 0; step < STEP_COUNT; step++) {
    const kind = pick(chance, STEPS);
    played.push(kind);
    const [result, errorCode] = chance.below(2) === 0 ? RESULTS[0] : pick(chance, RESULTS);
    const isCommitted = result === NONE || result === RESULTS[1][0];
    let log = typeof shard === "number" ? null : shard.log;
    if (log !== null && (kind === "write" || kind === "await")) {
      const hasOnCommit = kind === "write" && chance.below(2) === 0;
      const complete = (one: ErrorCode): void => void calls.push(`${step} with ${resultName(one)}`);
      const onCommit = (): void => void calls.push(`${step} as committed`);
      topic.appendError = isCommitted ? NONE : result;
      if (kind === "await") log.afterWrites(complete);
      else log.write([RECORD], { complete, ...(hasOnCommit && { onCommit }) });
      const deadlineUs = clock.nowUs + topic.writeTimeoutUs;
      const caller = { step, batch: topic.batches.length - 1, hasOnCommit, deadlineUs };
      if (kind === "write" && !isCommitted) finish(caller, errorCode);
      else if (topic.isReplicated) finish(caller, NONE);
      else callers.push(caller);
    } else if (kind === "tick") {
      clock.nowUs += pick(chance, [100_000, 400_000]);
      log?.timeOutWrites();
      for (const caller of callers)
        if (clock.nowUs > (caller.deadlineUs ?? Infinity))
          finish(caller, COORDINATOR_NOT_AVAILABLE);
    } else if (kind === "elect" && chance.below(2) === 0) {
      topic.leaderEpoch = chance.below(4) === 0 ? null : leaderEpoch(step + 1);
      loadDeadlineUs = clock.nowUs + topic.writeTimeoutUs;
      for (const caller of callers.splice(0)) finish(caller, NOT_COORDINATOR);
      log = null;
    } else if (!topic.isReplicated) {
      const batch = topic.results.push(result) - 1;
      for (const caller of callers.filter((one) => one.batch === batch)) {
        if (caller.hasOnCommit && isCommitted) due.push(`${caller.step} as committed`);
        finish(caller, errorCode);
      }
      callers = callers.filter((one) => one.batch !== batch);
    }
    shards.completePending();
    shard = shards.get(0);
    const waitError =
      clock.nowUs < loadDeadlineUs
        ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
        : COORDINATOR_NOT_AVAILABLE;
    const isLoaded = topic.leaderEpoch !== null && (log !== null || topic.isReplicated);
    const status = isLoaded ? NONE : topic.leaderEpoch === null ? NOT_COORDINATOR : waitError;
    due.push(`a request with ${resultName(status)}`);
    calls.push(`a request with ${resultName(typeof shard === "number" ? shard : NONE)}`);
    const [found, expected] = [calls.splice(0).join(", "), due.splice(0).join(", ")];
    const isWriting = [...shards.loaded].map((one) => one.log.isWriting).join();
    if (found !== expected) return `complete ${found} instead of ${expected}`;
    if (isWriting !== (isLoaded ? `${callers.length > 0}` : ""))
      return "misjudge whether it is loaded and has open writes";
  }
  return null;
}

/** A batch may have exactly the maximum size, and tombstones may exceed it. */
function wrongSizeLimit(): string | null {
  const topic = new ScratchTopic();
  const log = new ShardLog(topic, { nowUs: 0 }, 0, leaderEpoch(0));
  const tombstone = { ...RECORD, value: null };
  log.append([RECORD, tombstone]);
  const sizeBytes = topic.batches[0]?.length ?? 0;
  const fits = (bytesMax: number): boolean =>
    log.append([RECORD, tombstone], undefined, bytesMax).ok;
  if (!fits(sizeBytes) || fits(sizeBytes - 1))
    return `misjudge whether a batch of ${sizeBytes} bytes exceeds its limit`;
  return log.append([tombstone], undefined, 0).ok ? null : "reject tombstones as too large";
}

/** A name must fit into a record, and select the partition that Kafka or an early release selects. */
function wrongName(chance: Chance): string | null {
  const suffixBytes = pick(chance, [0, 37]);
  for (const [letter, letterBytes] of [
    ["a", 1],
    ["€", 3],
  ] as const) {
    const freeBytes = NAME_BYTES_MAX - suffixBytes;
    const longest = letter.repeat(freeBytes / letterBytes) + "a".repeat(freeBytes % letterBytes);
    if (!isStorable(longest, suffixBytes) || isStorable(`${longest}a`, suffixBytes))
      return `misjudge whether a name of about ${freeBytes} bytes fits into a record`;
  }
  // Java's hashes of these names are -109829509 and Integer.MIN_VALUE.
  const found = ["billing", "polygenelubricants"]
    .flatMap((name) => [partitionOfKey(name, 50), partitionOfKey(name, 50, null)])
    .join();
  return found === "9,39,0,0" ? null : `select the partitions ${found} instead of 9,39,0,0`;
}
