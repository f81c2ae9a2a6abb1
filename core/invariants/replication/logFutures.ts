/**
 * Plays a random future of a log on a copy, because few runs combine transactions, segments, cleaning and truncation.
 * After each step, the copy must report what follows from the plain list of its batches.
 */
import { leaderEpoch, offset } from "../../base/ids.ts";
import { endOfEpochIn } from "../../broker/apis/partitions/ledLog.ts";
import type { ReplicaLog } from "../../broker/index.ts";
import { FlushedPart } from "../../broker/replicas/flushedPart.ts";
import type { StoredBatch } from "../../broker/replicas/storedBatch.ts";
import { pick, weighted } from "../../base/chance.ts";
import type { Chance } from "../../base/chance.ts";
import type { Rule } from "../checker.ts";
import { isCompacted } from "../partition/committedBatches.ts";
import { SequencesOnce } from "../partition/sequencesOnce.ts";
import { ISOLATED, LOGS_FOLLOW_LEADER, READS_COMMITTED, RECOVERY_COMPLETE } from "../rules.ts";
import { entryAt, epochEndIn, epochEndText, visibleEpochEnd } from "./logFacts.ts";
import type { Fail } from "./logFacts.ts";
import { queryLog } from "./logQueries.ts";
import type { Asker } from "./logQueries.ts";
import { IN_FLIGHT_MAX } from "./producerSpec.ts";
import { wronglyRestored } from "./producerWatch.ts";
import { bytesOf, isAbort, ScratchLog, UNIT_BYTES } from "./scratchLog.ts";
import type { Span } from "./scratchLog.ts";

/** One of this many changes of a short log starts a future, so that the cost does not grow with the run. */
const ODDS = 50;
/** Few profiles have transactions, so each of a leader's transactional batches after this many starts one. */
const FIRST_BATCHES = 2;
const BATCHES_MAX = 12;
const STEP_COUNT = 80;
/** Later than any WAL record of a future. */
const DELETION_SEQUENCE = 1_000;

/** The possible weights of each step. Compaction and deletion often have weight 0, because they prevent most truncations. */
const STEPS = [
  ["write", [12, 24]],
  ["commit", [3, 8]],
  ["flush", [8, 20]],
  ["evict", [0, 3, 8, 8]],
  ["checkpoint", [0, 4, 8]],
  ["truncate", [1, 3, 6]],
  ["restart", [0, 0, 2]],
  ["deleteRecords", [0, 1, 4]],
  ["compact", [0, 0, 3]],
  ["loseMarker", [0, 0, 2]],
] as const;

/** Returns what the copy reports wrongly, such as "the wrong high watermark", or null. */
type Check = (scratch: ScratchLog, chance: Chance) => string | null;

const CHECKS: readonly (readonly [Rule, Check])[] = [
  [LOGS_FOLLOW_LEADER, wrongOffsets],
  [LOGS_FOLLOW_LEADER, wrongTruncation],
  [RECOVERY_COMPLETE, wrongFiles],
  [RECOVERY_COMPLETE, wrongKeptRecords],
  [ISOLATED, wrongStableOffset],
  [READS_COMMITTED, wrongRead],
  [READS_COMMITTED, wrongAbortedIndex],
  [SequencesOnce.rule, wrongProducer],
];

/** Called after each change of the log. */
export function playFuture(log: ReplicaLog, { broker, chance, fail }: Asker): void {
  const isShort = log.batches.length <= BATCHES_MAX && log.firstOffset === 0;
  if (!isShort) return;
  const isTransactional = log.batches.slice(FIRST_BATCHES).at(-1)?.transaction !== undefined;
  const isDrawn = chance.below(ODDS) === 0 || (isTransactional && broker.led.has(log.key));
  if (!isDrawn || !log.batches.every(isPlain)) return;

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
    if (chance.below(4) > 0) continue;
    queryLog(scratch.log, { broker, chance, fail: failLater });
    check(RECOVERY_COMPLETE, wrongRecovery(scratch, chance));
    check(SequencesOnce.rule, wrongSnapshot(scratch));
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
  if (scratch.wrong !== null) return scratch.wrong;
  const endOffset = (batches.at(-1)?.lastOffset ?? deletedEnd - 1) + 1;
  if (log.logEndOffset !== endOffset) return "the wrong end";
  if (log.durableEndOffset !== scratch.durableEnd) return "the wrong durable end";
  if (log.flushed.compactedTo !== scratch.compactedEnd) return "the wrong compacted end";
  if (log.tombstoneRemoval.endOffset !== scratch.tombstonesEnd) return "the wrong lost tombstones";
  if (log.highWatermark !== committedEnd) return "the wrong high watermark";
  if (log.logStartOffset !== deletedEnd) return "the wrong start";
  if (log.flushedEndOffset !== flushedEnd) return "the wrong flushed end";
  const checkpoint = log.producerCheckpoint?.offset ?? 0;
  if (checkpoint > committedEnd) return "an uncommitted producer checkpoint";
  if (log.batches.some(({ bytes }, at) => (bytes === null) !== at < log.droppedCount))
    return "the wrong batches in memory";
  if (batches.length === 0) return null;
  const epoch = leaderEpoch(Math.max(0, pick(chance, batches).leaderEpoch - chance.below(2)));
  const latest = leaderEpoch(epoch + 1);
  const served = {
    log,
    leaderEpoch: latest,
    isLeader: true,
    led: null,
    isHighWatermarkKnown: true,
  };
  const isRight =
    epochEndText(log.endOfEpoch(epoch)) === epochEndText(epochEndIn(log, epoch)) &&
    epochEndText(endOfEpochIn(served, epoch)) === epochEndText(visibleEpochEnd(log, epoch, latest));
  return isRight ? null : `the wrong end for epoch ${epoch}`;
}

/** A truncation goes back further than asked only to a checkpoint, or to the start of a compacted log. */
function wrongTruncation(scratch: ScratchLog, chance: Chance): string | null {
  const { log, committedEnd, checkpoints } = scratch;
  if (log.batches.length === 0) return null;
  const { baseOffset: to, lastOffset, producerBatches } = pick(chance, log.batches);
  if (log.isBoundary(lastOffset) !== (lastOffset === to || producerBatches !== undefined))
    return `the wrong batch boundaries at offset ${lastOffset}`;
  const end = log.truncationOffset(to);
  let lowest: number = to;
  if (to < committedEnd && log.batches.some(isCompacted)) lowest = 0;
  else if (to < (log.producerCheckpoint?.offset ?? 0))
    lowest = checkpoints.findLast((at) => log.firstOffset < at && at <= to) ?? 0;
  const isBoundary = end === 0 || entryAt(log, end)?.baseOffset === end;
  const isRight = lowest <= end && end <= to && isBoundary;
  return isRight ? null : `${end} as the end after a truncation to offset ${to}`;
}

function wrongFiles(scratch: ScratchLog, chance: Chance): string | null {
  const { log, flushedEnd, committedEnd, durableEnd } = scratch;
  const bytesMax = chance.below(24) * UNIT_BYTES;
  const flushable = scratch.between(flushedEnd, Math.min(committedEnd, durableEnd));
  if (log.flushableBytes !== bytesOf(flushable)) return "the wrong size to flush";
  const due = fitting(flushable, bytesMax);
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

/** The WAL must keep exactly the records whose effect the files do not show. */
function wrongKeptRecords(scratch: ScratchLog): string | null {
  const { log, flushedEnd, cutSequences, restartSequence, emptyFileSequence } = scratch;
  const { neededSequence, cutSequence, isCutOpen } = log.flushed;
  const unflushed = scratch.between(flushedEnd, Infinity)[0]?.sequence ?? Infinity;
  const due = Math.min(unflushed, restartSequence, emptyFileSequence, ...cutSequences);
  if (neededSequence !== due)
    return `${neededSequence} instead of ${due} as the oldest needed WAL record`;
  const isRight =
    isCutOpen === (cutSequences.length > 0 || scratch.hasExtraData()) &&
    cutSequence >= (cutSequences.at(-1) ?? 0);
  return isRight ? null : "the wrong state for the truncation of its files";
}

/** Recovers the files up to any flushed offset, as if the WAL had a truncation there, and then deletes the log. */
function wrongRecovery(scratch: ScratchLog, chance: Chance): string | null {
  const { log, flushedEnd } = scratch;
  if (!scratch.areFilesIdle) return null;
  const starts = log.batches.map(({ baseOffset }) => baseOffset);
  const end = offset(Math.min(flushedEnd, pick(chance, [...starts, flushedEnd])));
  const files = log.flushed.files.filter(({ baseOffset }) => baseOffset <= end);
  const part = new FlushedPart(log);
  part.recover(files, end);
  const needsAll = files.length === 0 ? end > 0 : scratch.hasExtraData(files, end);
  const isRight =
    part.endOffset === end &&
    (part.neededSequence === 0) === needsAll &&
    files.every((one, at) => part.files[at]?.isCut === (one.endOffset > end || one.isCut));
  if (!isRight) return `the wrong segments after a recovery up to offset ${end}`;
  part.discard(DELETION_SEQUENCE);
  for (let cut = part.nextCut(); cut?.kind === "remove"; cut = part.nextCut()) part.carriedOut(cut);
  const isDeleted = part.files.length === 0 && part.cutSequence === DELETION_SEQUENCE;
  return isDeleted && part.isCutOpen ? null : "the wrong segments after its deletion";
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
  const later = scratch.between(from, committedEnd).map(({ baseOffset }) => baseOffset);
  const readableEnd = chance.below(2) === 0 ? committedEnd : pick(chance, [...later, committedEnd]);
  const read = log.read(offset(from), offset(readableEnd), bytesMax);
  if (readableEnd === from)
    return read.kind === "bytes" && read.bytes.length === 0 ? null : `bytes past offset ${from}`;
  const start = entryAt(log, from)!.baseOffset;
  const file = log.flushed.files.findLast(({ baseOffset }) => baseOffset <= start);
  const heldFrom = log.batches[log.droppedCount]?.baseOffset ?? log.logEndOffset;
  const isOnDisk = start < heldFrom;
  const limit = isOnDisk ? Math.min(heldFrom, file!.endOffset, readableEnd) : readableEnd;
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
  const isListed =
    read.aborted?.length !== 0 && areAbortsListed(scratch, read.aborted ?? [], from, end);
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

/** The index drops a transaction that is deleted or lies within one entry, unless a truncation has listed it again. */
function wrongAbortedIndex({ log, hasTruncated }: ScratchLog): string | null {
  const end = hasTruncated ? (log.producerCheckpoint?.offset ?? log.firstOffset) : Infinity;
  const needless = log.producers.transactions
    .abortedBetween(offset(0), end)
    .find(
      ({ firstOffset, lastOffset }) =>
        lastOffset < end &&
        (lastOffset < log.firstOffset || entryAt(log, lastOffset)!.baseOffset <= firstOffset),
    );
  return needless ? `a needless index entry for the marker at offset ${needless.lastOffset}` : null;
}

/** Only a Raft group has snapshots, and its replicas never lose a marker or forget a batch. */
function wrongSnapshot({ log, tombstonesEnd, rememberedFrom }: ScratchLog): string | null {
  if (tombstonesEnd > 0 || rememberedFrom > 0 || log.batches.some(isCompacted)) return null;
  const wrong = wronglyRestored(log.producers);
  return wrong === undefined ? null : `the wrong snapshot of producer ${wrong}`;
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
  const asked = pick(chance, own);
  const isKept = asked === markers.at(-1) || sequenced.slice(-IN_FLIGHT_MAX).includes(asked);
  const isFound = asked.baseOffset < rememberedFrom || log.producers.has(asked) === isKept;
  if (!isKnown || !isFound) return `the wrong last batches for producer ${producerId}`;
  const span = spans.find((one) => one.producerId === producerId && !one.marker);
  const open = log.producers.transactions.open.get(producerId);
  // A deleted transaction stays open while it has a segment, unless compaction may have removed its marker.
  const forgettableEnd = Math.max(log.firstOffset, Math.min(deletedEnd, scratch.tombstonesEnd));
  const isRight =
    open === undefined
      ? span === undefined || last.lastOffset < forgettableEnd
      : span !== undefined &&
        open.lastOffset === last.lastOffset &&
        open.producerEpoch === last.producerEpoch;
  return isRight ? null : `the wrong open transaction for producer ${producerId}`;
}

/** The longest idle producers expire first, unless they have an open transaction. Each batch arrived at its offset. */
function wrongExpiry({ log, batches, spans }: ScratchLog, chance: Chance): string | null {
  const { producers, producerCheckpoint, logEndOffset } = log;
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
  if (!isRight) return "the wrong expired producers";
  // A truncation replays only the batches after the checkpoint, and the transactions that are open there.
  producerCheckpoint?.keepOnly(producers);
  const { offset: checkpoint = 0 } = producerCheckpoint ?? {};
  const kept = new Set(producers.states.keys());
  log.truncate(logEndOffset);
  for (const { producerId, baseOffset } of batches)
    if (baseOffset >= checkpoint) kept.add(producerId);
  for (const { producerId, marker } of spans) if (!marker?.transaction) kept.add(producerId);
  const isBack = [...producers.states.keys()].some((producerId) => !kept.has(producerId));
  return isBack ? "an expired producer after a truncation" : null;
}
