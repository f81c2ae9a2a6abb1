import { required, unreachable } from "../../base/assert.ts";
import { NO_INDEX, NO_NODE, NO_TERM } from "../../base/ids.ts";
import type { Index } from "../../base/ids.ts";
import { cached } from "../../base/maps.ts";
import type { Steps } from "../../base/steps.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import { isObserver } from "../../metadata/majority.ts";
import { confStateOf, NO_LIMIT_BYTES } from "../../raft/index.ts";
import type { ConfState, MemoryStorage, SnapshotMetadata } from "../../raft/index.ts";
import type { DiskImage } from "../../wal/disk.ts";
import { findSnapshots } from "../../wal/index.ts";
import type {
  OpenReplicaRecord,
  ProduceRecord,
  SnapshotsFound,
  TruncateReplicaRecord,
  WalDamaged,
  WalRecord,
  WalReport,
  WalStart,
} from "../../wal/index.ts";
import { readWal } from "../../wal/recoverWal.ts";
import { snapshotFileName, snapshotOfFileName } from "../../wal/snapshotFile.ts";
import type { BrokerConfig } from "../config.ts";
import type { BrokerEvent } from "../event.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import { prefixOfFileName } from "../segments/segmentFile.ts";
import type { SegmentsEnd } from "../segments/storedSegments.ts";
import { decodePartitionSnapshot } from "./partitionSnapshot.ts";
import { recoverCopies } from "./recoveredCopies.ts";
import { RecoveredGroup } from "./recoveredGroup.ts";
import { RecoveredReplicas } from "./recoveredReplicas.ts";
import { METADATA_GROUP } from "./walStorage.ts";

/** The recovered state of one Raft group. */
interface GroupFound {
  readonly storage: MemoryStorage;
  /** A snapshot that replaced the log but has no WAL marker yet. The marker must be the first new record. */
  readonly unmarked: SnapshotMetadata | null;
}

/** The state that a broker recovers at startup. */
export interface Recovered {
  /** The disk's generation; 0 for the node's first disk. */
  readonly generation: number;
  /** The Raft groups by number, the metadata group first. */
  readonly groups: ReadonlyMap<number, GroupFound>;
  readonly logs: Map<PartitionKey, ReplicaLog>;
  /** Obsolete segment files. */
  readonly leftovers: readonly string[];
  readonly walStart: WalStart;
  readonly snapshots: SnapshotsFound;
}

/**
 * The state that was read from a disk, which `new Broker` accepts in place of the image.
 *
 * @internal
 */
export type Recovery =
  | {
      readonly ok: true;
      readonly recovered: Recovered;
      /** Null if the disk was empty. */
      readonly event: BrokerEvent | null;
    }
  /**
   * The node must not start from this disk. `damage` is null if the disk is intact but belongs to another
   * node or cluster.
   */
  | { readonly ok: false; readonly reason: string; readonly damage: Damage | null };

/** Describes corruption found on a disk. */
export interface Damage {
  readonly sentence: string;
  /** The location of the corruption in the WAL; null if the problem is in a snapshot or segment. */
  readonly wal: WalDamaged | null;
}

/**
 * Recovers the Raft groups and replicas from disk, which is a restarted node's only source of state.
 */
export function* recover(config: BrokerConfig, image: DiskImage): Steps<Recovery> {
  const recovering = new Map([[METADATA_GROUP, new RecoveredGroup()]]);
  const identity = { node: config.id, generation: config.joinGeneration ?? 0 };
  const replicas = new RecoveredReplicas();
  const wal = yield* readWal(image, identity, ({ record, sequence }) => {
    if (isReplicaRecord(record)) replayReplica(record, sequence, replicas);
    else replay(record, recovering);
  });
  if (wal.outcome === "damaged") return damaged(wal.sentence, wal);
  // Without the WAL, segment files would be treated as leftovers and deleted.
  const orphan = wal.outcome === "fresh" ? [...image.keys()].find(prefixOfFileName) : undefined;
  if (orphan !== undefined) {
    const sentence = `The write-ahead log (wal-*.log) is missing, although ${orphan} exists.`;
    return damaged(`${sentence} ${UNTIL_REPAIRED}`, null);
  }
  const snapshots = withoutUnknownGroups(findSnapshots(image), recovering);
  const groups = finishGroups(recovering, config, snapshots);
  if (typeof groups === "string") return damaged(`${groups} ${UNTIL_REPAIRED}`, null);
  const { generation, start: walStart } = wal;
  const owner = { node: config.id, generation };
  const ends = segmentEndsOf(groups);
  const found = yield* replicas.finish(image, owner, ends, config.partitionMemoryBytes);
  if (!found.ok) return damaged(`${found.sentence} ${UNTIL_REPAIRED}`, null);
  const { storage } = required(groups.get(METADATA_GROUP), "every disk must have a metadata group");
  const foreign = foreignDisk(config, storage);
  if (foreign !== null) return { ok: false, reason: foreign, damage: null };
  const event = wal.outcome === "recovered" ? recoveredEvent(storage, wal.report, snapshots) : null;
  const { logs } = found;
  const leftovers = yield* recoverCopies(image, owner, groups, logs, found.leftovers);
  const recovered = { generation, groups, logs, leftovers, walStart, snapshots };
  return { ok: true, recovered, event };
}

/**
 * Filters out snapshots of unknown groups. Every WAL segment lists all of this node's groups
 * (`WalStorage.carryOver`), so any other snapshot belongs to a dropped group, or to one that the node was
 * still joining and had sent no votes or acknowledgments to.
 */
function withoutUnknownGroups(
  { snapshots: all, ignored, leftovers }: SnapshotsFound,
  groups: ReadonlyMap<number, RecoveredGroup>,
): SnapshotsFound {
  const unknown = all.filter(({ group }) => !groups.has(group)).map(snapshotFileName);
  const snapshots = all.filter(({ group }) => groups.has(group));
  return { snapshots, ignored, leftovers: [...leftovers, ...unknown] };
}

/** For each group with a snapshot, the offset up to which the partition's log is in segments. */
function segmentEndsOf(groups: ReadonlyMap<number, GroupFound>): Map<number, SegmentsEnd> {
  const ends = new Map<number, SegmentsEnd>();
  for (const [group, { storage }] of groups) {
    const { metadata, data } = storage.snapshot();
    if (group === METADATA_GROUP || metadata.index === NO_INDEX) continue;
    ends.set(group, decodePartitionSnapshot(data));
  }
  return ends;
}

/** Completes the recovery of each group, or returns an error message that describes what is missing. */
function finishGroups(
  recovering: Map<number, RecoveredGroup>,
  config: BrokerConfig,
  { snapshots, ignored }: SnapshotsFound,
): Map<number, GroupFound> | string {
  const groups = new Map<number, GroupFound>();
  for (const [group, recovered] of recovering) {
    // By default, a partition group's membership is stored in its own log.
    const initial =
      group === METADATA_GROUP
        ? foundingMembers(config)
        : confStateOf(config.partitionVoters ?? []);
    const own = snapshots.filter((snapshot) => snapshot.group === group);
    const result = recovered.finish(
      initial,
      own,
      ignored.filter(({ file }) => snapshotOfFileName(file)?.group === group),
    );
    if (!result.ok && group === METADATA_GROUP) return result.sentence;
    if (!result.ok) return `Raft group ${group}: ${result.sentence}`;
    commitEarlierChanges(result.storage);
    groups.set(group, { storage: result.storage, unmarked: result.unmarked });
  }
  return groups;
}

function foundingMembers(config: BrokerConfig): ConfState {
  const voters = config.peers.filter((node) => !isObserver(config, node));
  return {
    ...confStateOf(voters),
    learners: config.peers.filter((node) => isObserver(config, node)),
  };
}

/**
 * A leader proposes a membership change only after the previous one is committed. If a torn write lost that
 * commit index, the node would be two configurations behind, and could win an election among former voters.
 */
function commitEarlierChanges(storage: MemoryStorage): void {
  const { hardState } = storage.initialState();
  if (hardState === null) return;
  const from = Math.max(hardState.commit + 1, storage.firstIndex()) as Index;
  if (from >= storage.lastIndex()) return;
  const entries = storage.entries(from, (storage.lastIndex() + 1) as Index, NO_LIMIT_BYTES);
  if (typeof entries === "string") return;
  const commit = entries.filter(({ type }) => type !== "EntryNormal").at(-2)?.index;
  if (commit !== undefined) storage.setHardState({ ...hardState, commit });
}

function groupOf(recovering: Map<number, RecoveredGroup>, group: number): RecoveredGroup {
  return cached(recovering, group, () => new RecoveredGroup());
}

const UNTIL_REPAIRED = "This node does not serve or vote until it is repaired.";

function damaged(sentence: string, wal: WalDamaged | null): Recovery {
  return { ok: false, reason: sentence, damage: { sentence, wal } };
}

type ReplicaRecord = ProduceRecord | TruncateReplicaRecord | OpenReplicaRecord;

function isReplicaRecord(record: WalRecord): record is ReplicaRecord {
  const { kind } = record;
  return kind === "produce" || kind === "truncateReplica" || kind === "openReplica";
}

function replayReplica(record: ReplicaRecord, sequence: number, replicas: RecoveredReplicas): void {
  if (record.kind === "produce") replicas.produce(record, sequence);
  else if (record.kind === "truncateReplica") replicas.truncate(record);
  else replicas.open(record);
}

function replay(
  record: Exclude<WalRecord, ReplicaRecord>,
  groups: Map<number, RecoveredGroup>,
): void {
  switch (record.kind) {
    case "entry":
      return groupOf(groups, record.group).entry(record);
    case "hardState": {
      const { term, vote, commit } = record;
      return groupOf(groups, record.group).hardState({ term, vote, commit });
    }
    case "snapshot":
      // An empty snapshot means that the group was dropped.
      if (record.installed && record.index === NO_INDEX) groups.delete(record.group);
      else groupOf(groups, record.group).marker(record);
      return;
    case "logStart":
      return;
    default:
      unreachable(record);
  }
}

/**
 * Checks whether a standalone node was given a cluster member's disk, or vice versa. Only a standalone node
 * has entries with term 0 and no hard state.
 */
function foreignDisk(config: BrokerConfig, storage: MemoryStorage): string | null {
  const isStandalone = config.peers.length === 0;
  const last = storage.term(storage.lastIndex());
  if (isStandalone && storage.initialState().hardState !== null) {
    return "The disk belongs to a member of a cluster, but this is a standalone node.";
  }
  if (!isStandalone && storage.lastIndex() > NO_INDEX && last === NO_TERM) {
    return "The disk belongs to a standalone node, but this is a member of a cluster.";
  }
  return null;
}

function recoveredEvent(
  storage: MemoryStorage,
  report: WalReport,
  { ignored }: SnapshotsFound,
): BrokerEvent {
  const hardState = storage.initialState().hardState;
  return {
    kind: "recovered",
    entryCount: storage.lastIndex(),
    term: hardState?.term ?? NO_TERM,
    vote: hardState?.vote ?? NO_NODE,
    commit: hardState?.commit ?? NO_INDEX,
    snapshotIndex: storage.snapshot().metadata.index,
    segmentCount: report.segmentCount,
    recordCount: report.recordCount,
    cutBytes: report.cutBytes,
    ignored,
  };
}
