import { isEqual } from "@chronik/core/base";
import { changedOptions } from "@chronik/core/sim/actions";
import { isOnStage } from "../../ui/route.ts";
import type { StageMove } from "../../ui/screens/lesson/projector/stage.ts";
import type { PageStore } from "../app/store.ts";
import type { Slide } from "../lessons/lectures/chapter.ts";
import type { Move } from "../navigation/history.ts";
import type { Command } from "../session/protocol.ts";
import { slideAddress } from "./openRun.ts";
import type { OpenRun } from "./openRun.ts";
import { deriveStageState, targetOf } from "./stageState.ts";

interface RemoteParts {
  readonly store: PageStore;
  readonly isIdle: () => boolean;
  /** Closes the selection, pauses, and sends the command. */
  readonly jump: (command: Command) => void;
  readonly record: (move: Move) => void;
}

/** The stage's Forward and Back in one run. Each press waits for the previous one, whose outcome gives it its meaning. */
export class Remote {
  readonly #run: OpenRun;
  readonly #parts: RemoteParts;
  #presses: StageMove[] = [];
  /** The slide that the next frame shows. */
  #awaited: Slide | null = null;
  /** The time at which Forward had nothing to deliver, while it is on screen. */
  #stuckAtUs: number | null = null;

  constructor(run: OpenRun, parts: RemoteParts) {
    this.#run = run;
    this.#parts = parts;
  }

  press(move: StageMove): void {
    this.#presses.push(move);
    this.update();
  }

  frameArrived(): void {
    const { store, record } = this.#parts;
    const [run, slide] = [this.#run, this.#awaited];
    if (run.frame?.nowUs !== this.#stuckAtUs) this.#stuckAtUs = null;
    if (slide === null) return;
    const move = slide === run.slide ? "replace" : "push";
    this.#awaited = null;
    run.slide = slide;
    run.address = slideAddress(slide, run.address);
    run.addressAtUs = null;
    const shown = { title: slide.chapter.title, options: changedOptions(slide.run.options) };
    store.change({ scenario: { ...store.pending().scenario, ...shown }, isKept: true });
    record(move);
  }

  /** Call after each of the worker's frames, and once per animation frame. */
  update(): void {
    const { store, isIdle } = this.#parts;
    const { world, stage: shown } = store.pending();
    const isShown = isOnStage(store.pending());
    if (!isShown) this.#presses = [];
    if (world === null) return;
    while (this.#presses.length > 0 && isIdle() && !store.pending().playback.isActing) {
      const move = this.#presses.shift()!;
      const target = targetOf(move, this.#run, world);
      if (target !== null) this.#go(target);
      else if (move === "forward") this.#stuckAtUs = world.nowUs;
    }
    const stage = isShown ? deriveStageState(this.#run, world, this.#stuckAtUs !== null) : null;
    if (!isEqual(stage, shown)) store.change({ stage });
  }

  #go(target: Slide | Command): void {
    if ("kind" in target) return this.#parts.jump(target);
    const { run, atUs, script } = target;
    this.#awaited = target;
    this.#parts.jump({ kind: "reach", run, atUs, script });
  }
}
