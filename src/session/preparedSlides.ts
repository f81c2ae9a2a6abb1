import type { Action, Run } from "@chronik/core/sim";
import type { Picture } from "./keyframes.ts";
import type { Playhead, Steps } from "./playhead.ts";
import type { Round, SlidePoint } from "./protocol.ts";
import type { Replay } from "./replay.ts";
import { RoundRecorder } from "./rounds.ts";
import { adopt, isOnTheWay, pointOf } from "./scriptedRun.ts";

interface PreparedSlide {
  readonly picture: Picture;
  /** The motion that leads to it; empty for a question. */
  readonly rounds: readonly Round[];
}

/** The slides' views, simulated in a world of their own so that a pause can prepare the next press. */
export class PreparedSlides {
  /** The slides to prepare while the session has no command, most likely first. */
  upcoming: readonly SlidePoint[] = [];
  readonly #playhead: Playhead;
  readonly #known = new Map<string, PreparedSlide>();
  #world: { readonly run: Run; readonly replay: Replay; readonly viewKey: string } | null = null;
  /** A command interrupts this work, and may be waiting for it. */
  #unfinished: { readonly key: string; readonly steps: Steps } | null = null;

  constructor(playhead: Playhead) {
    this.#playhead = playhead;
  }

  get hasWork(): boolean {
    return this.upcoming.some((point) => !this.#known.has(this.#keyOf(point)));
  }

  *prepareUpcoming(): Steps {
    for (const point of this.upcoming) yield* this.prepare(point);
  }

  *prepare(point: SlidePoint): Generator<undefined, PreparedSlide> {
    const key = this.#keyOf(point);
    while (!this.#known.has(key)) {
      if (this.#unfinished?.key !== key)
        this.#unfinished = { key, steps: this.#simulate(key, point) };
      this.#unfinished.steps.next();
      yield;
    }
    return this.#known.get(key)!;
  }

  #keyOf({ run, atUs, movesFromUs }: SlidePoint): string {
    return JSON.stringify([run, atUs, movesFromUs, this.#playhead.viewKey]);
  }

  *#simulate(key: string, point: SlidePoint): Steps {
    const { atUs, movesFromUs = atUs } = point;
    const { roles, viewKey } = this.#playhead;
    const world = this.#world;
    const run = adopt(point, world?.run ?? null, roles);
    const continues =
      world?.viewKey === viewKey &&
      isOnTheWay(pointOf(world.run, world.replay), { run, atUs: movesFromUs });
    const replay = continues ? world.replay : this.#playhead.createReplay(run);
    this.#world = { run, replay, viewKey };
    yield* runTo(replay, run.actions, movesFromUs);
    let recorder: RoundRecorder | undefined;
    yield* runTo(replay, run.actions, atUs, () => {
      if (recorder !== undefined) recorder.watch(run.actions);
      else if (!replay.isSettled(run.actions)) recorder = new RoundRecorder(replay);
    });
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
