import type { GroupView } from "../../broker/groups/groupView.ts";
import type { ReplicaLog } from "../../broker/replicas/replicaLog.ts";
import { decodeAssignment } from "../../clients/consumerProtocol.ts";
import type { Ledger } from "../ledger.ts";

/** The state that a real broker reports instead of events. */
interface PolledBroker {
  readonly replicas: ReadonlyMap<string, Pick<ReplicaLog, "topic" | "partition" | "highWatermark">>;
  readonly groups: Iterable<GroupView>;
}

/**
 * Continues the ledger's lines from one poll of real brokers.
 *
 * @internal
 */
export function observeGroups(
  ledger: Ledger,
  brokers: readonly PolledBroker[],
  atUs: number,
): void {
  const { consumption } = ledger;
  for (const replica of brokers.flatMap(({ replicas }) => [...replicas.values()]))
    ledger.summaryOf(replica)?.committed(atUs, replica.highWatermark);
  for (const { groupId, offsets, members, generation } of brokers.flatMap((one) => [
    ...one.groups,
  ])) {
    const group = consumption.groupOf(groupId, atUs);
    group.polled(generation);
    for (const one of offsets.values())
      consumption.laneOf(groupId, one, atUs)?.commit(atUs, one.committedOffset);
    const all = [...members.values()];
    const names = all.map(({ clientId, memberId }) =>
      all.some((other) => other.clientId === clientId && other.memberId !== memberId)
        ? `${clientId} ${memberId.slice(-4)}`
        : clientId,
    );
    for (const name of group.members.keys())
      if (!names.includes(name)) group.assign(name, [], atUs);
    for (const [at, { assignment }] of all.entries()) {
      const logs = [...(decodeAssignment(assignment) ?? [])].flatMap(([topic, partitions]) =>
        partitions.flatMap((partition) => ledger.summaryOf({ topic, partition }) ?? []),
      );
      group.assign(names[at]!, logs, atUs);
    }
  }
  consumption.sample(atUs);
}
