import type { World } from "../../../sim/index.ts";
import { TIMER_MAX_MS } from "../arguments.ts";
import type { ClusterContext } from "../context.ts";
import { nowMs } from "../realTimers.ts";

/** Work that cannot be done. The message is for the user. */
export class Failure extends Error {}

/** Work that cannot be done until a broker is restarted. */
export class Outage extends Failure {}

/** A transient state, such as a partition without a leader. */
export class NotYet extends Error {}

/** Longer than any election. */
const TIMEOUT_MS = 10_000;

export interface CallOptions {
  readonly timeoutMs?: number | undefined;
  /** Wait for stopped brokers even if no request fault is going to restart them. */
  readonly outlastsOutage?: boolean;
}

/** The time limit of one method call. */
export class Call {
  readonly context: ClusterContext;
  readonly timeoutMs: number;
  readonly #outlastsOutage: boolean;
  #deadlineMs: number;

  constructor(context: ClusterContext, options: CallOptions = {}) {
    this.context = context;
    this.timeoutMs = options.timeoutMs ?? TIMEOUT_MS;
    this.#outlastsOutage = options.outlastsOutage ?? false;
    this.#deadlineMs = nowMs() + this.timeoutMs;
  }

  get remainingMs(): number {
    return this.#deadlineMs - nowMs();
  }

  /** Restarts the time limit, so that a large amount of work does not time out. */
  madeProgress(): void {
    this.#deadlineMs = nowMs() + this.timeoutMs;
  }

  /** Calls `probe` whenever the world advances, until it no longer throws `NotYet`. */
  async until<T>(probe: (world: World) => T): Promise<T> {
    let settle!: () => T;
    const check = (world: World): string | null => {
      try {
        const value = probe(world);
        settle = () => value;
      } catch (error) {
        const isTransient = this.#isTransient(error);
        if (isTransient && this.remainingMs > 0) return error.message;
        settle = () => {
          throw isTransient ? new TimedOut(this.timeoutMs, error.message) : error;
        };
      }
      return null;
    };
    await this.context.wait(check, { timeoutMs: TIMER_MAX_MS });
    return settle();
  }

  #isTransient(error: unknown): error is NotYet | Outage {
    if (!(error instanceof Outage)) return error instanceof NotYet;
    const { requestFaults } = this.context.world;
    return this.#outlastsOutage || requestFaults.some(({ restarts }) => restarts.size > 0);
  }
}

export class TimedOut extends Failure {
  readonly reason: string;

  constructor(timeoutMs: number, reason: string) {
    super(`Timed out after ${timeoutMs / 1_000} s. ${reason}`);
    this.reason = reason;
  }
}

/** Like `Promise.all`, but rejects only when all work has ended, so that none outlives a failed call. */
export async function allDone<T>(work: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(work);
  return await Promise.all(work);
}
