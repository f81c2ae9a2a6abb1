import type { NodeId } from "../../base/ids.ts";
import type { MetadataCommand } from "../../metadata/command.ts";
import type { ConfState } from "../../raft/index.ts";

/**
 * The log of metadata commands. A cluster replicates it with Raft (`RaftMetadataLog`); a standalone node
 * keeps it locally (`LocalMetadataLog`). Every node applies the committed commands in order.
 */
export interface MetadataLog {
  /** The controller, which appends to the log; 0 if unknown. */
  readonly leader: NodeId;
  /** True if this node is the leader and has applied all entries committed in earlier terms. */
  readonly isActiveLeader: boolean;
  /** True if this node has applied its whole log, so that a leader knows the state that its next command meets. */
  readonly isApplied: boolean;
  /** The members of the Raft group; empty on a standalone node. */
  readonly confState: ConfState;
  /** The followers to which this leader is sending a snapshot; empty on any other node. */
  readonly restoring: readonly NodeId[];
  /**
   * Returns false if the command was dropped. True means only that it was proposed; it may never be
   * committed. A partition command is bound to the topic ID that this node currently has for the topic's
   * name. A command that needs a higher metadata version than the cluster's is dropped.
   */
  propose(command: MetadataCommand): boolean;
  /** Does all work that does not have to wait for the disk. */
  run(): void;
}
