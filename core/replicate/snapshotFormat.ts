import { utf8Decode, utf8Encode } from "../base/utf8.ts";
import { CLUSTER_VERSION_MIN, newerRelease } from "./cluster.ts";
import type { Cluster } from "./cluster.ts";
import type { Codec } from "./codec.ts";
import { packResult } from "./results.ts";
import type { SavedRoster } from "./roster.ts";
import type { Result, Session } from "./sessions.ts";

/**
 * A snapshot is "CHS" and this digit, followed by a serialized `Saved`. From 2 on, the digit is the cluster
 * version, and only the codec's format depends on it. Version 1 also has no cluster, and plain results.
 */
const SNAPSHOT_VERSION = 4;
const MAGIC_BYTES = 4;
/** Node.js reads and writes less than 2 GiB in one call. */
export const SNAPSHOT_BYTES_MAX = 2_000_000_000;

export interface Saved {
  readonly cluster: Cluster | null;
  readonly roster: SavedRoster;
  readonly sessions: readonly Session[];
  readonly state: unknown;
}

/** @throws if the snapshot could not be stored, or read back. */
export function encodeSnapshot(
  saved: Saved,
  codec: Codec,
  clusterVersion: number,
  stateDepthMax: number,
): Uint8Array {
  const magic = utf8Encode(`CHS${Math.min(clusterVersion, SNAPSHOT_VERSION)}`);
  // A path then starts with the field "state".
  const role = { name: "", depthMax: stateDepthMax + 1 };
  const data = codec.encode(saved, role, clusterVersion, magic);
  if (data.length <= SNAPSHOT_BYTES_MAX) return data;
  throw new RangeError(`It has ${data.length} bytes, but the limit is ${SNAPSHOT_BYTES_MAX}`);
}

/** Returns null for a snapshot that another program wrote. */
export function decodeSnapshot(data: Uint8Array, codec: Codec): Saved | null {
  const version = Number(/^CHS([1-9])$/.exec(utf8Decode(data.subarray(0, MAGIC_BYTES)))?.[1]);
  if (Number.isNaN(version)) return null;
  if (version > SNAPSHOT_VERSION)
    throw newerRelease(
      `The snapshot has version ${version}, but this release reads only up to ${SNAPSHOT_VERSION}.`,
    );
  const saved = codec.decode(data.subarray(MAGIC_BYTES)) as Saved;
  if (version > 1) return saved;
  const pack = ([serial, result]: Result): Result => [
    serial,
    packResult(result, codec, CLUSTER_VERSION_MIN),
  ];
  const sessions = saved.sessions.map((it) => ({ ...it, results: it.results.map(pack) }));
  return { ...saved, cluster: null, sessions };
}
