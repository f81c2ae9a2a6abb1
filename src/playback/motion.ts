import type { WorldView } from "@chronik/core/view";
import { applyPatch } from "../session/patch.ts";
import type { Round, RoundFrame } from "../session/protocol.ts";

/** The length of a round, however many messages it has, at the speed of the paper's scenarios. */
const ROUND_MS = 700;
const ROUND_SPEED = 1 / 5;
/** A step of many rounds plays them faster, down to a limit. */
const STEP_MS = 7_000;
const ROUND_MIN_MS = 300;
const SLOWDOWN_MAX = 10;

/** Plays a step's rounds by the wall clock. The run is already at the step's result. */
export class Motion {
  readonly #rounds: readonly Round[];
  #at = 0;
  /** The part of the current round that has been played, from 0 to 1. */
  #share = 0;

  constructor(rounds: readonly RoundFrame[], result: WorldView) {
    let view = result;
    this.#rounds = rounds.map(({ patch, ...round }) => {
      view = applyPatch(view, patch);
      return { ...round, view };
    });
  }

  get round(): Round {
    return this.#rounds[this.#at]!;
  }

  get nowUs(): number {
    const { view, endUs } = this.round;
    return view.nowUs + (endUs - view.nowUs) * this.#share;
  }

  /** Returns false once the last round has ended. */
  advance(passedMs: number, speed: number): boolean {
    const { view, endUs, hasTimers } = this.round;
    const roundMs = Math.min(ROUND_MS, Math.max(ROUND_MIN_MS, STEP_MS / this.#rounds.length));
    // Timers run in real time.
    const lengthMs = Math.max(roundMs, hasTimers ? (endUs - view.nowUs) / 1_000 : 0);
    this.#share += passedMs / (lengthMs * Math.min(SLOWDOWN_MAX, ROUND_SPEED / speed));
    if (this.#share < 1) return true;
    this.#share = 0;
    return ++this.#at < this.#rounds.length;
  }
}
