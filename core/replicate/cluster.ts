import { ReplicationError } from "./call.ts";

/**
 * The highest cluster version that this release can apply. A new kind of entry or snapshot needs a higher one, and
 * must not be written until the cluster has reached it.
 */
export const CLUSTER_VERSION = 4;
/**
 * From this version on, a value may contain objects without a prototype and errors with fields, and every member can
 * read a `SnapshotProblem`.
 */
export const DICTIONARY_CLUSTER_VERSION = 4;
/** Every release that may be a peer applies this version, so a leader raises its cluster to it without asking. */
export const CLUSTER_VERSION_MIN = 3;

export interface Cluster {
  /** Random. The first one in the log counts. */
  readonly id: string;
  /** The version that every member can apply. It never falls. */
  readonly version: number;
}

export const newerRelease = (finding: string): ReplicationError =>
  new ReplicationError("INCOMPATIBLE_RELEASE", `${finding} Upgrade this node.`);

/** @throws ReplicationError if a node that supports only this version must not take part. */
export function checkVersion(cluster: Cluster | null, supported: number): void {
  if (cluster === null || cluster.version <= supported) return;
  throw newerRelease(
    `The cluster has version ${cluster.version}, but this release supports only ${supported}.`,
  );
}
