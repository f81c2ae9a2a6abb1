import { NO_INDEX } from "../../base/ids.ts";
import type { Index } from "../../base/ids.ts";
import type { Message } from "../../raft/index.ts";

/** Marks the result of an admin command that may be stale. */
export const NOT_CAUGHT_UP = { name: "caught up", value: "no" } as const;

/**
 * Decides when a starting broker has all the metadata that was committed before it started. Its registration
 * proves this, because a quorum commits it later. If a host reuses a start time, however, the registration may be
 * an earlier incarnation's, so the broker also waits for the commit index that the controller has reported.
 */
export class CatchUp {
  #reportedIndex: Index = NO_INDEX;
  #isRegistered = false;
  #isDone = false;

  get isDone(): boolean {
    return this.#isDone;
  }

  /** Only an append has the leader's own commit index. The target is fixed on registration, so that it can be reached. */
  received({ type, commit }: Message): void {
    if (this.#isRegistered || type !== "MsgApp") return;
    if (commit > this.#reportedIndex) this.#reportedIndex = commit;
  }

  /** Called while the applied metadata lists this incarnation and its disk. */
  registered(appliedIndex: Index): void {
    this.#isRegistered = true;
    if (appliedIndex >= this.#reportedIndex) this.#isDone = true;
  }
}
