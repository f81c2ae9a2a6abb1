/**
 * Plays a random future of a log on a copy, because few runs combine transactions, segments, cleaning and truncation.
 * After each step, the copy must report what follows from the plain list of its batches.
 */
import { offset } from "../../../base/ids.ts";
import type { ReplicaLog } from "../../../broker/index.ts";
import type { StoredBatch } from "../../../broker/replicas/replicaLog.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import type { Rule } from "../checker.ts";
import { isCompacted } from "../partition/committedBatches.ts";
import { SequencesOnce } from "../partition/sequencesOnce.ts";
import { ISOLATED, LOGS_FOLLOW_LEADER, READS_COMMITTED, RECOVERY_COMPLETE } from "../rules.ts";
import { entryAt, epochEndIn } from "./logFacts.ts";
import type { Fail } from "./logFacts.ts";
import { queryLog } from "./logQueries.ts";
import type { Asker } from "./logQueries.ts";
import { IN_FLIGHT_MAX } from "./producerSpec.ts";
import { bytesOf, isAbort, ScratchLog, UNIT_BYTES } from "./scratchLog.ts";
import type { Span } from "./scratchLog.ts";

/** One of this many changes of a short log starts a future, so that the cost does not grow with the run. */
const ODDS = 40;
const BATCHES_MAX = 12;
const STEP_COUNT = 80;

/** The possible weights of each step. Compaction and deletion often have weight 0, because they prevent most truncations. */
const STEPS = [
  ["write", [12, 24]],
  ["commit", [3, 8]],
  ["flush", [8, 20]],
  ["evict", [0, 3, 8, 8]],
  ["truncate", [1, 3, 6]],
  ["deleteRecords", [0, 1, 4]],
  ["compact", [0, 0, 3]],
  ["loseMarker", [0, 0, 2]],
] as const;

/** Returns what the copy reports wrongly, such as "the wrong high watermark", or null. */
type Check = (scratch: ScratchLog, chance: Chance) => string | null;

const CHECKS: readonly (readonly [Rule, Check])[] = [
  [LOGS_FOLLOW_LEADER, wrongOffsets],
  [RECOVERY_COMPLETE, wrongFiles],
  [ISOLATED, wrongStableOffset],
  [READS_COMMITTED, wrongRead],
  [SequencesOnce.rule, wrongProducer],
];

/** Called after each change of the log. */
export function playFuture(log: ReplicaLog, { broker, chance, fail }: Asker): void {
  const isShort = log.batches.length <= BATCHES_MAX && log.firstOffset === 0;
  if (!isShort || chance.below(ODDS) > 0 || !log.batches.every(isPlain)) return;

  const scratch = new ScratchLog(log, chance);
  const played: string[] = [];
  let hasFailed = false;
  const failLater: Fail = (rule, key, text) => {
    hasFailed = true;
    fail(rule, key, `${text} after these steps: ${played.join(", ")}`);
  };
  const check = (rule: Rule, wrong: string | null): void => {
    if (wrong !== null) failLater(rule, log.key, `would report ${wrong} in ${log.key}`);
  };
  const steps = STEPS.map(([step, weights]) => [step, pick<number>(chance, weights)] as const);
  while (played.length < STEP_COUNT) {
    if (hasFailed) return;
    const step = weighted(chance, steps);
    played.push(step);
    scratch[step]();
    for (const [rule, wrong] of CHECKS) check(rule, wrong(scratch, chance));
    if (chance.below(4) === 0) queryLog(scratch.log, { broker, chance, fail: failLater });
  }
  check(SequencesOnce.rule, wrongExpiry(scratch, chance));
}

/** A producer that has expired may have returned with an earlier epoch, which the list of batches cannot explain. */
function isPlain(batch: StoredBatch, at: number, all: readonly StoredBatch[]): boolean {
  const isLater = (one: StoredBatch): boolean =>
    one.producerId === batch.producerId && one.producerEpoch > batch.producerEpoch;
  return !batch.producerBatches && !isCompacted(batch) && !all.slice(0, at).some(isLater);
}

function wrongOffsets(scratch: ScratchLog, chance: Chance): string | null {
  const { log, batches, committedEnd, deletedEnd, flushedEnd } = scratch;
  const endOffset = (batches.at(-1)?.lastOffset ?? -1) + 1;
  if (log.logEndOffset !== endOffset || log.durableEndOffset !== endOffset) return "the wrong end";
  if (log.highWatermark !== committedEnd) return "the wrong high watermark";
  if (log.logStartOffset !== deletedEnd) return "the wrong start";
  if (log.flushedEndOffset !== flushedEnd) return "the wrong flushed end";
  const checkpoint = log.producerCheckpoint?.offset ?? 0;
  if (checkpoint > committedEnd) return "an uncommitted producer checkpoint";
  const [evicted, held] = [log.batches[log.droppedCount - 1], log.batches[log.droppedCount]];
  if (evicted?.bytes || held?.bytes === null) return "the wrong batches in memory";
  if (batches.length === 0) return null;
  const epoch = pick(chance, batches).leaderEpoch;
  const [indexed, due] = [log.endOfEpoch(epoch), epochEndIn(log, epoch)];
  const isRight = indexed.epoch === due.epoch && indexed.endOffset === due.endOffset;
  return isRight ? null : `the wrong end for epoch ${epoch}`;
}

function wrongFiles(scratch: ScratchLog, chance: Chance): string | null {
  const { log, flushedEnd, committedEnd } = scratch;
  const bytesMax = chance.below(24) * UNIT_BYTES;
  const due = fitting(scratch.between(flushedEnd, committedEnd), bytesMax);
  if (due.length > 0 && log.nextFlush(bytesMax).length !== due.length)
    return "the wrong batches to flush";
  if (!scratch.areFilesIdle) return null;
  let next = log.firstOffset;
  for (const { file, baseOffset, endOffset, headerBytes, sizeBytes } of log.flushed.files) {
    const batchBytes = bytesOf(scratch.between(baseOffset, endOffset));
    if (baseOffset !== next || sizeBytes !== (batchBytes && headerBytes + batchBytes))
      return `the wrong contents for the segment ${file}`;
    next = endOffset;
  }
  return null;
}

/** The first batches that fit, but at least one. */
function fitting(batches: readonly StoredBatch[], bytesMax: number): readonly StoredBatch[] {
  let sizeBytes = 0;
  return batches.filter((batch, at) => (sizeBytes += batch.sizeBytes) <= bytesMax || at === 0);
}

/** A transaction may start anywhere from its first batch to the first one that is not deleted. */
function startsOf({ data }: Span, deletedEnd: number): readonly [number, number] {
  const readable = data.find(({ lastOffset }) => lastOffset >= deletedEnd);
  return [data[0]!.baseOffset, readable?.baseOffset ?? Infinity];
}

function wrongStableOffset({ log, spans, committedEnd, deletedEnd }: ScratchLog): string | null {
  const starts = spans
    .filter(({ marker }) => (marker?.baseOffset ?? Infinity) >= committedEnd)
    .map((span) => startsOf(span, deletedEnd));
  const bound = (end: 0 | 1): number =>
    Math.min(committedEnd, Math.max(deletedEnd, Math.min(...starts.map((both) => both[end]))));
  const { lastStableOffset } = log;
  const isRight = bound(0) <= lastStableOffset && lastStableOffset <= bound(1);
  return isRight ? null : `${lastStableOffset} as the last stable offset`;
}

function wrongRead(scratch: ScratchLog, chance: Chance): string | null {
  const { log, committedEnd, deletedEnd } = scratch;
  if (deletedEnd >= committedEnd) return null;
  const from = chance.between(deletedEnd, committedEnd - 1);
  const bytesMax = chance.below(24) * UNIT_BYTES;
  const read = log.read(offset(from), offset(committedEnd), bytesMax);
  const start = entryAt(log, from)!.baseOffset;
  const file = log.flushed.files.findLast(({ baseOffset }) => baseOffset <= start);
  const heldFrom = log.batches[log.droppedCount]?.baseOffset ?? log.logEndOffset;
  const isOnDisk = start < heldFrom;
  const limit = isOnDisk ? Math.min(heldFrom, file!.endOffset) : committedEnd;
  const entries = log.batches.filter(({ baseOffset }) => start <= baseOffset && baseOffset < limit);
  const end = fitting(entries, bytesMax).at(-1)!.lastOffset + 1;
  const bytesBetween = (first: number, past: number): number =>
    bytesOf(scratch.between(first, past));
  const isRight =
    read.kind === "bytes"
      ? !isOnDisk && read.bytes.length === bytesBetween(start, end)
      : isOnDisk &&
        read.file === file!.file &&
        read.position === file!.headerBytes + bytesBetween(file!.baseOffset, start) &&
        read.sizeBytes === bytesBetween(start, end);
  if (!isRight) return `the wrong bytes for offset ${from}`;
  const isListed = areAbortsListed(scratch, read.aborted ?? [], from, end);
  return isListed ? null : `the wrong aborted transactions for offsets ${from} to ${end - 1}`;
}

/** A transaction within one entry need not be indexed, because a read scans that entry. */
function areAbortsListed(
  { log, spans, deletedEnd }: ScratchLog,
  listed: NonNullable<ReturnType<ReplicaLog["read"]>["aborted"]>,
  from: number,
  end: number,
): boolean {
  const aborted = spans.filter(({ marker }) => marker !== undefined && isAbort(marker));
  const describes = (one: (typeof listed)[number], span: Span): boolean => {
    const [earliest, latest] = startsOf(span, deletedEnd);
    const isSame = one.producerId === span.producerId && one.lastOffset === span.marker!.lastOffset;
    return isSame && earliest <= one.firstOffset && one.firstOffset <= latest;
  };
  const isNeeded = ({ data, marker }: Span): boolean => {
    const first = data.find(({ lastOffset }) => lastOffset >= from)?.baseOffset ?? end;
    return first < end && first < entryAt(log, marker!.baseOffset)!.baseOffset;
  };
  const overlaps = (one: (typeof listed)[number]): boolean =>
    one.firstOffset < end && one.lastOffset >= from;
  return (
    listed.every((one) => overlaps(one) && aborted.some((span) => describes(one, span))) &&
    aborted.filter(isNeeded).every((span) => listed.some((one) => describes(one, span)))
  );
}

function wrongProducer(scratch: ScratchLog, chance: Chance): string | null {
  const { log, batches, spans, rememberedFrom, deletedEnd } = scratch;
  const producerId = pick(chance, [-1, ...batches.map((batch) => batch.producerId)]);
  if (producerId < 0) return null;
  const own = batches.filter((batch) => batch.producerId === producerId);
  const last = own.at(-1)!;
  const state = log.producers.states.get(producerId);
  const remembered = (some: readonly Pick<StoredBatch, "baseOffset">[]): string =>
    some.flatMap(({ baseOffset }) => (baseOffset >= rememberedFrom ? baseOffset : [])).join();
  const sequenced = own.filter(
    (one) => one.baseSequence >= 0 && one.producerEpoch === last.producerEpoch,
  );
  const markers = own.filter((one) => one.baseSequence < 0);
  const isKnown =
    (last.baseOffset < rememberedFrom || state?.epoch === last.producerEpoch) &&
    remembered(state?.batches ?? []) === remembered(sequenced.slice(-IN_FLIGHT_MAX)) &&
    remembered(state?.marker ? [state.marker] : []) === remembered(markers.slice(-1));
  if (!isKnown) return `the wrong last batches for producer ${producerId}`;
  const span = spans.find((one) => one.producerId === producerId && !one.marker);
  const open = log.producers.transactions.open.get(producerId);
  const isRight =
    open === undefined
      ? (span?.data.at(-1)!.lastOffset ?? -1) < deletedEnd
      : span !== undefined && open.lastOffset === last.lastOffset;
  return isRight ? null : `the wrong open transaction for producer ${producerId}`;
}

/** The longest idle producers expire first, unless they have an open transaction. Each batch arrived at its offset. */
function wrongExpiry(
  { log: { producers, logEndOffset } }: ScratchLog,
  chance: Chance,
): string | null {
  const lastOffsets = (): number[] =>
    [...producers.states]
      .filter(([producerId]) => !producers.transactions.open.has(producerId))
      .map(([, { batches, marker }]) =>
        Math.max(batches.at(-1)?.lastOffset ?? 0, marker?.lastOffset ?? 0),
      )
      .sort((a, b) => a - b);
  const before = lastOffsets();
  const openCount = producers.states.size - before.length;
  const sinceMs = pick(chance, [0, ...before]) - chance.below(2);
  producers.expireBefore(producers.idleEnd(sinceMs, logEndOffset, (at) => at));
  producers.forgetOldest();
  const due = before.filter((arrivedMs) => arrivedMs > sinceMs).slice(1);
  const isRight =
    lastOffsets().join() === due.join() && producers.states.size === due.length + openCount;
  return isRight ? null : "the wrong expired producers";
}
