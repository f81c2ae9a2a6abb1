import { assert } from "../base/assert.ts";
import { NO_NODE } from "../base/ids.ts";
import type { Index, NodeId } from "../base/ids.ts";
import { NO_LIMIT_BYTES } from "./log/entrySize.ts";
import { isLocalThread } from "./message.ts";
import type { Storage } from "./log/storage.ts";
import type { RaftTrace } from "./trace.ts";

/** How the host reports its writes to a node. {@link RawNode} describes the calls of each mode. */
export type StorageWrites = "sync" | "async" | "pipelined";

/** Options for a RawNode. */
export interface RaftConfig {
  /** This node's ID, a positive integer. Must not be reused by a node that has lost its disk. */
  readonly id: NodeId;
  /**
   * Minimum election timeout. The actual timeout is drawn from [electionTicks, maxElectionTicks -
   * 1] (Raft paper, section 5.2). Ten times `heartbeatTicks` is customary.
   */
  readonly electionTicks: number;
  /**
   * Exclusive upper bound of the election timeout. Must exceed `electionTicks`. Default: twice
   * `electionTicks`, as in etcd.
   */
  readonly maxElectionTicks?: number;
  /**
   * Keeps the election timer running when a follower or candidate sees a higher term, until it grants a vote or hears
   * from a leader (Raft paper, Figure 2). A candidate that cannot win then delays no other. Default: false, as in etcd.
   */
  readonly keepElectionTimer?: boolean;
  /**
   * Rejects every request from an earlier term, so that its sender learns the current one (Raft paper, Figure 2).
   * Default: false, as in etcd, which ignores most such requests.
   */
  readonly rejectStaleTerms?: boolean;
  /** Interval between a leader's heartbeats. Must be less than `electionTicks`. */
  readonly heartbeatTicks: number;
  /** The persisted state and the stable log. Only the host writes to it. */
  readonly storage: Storage;
  /**
   * Last index that the host's state machine has applied; entries up to it are not returned again.
   * It may exceed the stored commit index, but not the log. `storage` must return the membership at this index.
   * Default: the index before the first entry in `storage`.
   */
  readonly applied?: Index;
  /** Maximum encoded size of the entries in one MsgApp. 0 means one entry per message. */
  readonly maxSizePerMsgBytes: number;
  /** Maximum encoded size of the committed entries in one Ready. Default: `maxSizePerMsgBytes`. */
  readonly maxCommittedSizePerReadyBytes?: number;
  /**
   * Maximum total payload of a leader's unapplied entries. Proposals that would exceed it are dropped, except
   * that the first one is accepted at any size. Default: no limit.
   */
  readonly maxUncommittedSizeBytes?: number;
  /** Maximum number of MsgApps in flight to one follower. */
  readonly maxInflightMessages: number;
  /**
   * Maximum payload in flight to one follower. The message that reaches the limit is still sent. Must be at
   * least `maxSizePerMsgBytes`. Default: no limit.
   */
  readonly maxInflightBytes?: number;
  /** Run a pre-vote, which does not increase the term, before each election (thesis 9.6). Default: false. */
  readonly preVote?: boolean;
  /**
   * A leader steps down if it does not hear from a quorum within an election timeout, and a follower ignores
   * vote requests while it is hearing from a leader (thesis 6.2 and 4.2.3). Default: false.
   */
  readonly checkQuorum?: boolean;
  /** A follower drops proposals instead of forwarding them to the leader. Default: false. */
  readonly disableProposalForwarding?: boolean;
  /**
   * How the leader confirms its leadership for `readIndex`. "safe" contacts a quorum (thesis 6.4).
   * "leaseBased" skips that while the leader holds a lease, and so relies on bounded clock drift. All members
   * must have the same value. Default: "safe".
   */
  readonly readOnly?: "safe" | "leaseBased";
  /**
   * The length of a lease. It must pass on the leader before `electionTicks - 1` ticks pass on any other node.
   * Default: `electionTicks - 2`, which allows one tick of drift per election timeout.
   */
  readonly leaseTicks?: number;
  /**
   * Returns a monotonic time in ticks, which may be fractional. By default a lease counts the calls of `tick`,
   * and so does not expire while the process is paused.
   */
  readonly leaseClock?: () => number;
  /**
   * How the host stores and applies entries. Default: "sync".
   *
   * - "sync": one Ready at a time, finished with `advance`;
   * - "async": a Ready carries MsgStorageAppend and MsgStorageApply for two host threads,
   *   whose responses are stepped when the work is done (etcd's AsyncStorageWrites);
   * - "pipelined": several numbered Readys may be written concurrently; they are finished with
   *   `advanceAppend` or `advanceAppendAsync`, `onPersistReady` and `advanceApply` (raft-rs).
   */
  readonly storageWrites?: StorageWrites;
  /**
   * Append membership changes without validation, for a host that validates them when it applies
   * them. Default: false.
   */
  readonly disableConfChangeValidation?: boolean;
  /** A leader steps down when it applies its own removal or demotion. Default: false. */
  readonly stepDownOnRemoval?: boolean;
  /**
   * raft-rs: a voter rejects candidates of lower priority, unless their log is longer. Default: 0.
   */
  readonly priority?: number;
  /**
   * raft-rs: entries are committed only when members of two commit groups have stored them; see
   * RawNode.assignCommitGroups. Default: false.
   */
  readonly groupCommit?: boolean;
  /**
   * raft-rs: adds new entries to a MsgApp that is still queued for the same peer, up to
   * `maxSizePerMsgBytes`. Default: false.
   */
  readonly batchAppend?: boolean;
  /**
   * raft-rs: do not broadcast a new commit index immediately; followers learn it from the next append or
   * heartbeat. Default: false.
   */
  readonly skipBroadcastCommit?: boolean;
  /**
   * raft-rs: vote requests and rejections carry the commit index, so that nodes can learn it
   * without a leader. Some groups need this to elect a leader: if the only voter of the latest
   * configuration does not know that this configuration is committed, it waits for votes of nodes
   * that have been removed. Default: false.
   */
  readonly commitInVotes?: boolean;
  /** Returns a uniformly random integer in [0, n). The only source of randomness. */
  readonly random: (n: number) => number;
  /** Receives trace events. If omitted, no events are created. */
  readonly trace?: RaftTrace;
}

/** Returns `maxElectionTicks`, or its default. */
export function maxElectionTicksOf(
  config: Pick<RaftConfig, "electionTicks" | "maxElectionTicks">,
): number {
  return config.maxElectionTicks ?? 2 * config.electionTicks;
}

export const LEASE_NEEDS_CHECK_QUORUM =
  "CheckQuorum must be enabled when ReadOnlyOption is ReadOnlyLeaseBased";

/**
 * Validates a configuration. Error messages match etcd's wherever it has the same check.
 *
 * @throws InvariantError naming the first invalid option.
 */
export function assertValidConfig(config: RaftConfig): void {
  assert(config.id !== NO_NODE, "cannot use none as id");
  assert(Number.isSafeInteger(config.id) && config.id > 0, "id must be a positive integer");
  assert(!isLocalThread(config.id), "cannot use local target as id");
  assert(config.heartbeatTicks > 0, "heartbeat tick must be greater than 0");
  assert(
    config.electionTicks > config.heartbeatTicks,
    "election tick must be greater than heartbeat tick",
  );
  assert(
    (config.maxElectionTicks ?? Infinity) > config.electionTicks,
    "max election tick must be greater than election tick",
  );
  assert(config.maxInflightMessages > 0, "max inflight messages must be greater than 0");
  assert(Number.isSafeInteger(config.priority ?? 0), "priority must be an integer");
  assert(config.maxSizePerMsgBytes >= 0, "max size per message must not be negative");
  assert(
    (config.maxInflightBytes ?? NO_LIMIT_BYTES) >= config.maxSizePerMsgBytes,
    "max inflight bytes must be >= max message size",
  );
  assert(config.readOnly !== "leaseBased" || config.checkQuorum === true, LEASE_NEEDS_CHECK_QUORUM);
  const { leaseTicks = 0 } = config;
  assert(
    leaseTicks >= 0 && leaseTicks <= config.electionTicks - 1,
    `leaseTicks must be between 0 and electionTicks - 1, but is ${leaseTicks}`,
  );
  assert(
    (config.maxCommittedSizePerReadyBytes ?? 1) > 0,
    "max committed size per ready must be greater than 0",
  );
}
