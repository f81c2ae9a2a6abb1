/** A presenter who presses at random, and remembers the screen before each press. */
import { group } from "d3-array";
import { expect, vi } from "vitest";
import { pick, splitChance, weighted } from "../../core/base/chance.ts";
import type { Chance, Weights } from "../../core/base/chance.ts";
import { objectCommands } from "../../ui/controls/command/objectCommands.ts";
import type { Intent, PageState } from "../../ui/page.ts";
import { isActing, kindOf } from "./commandWalk.ts";
import { app, frame, frames, reload, start, workers } from "./runningApp.ts";

type Move = "forward" | "back" | "whatIf" | "interrupt" | "vote" | "link" | "wait" | "reload";
type Screen = Readonly<Record<string, unknown>>;

const ON_SCRIPT: Weights<Move> = [
  ["forward", 10],
  ["back", 3],
  ["whatIf", 3],
  ["interrupt", 1],
  ["vote", 2],
  ["link", 1],
  ["reload", 0.5],
];
const OFF_SCRIPT: Weights<Move> = [
  ["forward", 3],
  ["back", 7],
  ["whatIf", 3],
  ["wait", 2],
  ["reload", 0.5],
];
const FRAMES_MAX = 2_000;

const state = (): PageState => app.store.pending();

/** Presses `count` times from a URL, and then goes all the way back. Fails if Back does not undo exactly one press. */
export async function walkStage(address: string, seed: number, count: number): Promise<void> {
  await start(address);
  await settle();
  const walk = new StageWalk(splitChance(seed, address, 0, 0), `${address}, seed ${seed}:`);
  for (let left = count; left > 0; left--) await walk.move();
  await walk.unwind();
}

class StageWalk {
  readonly #chance: Chance;
  readonly #log: string[];
  /** The screen before each press that changed it and has not been undone. */
  readonly #before: Screen[] = [];
  /** The screen at the last Forward that had nowhere to go. */
  #idle: Screen = {};

  constructor(chance: Chance, title: string) {
    this.#chance = chance;
    this.#log = [title];
  }

  async move(): Promise<void> {
    const { phase = "offScript" } = state().lesson ?? {};
    const isOff = phase === "offScript" || phase === "exercise";
    await this[weighted(this.#chance, isOff ? OFF_SCRIPT : ON_SCRIPT)]();
  }

  async unwind(): Promise<void> {
    while (this.#before.length > 0) await this.back();
  }

  async forward(): Promise<void> {
    const [before, count] = [screen(), this.#before.length];
    const isFree = (before["phase"] ?? "offScript") === "offScript";
    await this.#press("Forward", [{ kind: "stage", move: "forward" }]);
    // The stage reports that nothing happens, and Back takes that report back.
    if (isFree && this.#before.length === count && this.#before.at(-1) !== this.#idle) {
      this.#idle = before;
      this.#before.push(before);
    }
  }

  async back(): Promise<void> {
    const expected = this.#before.pop();
    if (expected === undefined) return;
    this.#note("Back");
    expect(state().stage?.canGoBack, this.#log.join("\n")).toBe(true);
    app.dispatch({ kind: "stage", move: "back" });
    await settle();
    this.#expectScreen(expected);
  }

  /** Takes an action from the menu of a node, a message or the stage's bar. */
  async whatIf(before?: Screen): Promise<void> {
    const { world, lesson } = state();
    if (lesson?.isEnd || lesson?.phase === "experiment") return;
    app.store.flush();
    const refs = [
      "lecture:actions",
      ...world!.nodeNames.map((name) => `node:${name}`),
      ...world!.flights.slice(0, 2).map(({ id }) => `message:${id}`),
    ];
    const offered = refs
      .flatMap((ref) => objectCommands(ref, state())?.commands ?? [])
      .filter((one) => one.disabledReason === null && isActing(one));
    const commands = pick(this.#chance, [...group(offered, kindOf).values()]);
    const { name, does } = pick(this.#chance, commands);
    const intents = does.flatMap((deed) => (deed.kind === "intent" ? deed.intent : []));
    const own = screen();
    await this.#press(name, intents, before ?? own);
    if (state().lesson !== null && screen()["actions"] !== own["actions"])
      expect(state().lesson?.phase, this.#log.join("\n")).toMatch(/offScript|exercise/);
  }

  /** Acts while an outcome plays. Back then returns to that outcome. */
  async interrupt(): Promise<void> {
    const { lesson } = state();
    if (lesson?.phase !== "predict") return;
    this.#note("Forward, without waiting");
    this.#before.push(screen());
    app.dispatch({ kind: "stage", move: "forward" });
    frames(this.#chance.between(3, 30));
    await this.whatIf({ name: lesson.name, step: lesson.step, phase: "result" });
  }

  vote(): void {
    const { phase, question } = state().lesson ?? {};
    if (phase !== "predict") return;
    this.#note("Vote");
    const answer = this.#chance.below(question!.answers.length);
    app.dispatch({ kind: "lesson", intent: { kind: "choose", answer } });
    // A vote is not a press, so Back keeps it, also on the slides before it.
    const { name, step } = state().lesson!;
    for (const [at, one] of this.#before.entries())
      if (one["name"] === name && one["step"] === step) this.#before[at] = { ...one, answer };
  }

  async link(): Promise<void> {
    const { phase, isEnd, experiment } = state().lesson ?? {};
    if (phase !== "result") return;
    const move = isEnd && experiment && this.#chance.below(2) === 0 ? "experiment" : "exercise";
    await this.#press(`Open the ${move}`, [{ kind: "stage", move }]);
  }

  wait(): void {
    this.#note("Wait");
    frames(this.#chance.between(1, 150));
  }

  async reload(): Promise<void> {
    this.#note("Reload");
    app.dispatch({ kind: "pause" });
    await settle();
    const expected = screen();
    await addressCatchesUp();
    await reload();
    await settle();
    app.dispatch({ kind: "pause" });
    this.#expectScreen(expected);
  }

  async #press(name: string, intents: readonly Intent[], before?: Screen): Promise<void> {
    this.#note(name);
    const shown = screen();
    for (const intent of intents) app.dispatch(intent);
    const after = screen();
    await settle();
    const isChanged = Object.keys(shown).some((key) => shown[key] !== after[key]);
    const hasLeft = ["name", "step", "phase", "isEnd"].some((key) => shown[key] !== screen()[key]);
    if (!isChanged && !hasLeft) return;
    const isIdle = this.#before.at(-1) === this.#idle && this.#idle["nowUs"] === shown["nowUs"];
    if (isIdle) this.#before.pop();
    this.#before.push(before ?? shown);
  }

  #note(move: string): void {
    const { lesson, world } = state();
    this.#log.push(`${lesson?.name} ${lesson?.step} ${lesson?.phase} ${world?.nowUs}: ${move}`);
  }

  #expectScreen(expected: Screen): void {
    expect(screen(), this.#log.join("\n")).toMatchObject(expected);
    expect(state().problem, this.#log.join("\n")).toBeNull();
  }
}

/** The slide and its run, once the worker has finished its commands. */
function screen(): Screen {
  const worker = workers.at(-1)!;
  worker.work();
  const { lesson, world } = state();
  const { name, step, phase, isEnd, sentence, question } = lesson ?? {};
  const slide = {
    name,
    step,
    phase,
    isEnd,
    sentence,
    ...(question && { answer: question.chosen }),
  };
  if (phase === "experiment") return slide;
  const { nowUs, nodes } = world!;
  const actions = worker.run!.actions.filter(({ atUs }) => atUs <= nowUs);
  const roles = Object.values(nodes).map(({ process, role, term }) => [process, role, term]);
  return { ...slide, nowUs, nodes: roles.join(" "), actions: JSON.stringify(actions) };
}

/** Waits for the next slide, and skips the outcome that leads to it. */
async function settle(): Promise<void> {
  for (let count = 0, quiet = 0; quiet < 2; count++) {
    expect(count, "The stage never came to rest.").toBeLessThan(FRAMES_MAX);
    frame();
    const { playback, lesson, loading } = state();
    const isLoading = loading !== null || lesson?.wait === "simulating";
    if (playback.isMoving) app.dispatch({ kind: "finishMotion" });
    else if (lesson?.phase === "watch" && !lesson.isManual && !isLoading)
      app.dispatch({ kind: "stage", move: "forward" });
    quiet = isLoading || playback.isActing || lesson?.phase === "watch" ? 0 : quiet + 1;
    await (loading === null ? new Promise((resolve) => setTimeout(resolve)) : pause());
  }
}

/** Links are built asynchronously, and at most twice a second. */
async function addressCatchesUp(): Promise<void> {
  frames(40);
  await vi.waitFor(() => expect(state().scenario.link).not.toBe(""), 10_000);
  await pause();
}

async function pause(): Promise<void> {
  await vi.dynamicImportSettled();
  await new Promise((resolve) => setTimeout(resolve, 20));
}
