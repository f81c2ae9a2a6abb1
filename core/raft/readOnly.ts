import { equalBytes } from "../base/bytes.ts";
import { NO_INDEX } from "../base/ids.ts";
import type { Index, NodeId } from "../base/ids.ts";
import type { Message } from "./message.ts";
import type { JointConfig } from "./membership/quorum.ts";

/** A ReadIndex request that is waiting for the leader to confirm its leadership. */
interface PendingRead {
  /** Null for a round that only renews the lease. */
  readonly request: Message | null;
  /** The commit index when the request arrived. */
  readonly commit: Index;
}

/** The read index of a pending request, and the members that have confirmed it so far. */
export interface ReadProgress {
  readonly index: Index;
  readonly confirmedBy: readonly NodeId[];
}

/**
 * The pending ReadIndex requests of one leader in one term. They are numbered from 1, and a
 * heartbeat carries the number of the latest one; a response confirms all requests up to it. The
 * quorum is therefore computed like a commit index.
 */
export class ReadOnly {
  readonly #acked = new Map<NodeId, Index>();
  readonly #pending: PendingRead[] = [];
  #confirmedCount = 0;

  /** Adds a request. Returns the heartbeat context that confirms it. */
  add(request: Message | null, commit: Index): Uint8Array {
    this.#pending.push({ request, commit });
    return encodeCount(this.lastNumber);
  }

  /** The context for the next heartbeats; null if no request is pending. */
  heartbeatContext(): Uint8Array | null {
    return this.#pending.length === 0 ? null : encodeCount(this.lastNumber);
  }

  /** Records a heartbeat response with `context`. */
  receiveAck(from: NodeId, context: Uint8Array): void {
    const count = decodeCount(context);
    // Ignore request numbers that were never sent in a heartbeat.
    if (count === null || count > this.lastNumber) return;
    const known = this.#acked.get(from) ?? 0;
    if (count > known) this.#acked.set(from, count as Index);
  }

  /** The progress of the pending request with this context; null if there is none. */
  progressOf(requestContext: Uint8Array): ReadProgress | null {
    const at = this.#pending.findIndex(
      ({ request }) => request !== null && equalBytes(request.entries[0]!.data, requestContext),
    );
    if (at === -1) return null;
    const acked = [...this.#acked].filter(([, count]) => count > this.#confirmedCount + at);
    return { index: this.#pending[at]!.commit, confirmedBy: acked.map(([id]) => id) };
  }

  /** Removes and returns the requests that a quorum has confirmed, oldest first. */
  takeConfirmed(voters: JointConfig): readonly PendingRead[] {
    const confirmed = voters.committedIndex((id) => this.#acked.get(id));
    const count = Math.min(confirmed, this.lastNumber) - this.#confirmedCount;
    if (count <= 0) return [];
    this.#confirmedCount += count;
    return this.#pending.splice(0, count);
  }

  /** The number of the latest request that a member has confirmed. */
  ackedBy(id: NodeId): Index {
    return this.#acked.get(id) ?? NO_INDEX;
  }

  get lastNumber(): number {
    return this.#confirmedCount + this.#pending.length;
  }
}

// An unsigned 64-bit integer, little endian, as in etcd.

const COUNT_BYTES = 8;
const TWO_TO_32 = 2 ** 32;

function encodeCount(count: number): Uint8Array {
  const data = new Uint8Array(COUNT_BYTES);
  const view = new DataView(data.buffer);
  view.setUint32(0, count % TWO_TO_32, true);
  view.setUint32(4, Math.floor(count / TWO_TO_32), true);
  return data;
}

function decodeCount(data: Uint8Array): number | null {
  if (data.length !== COUNT_BYTES) return null;
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength);
  return view.getUint32(0, true) + view.getUint32(4, true) * TWO_TO_32;
}
