import { NO_INDEX, offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import { groupBy } from "../../base/maps.ts";
import type { Steps } from "../../base/steps.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import type { MemoryStorage } from "../../raft/index.ts";
import type { DiskImage } from "../../wal/disk.ts";
import { splitBatches } from "../../wire/index.ts";
import { FIRST_OFFSET, ReplicaLog } from "../replicas/replicaLog.ts";
import { headerOf } from "../replicas/storedBatch.ts";
import type { SequencedBatch } from "../replicas/sequencedBatch.ts";
import {
  baseOffsetOfFileName,
  groupOfFileName,
  prefixOfFileName,
  seriesOfFileName,
} from "../segments/segmentFile.ts";
import { readSegments } from "../segments/storedSegments.ts";
import type { SegmentOwner, StoredSegments } from "../segments/storedSegments.ts";
import { decodePartitionSnapshot } from "./partitionSnapshot.ts";

/** A member's log once its group's snapshot is restored. */
interface RestoredLog {
  readonly series: number;
  readonly hasSegments: boolean;
  readonly endOffset: Offset;
  readonly producers: readonly SequencedBatch[];
}

/** The number of batches appended to a copy per recovery step. */
const STEP_BATCHES = 10_000;

/**
 * Turns the obsolete segment files that an interrupted copy has left into `ReplicaLog.incoming`, and returns
 * the other files. Segments hold only committed records, so any readable run of them is a valid copy, and the
 * leader's first request decides whether it is still of use.
 */
export function* recoverCopies(
  image: DiskImage,
  owner: SegmentOwner,
  groups: ReadonlyMap<number, { readonly storage: MemoryStorage }>,
  logs: Map<PartitionKey, ReplicaLog>,
  leftovers: readonly string[],
): Steps<readonly string[]> {
  const kept = new Set<string>();
  for (const [prefix, names] of groupBy(leftovers.toSorted(), prefixOfFileName)) {
    const [name] = names;
    const [group, series] = [groupOfFileName(name), seriesOfFileName(name)];
    const storage = prefix === null || group === 0 ? undefined : groups.get(group)?.storage;
    const restored = storage === undefined ? null : restoredLog(storage);
    if (restored === null) continue;
    const continuesLog = series === restored.series;
    if (!continuesLog && series !== restored.series + 1) continue;
    const from = continuesLog ? restored.endOffset : FIRST_OFFSET;
    const later = names.filter((one) => baseOffsetOfFileName(one) >= from);
    const segments = yield* readSegments(image, later, owner, { from });
    const copy = yield* copyOf(segments, restored, continuesLog);
    if (copy === null || !attach(copy, logs)) continue;
    for (const { file } of copy.flushed.files) kept.add(file);
  }
  return leftovers.filter((file) => !kept.has(file));
}

/** Null if the member will apply entries after the snapshot, which would discard a copy. */
function restoredLog(storage: MemoryStorage): RestoredLog | null {
  const { metadata, data } = storage.snapshot();
  if ((storage.initialState().hardState?.commit ?? NO_INDEX) > metadata.index) return null;
  if (metadata.index === NO_INDEX)
    return { series: 0, hasSegments: false, endOffset: FIRST_OFFSET, producers: [] };
  const { segmentsEnd, series, producers, batches } = decodePartitionSnapshot(data);
  const split = splitBatches(batches);
  if (!split.ok || producers === null) return null;
  const last = split.batches.at(-1);
  const endOffset = last === undefined ? segmentsEnd : offset(headerOf(last).lastOffset + 1);
  const hasSegments = segmentsEnd > FIRST_OFFSET;
  // A log without segments starts over in the first series.
  return { series: hasSegments ? series : 0, hasSegments, endOffset, producers };
}

/** Null unless the segments either continue the log or can replace it. */
function* copyOf(
  { log: place, group, series, files, batches, newIndexes }: StoredSegments,
  { endOffset, producers, hasSegments }: RestoredLog,
  continuesLog: boolean,
): Steps<ReplicaLog | null> {
  const [first, last] = [batches[0], batches.at(-1)];
  if (place === null || first === undefined || last === undefined) return null;
  if (continuesLog && first.baseOffset !== endOffset) return null;
  // These may be the files of a log that a snapshot has replaced.
  if (!hasSegments && last.lastOffset < endOffset) return null;
  const copy = new ReplicaLog(place.topic, place.partition, place.topicId, { group, series });
  copy.flushed.continuesLog = continuesLog;
  copy.beginAt(first.baseOffset);
  if (continuesLog) copy.producers.restore(producers);
  for (const [at, batch] of batches.entries()) {
    copy.append(batch);
    if (at % STEP_BATCHES === 0) yield;
  }
  for (const [file, index] of newIndexes) copy.flushed.newIndexes.set(file, index);
  copy.flushed.recover(files, copy.logEndOffset);
  copy.raiseHighWatermark(copy.logEndOffset);
  return copy;
}

/** Returns false if the partition's name belongs to another topic's log, or the log has a copy already. */
function attach(copy: ReplicaLog, logs: Map<PartitionKey, ReplicaLog>): boolean {
  const { topic, partition, topicId, group } = copy;
  const key = partitionKey(topic, partition);
  const known = logs.get(key);
  if (known !== undefined && (known.group !== group || known.incoming !== null)) return false;
  const log = known ?? new ReplicaLog(topic, partition, topicId, { group });
  log.attachCopy(copy);
  logs.set(key, log);
  return true;
}
