import { requestTimeoutUs } from "../broker/timeouts.ts";
import type { NodeOf, SimRun, SimWorld } from "./faults/simWorld.ts";
import { electionUs, type RunOptions } from "../machines/options/runOptions.ts";
import type { World } from "../world/world.ts";
import { resolveAction, NOW } from "./step.ts";
import type { Patience, Step, StepAction, Trigger, Wait } from "./step.ts";
import { verdictOf, verdictOfError } from "./verdict.ts";
import type { Verdict } from "./verdict.ts";
import { watchMessages, watchState } from "./watches.ts";
import { CLUSTER } from "./worlds.ts";
import type { WorldKind } from "./worlds.ts";

/** A run without its actions. */
export type Start = Pick<SimRun, "seed" | "options">;

/** The part of a profile that recorded steps depend on. */
export interface Stage<W extends SimWorld> {
  /** Default: `CLUSTER`. */
  readonly kind?: WorldKind<W>;
  /** The changes of state at which faults strike. They also strike at messages of any type. */
  readonly triggers: Readonly<Record<string, Trigger<W>>>;
  /** Ends a run after this many timestamps. The default suits short runs. */
  readonly timestampsMax?: number;
}

export interface Played {
  readonly run: SimRun;
  readonly steps: readonly Step[];
  readonly verdict: Verdict | null;
  readonly traceHash: string;
}

/** Ends a run in which faulty code multiplies its messages. Ordinary runs have a few thousand timestamps. */
const TIMESTAMPS_MAX = 40_000;
/** Without `checkProgress`, no deadline can report such code, so there is no reason to wait for one. */
const UNTIMED_TIMESTAMPS_MAX = 2_000;
/** A wait for calm ends after this many election timeouts, because a cluster may never calm down. */
const RESTLESS_TIMEOUTS = 5;
/** Longer than every deadline of the liveness invariants. */
const SETTLING_TIMEOUTS = 100;
/** The same in request timeouts, for runs with long limits. */
const SETTLING_REQUESTS = 6;

/** Thrown to leave a script when its run is over. */
class RunOver extends Error {}
const RUN_OVER = new RunOver();

/** Plays one run. The script ends early if an invariant is violated or the code throws. */
export function play(
  start: Start,
  stage: Stage<SimWorld>,
  script: (player: Player<SimWorld>) => void,
): Played {
  const { kind = CLUSTER } = stage;
  const empty = { seed: start.seed, options: start.options, actions: [] };
  let player: Player<SimWorld> | null = null;
  let verdict: Verdict | null = null;
  try {
    player = new Player<SimWorld>(kind.create(empty), kind, stage);
    if (player.world.violation === null) script(player);
  } catch (error) {
    if (error !== RUN_OVER && kind.rethrows) throw error;
    if (error !== RUN_OVER) verdict = verdictOfError(error, player?.world ?? null);
  }
  if (player === null) return { run: empty, steps: [], verdict, traceHash: "" };
  const { world, steps } = player;
  return {
    run: world.run,
    steps,
    verdict: verdict ?? verdictOf(world),
    traceHash: world.traceHash(),
  };
}

/** Drives a world by waits and actions, and records them as steps that repeat the run exactly. */
export class Player<W extends SimWorld = World> {
  readonly world: W;
  readonly kind: WorldKind<W>;
  readonly steps: Step[] = [];
  /** Called after each timestamp that has changed a node's state. */
  onChange: (() => void) | null = null;
  readonly #triggers: Stage<W>["triggers"];
  readonly #timestampsMax: number;
  #timestamps = 0;

  constructor(world: W, kind: WorldKind<W>, { triggers, timestampsMax }: Stage<W>) {
    this.world = world;
    this.kind = kind;
    this.#triggers = triggers;
    this.#timestampsMax =
      timestampsMax ?? (world.options.checkProgress ? TIMESTAMPS_MAX : UNTIMED_TIMESTAMPS_MAX);
  }

  /** The number of timestamps played, which is a deterministic measure of the run's cost. */
  get timestamps(): number {
    return this.#timestamps;
  }

  /** Repeats recorded steps. An action that no longer applies is skipped. */
  repeat(steps: readonly Step[]): void {
    for (const { wait, action } of steps) {
      this.wait(wait);
      if (action !== null) this.act(action);
    }
  }

  /** Returns false if the action does not apply now. */
  act(action: StepAction): boolean {
    const { world, steps } = this;
    const body = resolveAction(action, world);
    if (body === null) return false;
    // Record first, because taking the action may throw.
    const open = steps.at(-1)?.action === null ? steps.pop() : undefined;
    steps.push({ wait: open?.wait ?? NOW, action });
    const { ok } = world.act(body);
    if (!ok) steps.splice(-1, 1, ...(open === undefined ? [] : [open]));
    if (world.violation !== null) throw RUN_OVER;
    return ok;
  }

  wait(wait: Wait): void {
    if (wait.kind === "time" && wait.us === 0) return;
    if (wait.kind === "trigger") {
      this.until([wait.trigger], wait.patience, [wait.node]);
      return;
    }
    this.steps.push({ wait, action: null });
    if (wait.kind === "time") this.#runUntil(this.world.nowUs + wait.us);
    else if (wait.kind === "calm") this.#runUntilCalm(wait.patience, () => false);
    else this.#runUntilSettled();
  }

  calm(patience: Patience = "roundTrip"): void {
    this.wait({ kind: "calm", patience });
  }

  /**
   * Waits for any of the triggers, or for a message whose type `isAwaited`. A trigger that the profile does not
   * define is a message type. Returns the node on which one fired, or null if all became calm first.
   */
  until(
    triggers: readonly string[],
    patience: Patience = "roundTrip",
    nodes?: readonly number[],
    isAwaited?: (type: string) => boolean,
  ): NodeOf<W> | null {
    const { world, steps } = this;
    const watched = world.processes.filter(({ node }) => nodes?.includes(node) ?? true);
    const types = triggers.filter((trigger) => !(trigger in this.#triggers));
    const watches = watched.flatMap((process) =>
      triggers.flatMap((trigger) => {
        const read = this.#triggers[trigger];
        return read === undefined ? [] : watchState(trigger, process, () => read(process, world));
      }),
    );
    if (types.length > 0 || isAwaited !== undefined) {
      const isWanted = (type: string): boolean =>
        types.includes(type) || isAwaited?.(type) === true;
      watches.push(watchMessages(world, watched, isWanted));
    }
    let fired: NodeOf<W> | null = null;
    steps.push({ wait: { kind: "calm", patience }, action: null });
    this.#runUntilCalm(patience, () => {
      for (const watch of watches) {
        const hit = watch();
        if (hit === null) continue;
        fired = hit.process;
        const wait = { kind: "trigger", trigger: hit.trigger, node: fired.node, patience } as const;
        steps[steps.length - 1] = { wait, action: null };
        return true;
      }
      return false;
    });
    return fired;
  }

  #runUntilCalm(patience: Patience, isDone: () => boolean): void {
    const { world } = this;
    const quietUs = patienceUs(patience, world.options);
    const limitUs = world.nowUs + RESTLESS_TIMEOUTS * electionUs(world.options);
    let endUs = world.nowUs + quietUs;
    let state = this.kind.fingerprint(world);
    while (this.#stepUpTo(endUs)) {
      const before = state;
      state = this.kind.fingerprint(world);
      if (state !== before) {
        endUs = Math.min(world.nowUs + quietUs, limitUs);
        this.onChange?.();
      }
      if (isDone()) return;
    }
  }

  #runUntilSettled(): void {
    const { world } = this;
    const { options } = world;
    const limitUs =
      world.nowUs +
      Math.max(
        SETTLING_TIMEOUTS * electionUs(options),
        SETTLING_REQUESTS * requestTimeoutUs(options),
      );
    while (!world.isSettled && world.nowUs < limitUs) {
      this.#runUntil(world.nowUs + world.options.tickUs);
      this.onChange?.();
    }
  }

  #runUntil(endUs: number): void {
    while (this.#stepUpTo(endUs));
  }

  /** Handles the next timestamp. If that is after `endUs`, advances to `endUs` instead and returns false. */
  #stepUpTo(endUs: number): boolean {
    const { world } = this;
    if ((world.nextEventAtUs() ?? Infinity) > endUs) {
      world.runUntil(endUs);
      return false;
    }
    world.stepTimestamp();
    if (world.violation !== null || ++this.#timestamps > this.#timestampsMax) throw RUN_OVER;
    return true;
  }
}

function patienceUs(patience: Patience, options: RunOptions): number {
  const roundTripUs = 2 * (options.latencyMaxUs + options.clientLatencyMaxUs + options.syncMaxUs);
  if (patience === "roundTrip") return roundTripUs;
  if (patience === "heartbeat") return roundTripUs + options.heartbeatTicks * options.tickUs;
  return roundTripUs + 2 * electionUs(options);
}
