import type { MetadataCommand } from "../../metadata/command.ts";
import type { Clock } from "../clock.ts";
import type { MetadataLog } from "./metadataLog.ts";

/** A component proposes no more commands in one step, so that a large change cannot delay the heartbeats. */
export const PROPOSALS_PER_STEP_MAX = 1_000;

interface LastAttempt {
  readonly basis: object | null;
  readonly atUs: number;
}

/**
 * Proposes commands until they take effect. A proposal can be lost, so it is retried after a timeout, or
 * immediately if the state it was based on has changed.
 */
export class Proposer {
  readonly #log: MetadataLog;
  readonly #clock: Clock;
  readonly #retryUs: number;
  /** The last attempt for each purpose, oldest first. */
  readonly #last = new Map<string, LastAttempt>();

  constructor(log: MetadataLog, clock: Clock, retryUs: number) {
    this.#log = log;
    this.#clock = clock;
    this.#retryUs = retryUs;
  }

  /**
   * `purpose` identifies the desired change, and `basis` is the metadata record it was derived from. A new
   * `basis` means that the previous proposal has taken effect or is obsolete. Returns true if this call
   * proposed the command.
   */
  propose(purpose: string, command: MetadataCommand, basis: object | null = null): boolean {
    return this.attempt(purpose, () => this.#log.propose(command), basis);
  }

  /**
   * Like `propose`, for a change that is not a metadata command. `act` returns whether the change was
   * proposed.
   */
  attempt(purpose: string, act: () => boolean, basis: object | null = null): boolean {
    const { nowUs } = this.#clock;
    const last = this.#last.get(purpose);
    if (last?.basis === basis && nowUs - last.atUs < this.#retryUs) return false;
    if (!act()) return false;
    this.#last.delete(purpose);
    this.#last.set(purpose, { basis, atUs: nowUs });
    this.#forgetOld(nowUs);
    return true;
  }

  forgetAll(): void {
    // This runs on every step, and `Map.clear` allocates even when the map is empty.
    if (this.#last.size > 0) this.#last.clear();
  }

  /** Drops attempts older than the timeout, since they no longer delay a retry. */
  #forgetOld(nowUs: number): void {
    for (const [purpose, { atUs }] of this.#last) {
      if (nowUs - atUs < this.#retryUs) return;
      this.#last.delete(purpose);
    }
  }
}
