import type { NodeId } from "../../../base/ids.ts";
import { isReassigning, partitionKey, targetOf } from "../../../metadata/index.ts";
import { byTopic } from "../../../wire/byTopic.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from "../../../wire/index.ts";
import type { ServingContext } from "../servingContext.ts";

/** Lists the reassignments in progress, for all partitions or for the requested ones (KIP-455). */
export function listPartitionReassignmentsResponse(
  { state }: ServingContext,
  { api, partitions: requested }: ListPartitionReassignmentsRequest,
): ListPartitionReassignmentsResponse {
  const { partitions } = state.metadata;
  const wanted =
    requested?.flatMap(({ topic, partition }) => {
      return partition < 0 ? [] : (partitions.get(partitionKey(topic, partition)) ?? []);
    }) ?? byTopic([...partitions.values()]);
  const moving = wanted.filter(isReassigning).map((current) => {
    const { topic, partition, replicas } = current;
    return {
      topic,
      partition,
      replicas,
      addingReplicas: ascending(
        current.addingReplicas.filter((node) => targetOf(current).includes(node)),
      ),
      removingReplicas: ascending(current.removingReplicas),
    };
  });
  return { api, errorCode: ErrorCode.NONE, errorMessage: null, partitions: moving };
}

function ascending(nodes: readonly NodeId[]): NodeId[] {
  return nodes.toSorted((a, b) => a - b);
}
