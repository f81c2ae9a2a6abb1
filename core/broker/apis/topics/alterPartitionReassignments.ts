import { isAlive, isReassigned, partitionKey, targetOf } from "../../../metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../../metadata/index.ts";
import type { AlterPartitionReassignmentsRequest } from "../../../wire/index.ts";
import type { Forwarded } from "../../../wire/interBroker.ts";
import type { BeginChange } from "../../console/changes.ts";
import { cancelReassignment, reassign } from "../../console/partitionChanges.ts";
import { lingering } from "../../controller/change.ts";
import type { Change } from "../../controller/change.ts";
import type { Origin } from "../../outbox.ts";
import { startAll, topLevelError, validated, withOutcomes } from "../changeOutcome.ts";
import { unlessRecreated } from "../forwarding/forwardedChange.ts";
import type { ApiContext } from "../apiContext.ts";

/** Starts or cancels partition reassignments (KIP-455). Runs only on the controller. */
export function alterPartitionReassignments(
  { out, changes }: ApiContext,
  origin: Origin,
  request: Forwarded<AlterPartitionReassignmentsRequest>,
): void {
  const { api, timeoutMs, partitions: requested, allowReplicationFactorChange = true } = request;
  // If a partition is listed repeatedly, its last valid entry takes effect, so that one starts first.
  const started = new Set<string>();
  const begins = requested.toReversed().map(({ topic, partition, replicas }): BeginChange => {
    return unlessRecreated(request, topic, (metadata) => {
      const key = partitionKey(topic, partition);
      const change =
        replicas === null
          ? cancelReassignment(metadata, topic, partition)
          : reassign(metadata, topic, partition, replicas, allowReplicationFactorChange);
      if (started.has(key) || change(metadata).kind === "rejected") return validated(change);
      started.add(key);
      return untilSettled(key, change);
    });
  });
  startAll(changes, begins, { timeoutMs }, (ends) => {
    const partitions = withOutcomes(requested, ends.toReversed()).map(
      ([{ topic, partition }, outcome]) => ({ topic, partition, ...outcome }),
    );
    out.respond(origin, {
      api,
      allowReplicationFactorChange,
      errorCode: topLevelError(partitions),
      errorMessage: null,
      partitions,
      emptyTopics: request.emptyTopics,
    });
  });
}

/** Kafka completes a reassignment that copies nothing before it responds, whereas that takes us a second step. */
function untilSettled(key: string, change: Change): Change {
  let ended: ReturnType<Change> | null = null;
  return (metadata) => {
    const step = ended ?? change(metadata);
    if (step.kind !== "done") return step;
    ended = step;
    const partition = metadata.partitions.get(key);
    if (partition === undefined || !isAboutToComplete(metadata, partition)) return step;
    return lingering(step);
  };
}

function isAboutToComplete(metadata: ClusterMetadata, partition: PartitionMetadata): boolean {
  if (!isAlive(metadata, partition.leader) || !isReassigned(metadata, partition)) return false;
  // The ISR of a Raft group includes the voters that are down.
  return partition.group === 0 || targetOf(partition).every((node) => isAlive(metadata, node));
}
