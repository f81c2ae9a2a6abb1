import type { Index, NodeId } from "../../base/ids.ts";
import type { RawNode, Snapshot } from "../../raft/index.ts";
import type { Clock } from "../clock.ts";
import { nodeOfMember } from "./memberId.ts";
import type { Outbox } from "../outbox.ts";

/** Allows for 10 MB per second. Fixed because a slower follower's acknowledgment still counts afterward. */
const BYTE_US_MAX = 0.1;

/**
 * Tracks the snapshots that this leader has sent. Raft sends nothing else to a follower until its
 * snapshot is reported as finished or failed. Messages can be lost, so a snapshot without a
 * response is reported as failed after a timeout.
 */
export class SnapshotSends {
  readonly #raft: RawNode;
  readonly #clock: Clock;
  readonly #timeoutUs: number;
  readonly #events: Outbox | null;
  readonly #sent = new Map<NodeId, { readonly index: Index; readonly untilUs: number }>();

  constructor(raft: RawNode, clock: Clock, timeoutUs: number, events: Outbox | null) {
    this.#raft = raft;
    this.#clock = clock;
    this.#timeoutUs = timeoutUs;
    this.#events = events;
  }

  sent(to: NodeId, { metadata, data }: Snapshot): void {
    const { index } = metadata;
    const untilUs = this.#clock.nowUs + this.#timeoutUs + data.length * BYTE_US_MAX;
    this.#sent.set(to, { index, untilUs });
    this.#events?.event({ kind: "snapshotSent", to: nodeOfMember(to), index });
  }

  tick(): void {
    if (this.#sent.size === 0) return;
    const { progress } = this.#raft.status();
    for (const [to, { index, untilUs }] of this.#sent) {
      const follower = progress.find(({ id }) => id === to);
      if (follower?.state !== "snapshot") {
        this.#sent.delete(to);
      } else if (follower.match >= index) {
        // The follower has the snapshot, but the leader's log has since been compacted past it. Raft will
        // send a newer one.
        this.#sent.delete(to);
        this.#raft.reportSnapshot(to, "finished");
      } else if (this.#clock.nowUs > untilUs) {
        this.#sent.delete(to);
        this.#events?.event({ kind: "snapshotSendFailed", to: nodeOfMember(to) });
        this.#raft.reportSnapshot(to, "failed");
      }
    }
  }
}
