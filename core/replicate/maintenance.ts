import { agreedVersion } from "../base/agreedVersion.ts";
import { NO_BYTES } from "../base/bytes.ts";
import { NO_NODE } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";
import type { RawNode } from "../raft/index.ts";
import { CLUSTER_VERSION_MIN } from "./cluster.ts";
import type { Cluster } from "./cluster.ts";
import { COMMAND } from "./codec.ts";
import type { Peers } from "./peers.ts";
import type { Proposals } from "./proposals.ts";
import type { ReplicatedState, StateConfig } from "./replicatedState.ts";
import { encodeRequest } from "./request.ts";
import type { Origin, Request } from "./request.ts";
import { sizeOfResult } from "./results.ts";
import type { Session } from "./sessions.ts";

/** Fewer results than this are not worth an entry, and stay until their member's next request. */
export const RESULT_BYTES_KEPT = 1_048_576;
/** By default, the calls of a member that has been cut off for this long have timed out. */
export const EXPIRY_ELECTION_TIMEOUTS = 10;

/** The part of a `Member` that maintenance needs. */
interface Doer {
  readonly config: Origin &
    StateConfig & { readonly clusterId: string; readonly electionTicks: number };
  readonly node: RawNode;
  readonly state: ReplicatedState;
  readonly proposals: Proposals;
  readonly peers: Peers;
  readonly others: readonly NodeId[];
  readonly ticksUnderLeader: number;
}

const NO_REQUEST = { id: NO_NODE, start: 0, serial: 0, previous: 0, floor: 0, payload: NO_BYTES };

/**
 * Proposes the entries that no caller waits for. They may be applied twice, so they need no session, and a lost one
 * is proposed again at the next call.
 */
export function proposeMaintenance(member: Doer): void {
  const { node, state, config } = member;
  const propose = (request: Pick<Request, "kind"> & Partial<Request>): void =>
    void node.propose(encodeRequest({ ...NO_REQUEST, ...request }));
  const cluster = node.role === "leader" ? nextCluster(member) : null;
  if (cluster !== null)
    propose({ kind: "upgrade", payload: config.codec.encode(cluster, COMMAND, state.version) });
  for (const session of state.sessions.save()) {
    const { id, start, last, results } = session;
    const sizeBytes = results.reduce((sum, [, result]) => sum + sizeOfResult(result), 0);
    if (sizeBytes > RESULT_BYTES_KEPT && isAbandoned(session, member))
      propose({ kind: "release", id, start, floor: last + 1 });
  }
}

/** Leader: the cluster with an ID or a higher version, or null if it stays as it is. */
function nextCluster({ state, config, peers, others }: Doer): Cluster | null {
  if (state.cluster === null) {
    // A new cluster has no previous release to which a stopped founder could return.
    const versions = others.map((id) => peers.lastVersionOf(id) ?? CLUSTER_VERSION_MIN);
    return { id: config.clusterId, version: Math.min(...versions, config.version) };
  }
  const agreed = agreedVersion(others.map((id) => peers.announcementOf(id)));
  const version = Math.min(agreed ?? CLUSTER_VERSION_MIN, config.version);
  return version > state.cluster.version ? { ...state.cluster, version } : null;
}

/** Whether nobody waits for the session's results any more. */
function isAbandoned({ id, start }: Session, member: Doer): boolean {
  const { node, config, proposals, peers } = member;
  if (id === config.id) return start < config.start || proposals.sizeBytes === 0;
  const silentTicks = Math.min(peers.silentTicksOf(id) ?? Infinity, member.ticksUnderLeader);
  return node.role === "leader" && silentTicks >= EXPIRY_ELECTION_TIMEOUTS * config.electionTicks;
}
