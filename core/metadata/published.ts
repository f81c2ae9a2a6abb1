/**
 * Programs clone and compare the metadata, which needs real maps, but building a large one after every command
 * would cost its size. A state that leaves the broker therefore builds each map when it is first read.
 */
import type { ClusterMetadata, PartitionKey, PartitionMetadata } from "./clusterMetadata.ts";
import { changedRows, isMap, toMap } from "./table.ts";

const publicStates = new WeakMap<ClusterMetadata, ClusterMetadata>();
const innerStates = new WeakMap<ClusterMetadata, ClusterMetadata>();

/** The state with real maps. The same state always gives the same object. */
export function published(state: ClusterMetadata): ClusterMetadata {
  if (isMap(state.topics) && isMap(state.partitions)) return state;
  const known = publicStates.get(state) ?? {
    ...state,
    get topics() {
      return toMap(state.topics);
    },
    get partitions() {
      return toMap(state.partitions);
    },
  };
  publicStates.set(state, known);
  innerStates.set(known, state);
  return known;
}

/** The state from which this one was published, or else itself. Reading its rows builds no map. */
export function unpublished(state: ClusterMetadata): ClusterMetadata {
  return innerStates.get(state) ?? state;
}

/**
 * The partitions that differ between two states, undefined where a state has none. If `before` is a recent
 * predecessor of `after`, the cost depends only on the number of changes.
 */
export function diffPartitions(
  before: ClusterMetadata,
  after: ClusterMetadata,
): (readonly [
  key: PartitionKey,
  before: PartitionMetadata | undefined,
  after: PartitionMetadata | undefined,
])[] {
  return changedRows(unpublished(before).partitions, unpublished(after).partitions);
}

/** A partition's metadata before and after a command; null if the partition did not exist. */
export type PartitionChange = { readonly topicId: string } & (
  | { readonly before: PartitionMetadata | null; readonly after: PartitionMetadata }
  | { readonly before: PartitionMetadata; readonly after: null }
);

/** `diffPartitions`, with the ID of each partition's topic. */
export function partitionChanges(old: ClusterMetadata, now: ClusterMetadata): PartitionChange[] {
  return diffPartitions(old, now).map(([, before = null, after]) =>
    after === undefined
      ? { topicId: old.topics.get(before!.topic)!.topicId, before: before!, after: null }
      : { topicId: now.topics.get(after.topic)!.topicId, before, after },
  );
}
