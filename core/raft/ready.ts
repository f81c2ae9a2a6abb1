import type { Index, NodeId } from "../base/ids.ts";
import type { Entry, HardState, Message, Snapshot } from "./message.ts";
import type { Role } from "./role.ts";

/** Volatile state, which need not be stored. */
export interface SoftState {
  readonly lead: NodeId;
  readonly role: Role;
}

/** A confirmed linearizable read: it may be served once the state machine has applied `index`. */
export interface ReadState {
  readonly index: Index;
  /** The context that was passed to `readIndex`. */
  readonly requestContext: Uint8Array;
}

export const NO_READ_STATES: readonly ReadState[] = [];

/**
 * A batch of work for the host, which must do the following, in this order:
 *
 * 1. send `messages` (only a leader has any: it may replicate while it writes, thesis 10.2.1);
 * 2. store `snapshot`, `entries` and `hardState` in one write, with a sync if `mustSync`;
 * 3. send `persistedMessages` once that write is durable;
 * 4. apply `snapshot`, then `committedEntries`, with `applyConfChange` for membership changes, and
 *    serve each of `readStates` once its index is applied, which may be in a later Ready;
 * 5. call `advance` with this object.
 *
 * During the write the node still accepts ticks, messages and proposals; the results are part of the
 * next Ready, as in etcd. In "async" and "pipelined" modes the last steps differ; see
 * RawNode.
 */
export interface Ready {
  /** Sequence number of this Ready, starting at 1. */
  readonly number: number;
  /** Null if unchanged since the previous Ready. */
  readonly softState: SoftState | null;
  /** Null if unchanged since the previous Ready. */
  readonly hardState: HardState | null;
  /** Results of `readIndex`. */
  readonly readStates: readonly ReadState[];
  /** The entries to store. They replace any stored entries from the first one's index on. */
  readonly entries: readonly Entry[];
  /** A snapshot from the leader, which replaces the stored log and the state machine's state. */
  readonly snapshot: Snapshot | null;
  /** The entries to apply, in order. After a restart, those above the config's `applied` are returned again. */
  readonly committedEntries: readonly Entry[];
  /** Messages that may be sent before the write is durable. */
  readonly messages: readonly Message[];
  /** Messages, such as votes and acknowledgments, that must wait until the write is durable. */
  readonly persistedMessages: readonly Message[];
  /** True if the write contains entries, a snapshot, a new term or a new vote. */
  readonly mustSync: boolean;
}

/** The work returned by `advanceAppend`, none of which has to wait for a write. */
export interface LightReady {
  /** Null if unchanged. It need not be stored, since a restarted node learns it again. */
  readonly commit: Index | null;
  readonly committedEntries: readonly Entry[];
  readonly messages: readonly Message[];
}
