import { isEqual } from "../base/isEqual.ts";
import { Explorer } from "../explore/explorer.ts";
import { programProfile } from "./profile.ts";
import type { Finding } from "../explore/search.ts";
import { shrink } from "../explore/shrink.ts";
import { electionUs, type RunOptions } from "../machines/options/runOptions.ts";
import { stepError } from "./exchange.ts";
import { excerpt } from "./json.ts";

import type { NodeRun, NodeVerdict } from "./nodeRun.ts";
import { ProgramWorld } from "./programWorld.ts";
import { includesStage, ProgramError } from "./protocol.ts";
import type { Exchange, Output, Program, StageName } from "./protocol.ts";
import { type Reach, reachOf } from "./reach.ts";
import { nodeVerdictOf, recordFailure } from "./recordFailure.ts";
import { findUnsavedState } from "./unsavedState.ts";

/** These runs are repeated in a fresh process. Each follows another, and so also shows state that survives `reset`. */
const REPEATED_RUNS = [2, 10];
/** The restarts of this many runs are repeated on their own. */
const RESTARTED_RUNS = 50;
/** Shrinking ends after this many steps, because a run that misses a deadline is slow to replay. */
const SHRINKING_STEPS_MAX = 200_000;

/** The first step at which two executions of the same run differed. The texts are shortened lines. */
export interface Difference {
  readonly step: number;
  readonly input: string;
  readonly first: string;
  readonly second: string;
}

export interface SearchSettings {
  readonly stage: StageName;
  readonly seed: number;
  /** The options that every run has. */
  readonly options?: Partial<RunOptions> | undefined;
}

/** Runs the explorer on a program. The same stage and seed play the same runs if the program is deterministic. */
export class ProgramSearch {
  /** Set once the program has failed to repeat a run. */
  difference: Difference | null = null;
  /** Set once a node has restarted with state that it had not saved. */
  unsaved: string | null = null;
  readonly #program: Program;
  readonly #stage: StageName;
  readonly #explorer: Explorer;
  readonly #reportedFields = new Set<string>();
  /** The world of the latest run or replay. */
  #world: ProgramWorld | null = null;

  constructor(program: Program, { stage, seed, options: fixed }: SearchSettings) {
    const profile = programProfile(stage, (run) => (this.#world = new ProgramWorld(run, program)));
    const options = { ...fixed, stage, checkProgress: true };
    this.#program = program;
    this.#stage = stage;
    this.#explorer = new Explorer({ profile, seed, options });
  }

  get runs(): number {
    return this.#explorer.runs;
  }

  /** The situations of the latest run. */
  get reach(): Reach {
    return reachOf(this.#world!);
  }

  /** The stage's invariants that could not be checked, with the fields of `state` that they lacked. */
  get unchecked(): { readonly rule: string; readonly fields: readonly string[] }[] {
    return (this.#world?.checks ?? []).flatMap(({ rule, stage, fields: needed }) => {
      const fields = needed.filter((field) => !this.#reportedFields.has(field));
      const isLacking = fields.length > 0 && includesStage(this.#stage, stage);
      return isLacking ? [{ rule: rule.name, fields }] : [];
    });
  }

  /**
   * Plays one run. Returns null if it passes.
   *
   * @throws ProgramError
   */
  next(): Finding | null {
    const finding = this.#explorer.next();
    const world = this.#world!;
    const fields = this.#reportedFields;
    for (const { state } of world.processes) for (const field in state) fields.add(field);
    rejectPlaceholder(world);
    if (finding !== null) return finding;
    if (world.phase !== "recovered") throw world.tooLong();
    if (this.#stage === "election" && !(fields.has("role") && fields.has("term"))) {
      throw new ProgramError(
        'The stage "election" cannot be checked without each node\'s role and term. ' +
          'Add them to "done", as in "state":{"role":"follower","term":0}.',
      );
    }
    if (this.runs <= RESTARTED_RUNS) this.unsaved ??= findUnsavedState(this.#program, world);
    if (REPEATED_RUNS.includes(this.runs)) this.#repeat(world.tape);
    return null;
  }

  /** Shrinks the finding of the latest run. Yields the smallest recording so far: at once, and after each replay. */
  *conclude(finding: Finding): Generator<NodeRun, NodeRun> {
    let [shortest, best] = [recordFailure(this.#world!, false), finding.run];
    yield shortest;
    try {
      this.#repeat(shortest.tape);
      let steps = 0;
      // Each variant has its own recording, so a program that does not repeat its runs merely shrinks less.
      for (const { run } of shrink(finding)) {
        // A new best run is always the one that was just replayed.
        if (run !== best) [shortest, best] = [recordFailure(this.#world!, true), run];
        yield shortest;
        steps += this.#world!.tape.length;
        if (steps > SHRINKING_STEPS_MAX) break;
      }
      this.#repeat(shortest.tape);
      return { ...shortest, isShrunk: true };
    } catch (error) {
      // A variant may hang or flood, which does not make the finding any less true.
      if (error instanceof ProgramError) return shortest;
      throw error;
    }
  }

  #repeat(tape: readonly Exchange[]): void {
    if (this.difference !== null) return;
    this.#program.restart();
    this.difference = firstDifference(tape, (step) => this.#program.step(tape[step]!.in).out);
  }
}

/**
 * Plays a recorded run's actions against a program, which may have changed since. `verdict` is null if it passes now.
 *
 * @throws ProgramError
 */
export function rerun(
  program: Program,
  { run, verdict, tape }: NodeRun,
): { verdict: NodeVerdict | null; difference: Difference | null } {
  const world = new ProgramWorld(run, program);
  world.runUntil(verdict.atUs + electionUs(run.options));
  while (!world.isSettled && world.stepTimestamp());
  return {
    verdict: nodeVerdictOf(world),
    difference: firstDifference(tape, (step) => world.tape[step]?.out ?? []),
  };
}

/** A placeholder shifts every index, which would later look like a mistake in Raft. */
function rejectPlaceholder({ journal: [first] }: ProgramWorld): void {
  if (first?.state.log?.[0]?.term !== 0) return;
  throw stepError(
    first.exchange.in,
    "state.log starts with an entry of term 0, which is a placeholder. Leave it out of the reported log, whose first entry has index 1.",
  );
}

function firstDifference(
  tape: readonly Exchange[],
  outputsAt: (step: number) => readonly unknown[],
): Difference | null {
  const show = (line: unknown): string => excerpt(JSON.stringify(line) ?? "nothing");
  for (const [step, { in: input, out }] of tape.entries()) {
    const [first, second] = [effects(out), effects(outputsAt(step))];
    if (isEqual(first, second)) continue;
    let at = 0;
    while (isEqual(first[at], second[at])) at++;
    return { step, input: show(input), first: show(first[at]), second: show(second[at]) };
  }
  return null;
}

/** Leaves out free text, which may contain addresses or the time of day. */
function effects(out: readonly unknown[]): readonly unknown[] {
  const typeOf = (output: unknown): string | undefined =>
    (output as Output | null)?.dest === "host" ? (output as Partial<Output>).body?.type : undefined;
  return out.map(typeOf).includes("fail") ? ["fail"] : out.filter((it) => typeOf(it) !== "note");
}
