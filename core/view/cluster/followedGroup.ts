import type { NodeId } from "../../base/ids.ts";
import type { ReadyLoop } from "../../broker/consensus/readyLoop.ts";
import type { RaftContext } from "../../broker/event.ts";
import type { ReadyStage } from "../../broker/io.ts";
import { nodeOfMember } from "../../broker/consensus/memberId.ts";
import type { PartitionMetadata } from "../../metadata/clusterMetadata.ts";
import { isReassigning, partitionKey } from "../../metadata/clusterMetadata.ts";
import type { RaftStatus } from "../../raft/status.ts";
import type { WorldEvent } from "../../world/worldEvent.ts";
import type { Flight } from "../../machines/network/network.ts";
import type { BrokerSource, ProcessSource, WorldSource } from "../source.ts";
import { NO_METADATA, newestMetadata } from "./appliedMetadata.ts";

/** A broker as a member of one Raft group. A `BrokerSource` is a member of the metadata group. */
export type MemberSource = Pick<
  BrokerSource,
  | "raft"
  | "storage"
  | "appliedIndex"
  | "openReady"
  | "lastReady"
  | "lastSyncedReady"
  | "heldStages"
  | "metadata"
  | "damage"
  | "isDiskFull"
  | "diskProblem"
  | "repairObstacle"
>;

/** A process as the views of Raft read it, so that they work for any group. */
export interface MemberProcess extends Omit<ProcessSource, "broker" | "remains"> {
  readonly broker: MemberSource | null;
  readonly remains: MemberSource | null;
  readonly awaitsMetadata?: boolean;
  readonly hasNoReplica?: boolean;
  readonly hasStoppedTimers?: boolean;
}

const NONE_HELD: ReadonlySet<ReadyStage> = new Set();

/** Presents every process as a member of a partition's group. `partition` is undefined if it has no group. */
export function groupMembers(
  world: WorldSource,
  partition: PartitionMetadata | undefined,
): readonly MemberProcess[] {
  return world.processes.map((process) => {
    const { broker, remains, isPaused, isStandalone, rack, interruptedGroupReady = null } = process;
    return {
      ...process,
      isPaused,
      isStandalone,
      rack,
      broker: broker && memberOf(broker, partition),
      remains: remains && memberOf(remains, partition),
      interruptedReady: interruptedGroupReady,
      awaitsMetadata: partition !== undefined && awaitsMetadata(process, partition),
      hasNoReplica: partition?.replicas.includes(process.node) !== true,
      hasStoppedTimers: world.manualGroups?.has(partition?.group ?? 0) ?? false,
    };
  });
}

function memberOf(broker: BrokerSource, partition: PartitionMetadata | undefined): MemberSource {
  const loop = partition && loopOf(broker, partition);
  const { raft = null, storage = null } =
    loop ?? broker.raftPartitions?.stored?.(partition?.group ?? 0) ?? {};
  const {
    metadata,
    appliedIndex,
    damage,
    isDiskFull,
    diskProblem = null,
    repairObstacle = null,
  } = broker;
  return {
    raft,
    storage,
    appliedIndex,
    openReady: loop?.openReady ?? null,
    lastReady: loop?.lastReady ?? null,
    lastSyncedReady: loop?.lastSyncedReady ?? null,
    heldStages: loop?.held ?? NONE_HELD,
    metadata,
    damage,
    isDiskFull,
    diskProblem,
    repairObstacle,
  };
}

export function loopOf(
  broker: BrokerSource | null,
  { topic, partition, group }: PartitionMetadata,
): ReadyLoop | undefined {
  const found = broker?.raftPartitions?.groups?.get(partitionKey(topic, partition));
  return found?.group === group ? found.loop : undefined;
}

function awaitsMetadata(
  { state, node, broker }: ProcessSource,
  partition: PartitionMetadata,
): boolean {
  return state === "running" && partition.replicas.includes(node) && !loopOf(broker, partition);
}

/** The member's status in node IDs. In a partition's group, a member's own ID changes when its disk is replaced. */
export function statusOf({ broker, remains }: MemberProcess): RaftStatus | null {
  const status = (broker ?? remains)?.raft?.status();
  if (status === undefined) return null;
  const { vote, lead, votes, progress, confState } = status;
  const nodes = (members: readonly NodeId[]): NodeId[] => members.map(nodeOfMember);
  return {
    ...status,
    vote: nodeOfMember(vote),
    lead: nodeOfMember(lead),
    votes: { granted: nodes(votes.granted), rejected: nodes(votes.rejected) },
    progress: progress.map((one) => ({ ...one, id: nodeOfMember(one.id) })),
    confState: {
      ...confState,
      voters: nodes(confState.voters),
      votersOutgoing: nodes(confState.votersOutgoing),
      learners: nodes(confState.learners),
      learnersNext: nodes(confState.learnersNext),
    },
  };
}

/** A restarted node that has no metadata by then is probably cut off from the controller. */
const METADATA_WAIT_MAX_US = 5_000_000;
/** The next step of a change of voters may wait for a tick, and for a commit of the metadata or its retry. */
const CHANGE_WAIT_US = 1_500_000;

/**
 * What a partition's Raft group is doing without its timers: "busy" with writes or messages, including those of the
 * interactive client, only waiting for "metadata" or a snapshot file, or "idle".
 */
export function groupActivity(world: WorldSource, name: string): "busy" | "metadata" | "idle" {
  const { nowUs, processes } = world;
  const partition = newestMetadata(processes, NO_METADATA).metadata.partitions.get(name);
  if (partition === undefined) return "idle";
  const flights = world
    .flights()
    .filter(({ payload }) =>
      payload.kind === "raft"
        ? payload.group === partition.group
        : "client" in payload && payload.client === 1,
    );
  const isMoving = ({ heldAtUs, lostAtUs, arrivesAtUs }: Flight): boolean =>
    heldAtUs === null && lostAtUs === null && arrivesAtUs > nowUs;
  const active = processes.filter(({ state, isPaused }) => state === "running" && !isPaused);
  const isWriting = ({ broker }: ProcessSource): boolean => {
    const loop = loopOf(broker, partition);
    const open = loop?.openReady;
    if (loop === undefined || open == null || broker?.isDiskFull) return false;
    return !loop.held.has(open.stage) || (open.stage === "sendAfter" && !open.isDurable);
  };
  if (active.some(isWriting) || flights.some(isMoving)) return "busy";
  const isWaiting = (one: ProcessSource): boolean =>
    nowUs - one.sinceUs < METADATA_WAIT_MAX_US && awaitsMetadata(one, partition);
  const isSaving = ({ broker }: ProcessSource): boolean =>
    broker?.snapshotSaving?.group === partition.group && !broker.isDiskFull;
  const isChanging =
    active.some(({ broker }) =>
      isReassigning(broker?.metadata.partitions.get(name) ?? partition),
    ) &&
    flights.some(
      ({ heldAtUs, lostAtUs, arrivesAtUs }) =>
        nowUs - (lostAtUs ?? heldAtUs ?? arrivesAtUs) < CHANGE_WAIT_US,
    );
  return active.some(isWaiting) || active.some(isSaving) || isChanging || awaitsController(world)
    ? "metadata"
    : "idle";
}

/** Whether the client's latest operation is an admin command, or a record that still needs its producer ID. */
function awaitsController({ nowUs, history: { operations, requests } }: WorldSource): boolean {
  const last = operations.at(-1);
  if (last?.state !== "running" || nowUs - last.startedAtUs >= METADATA_WAIT_MAX_US) return false;
  return (
    last.kind === "admin" ||
    requests.findLast(({ operation }) => operation === last.id)?.facts.kind === "initProducerId"
  );
}

/** The events that every Raft group has. */
const RAFT_EVENTS: ReadonlySet<WorldEvent["event"]["kind"]> = new Set([
  "groupOpened",
  "roleChanged",
  "termRaised",
  "leaderLearned",
  "voteGranted",
  "voteRefused",
  "raftDeclined",
  "entryProposed",
  "logTruncated",
  "committed",
  "readyTaken",
  "readyAdvanced",
  "snapshotTaken",
  "snapshotInstalled",
  "snapshotSent",
  "snapshotSendFailed",
  "membershipChanged",
  "readProgressed",
]);

/** The number of the Raft group that an event belongs to, which is 0 for the metadata; null for all other events. */
export function groupOfEvent(event: WorldEvent["event"]): number | null {
  return RAFT_EVENTS.has(event.kind) ? ((event as RaftContext).group ?? 0) : null;
}
