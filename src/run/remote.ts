import { isEqual } from "@chronik/core/base";
import { changedOptions } from "@chronik/core/sim/actions";
import { isOnStage } from "../../ui/route.ts";
import type { StageMove } from "../../ui/screens/lesson/projector/stage.ts";
import type { PageStore } from "../app/store.ts";
import type { Slide } from "../lessons/lectures/chapter.ts";
import type { Move } from "../navigation/history.ts";
import type { Player } from "../playback/player.ts";
import type { Command, SlidePoint } from "../session/protocol.ts";
import { slideAddress } from "./openRun.ts";
import type { OpenRun } from "./openRun.ts";
import { deriveStageState, targetOf } from "./stageState.ts";

interface RemoteParts {
  readonly store: PageStore;
  readonly player: Player;
  readonly isIdle: () => boolean;
  /** Closes the selection, pauses, and sends the command. */
  readonly jump: (command: Command, moves: boolean) => void;
  readonly record: (move: Move) => void;
}

/** The stage's Forward and Back in one run. Each press waits for the previous one, whose outcome gives it its meaning. */
export class Remote {
  readonly #run: OpenRun;
  readonly #parts: RemoteParts;
  #presses: StageMove[] = [];
  /** The slide that the next frame shows. */
  #awaited: Slide | null = null;
  /** The slide whose neighbors the worker was last asked to prepare. */
  #preparedAround: Slide | undefined;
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
    const { store, player, isIdle } = this.#parts;
    if (!isOnStage(store.pending())) {
      this.#presses = [];
      if (store.pending().stage !== null) store.change({ stage: null });
      return;
    }
    if (store.pending().world === null) return;
    while (this.#presses.length > 0 && this.#handle(this.#presses[0]!)) this.#presses.shift();
    if (isIdle() && this.#preparedAround !== this.#run.slide) this.#prepare();
    // The question stays on screen during the motion.
    if (player.isInMotion) return;
    const { world, stage: shown } = store.pending();
    const stage = deriveStageState(this.#run, world!, this.#stuckAtUs !== null);
    if (!isEqual(stage, shown)) store.change({ stage });
  }

  /** Returns false if the press has to wait. */
  #handle(move: StageMove): boolean {
    const { store, player, isIdle } = this.#parts;
    // The class has not seen the slide yet, so Forward must not leave it.
    const isUnseen = player.isInMotion || this.#awaited !== null;
    player.finishMotion();
    if (move === "forward" && isUnseen) return true;
    const { world, playback } = store.pending();
    if (!isIdle() && !playback.isActing) store.changePlayback({ isActing: true });
    if (!isIdle() || playback.isActing) return false;
    const target = targetOf(move, this.#run, world!);
    if (target !== null) this.#go(target, move === "forward");
    else if (move === "forward") this.#stuckAtUs = world!.nowUs;
    return true;
  }

  #go(target: Slide | Command, isForward: boolean): void {
    if ("kind" in target) return this.#parts.jump(target, target.kind === "act");
    this.#awaited = target;
    const point = this.#pointOf(target);
    this.#parts.jump({ kind: "reach", ...point }, isForward && target.at === "result");
  }

  #prepare(): void {
    const { slide, slides = [] } = this.#run;
    this.#preparedAround = slide;
    const at = slides.indexOf(slide!);
    // After a link, the slide itself is not prepared either.
    const upcoming = [at + 1, at - 1, at].flatMap((index) => slides[index] ?? []);
    this.#parts.player.send({ kind: "prepare", slides: upcoming.map((one) => this.#pointOf(one)) });
  }

  #pointOf(slide: Slide): SlidePoint {
    const { run, atUs, script, at } = slide;
    const { slides = [] } = this.#run;
    const question = at === "result" ? slides[slides.indexOf(slide) - 1] : undefined;
    return { run, atUs, script, ...(question && { movesFromUs: question.atUs }) };
  }
}
