/** Finds the files that a broker keeps without need, and the work that it leaves undone. */
import type { Broker, ReplicaLog } from "../../../core/broker/index.ts";
import { leftoverIndexes } from "../../../core/broker/segments/segmentIndexFile.ts";
import { UNFINISHED } from "../../../core/broker/segments/segmentFile.ts";
import { segmentOfFileName, snapshotOfFileName } from "../../../core/wal/index.ts";
import type { Recovered } from "../../../core/broker/storage/recover.ts";
import type { DiskImage } from "../../../core/wal/index.ts";
import type { DiskFile } from "../../../core/machines/disk/diskFaults.ts";
import { isWal, recordsOf } from "../../../core/machines/disk/walFiles.ts";
import type { Breach } from "../../../core/invariants/checker.ts";
import { LOGS_BOUNDED, PARTITIONS_RECOVER } from "../../../core/invariants/rules.ts";
import { isSegment } from "./diskCopies.ts";

/** Twice the number of WAL segments at which a broker flushes its partitions and takes snapshots. */
const SEGMENTS_MAX = 8;

export const NOT_FULL: Breach = {
  rule: PARTITIONS_RECOVER,
  text: "keeps accepting writes, although its WAL has run out of space",
};

export const STILL_FULL: Breach = {
  rule: PARTITIONS_RECOVER,
  text: "has not resumed writing, although its disk has space again",
};

/**
 * Finds work that is left although the disk has space and has been idle for a while. The text of the result
 * follows the broker's name.
 */
export function unfinishedWork(
  broker: Broker,
  files: readonly DiskFile[],
  incarnation: number,
): Breach | null {
  const wal = broker.wal!;
  if (wal.isOnReserve) return null;
  if (broker.isDiskFull) return STILL_FULL;
  const names = files.map(({ name }) => name);
  const obsolete =
    names.find((name) => isObsolete(name, names, broker, incarnation)) ?? leftoverIndexes(names)[0];
  if (obsolete !== undefined)
    return { rule: LOGS_BOUNDED, text: `has not removed the obsolete file ${obsolete}` };
  const { segmentBytesMax, snapshotEntries } = broker.config;
  const walFiles = files.filter(({ name }) => isWal(name));
  const last = walFiles.at(-1);
  const storedBytes = walFiles.reduce((sum, { bytes }) => sum + bytes.length, 0);
  // These sizes decide when to flush, and whether the disk is full.
  if (
    wal.writtenBytes !== storedBytes ||
    wal.closedBytes !== storedBytes - (last?.bytes.length ?? 0)
  )
    return {
      rule: LOGS_BOUNDED,
      text: `misjudges the size of its WAL, which has ${storedBytes} bytes`,
    };
  const records = last === undefined ? [] : recordsOf(last.name, last.bytes);
  // The records that a segment starts with may fill it, and one more follows them.
  const excess = records.filter(
    ({ kind, position }) => position > segmentBytesMax && (kind === "entry" || kind === "produce"),
  );
  if (excess.length > 1)
    return { rule: LOGS_BOUNDED, text: `has kept appending to the full segment ${last!.name}` };
  const count = Math.max(walFiles.length, wal.segments.length);
  const isLong =
    count > SEGMENTS_MAX + 2 * recentTerms(broker) &&
    wal.closedBytes > SEGMENTS_MAX * segmentBytesMax;
  if (!isLong || snapshotEntries === 0 || !isAllCommitted(broker)) return null;
  return { rule: LOGS_BOUNDED, text: `has kept ${count} WAL segments of committed records` };
}

function isObsolete(
  name: string,
  names: readonly string[],
  { id, wal, replicas, metadata, isInService }: Broker,
  incarnation: number,
): boolean {
  if (isWal(name)) return segmentOfFileName(name)! < wal!.segments[0]!.segment;
  if (isSegment(name)) return !segmentsOf(replicas.values()).includes(name);
  const group = snapshotOfFileName(name)?.group;
  if (group === undefined) return isTemporary(name);
  // Each crash may leave an older snapshot, which the group's next one removes.
  const count = names.filter((other) => snapshotOfFileName(other)?.group === group).length;
  const isAssigned = [...metadata.partitions.values()].some(
    (one) => one.group === group && one.replicas.includes(id),
  );
  const isDropped = group > 0 && group < metadata.nextGroup && !isAssigned;
  return count > incarnation || (isDropped && isInService);
}

/** Recovery must list exactly the files that it does not use. The result completes "the broker would ...". */
export function wrongLeftover(
  { logs, leftovers, snapshots, walStart, groups }: Recovered,
  files: DiskImage,
): string | null {
  const listed = new Set([...leftovers, ...snapshots.leftovers, ...walStart.leftovers]);
  const used = new Set([
    ...segmentsOf(logs.values()),
    ...walStart.segments.map(({ file }) => file),
  ]);
  const orphans = leftoverIndexes(files.keys());
  for (const name of files.keys()) {
    if (used.has(name)) {
      if (listed.has(name)) return `remove ${name}, which it needs.`;
    } else if (!listed.has(name)) {
      const isOwned = groups.has(snapshotOfFileName(name)?.group ?? 0);
      if (!isOwned || isWal(name) || isSegment(name) || isTemporary(name) || orphans.includes(name))
        return `keep the obsolete file ${name}.`;
    }
  }
  return null;
}

/** The segment files of these logs and of their copies in progress. */
function segmentsOf(logs: Iterable<ReplicaLog>): string[] {
  return [...logs]
    .flatMap(({ flushed, incoming }) => [...flushed.files, ...(incoming?.flushed.files ?? [])])
    .map(({ file }) => file);
}

function isTemporary(name: string): boolean {
  return name.endsWith(".snap.tmp") || name.endsWith(`.log${UNFINISHED}`);
}

/** A record stays in the WAL until it is committed, and keeps all later segments. */
function isAllCommitted(broker: Broker): boolean {
  const { raft, appliedIndex, replicas, raftPartitions, isInService } = broker;
  return (
    isInService &&
    appliedIndex >= (raft?.lastIndex ?? 0) &&
    [...replicas.values()].every((log) => log.highWatermark === log.logEndOffset) &&
    [...(raftPartitions?.groups.values() ?? [])].every(
      ({ raft, state }) => state.appliedIndex === raft.lastIndex,
    )
  );
}

/** An election writes hard states, which fill segments but make no snapshot due. */
function recentTerms({ raft, storage, raftPartitions }: Broker): number {
  let count = (raft?.term ?? 0) - (storage?.snapshot().metadata.term ?? 0);
  for (const { raft, loop } of raftPartitions?.groups.values() ?? [])
    count += raft.term - loop.storage.snapshot().metadata.term;
  return count;
}
