/** Recovers a partition from the segments and WAL records that a random history leaves, sometimes without a file. */
import { joinBytes, NO_BYTES } from "../../../base/bytes.ts";
import { leaderEpoch, nodeId, offset } from "../../../base/ids.ts";
import { finish } from "../../../base/steps.ts";
import {
  encodeSegmentHeader,
  partitionFileName,
  sealBatch,
  UNFINISHED,
} from "../../../broker/segments/segmentFile.ts";
import { RecoveredReplicas } from "../../../broker/storage/recoveredReplicas.ts";
import type {
  OpenReplicaRecord,
  ProduceRecord,
  TruncateReplicaRecord,
} from "../../../wal/index.ts";
import { encodeRecordBatch } from "../../../wire/index.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { assertMatches } from "../componentRun.ts";

const STEPS = ["append", "append", "append", "flush", "flush", "roll", "truncate"] as const;
const STEPS_MAX = 20;
const OWNER = { node: nodeId(1), generation: 0 };
const PLACE = { topic: "scratch", partition: 0, topicId: "1".repeat(32) };
const OPEN: OpenReplicaRecord = { kind: "openReplica", ...PLACE };

/** Each batch has one record. */
class History {
  readonly log: ProduceRecord[] = [];
  readonly wal: (OpenReplicaRecord | ProduceRecord | TruncateReplicaRecord)[] = [OPEN];
  /** The batches in the segments, which may have been truncated from the log. */
  stored: readonly ProduceRecord[] = [];
  start = 0;
  flushedEnd = 0;
  #epoch = leaderEpoch(0);
  #isCutOpen = false;

  append(): void {
    const at = offset(this.log.length);
    const place = { baseOffset: at, lastOffset: at, leaderEpoch: this.#epoch, recordCount: 1 };
    const records = [{ key: null, value: null }];
    const batch = encodeRecordBatch({ ...place, firstTimestampMs: 0, records });
    this.log.push({ kind: "produce", ...PLACE, ...place, batch });
    this.wal.push(this.log.at(-1)!);
  }

  /** Brings the segments up to date, and sometimes deletes the oldest. */
  flush(chance: Chance): void {
    this.flushedEnd = chance.between(this.flushedEnd, this.log.length);
    if (this.start + 1 < this.flushedEnd && chance.below(3) === 0) this.start++;
    this.stored = this.log.slice(this.start, this.flushedEnd);
    this.#isCutOpen = false;
  }

  /** Starts a WAL segment, and releases those that are not needed. */
  roll(): void {
    const { wal, flushedEnd } = this;
    wal.push(flushedEnd > 0 ? { ...OPEN, flushedEndOffset: offset(flushedEnd) } : OPEN);
    const needed = this.#isCutOpen ? 0 : wal.indexOf(this.log[flushedEnd] ?? wal.at(-1)!);
    wal.splice(
      0,
      wal.findLastIndex(({ kind }, at) => kind === OPEN.kind && at <= needed),
    );
  }

  truncate(chance: Chance): void {
    const to = chance.between(this.start, this.log.length);
    if (to === this.start) this.start = this.log.length = 0;
    else this.log.length = to;
    this.wal.push({ kind: "truncateReplica", ...PLACE, toOffset: offset(this.log.length) });
    this.flushedEnd = Math.min(this.flushedEnd, this.log.length);
    this.#epoch++;
    this.#isCutOpen = true;
  }
}

export function playReplicaRecovery(chance: Chance): void {
  const history = new History();
  for (let left = chance.below(STEPS_MAX); left > 0; left--) history[pick(chance, STEPS)](chance);
  const { wal, stored } = history;
  // In "raft" mode, a snapshot states how far the segments are valid, and the WAL has no batches.
  const group = chance.below(3) === 0 && stored.length > 0 ? 1 : 0;
  const start = stored[0]?.baseOffset ?? 0;
  const log = group > 0 ? history.log.slice(0, chance.between(0, history.flushedEnd)) : history.log;
  const files = segmentsOf(stored, group);
  const lost = chance.below(2) === 0 ? [] : [...files.keys()].slice(-chance.between(1, 2));
  for (const file of lost) files.delete(file);
  files.set(partitionFileName(PLACE, offset(0)) + UNFINISHED, NO_BYTES);

  const replicas = new RecoveredReplicas();
  for (const [at, record] of group > 0 ? [] : wal.entries()) {
    if (record.kind === "produce") replicas.produce(record, at + 1);
    else if (record.kind === "openReplica") replicas.open(record);
    else replicas.truncate(record);
  }
  const ends = new Map(group > 0 ? [[group, offset(log.length)]] : []);
  const result = finish(replicas.finish(files, OWNER, ends));
  const isOutdated = group > 0 && log.length > 0 && log.length <= start;
  if (!result.ok)
    return assertMatches(`the cause for "${result.sentence}"`, isOutdated || lost.length > 0, true);
  const [found] = result.logs.values();
  assertMatches("a recovered log's end", found?.logEndOffset ?? 0, log.length);
  const used = found?.flushed.files.map(({ file }) => file) ?? [];
  for (const file of files.keys())
    assertMatches(`the removal of ${file}`, result.leftovers.includes(file), !used.includes(file));
  if (found === undefined) return;
  assertMatches("a recovered log's name", found.key, `${PLACE.topic}-${PLACE.partition}`);
  for (const { baseOffset, leaderEpoch: epoch } of found.batches)
    assertMatches(`the epoch at offset ${baseOffset}`, epoch, log[baseOffset]?.leaderEpoch);
  const cuts =
    group > 0 ? [] : wal.flatMap((one) => (one.kind === "truncateReplica" ? [one.toOffset] : []));
  assertMatches("the end of the last truncation", found.untruncatedFrom, cuts.at(-1) ?? log.length);
  assertMatches("a recovered log's durable end", found.durableEndOffset, found.logEndOffset);
  assertMatches("a recovered log's high watermark", found.highWatermark, found.flushedEndOffset);
  if (lost.length > 0) return;
  // Segments are deleted only after a truncation has been carried out, so no other truncation is known to be.
  const end = Math.min(
    history.flushedEnd,
    log.length,
    ...cuts.filter((to) => to === 0 || to > start),
  );
  assertMatches("a recovered log's flushed end", found.flushedEndOffset, end);
  assertMatches(
    "the number of segments in use",
    used.length,
    Math.max(0, Math.ceil((end - start) / 2)),
  );
}

/** Each segment has up to two batches. */
function segmentsOf(batches: readonly ProduceRecord[], group: number): Map<string, Uint8Array> {
  const files = new Map<string, Uint8Array>();
  for (let at = 0; at < batches.length; at += 2) {
    const { baseOffset } = batches[at]!;
    const sealed = batches.slice(at, at + 2).map(({ batch }) => batch.slice());
    for (const bytes of sealed) sealBatch(bytes, 0);
    const header = encodeSegmentHeader({ ...OWNER, ...PLACE, baseOffset });
    files.set(
      partitionFileName({ ...PLACE, group }, baseOffset, at === 0),
      joinBytes([header, ...sealed]),
    );
  }
  return files;
}
