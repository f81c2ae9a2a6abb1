import type { Action, Run } from "@chronik/core/sim";
import type { Picture } from "./keyframes.ts";
import type { Steps } from "./playhead.ts";
import type { Round, SlidePoint } from "./protocol.ts";
import type { Replay } from "./replay.ts";
import { RoundRecorder } from "./rounds.ts";
import { adopt } from "./scriptedRun.ts";
import type { Roles } from "./scriptedRun.ts";

interface PreparedSlide {
  readonly picture: Picture;
  /** The motion that leads to it; empty for a question. */
  readonly rounds: readonly Round[];
}

/** The slides' views, simulated in a world of their own so that a pause can prepare the next press. */
export class PreparedSlides {
  /** The slides to prepare while the session has no command, most likely first. */
  upcoming: readonly SlidePoint[] = [];
  readonly #createReplay: (run: Run) => Replay;
  readonly #roles: Roles;
  readonly #known = new Map<string, PreparedSlide>();
  #world: { readonly run: Run; readonly replay: Replay } | null = null;
  /** A command interrupts this work, and may be waiting for it. */
  #unfinished: { readonly key: string; readonly steps: Steps } | null = null;

  constructor(createReplay: (run: Run) => Replay, roles: Roles) {
    this.#createReplay = createReplay;
    this.#roles = roles;
  }

  /** Call when the followed group changes, because views describe one group. */
  clear(): void {
    this.#known.clear();
    this.upcoming = [];
    this.#world = null;
    this.#unfinished = null;
  }

  *prepareUpcoming(): Steps {
    for (; this.upcoming.length > 0; this.upcoming = this.upcoming.slice(1))
      yield* this.prepare(this.upcoming[0]!);
  }

  *prepare(point: SlidePoint): Generator<undefined, PreparedSlide> {
    const key = JSON.stringify([point.run, point.atUs, point.movesFromUs]);
    while (!this.#known.has(key)) {
      if (this.#unfinished?.key !== key)
        this.#unfinished = { key, steps: this.#simulate(key, point) };
      this.#unfinished.steps.next();
      yield;
    }
    return this.#known.get(key)!;
  }

  *#simulate(key: string, point: SlidePoint): Steps {
    const { atUs, movesFromUs = atUs } = point;
    const run = adopt(point, this.#world?.run ?? null, this.#roles);
    const isOnTheWay =
      this.#world?.run.options === run.options &&
      this.#world.replay.nowUs <= movesFromUs &&
      this.#world.replay.canFollow(run.actions);
    const replay = isOnTheWay ? this.#world!.replay : this.#createReplay(run);
    this.#world = { run, replay };
    yield* runTo(replay, run.actions, movesFromUs);
    const recorder = movesFromUs < atUs ? new RoundRecorder(replay) : null;
    yield* runTo(replay, run.actions, atUs, () => recorder?.watch(run.actions));
    this.#known.set(key, { rounds: recorder?.finish() ?? [], picture: replay.picture() });
  }
}

function* runTo(replay: Replay, actions: readonly Action[], us: number, watch?: () => void): Steps {
  for (;;) {
    const result = replay.runChunk(actions, us, watch);
    if (result.kind === "refused")
      throw new Error(`A slide's ${result.action.kind} action was rejected: ${result.message}`);
    if (result.kind !== "unfinished") return;
    yield;
  }
}
