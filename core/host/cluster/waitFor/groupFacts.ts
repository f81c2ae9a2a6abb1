import type { GroupState, GroupView, MemberView } from "../../../broker/groups/groupView.ts";
import type { ReplicaLog } from "../../../broker/replicas/replicaLog.ts";
import { DirectiveError } from "../../../scenario/datadriven/arguments.ts";
import { partitionKey } from "../../../metadata/index.ts";
import type { PartitionKey } from "../../../metadata/index.ts";
import { decodeAssignment } from "../../../clients/consumerProtocol.ts";
import type { World } from "../../../sim/index.ts";
import { Failure } from "../../client/errors.ts";
import type { GroupDescription, TopicPartition } from "../records/group.ts";
import { activeBrokers, findTopic, toCoordinator, toLeader } from "../records/routes.ts";
import type { Fetchers } from "./fetchers.ts";

export const GROUP_STATES: Readonly<Record<GroupState | "dead", GroupDescription["state"]>> = {
  stable: "Stable",
  preparingRebalance: "PreparingRebalance",
  completingRebalance: "CompletingRebalance",
  empty: "Empty",
  dead: "Dead",
};

/**
 * Returns a fact about a consumer group, or null if the name is unknown.
 *
 * @throws DirectiveError if the fact cannot be determined now.
 */
export function groupFact(
  world: World,
  fetchers: Fetchers,
  groupId: string,
  name: string,
): string | null {
  const find = (): GroupView | undefined =>
    toCoordinator(groupId)(world).groups.find((group) => group.groupId === groupId);
  try {
    switch (name) {
      case "state":
        return GROUP_STATES[find()?.state ?? "dead"];
      case "members":
        return String(find()?.members.size ?? 0);
      case "lag":
        return String(lagOf(world, fetchers, find()));
      default:
        return null;
    }
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    throw new DirectiveError(error.message.replace(/\.$/, ""));
  }
}

/** A partition, and the member that it is assigned to. */
interface Assignment extends TopicPartition {
  readonly key: PartitionKey;
  readonly member: MemberView;
}

/** There is no lag before the consumers have a position, so that "lag=0" means that they will get the next record. */
function lagOf(world: World, fetchers: Fetchers, group: GroupView | undefined): number {
  if (group === undefined) throw new DirectiveError("the group does not exist");
  if (group.state.endsWith("Rebalance")) throw new DirectiveError("the group is rebalancing");
  const assigned = new Map(assignmentsOf(group).map((one) => [one.key, one]));
  const partitions = new Map<PartitionKey, TopicPartition>([...group.offsets, ...assigned]);
  if (partitions.size === 0) throw new DirectiveError("the group has no partitions");
  const owners = ownersIn(world);
  let lag = 0;
  for (const [key, { topic, partition }] of partitions) {
    const topicMetadata = findTopic(world, topic);
    if (topicMetadata === undefined || partition >= topicMetadata.partitionCount) continue;
    const log = toLeader(topicMetadata, partition)(world).replicas.get(key)!;
    const committed = group.offsets.get(key)?.committedOffset;
    const position = Math.max(committed ?? 0, log.logStartOffset);
    const member = assigned.get(key)?.member;
    const skipsAborted = member !== undefined && fetchers.readsCommitted(member.clientId, key);
    if (hasRecordsFrom(log, position, skipsAborted)) lag += log.highWatermark - position;
    else if (committed === undefined && !fetchers.hasFetched(member!, key, owners.get(key) ?? [])) {
      throw new DirectiveError(`the group has no offset for ${key}, and has not fetched it yet`);
    }
  }
  return lag;
}

function assignmentsOf({ protocolType, members }: GroupView): Assignment[] {
  return [...(protocolType === "consumer" ? members.values() : [])].flatMap((member) =>
    [...(decodeAssignment(member.assignment) ?? [])].flatMap(([topic, partitions]) =>
      partitions.map((partition) => {
        return { topic, partition, key: partitionKey(topic, partition), member };
      }),
    ),
  );
}

/** The members of all groups, by partition. */
function ownersIn(world: World): ReadonlyMap<PartitionKey, readonly MemberView[]> {
  // A deposed coordinator may still list a group.
  const all = activeBrokers(world).flatMap(({ groups }) => groups);
  const groups = new Map(all.map((group) => [group.groupId, group]));
  const owners = new Map<PartitionKey, MemberView[]>();
  for (const { key, member } of [...groups.values()].flatMap(assignmentsOf)) {
    owners.set(key, [...(owners.get(key) ?? []), member]);
  }
  return owners;
}

/** Many clients commit only after a record that they deliver, and so never get past a final marker. */
function hasRecordsFrom(log: ReplicaLog, position: number, skipsAborted: boolean): boolean {
  const isAborted = new Map<number, boolean>();
  for (let at = log.batches.length - 1; at >= 0; at--) {
    const { baseOffset, lastOffset, recordCount, producerId, transaction } = log.batches[at]!;
    if (lastOffset < position) break;
    if (baseOffset >= log.highWatermark || recordCount === 0) continue;
    if (transaction === undefined) return true;
    if (transaction !== "data") isAborted.set(producerId, !transaction.isCommit);
    else if (!(skipsAborted && isAborted.get(producerId) === true)) return true;
  }
  return false;
}
