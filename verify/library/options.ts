import type { NodeId } from "../../core/base/ids.ts";
import type { Draft, RaftConfig } from "../../core/raft/index.ts";
import type { RunOptions } from "../../core/machines/options/runOptions.ts";

type NodeOptions = Omit<RaftConfig, "id" | "storage" | "applied" | "random" | "trace">;

/**
 * The options of a run of bare Raft nodes. The `RaftConfig` options apply to every node, and have the library's
 * defaults. Of a `Run`'s options, only those about the network, ticks, fsyncs and invariants are read.
 */
export interface LibraryOptions extends RunOptions, Partial<Omit<NodeOptions, keyof RunOptions>> {
  /** The number of further nodes, which are not members at first. */
  readonly spareCount?: number;
  /** The size of every command, so that the size limits are often met exactly. Default: the sizes vary. */
  readonly commandBytes?: number;
  /** Hosts may change options and priorities, request snapshots and forget their leader. */
  readonly usesExtensions?: boolean;
  /** Hosts send messages through `encodeMessage` and `decodeMessage`. */
  readonly usesCodec?: boolean;
  /** Hosts also try invalid messages and encodings, which is slow. */
  readonly sendsBadInput?: boolean;
  /** Hosts compact their logs whenever they are idle, so that any follower that lags needs a snapshot. */
  readonly compactsAlways?: boolean;
  /** A message may overtake earlier ones on its link. */
  readonly reordersMessages?: boolean;
  /** Hosts take as long as an fsync to collect a Ready, to write it, or to apply and report its entries. */
  readonly slowTakes?: boolean;
  readonly slowWrites?: boolean;
  readonly slowApplies?: boolean;
}

/** A node's options, including the changes that its host has made since it started. */
export type Settings = Draft<NodeOptions> & { readonly id: NodeId };

/** The options that a host can switch while its node runs. */
export const SETTERS = {
  preVote: "setPreVote",
  checkQuorum: "setCheckQuorum",
  batchAppend: "setBatchAppend",
  skipBroadcastCommit: "setSkipBroadcastCommit",
  groupCommit: "enableGroupCommit",
} as const;

export function settingsOf(id: NodeId, options: LibraryOptions): Settings {
  const { maxSizePerMsgBytes = 1 << 20, maxInflightBytes, maxInflightMessages = 256 } = options;
  const settings: Settings = {
    id,
    maxSizePerMsgBytes,
    maxInflightMessages,
    ...pickConfig(options),
  };
  // The shrinker drops options one by one, so those that depend on each other are reconciled here.
  if (maxInflightBytes !== undefined)
    settings.maxInflightBytes = Math.max(maxInflightBytes, maxSizePerMsgBytes);
  if (options.readOnly === "leaseBased") settings.checkQuorum = true;
  // Equal priorities have no effect.
  if (options.priority !== undefined && id % 2 === 0) settings.priority = options.priority;
  return settings;
}

const SHARED_OPTIONS = [
  "electionTicks",
  "maxElectionTicks",
  "keepElectionTimer",
  "rejectStaleTerms",
  "heartbeatTicks",
  "maxCommittedSizePerReadyBytes",
  "maxUncommittedSizeBytes",
  "preVote",
  "checkQuorum",
  "disableProposalForwarding",
  "readOnly",
  "storageWrites",
  "disableConfChangeValidation",
  "stepDownOnRemoval",
  "groupCommit",
  "batchAppend",
  "skipBroadcastCommit",
  "commitInVotes",
] as const;

type SharedOptions = Pick<NodeOptions, (typeof SHARED_OPTIONS)[number]>;

function pickConfig(options: LibraryOptions): SharedOptions {
  const picked: Record<string, unknown> = {};
  for (const name of SHARED_OPTIONS) picked[name] = options[name];
  return picked as SharedOptions;
}

/** Whether the nodes owe all that a broker's node owes, because no option lets them wait or refuse. */
export function hasDuties(options: LibraryOptions): boolean {
  const { usesExtensions, groupCommit, skipBroadcastCommit, batchAppend, commitInVotes } = options;
  const hasLimits = options.priority !== undefined || options.maxUncommittedSizeBytes !== undefined;
  return !(
    usesExtensions ||
    groupCommit ||
    skipBroadcastCommit ||
    batchAppend ||
    commitInVotes ||
    options.readOnly === "leaseBased" ||
    hasLimits
  );
}
