import { encodeBase64 } from "../base/base64.ts";
import { index } from "../base/ids.ts";
import type { Index } from "../base/ids.ts";
import { encodeMetadata } from "../metadata/index.ts";
import type { PartitionKey } from "../metadata/index.ts";
import type { Entry, RaftStatus } from "../raft/index.ts";
import type { Broker } from "./broker.ts";
import type { CommittedOffset, GroupView, MemberView } from "./groups/groupView.ts";
import type { ReplicaLog } from "./replicas/replicaLog.ts";

/** The maximum number of recent metadata log entries to report. */
const ENTRIES_MAX = 64;

/** A JSON snapshot of a remote broker, for the page. Bytes are Base64-encoded. */
export interface ObservedBroker {
  readonly id: number;
  readonly nowUs: number;
  readonly startedAtUs: number;
  readonly rack: string | null;
  readonly isDiskFull: boolean;
  /** See `Broker.outOfService` and `waitingReason`. Absent while the broker is in service. */
  readonly outOfService?: string;
  /** See `Broker.repairObstacle`. */
  readonly repairObstacle?: string;
  /** Set by the process that paused the broker, since a paused broker cannot report it. */
  readonly isPaused?: boolean;
  readonly appliedIndex: Index;
  readonly metadata: string;
  /** Null on a standalone broker. */
  readonly raft: ObservedRaft | null;
  readonly replicas: readonly ObservedReplica[];
  readonly groups: readonly ObservedGroup[];
}

/** The state of the metadata log, with only its most recent entries. */
export interface ObservedRaft {
  readonly status: RaftStatus;
  /** The index of the last persisted entry. */
  readonly durableIndex: Index;
  readonly entries: readonly ObservedEntry[];
}

/** An entry of the metadata log, with its data in Base64. */
export type ObservedEntry = Omit<Entry, "data" | "context"> & { readonly data: string };

/** The offsets of a replica, without its records. */
export type ObservedReplica = Pick<
  ReplicaLog,
  "topic" | "partition" | "logStartOffset" | "logEndOffset" | "durableEndOffset" | "highWatermark"
>;

/** A consumer group as JSON data, with its members' assignments in Base64. */
export type ObservedGroup = Omit<GroupView, "members" | "offsets"> & {
  readonly members: readonly (Omit<MemberView, "assignment"> & { readonly assignment: string })[];
  readonly offsets: readonly (readonly [PartitionKey, CommittedOffset])[];
};

/** Copies a broker's state into JSON data. Both times are on the clock that is passed to `Broker.step`. */
export function observeBroker(broker: Broker, startedAtUs: number, nowUs: number): ObservedBroker {
  const { id, rack = null } = broker.config;
  const outOfService = broker.outOfService ?? broker.waitingReason;
  return {
    id,
    nowUs,
    startedAtUs,
    rack,
    isDiskFull: broker.isDiskFull,
    ...(outOfService !== null && { outOfService }),
    ...(broker.repairObstacle !== null && { repairObstacle: broker.repairObstacle }),
    appliedIndex: broker.appliedIndex,
    metadata: encodeBase64(encodeMetadata(broker.metadata)),
    raft: observedRaft(broker),
    replicas: [...broker.replicas.values()].map((log) => ({
      topic: log.topic,
      partition: log.partition,
      logStartOffset: log.logStartOffset,
      logEndOffset: log.logEndOffset,
      durableEndOffset: log.durableEndOffset,
      highWatermark: log.highWatermark,
    })),
    groups: broker.groups.map((group) => ({
      // Listed explicitly, because most fields are getters that a spread would skip.
      groupId: group.groupId,
      ...(group.type && { type: group.type }),
      state: group.state,
      generation: group.generation,
      protocolType: group.protocolType,
      protocolName: group.protocolName,
      leader: group.leader,
      phaseDeadlineUs: group.phaseDeadlineUs,
      members: [...group.members.values()].map((member) => ({
        ...member,
        assignment: encodeBase64(member.assignment),
      })),
      offsets: [...group.offsets],
    })),
  };
}

function observedRaft({ raft, storage }: Broker): ObservedRaft | null {
  if (raft === null || storage === null) return null;
  const status = raft.status();
  const { firstIndex, lastIndex } = status;
  const from = Math.max(firstIndex, lastIndex - ENTRIES_MAX + 1);
  const read = from > lastIndex ? [] : raft.entries(index(from), index(lastIndex + 1));
  const entries = typeof read === "string" ? [] : read;
  return {
    status,
    durableIndex: index(Math.min(lastIndex, storage.lastIndex())),
    entries: entries.map(({ index: at, term, type, data }) => ({
      index: at,
      term,
      type,
      data: encodeBase64(data),
    })),
  };
}
