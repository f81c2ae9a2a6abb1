import { isEqual } from "@chronik/core/base";
import type { Intent } from "../../ui/page.ts";
import { isOnStage } from "../../ui/route.ts";
import type { LessonIntent } from "../../ui/screens/lesson/lesson.ts";
import type { ScriptTag, StageMove } from "../../ui/script.ts";
import type { PageStore } from "../app/store.ts";
import type { Player } from "../playback/player.ts";
import type { Command } from "../session/protocol.ts";
import { Detours, NO_DETOUR } from "./detours.ts";
import type { OpenRun } from "../run/openRun.ts";
import { deriveStageState, has, isFree, targetInScript, targetOnStage } from "./moves.ts";
import type { ScriptTarget, Staged } from "./moves.ts";

interface ScriptPlayerParts {
  readonly store: PageStore;
  readonly player: Player;
  readonly run: () => OpenRun | null;
  readonly isIdle: () => boolean;
  /** The URL of the lesson as it is now. */
  readonly address: () => Promise<string>;
  /** Closes the selection, pauses, and sends the command. */
  readonly jump: (command: Command, moves: boolean) => void;
  readonly dispatch: (intent: Intent) => void;
}

/** A press that leads to another slide. `from` is undefined while its URL is being built. */
interface Departure {
  readonly id: string;
  from: string | null | undefined;
}

/** The buttons that move through a script. One with a tag was meant for a slide that has it. */
const BUTTONS: Partial<Record<LessonIntent["kind"], readonly [StageMove, ScriptTag?]>> = {
  act: ["forward", "question"],
  skip: ["forward", "playing"],
  continue: ["forward"],
  back: ["back"],
  retry: ["script"],
};

/** Forward and Back for lessons, notes and the stage. On the stage, each press waits for the previous one, whose outcome gives it its meaning. */
export class ScriptPlayer {
  readonly #parts: ScriptPlayerParts;
  readonly #detours = new Detours();
  #presses: StageMove[] = [];
  #departure: Departure | null = null;
  /** Whether the slide that is about to appear is the outcome of a Forward. */
  #isAdvancing = false;

  constructor(parts: ScriptPlayerParts) {
    this.#parts = parts;
  }

  /** Takes a button of the slide on screen, and ignores it if another slide is already on its way. */
  handle(intent: LessonIntent): void {
    const slides = this.#parts.run()?.slides;
    const slide = slides?.current ?? null;
    const [move, tag] = BUTTONS[intent.kind] ?? [];
    if (move === undefined) slides?.handle(intent);
    else if (slide !== null && !has(slide, "loading") && (!tag || has(slide, tag))) {
      const target = targetInScript(move, slide);
      if (target !== null) this.#go(target);
    }
    this.update();
  }

  /** Takes a key of the stage. */
  press(move: StageMove): void {
    this.#presses.push(move);
    this.update();
  }

  /** Call before each of the user's actions, so that Back can undo those on the stage and no others. */
  beforeAction(): void {
    const staged = this.#staged();
    if (staged === null) return;
    const { run, slide, id, detour } = staged;
    const { nowUs = 0 } = run.frame ?? {};
    const taken = run.branch?.run.actions.filter(({ atUs }) => atUs <= nowUs).length ?? 0;
    if (!isOnStage(this.#parts.store.pending())) {
      if (detour.actionCount !== null) this.#detours.change(id, NO_DETOUR);
    } else if (has(slide, "shown", "playing")) {
      const isInOutcome = has(slide, "playing");
      this.#detours.change(id, { actionCount: taken, isInOutcome, forwardsUs: [] });
    } else
      this.#detours.change(id, {
        actionCount: Math.min(taken, detour.actionCount ?? taken),
        isInOutcome: detour.isInOutcome && has(slide, "offScript"),
        forwardsUs: timesBefore(staged, nowUs),
      });
  }

  /** Call after each of the worker's frames, and once per animation frame. */
  update(): void {
    const { store } = this.#parts;
    if (isOnStage(store.pending())) this.#updateStage();
    else {
      this.#presses = [];
      this.#departure = null;
      if (store.pending().stage !== null) store.change({ stage: null });
    }
    const slide = this.#parts.run()?.slides?.current ?? null;
    const script = slide && {
      tags: slide.tags,
      position: slide.position,
      forwardLabel: targetInScript("forward", slide) && slide.next!.label,
      canGoBack: targetInScript("back", slide) !== null,
    };
    if (!isEqual(script, store.pending().script)) store.change({ script });
  }

  #updateStage(): void {
    const { store, player } = this.#parts;
    this.#noteArrival();
    while (this.#presses.length > 0 && this.#take(this.#presses[0]!)) this.#presses.shift();
    const staged = this.#staged();
    // Outside a script, the label stays during the motion.
    if (staged === null || (player.isInMotion && !has(staged.slide, "playing"))) return;
    const stage = deriveStageState(staged);
    if (!isEqual(stage, store.pending().stage)) store.change({ stage });
  }

  /** Null until the run, or the position that was asked for, is on screen. */
  #staged(): Staged | null {
    const { world, loading } = this.#parts.store.pending();
    const run = this.#parts.run();
    const slide = run?.slides?.current ?? null;
    if (run === null || loading !== null || has(slide, "loading")) return null;
    if (this.#departure !== null && this.#departure.from === undefined) return null;
    const id = slide?.id ?? run.id;
    return world && { run, world, slide, id, detour: this.#detours.of(id) };
  }

  #noteArrival(): void {
    const [staged, departure] = [this.#staged(), this.#departure];
    if (staged === null) return;
    this.#isAdvancing = false;
    this.#departure = null;
    if (departure === null || departure.id === staged.id) return;
    const from = departure.from ?? null;
    if (from !== staged.detour.from) this.#detours.change(staged.id, { from });
  }

  /** Returns false if the press has to wait. */
  #take(move: StageMove): boolean {
    const { store, player, isIdle } = this.#parts;
    const staged = this.#staged();
    // A repeated Forward must not leave a slide that the class has not seen.
    const isRepeated = player.isInMotion || (staged === null && this.#isAdvancing);
    player.finishMotion();
    if (move === "forward" && isRepeated) return true;
    if (staged === null || store.pending().playback.isActing) return false;
    const target = targetOnStage(move, staged);
    this.#isAdvancing = move === "forward";
    if (target === null) {
      if (move === "forward" && isFree(staged)) this.#noteForward(staged);
    } else if (!("command" in target)) {
      if (move !== "back" && move !== "script") this.#depart(move, staged);
      this.#go(target);
    } else {
      // The page stays busy, and the next press waits, until the worker has finished.
      store.changePlayback({ isActing: true });
      if (!isIdle()) return false;
      this.#send(target.command, move, staged);
    }
    return true;
  }

  #go(target: ScriptTarget): void {
    const { slides } = this.#parts.run()!;
    if ("to" in target) this.#parts.dispatch({ kind: "navigate", to: target.to });
    else if ("aside" in target) slides!.handle({ kind: target.aside });
    else slides![target.by](target.place);
  }

  #depart(move: StageMove, { slide, id }: Staged): void {
    const isInOrder = move === "forward" && !has(slide, "aside");
    const departure: Departure = { id, from: isInOrder ? null : undefined };
    this.#departure = departure;
    if (isInOrder) return;
    void this.#parts.address().then((address) => {
      departure.from = address;
      this.#parts.store.wake();
    });
  }

  #send(command: Command, move: StageMove, staged: Staged): void {
    const { run, id, detour } = staged;
    if (command.kind === "seek")
      this.#detours.change(id, { forwardsUs: timesBefore(staged, command.toUs) });
    else if (command.kind === "retract") {
      const isLast = run.branch!.run.actions.length - 1 === detour.actionCount;
      if (isLast) this.#detours.change(id, { actionCount: null });
    } else if (move === "forward" && command.kind !== "act") this.#noteForward(staged);
    this.#parts.jump(command, command.kind === "act");
    if (this.#parts.isIdle()) this.#parts.store.changePlayback({ isActing: false });
  }

  #noteForward(staged: Staged): void {
    const { nowUs } = staged.world;
    this.#detours.change(staged.id, { forwardsUs: [...timesBefore(staged, nowUs), nowUs] });
  }
}

const timesBefore = ({ detour }: Staged, us: number): readonly number[] =>
  detour.forwardsUs.filter((fromUs) => fromUs < us);
