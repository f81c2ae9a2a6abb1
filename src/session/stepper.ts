import type { Branches } from "./branches.ts";
import type { Playhead, Steps } from "./playhead.ts";
import type { StepUnit } from "./protocol.ts";
import { Trail } from "./trail.ts";

/** How far ahead a step searches before giving up. */
const STEP_MAX_US = 3_000_000;

/** Moves the playhead to the next or the previous event, Ready or tick. */
export class Stepper {
  readonly #branches: Branches;
  readonly #playhead: Playhead;

  constructor(branches: Branches, playhead: Playhead) {
    this.#branches = branches;
    this.#playhead = playhead;
  }

  *forward(by: StepUnit, node: number): Steps {
    const playhead = this.#playhead;
    const replay = yield* playhead.ensureReplay();
    const isOfNode = by === "ready" || by === "tick";
    if (isOfNode && replay.runs(node) !== true) return playhead.refuse(`n${node} is not running.`);
    const { run, endUs } = this.#branches.current;
    const fromUs = replay.nowUs;
    const limitUs = playhead.inPast ? endUs : Infinity;
    const giveUpUs = by === "moment" ? Infinity : fromUs + STEP_MAX_US;
    const before = replay.stepMark(by, node);
    while (replay.nowUs < limitUs && replay.stepMark(by, node) === before) {
      const nextUs = replay.nextAtUs(run.actions);
      if (nextUs === null || nextUs > giveUpUs) {
        const unit = nextUs === null && !isOfNode ? "moment" : by;
        return playhead.refuse(stuckMessage(unit, node));
      }
      yield* playhead.run(replay, Math.min(nextUs, limitUs));
      if (replay.halted) return;
    }
    // At the end of a branch, the time changes even if nothing happens.
    const isStep = by === "moment" ? replay.nowUs < limitUs : replay.stepMark(by, node) !== before;
    if (!isStep) return;
    playhead.trailOf(unitOf(by, node)).extend(fromUs, replay.nowUs);
    playhead.keep("step", replay);
  }

  *back(by: StepUnit, node: number): Steps {
    const playhead = this.#playhead;
    const { nowUs } = playhead;
    const knownUs =
      by === "event"
        ? playhead.picture()?.view.events.findLast(({ atUs }) => atUs < nowUs)?.atUs
        : playhead.trailOf(unitOf(by, node)).before(nowUs);
    yield* playhead.returnTo(knownUs ?? (yield* this.#search(by, node, nowUs)));
  }

  /** Replays a short window before `nowUs`, and widens it until it contains a step. */
  *#search(by: StepUnit, node: number, nowUs: number): Generator<undefined, number> {
    const playhead = this.#playhead;
    const { run, keyframes } = this.#branches.current;
    const { actions } = run;
    for (let windowUs = 250_000; ; windowUs *= 4) {
      const fromUs = Math.max(0, nowUs - windowUs);
      const trail = new Trail(unitOf(by, node), actions);
      const replay = playhead.replayFor(fromUs);
      yield* playhead.run(replay, fromUs);
      let stepUs = fromUs === 0 ? 0 : null;
      for (;;) {
        const mark = replay.stepMark(by, node);
        const nextUs = replay.nextAtUs(actions);
        if (nextUs === null || nextUs >= nowUs || replay.halted) break;
        yield* playhead.run(replay, nextUs);
        if (replay.stepMark(by, node) === mark) continue;
        trail.extend(stepUs, nextUs);
        stepUs = nextUs;
        if (!keyframes.isBurst(stepUs)) playhead.keep("step", replay);
      }
      if (stepUs === null) continue;
      playhead.keepTrail(trail);
      return stepUs;
    }
  }
}

const unitOf = (by: StepUnit, node: number): string => `${by} ${node}`;

function stuckMessage(by: StepUnit, node: number): string {
  switch (by) {
    case "event":
      return `No new events in ${STEP_MAX_US / 1e6} s.`;
    case "moment":
      return "Every broker is down. Restart one to continue.";
    case "ready":
      return `n${node}'s Ready loop made no progress in ${STEP_MAX_US / 1e6} s. Is a stage on hold?`;
    case "tick":
      return `n${node}'s clock did not tick in ${STEP_MAX_US / 1e6} s.`;
  }
}
