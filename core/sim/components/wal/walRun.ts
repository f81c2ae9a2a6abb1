/**
 * Drives a fresh WAL through random appends, disk errors and power failures, because a broker's run reaches few
 * of their combinations. After each step, the writer must report what follows from the plain list of its records.
 */
import { assert } from "../../../base/assert.ts";
import { joinBytes, sizeOfParts } from "../../../base/bytes.ts";
import { crc32c } from "../../../base/crc32c.ts";
import { index, leaderEpoch, offset, term } from "../../../base/ids.ts";
import { WalWriter } from "../../../wal/index.ts";
import type { DiskOperation, FormatVersion, WalRecord, WalStart } from "../../../wal/index.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { encode, ENTRY_TYPES, filesOf, OWNER, PlainLog } from "../../checkers/recovery/plainLog.ts";
import type { Part } from "../../checkers/recovery/plainLog.ts";
import { hardStateAfter, mayFollow } from "../../checkers/recovery/randomRecords.ts";
import { assertMatches } from "../componentRun.ts";
import { isSyncing, needsSpace, ScratchDisk } from "./scratchDisk.ts";
import { checkCorruption } from "./walCorruptions.ts";
import { checkPauses, checkRecovery, sectorEnd } from "./walRecovery.ts";

const GROUPS = [0, 3];
/** A log that is long enough for recovery to pause costs as much as a whole run. */
const PAUSES_ODDS = 12;
const RESTART_COUNT = 4;
const STEPS_MAX = 50;
const STEPS = [
  ["append", 12],
  ["requestSync", 3],
  ["release", 5],
  ["reserve", 1],
  ["compact", 2],
  ["issue", 8],
  ["complete", 8],
  ["drain", 4],
  ["retry", 4],
  ["corrupt", 9],
] as const;

export function playWal(chance: Chance, played: string[]): void {
  if (chance.below(PAUSES_ODDS) === 0) {
    played.push("recover a long WAL");
    checkPauses();
  }
  let log = new PlainLog();
  if (chance.below(3) === 0) {
    log.add(null, 1);
    for (let left = chance.between(1, 4); left > 0; left--)
      log.add(randomRecord(log, 1, chance), 1);
  }
  let image = filesOf(log.parts);
  for (let left = RESTART_COUNT, durable = 0; left >= 0; left--) {
    played.push("recover the WAL");
    const recovered = checkRecovery(log, image, OWNER.generation);
    assert(
      recovered !== null && recovered[0].lastSequence >= durable,
      `record ${durable} would be lost`,
    );
    if (left === 0) return;
    log = recovered[0];
    const disk = new ScratchDisk(image);
    const run = new WriterRun(log, recovered[1], disk, chance);
    for (let steps = chance.below(STEPS_MAX); steps > 0 && run.failure === null; steps--) {
      const step = weighted(chance, STEPS);
      played.push(step);
      run[step]();
      run.checkReports();
    }
    // The power often fails while the writer starts a segment.
    run.drain(chance.between(1, 4));
    // The plain log has dropped the records of a torn tail, so it cannot explain a disk that still has them.
    if (run.hasOldTail) return;
    [durable, image] = [run.durable, disk.crashed(chance)];
  }
}

/** One writer from its start to a power failure, and the state that it must have. */
class WriterRun {
  durable: number;
  failure: string | null = null;
  readonly #log: PlainLog;
  readonly #disk: ScratchDisk;
  readonly #chance: Chance;
  readonly #writer: WalWriter;
  readonly #segmentBytesMax: number;
  /** The files to remove, each with the record that must be durable first. */
  readonly #released: Map<string, number>;
  #entries: { readonly group: number; readonly index: number; readonly sequence: number }[] = [];
  #appended: number;
  #requested = 0;
  #writtenCount: number;
  /** The parts of the append that is in flight or awaits a retry. */
  #write: readonly Part[] = [];
  #cut: WalStart["truncate"];
  #inFlight: DiskOperation | null = null;
  #isFull = false;
  #awaitsRetry = false;

  constructor(log: PlainLog, start: WalStart, disk: ScratchDisk, chance: Chance) {
    this.#log = log;
    this.#disk = disk;
    this.#chance = chance;
    this.#segmentBytesMax = pick(chance, [1, 300, 512, 1_024, 2_048]);
    let lastId = 100;
    this.#writer = new WalWriter(start, {
      segmentBytesMax: this.#segmentBytesMax,
      nextOperationId: () => ++lastId,
      carryOver: () => carriedBy(log),
    });
    this.#released = new Map(start.leftovers.map((file) => [file, 0]));
    this.durable = this.#appended = log.lastSequence;
    this.#writtenCount = log.parts.length;
    this.#cut = start.truncate;
    for (const part of log.parts) if (part.segment >= log.start) this.#index(part);
  }

  get hasOldTail(): boolean {
    return this.#cut !== null && this.#write.length === 0;
  }

  append(): void {
    const log = this.#log;
    const record = randomRecord(log, 2, this.#chance);
    const sequence = this.#writer.append(withCheckedEnd(record, this.#chance));
    const sizeBytes = log.sizeOf(log.segment);
    if (sizeBytes === 0 || sizeBytes >= this.#segmentBytesMax || log.parts.at(-1)!.version === 1)
      log.startSegment(carriedBy(log));
    log.add(record, 2);
    this.#index(log.parts.at(-1)!);
    this.#appended = log.lastSequence;
    assertMatches("the sequence number", sequence, log.lastSequence);
  }

  requestSync(): void {
    this.#writer.requestSync();
    this.#requested = this.#log.lastSequence;
  }

  release(): void {
    const log = this.#log;
    const { segments } = log;
    const sequence = pick(this.#chance, segments).firstSequence + this.#chance.between(-1, 1);
    this.#writer.releaseBefore(sequence);
    const count = segments.findLastIndex(
      (one) => one.firstSequence <= sequence && one.sizeBytes > 0,
    );
    if (count <= 0 || this.#appended < segments[0]!.firstSequence) return;
    log.start += count;
    log.startSegment(carriedBy(log));
    this.#requested = log.lastSequence;
    for (const { file } of segments.slice(0, count)) this.#released.set(file, log.lastSequence);
  }

  reserve(): void {
    const log = this.#log;
    const [was, is] = [this.#writer.isOnReserve, this.#chance.below(3) > 0];
    this.#writer.isOnReserve = is;
    if (is && !was && log.sizeOf(log.segment) > 0) log.startSegment(carriedBy(log));
    assertMatches("writer.isOnReserve", this.#writer.isOnReserve, is);
  }

  compact(): void {
    const [group, upTo] = [pick(this.#chance, GROUPS), index(this.#chance.below(7))];
    this.#writer.index.compact(group, upTo);
    this.#entries = this.#entries.filter((one) => one.group !== group || one.index > upTo);
  }

  retry(): void {
    this.#writer.retry();
    this.#awaitsRetry = false;
  }

  corrupt(): void {
    checkCorruption(this.#log, this.#chance);
  }

  issue(): void {
    const operation = this.#writer.nextOperation();
    if (this.#inFlight !== null || this.#awaitsRetry || this.failure !== null)
      return assertMatches("the next operation", operation, null);
    const removals = [...this.#released].filter(([, sequence]) => sequence <= this.durable);
    const removal = removals[0] && { kind: "remove", file: removals[0][0] };
    const due = (operation?.kind === "remove" ? removal : (this.#dueWrite() ?? removal)) ?? null;
    assertMatches("the next operation", operation, due);
    if (operation?.kind === "remove") this.#released.delete(operation.file);
    this.#inFlight = operation;
  }

  /** A segment and the next one's name are durable before that one is written, and one append takes all that is buffered. */
  #dueWrite(): Partial<DiskOperation> | null {
    if (this.#cut !== null) return { kind: "truncate", ...this.#cut };
    const { parts, segment } = this.#log;
    const [last, next] = [parts[this.#writtenCount - 1], parts[this.#writtenCount]];
    const needsSync = (part: Part): boolean =>
      part.segment < segment || this.#requested > this.durable;
    if (last && last.sequence > this.durable && last.file !== next?.file && needsSync(last))
      return { kind: "sync", file: last.file };
    if (next === undefined) return null;
    const { file } = next;
    if (!this.#disk.files.has(file)) return { kind: "create", file };
    if (!this.#disk.durableFiles.has(file)) return { kind: "syncDirectory" };
    if (this.#write.length === 0) {
      this.#write = parts.slice(this.#writtenCount).filter((part) => part.file === file);
      for (const part of this.#write) {
        part.durableBefore = this.durable;
        part.bytes = encode(part);
      }
    }
    const bytes = joinBytes(this.#write.map((part) => part.bytes));
    return { kind: "append", file, sync: needsSync(next), bytes };
  }

  complete(): void {
    const operation = this.#inFlight;
    if (operation === null) return;
    this.#inFlight = null;
    const completion = this.#disk.execute(operation, this.#chance);
    const { error } = completion;
    let due: object;
    if (error === null) {
      if (operation.kind === "truncate") this.#cut = null;
      if (operation.kind === "append") {
        this.#writtenCount += this.#write.length;
        [this.#write, this.#isFull] = [[], false];
      }
      if (isSyncing(operation)) this.durable = this.#writtenSequence;
      due = { outcome: "completed", durableSequence: this.durable };
    } else if (error.kind === "full" && needsSpace(operation)) {
      const first = this.#write[0];
      this.#isFull = this.#awaitsRetry = true;
      this.#cut = first ? { file: first.file, sizeBytes: first.position } : null;
      due = { outcome: "full", reason: error.message };
    } else {
      this.failure = error.message;
      due = { outcome: "failed", reason: error.message };
    }
    assertMatches("progress", this.#writer.complete(completion), {
      ...due,
      operation: operation.id,
    });
  }

  /** Without this, the disk would rarely catch up with the appends. */
  drain(operationsMax: number = Infinity): void {
    for (let left = operationsMax; left > 0; left--) {
      this.complete();
      this.issue();
      this.checkReports();
      if (this.#inFlight === null) return;
    }
  }

  checkReports(): void {
    const { segments, parts, lastSequence } = this.#log;
    const operation = this.#inFlight;
    const sent = operation?.kind === "append" ? this.#write : [];
    const sizeOf = (some: readonly Part[]): number => sizeOfParts(some.map(({ bytes }) => bytes));
    const pendingBytes = sizeOf(parts.slice(this.#writtenCount + sent.length));
    const totalBytes = segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    assertMatches("writer", this.#writer, {
      lastSequence,
      durableSequence: this.durable,
      segments,
      segmentStart: segments.at(-1)!.firstSequence,
      closedBytes: totalBytes - segments.at(-1)!.sizeBytes,
      isFull: this.#isFull,
      isReleasing: this.#released.size > 0,
      failure: this.failure,
      inFlight: operation && {
        kind: operation.kind,
        id: operation.id,
        sync: isSyncing(operation),
        bytes: sizeOf(sent),
        firstSequence: this.#writtenSequence + 1,
        lastSequence: sent.at(-1)?.sequence ?? this.#writtenSequence,
      },
    });
    // While another operation precedes a retry, the failed append may count as written or as pending.
    if (operation === null || sent.length === this.#write.length)
      assertMatches("writer", this.#writer, {
        pendingBytes,
        writtenBytes: totalBytes - pendingBytes,
      });

    const [group, at] = [pick(this.#chance, GROUPS), index(this.#chance.below(8))];
    const entries = this.#entries.filter((one) => one.group === group);
    const found = this.#writer.index;
    assertMatches(
      `the first index, last index and record of entry ${at} in group ${group}`,
      [found.firstIndex(group), found.lastIndex(group), found.sequenceOf(group, at)],
      [
        entries[0]?.index,
        entries.at(-1)?.index,
        entries.find((one) => one.index === at)?.sequence,
      ].map((one) => one ?? null),
    );
  }

  get #writtenSequence(): number {
    return this.#log.parts[this.#writtenCount - 1]?.sequence ?? 0;
  }

  #index({ record, sequence }: Part): void {
    if (record?.kind !== "entry" && (record?.kind !== "snapshot" || !record.installed)) return;
    const { group } = record;
    const from = record.kind === "entry" ? record.index : 0;
    this.#entries = this.#entries.filter((one) => one.group !== group || one.index < from);
    if (record.kind === "entry") this.#entries.push({ group, index: from, sequence });
  }
}

function carriedBy({ parts }: PlainLog): WalRecord[] {
  const states = parts.map(({ record }) => record).filter((one) => one?.kind === "hardState");
  return GROUPS.flatMap((group) => states.findLast((one) => one.group === group) ?? []);
}

/** A record that may follow the log. */
function randomRecord({ parts }: PlainLog, version: FormatVersion, chance: Chance): WalRecord {
  const group = pick(chance, GROUPS);
  const own = parts.flatMap(({ record }) =>
    record && "group" in record && record.group === group ? record : [],
  );
  const bytes = (size: number): Uint8Array => new Uint8Array(size).fill(pick(chance, [0, 1, 0xe1]));
  const [replica, at] = [{ topic: "t", partition: 1 }, offset(pick(chance, [0, 7, 2 ** 40]))];
  switch (chance.below(version === 1 ? 9 : 11)) {
    case 0:
    case 1: {
      const before = own.findLast((one) => one.kind === "hardState") ?? null;
      const next = hardStateAfter(before, chance);
      return before && !mayFollow(next, before) ? before : { kind: "hardState", group, ...next };
    }
    case 2: {
      // The writer does not copy the end of a long batch.
      const batch = bytes(pick(chance, [0, 9, 9, 600, 4_200]));
      const offsets = { baseOffset: at, lastOffset: offset(at + 2), recordCount: 3 };
      return { kind: "produce", ...replica, ...offsets, leaderEpoch: leaderEpoch(4), batch };
    }
    case 3:
      return { kind: "truncateReplica", ...replica, toOffset: at };
    case 9:
      return {
        kind: "openReplica",
        ...replica,
        topicId: "id",
        ...(at !== 7 && { flushedEndOffset: at }),
      };
    case 10:
      return {
        kind: "snapshot",
        group,
        index: index(2),
        term: term(1),
        installed: chance.below(2) === 0,
      };
    default: {
      const last = own.findLast((one) => one.kind === "entry")?.index ?? chance.below(4);
      const place = {
        group,
        term: term(9),
        index: index(Math.max(1, last + pick(chance, [1, 1, 1, 1, 0, -1, -2]))),
      };
      const context = version === 2 && chance.below(2) === 0 ? bytes(chance.below(3)) : null;
      const entry = {
        kind: "entry",
        ...place,
        entryType: pick(chance, ENTRY_TYPES),
        context,
        data: bytes(0),
      } as const;
      // Half of the entries end at a sector boundary, or so that the next record's header spans one.
      const previous = parts.at(-1);
      const end = previous
        ? previous.position + previous.bytes.length + encode({ ...previous, record: entry }).length
        : 0;
      const gap = Math.max(0, sectorEnd(end) - end - pick(chance, [0, 0, 1, 20]));
      return { ...entry, data: bytes(pick(chance, [gap, chance.below(3)])) };
    }
  }
}

function withCheckedEnd(record: WalRecord, chance: Chance): WalRecord {
  if (record.kind !== "produce" || chance.below(3) === 0) return record;
  const from = Math.min(chance.below(9), record.batch.length);
  return { ...record, checked: { from, crc: crc32c(record.batch, from) } };
}
