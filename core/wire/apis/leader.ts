import type { LeaderEpoch, NodeId } from "../../base/ids.ts";
import { int32, nullable, optional, string, struct, withDefault } from "../schema.ts";

/** The leader with which to retry, which saves the client a Metadata request (KIP-951). */
export interface CurrentLeader {
  readonly leaderId: NodeId;
  readonly leaderEpoch: LeaderEpoch;
}
/** The address that a broker advertises to clients. */
export interface NodeEndpoint {
  readonly nodeId: NodeId;
  readonly host: string;
  readonly port: number;
  /** Null or absent if the broker has no rack. */
  readonly rack?: string | null;
}

/** The leader hint that Produce and Fetch return when the broker is not the partition's leader (KIP-951). */
export const currentLeader = struct({
  leaderId: withDefault(-1, int32),
  leaderEpoch: withDefault(-1, int32),
});
export const nodeEndpoint = struct({
  nodeId: int32,
  host: string,
  port: int32,
  rack: optional(nullable(string)),
});
