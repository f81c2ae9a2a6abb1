import { assert } from "../base/assert.ts";
import { NO_INDEX } from "../base/ids.ts";
import type { Index, NodeId } from "../base/ids.ts";
import { Inflights } from "./inflights.ts";
import type { InflightLimits } from "./inflights.ts";

/**
 * How the leader sends entries to a follower (etcd's design.md, "Progress"):
 *
 * - probe: the last matching entry is unknown, so one message is sent at a time;
 * - replicate: entries are sent optimistically, as far as the inflight window allows;
 * - snapshot: the entries that the follower needs are compacted, so nothing is sent until the
 *   snapshot at `pendingSnapshot` has arrived or failed.
 */
export type ProgressState = "probe" | "replicate" | "snapshot";

const STATE_TEXT: Readonly<Record<ProgressState, string>> = {
  probe: "StateProbe",
  replicate: "StateReplicate",
  snapshot: "StateSnapshot",
};

const min = (a: Index, b: Index): Index => (a < b ? a : b);
const max = (a: Index, b: Index): Index => (a > b ? a : b);
const after = (i: Index): Index => (i + 1) as Index;
const before = (i: Index): Index => (i - 1) as Index;

/** The leader's view of one member. Invariant: match < next. */
export class Progress {
  readonly id: NodeId;
  /** Highest index known to be stored on the member (Raft paper, figure 2: matchIndex). */
  match: Index = NO_INDEX;
  /** The next entry to send (figure 2: nextIndex); ahead of `match` in state "replicate". */
  next: Index;
  state: ProgressState = "probe";
  /** True while the leader is waiting for a response to a probe, or for space in a full window. */
  paused = false;
  /** Index of the snapshot being sent; 0 in the other states. */
  pendingSnapshot: Index = NO_INDEX;
  /** True if the member has responded since the last CheckQuorum. */
  recentActive = false;
  isLearner = false;
  /** The member's commit group (raft-rs), starting at 1; 0 if it has none. */
  commitGroup = 0;
  /** The member requested a snapshot at or above this index; 0 if it did not. */
  requestedSnapshot: Index = NO_INDEX;
  readonly inflights: Inflights;
  /** Highest commit index sent to the member. */
  #sentCommit: Index = NO_INDEX;

  constructor(id: NodeId, next: Index, limits: InflightLimits) {
    this.id = id;
    this.next = next;
    this.inflights = new Inflights(limits);
  }

  /** Resets everything at the start of a new term. */
  reset(match: Index, next: Index): void {
    this.match = match;
    this.next = next;
    this.#sentCommit = NO_INDEX;
    this.recentActive = false;
    this.requestedSnapshot = NO_INDEX;
    this.#enter("probe");
  }

  becomeProbe(): void {
    // If the snapshot arrived, the follower's log continues after it.
    this.next = after(max(this.match, this.pendingSnapshot));
    this.#sentCommit = min(this.#sentCommit, before(this.next));
    this.#enter("probe");
  }

  /** The snapshot did not arrive, so `next` falls back to `match`. */
  becomeProbeAfterFailedSnapshot(): void {
    this.pendingSnapshot = NO_INDEX;
    this.becomeProbe();
  }

  becomeReplicate(): void {
    this.#enter("replicate");
    this.next = after(this.match);
  }

  becomeSnapshot(pendingSnapshot: Index): void {
    this.#enter("snapshot");
    this.pendingSnapshot = pendingSnapshot;
    this.next = after(pendingSnapshot);
    this.#sentCommit = pendingSnapshot;
  }

  /** True while only heartbeats may be sent to the member. */
  isPaused(): boolean {
    return this.paused || this.state === "snapshot";
  }

  /**
   * True if the inflight window is full: then only empty MsgApps are sent, to detect lost messages.
   */
  isWindowFull(): boolean {
    return this.state === "replicate" && this.inflights.isFull();
  }

  /** Records that a MsgApp was sent with `count` entries, starting at `next`. */
  sentEntries(count: number, payloadBytes: number): void {
    assert(this.match < this.next, "an append must start after the match index");
    if (this.state === "replicate") {
      if (count > 0) {
        this.next = (this.next + count) as Index;
        this.inflights.add(before(this.next), payloadBytes);
      }
      // With a full window only one empty message may be sent.
      this.paused = this.inflights.isFull();
    } else if (this.state === "probe") {
      if (count > 0) this.paused = true;
    } else {
      assert(false, "sending append in unhandled state StateSnapshot");
    }
  }

  sentCommit(commit: Index): void {
    this.#sentCommit = commit;
  }

  /**
   * True if sending `commit` could advance the member's commit index, which cannot exceed the
   * entries sent to it.
   */
  canBumpCommit(commit: Index): boolean {
    return commit > this.#sentCommit && this.#sentCommit < this.next - 1;
  }

  /** Records that the member has stored all entries up to `acked`. Returns false if the response is stale. */
  maybeUpdate(acked: Index): boolean {
    if (acked <= this.match) return false;
    this.match = acked;
    this.next = max(this.next, after(acked));
    this.paused = false;
    return true;
  }

  /**
   * Handles the rejection of a MsgApp at `rejected`; the logs may match at `hint`. Returns false if the
   * rejection is stale.
   */
  maybeDecreaseTo(rejected: Index, hint: Index): boolean {
    if (this.state === "replicate") {
      if (rejected <= this.match) return false;
      this.next = after(this.match);
    } else {
      // Only one probe is in flight, so a rejection for any other index is stale.
      if (this.next - 1 !== rejected) return false;
      this.next = max(min(rejected, after(hint)), after(this.match));
      this.paused = false;
    }
    this.#sentCommit = min(this.#sentCommit, before(this.next));
    return true;
  }

  /**
   * Handles the rejection of a MsgApp at `rejected` by a member that wants a snapshot at or above `index`
   * (raft-rs's request_snapshot). Returns false if the rejection is stale.
   */
  maybeRequestSnapshot(rejected: Index, index: Index): boolean {
    if (this.state === "replicate" && rejected < this.match) return false;
    if (this.requestedSnapshot === NO_INDEX) this.requestedSnapshot = index;
    this.paused = false;
    return true;
  }

  /** Formats the progress as etcd does. */
  toString(): string {
    let text = `${STATE_TEXT[this.state]} match=${this.match} next=${this.next}`;
    if (this.isLearner) text += " learner";
    if (this.isPaused()) text += " paused";
    if (this.pendingSnapshot > 0) text += ` pendingSnap=${this.pendingSnapshot}`;
    if (!this.recentActive) text += " inactive";
    const { count } = this.inflights;
    if (count > 0) text += ` inflight=${count}${this.inflights.isFull() ? "[full]" : ""}`;
    return text;
  }

  #enter(state: ProgressState): void {
    this.state = state;
    this.paused = false;
    this.pendingSnapshot = NO_INDEX;
    this.inflights.reset();
  }
}
