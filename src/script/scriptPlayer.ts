import { isEqual } from "@chronik/core/base";
import type { Intent } from "../../ui/page.ts";
import { isOnStage } from "../../ui/route.ts";
import { scriptOf } from "../../ui/screens/notes/notes.ts";
import type { StageMove } from "../../ui/script.ts";
import type { PageStore } from "../app/store.ts";
import type { Player } from "../playback/player.ts";
import type { Command } from "../session/protocol.ts";
import { Detours, NO_DETOUR } from "./detours.ts";
import type { OpenRun } from "../run/openRun.ts";
import { deriveStageState, isFree, targetOf } from "./moves.ts";
import type { Staged } from "./moves.ts";

interface RemoteParts {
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
  readonly slide: string;
  from: string | null | undefined;
}

/** The stage's Forward and Back. Each press waits for the previous one, whose outcome gives it its meaning. */
export class Remote {
  readonly #parts: RemoteParts;
  readonly #detours = new Detours();
  #presses: StageMove[] = [];
  #departure: Departure | null = null;
  /** Whether the slide that is about to appear is the outcome of a Forward. */
  #isAdvancing = false;

  constructor(parts: RemoteParts) {
    this.#parts = parts;
  }

  press(move: StageMove): void {
    this.#presses.push(move);
    this.update();
  }

  /** Call before each of the user's actions, so that Back can undo those on the stage and no others. */
  beforeAction(): void {
    const staged = this.#staged();
    if (staged === null) return;
    const { run, lesson, notes, slide, detour } = staged;
    const { nowUs = 0 } = run.frame ?? {};
    const taken = run.branch?.run.actions.filter(({ atUs }) => atUs <= nowUs).length ?? 0;
    const phase = (lesson ?? notes)?.phase;
    if (!isOnStage(this.#parts.store.pending())) {
      if (detour.actionCount !== null) this.#detours.change(slide, NO_DETOUR);
    } else if (lesson === null && phase !== "shown")
      this.#detours.change(slide, {
        actionCount: Math.min(taken, detour.actionCount ?? taken),
        forwardsUs: timesBefore(staged, nowUs),
      });
    else if (phase === "offScript" || phase === "exercise")
      this.#detours.change(slide, { forwardsUs: timesBefore(staged, nowUs) });
    else {
      const isInOutcome = phase === "watch";
      this.#detours.change(slide, { actionCount: taken, isInOutcome, forwardsUs: [] });
    }
  }

  /** Call after each of the worker's frames, and once per animation frame. */
  update(): void {
    const { store, player } = this.#parts;
    if (!isOnStage(store.pending())) {
      this.#presses = [];
      this.#departure = null;
      if (store.pending().stage !== null) store.change({ stage: null });
      return;
    }
    this.#noteArrival();
    while (this.#presses.length > 0 && this.#handle(this.#presses[0]!)) this.#presses.shift();
    const staged = this.#staged();
    // Outside a lesson, the label stays during the motion.
    if (staged === null || (player.isInMotion && staged.lesson?.phase !== "watch")) return;
    const stage = deriveStageState(staged);
    if (!isEqual(stage, store.pending().stage)) store.change({ stage });
  }

  /** Null until the run, or the position that was asked for, is on screen. */
  #staged(): Staged | null {
    const state = this.#parts.store.pending();
    const { world, lesson, loading } = state;
    const run = this.#parts.run();
    if (run === null || loading !== null || lesson?.wait === "simulating") return null;
    if (this.#departure !== null && this.#departure.from === undefined) return null;
    const slide = lesson?.address ?? run.id;
    const detour = this.#detours.of(slide);
    return world && { run, world, lesson, notes: scriptOf(state), slide, detour };
  }

  #noteArrival(): void {
    const [staged, departure] = [this.#staged(), this.#departure];
    if (staged === null) return;
    this.#isAdvancing = false;
    this.#departure = null;
    if (departure === null || departure.slide === staged.slide) return;
    const from = departure.from ?? null;
    if (from !== staged.detour.from) this.#detours.change(staged.slide, { from });
  }

  /** Returns false if the press has to wait. */
  #handle(move: StageMove): boolean {
    const { store, player, isIdle, dispatch } = this.#parts;
    const staged = this.#staged();
    // A repeated Forward must not leave a slide that the class has not seen.
    const isRepeated = player.isInMotion || (staged === null && this.#isAdvancing);
    player.finishMotion();
    if (move === "forward" && isRepeated) return true;
    if (staged === null || store.pending().playback.isActing) return false;
    const target = targetOf(move, staged);
    this.#isAdvancing = move === "forward";
    if (target === null) {
      if (move === "forward" && isFree(staged)) this.#noteForward(staged);
    } else if ("intent" in target) {
      if (move !== "back" && move !== "script") this.#depart(move, staged);
      dispatch(target.intent);
    } else {
      // The page stays busy, and the next press waits, until the worker has finished.
      store.changePlayback({ isActing: true });
      if (!isIdle()) return false;
      this.#send(target.command, move, staged);
    }
    return true;
  }

  #depart(move: StageMove, { lesson, slide }: Staged): void {
    const isInOrder =
      move === "forward" && lesson?.phase !== "exercise" && lesson?.phase !== "experiment";
    const departure: Departure = { slide, from: isInOrder ? null : undefined };
    this.#departure = departure;
    if (isInOrder) return;
    void this.#parts.address().then((address) => {
      departure.from = address;
      this.#parts.store.wake();
    });
  }

  #send(command: Command, move: StageMove, staged: Staged): void {
    const { run, slide, detour } = staged;
    if (command.kind === "seek")
      this.#detours.change(slide, { forwardsUs: timesBefore(staged, command.toUs) });
    else if (command.kind === "retract") {
      const isLast = run.branch!.run.actions.length - 1 === detour.actionCount;
      if (isLast) this.#detours.change(slide, { actionCount: null });
    } else if (move === "forward" && command.kind !== "act") this.#noteForward(staged);
    this.#parts.jump(command, command.kind === "act");
    if (this.#parts.isIdle()) this.#parts.store.changePlayback({ isActing: false });
  }

  #noteForward(staged: Staged): void {
    const { nowUs } = staged.world;
    this.#detours.change(staged.slide, { forwardsUs: [...timesBefore(staged, nowUs), nowUs] });
  }
}

const timesBefore = ({ detour }: Staged, us: number): readonly number[] =>
  detour.forwardsUs.filter((fromUs) => fromUs < us);
