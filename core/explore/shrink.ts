import type { SimAction, SimRun } from "./faults/simWorld.ts";
import { DEFAULT_RUN_OPTIONS, electionUs } from "../machines/options/runOptions.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import { changedOptions } from "../run/runText.ts";
import { judge } from "./judge.ts";
import { play } from "./player.ts";
import { profileOf } from "./profiles/profiles.ts";
import type { Failure, Finding } from "./search.ts";
import { NOW } from "./step.ts";
import type { Step, StepAction } from "./step.ts";

/** Shrinking settles for a run with this many actions, and tries harder while the run has more. */
const SHORT_ACTIONS = 12;
/** The number of replays for each of the two phases, if the run is short and if it is not. */
const REPLAYS_MAX = { short: 250, long: 2_000 };

/** The variants to try in place of the best run so far. The caller must start over when one succeeds. */
type Pass<Variant> = (best: Variant) => Iterable<Variant>;

interface StepList {
  readonly seed: number;
  readonly options: RunOptions;
  readonly steps: readonly Step[];
}

/**
 * Shortens a failed run, and yields the best run so far after every replay. The same invariant must be
 * violated. Steps are shrunk first, because removing a timed action shifts everything after it.
 */
export function* shrink<R extends SimRun>(finding: Finding<R>): Generator<Failure<R>, void> {
  const { search, verdict } = finding;
  const profile = profileOf(search.profile);
  let best: Failure<R> = { run: finding.run, verdict };
  const isShort = (): boolean => best.run.actions.length <= SHORT_ACTIONS;
  const fewerOptions = <Variant extends { options: RunOptions }>(variant: Variant) =>
    withFewerOptions(variant, search.options ?? {});

  function* descend<Variant>(
    current: Variant,
    passes: readonly Pass<Variant>[],
    attempt: (variant: Variant, current: Variant) => Variant | null,
  ): Generator<Failure<R>, void> {
    let replays = 0;
    for (let failedPasses = 0, next = 0; failedPasses < passes.length; next++) {
      const pass = passes[next % passes.length]!;
      failedPasses++;
      // After a success, skip as many variants as had failed, because they would probably fail again.
      for (let failed = 0, isImproved = true; isImproved;) {
        isImproved = false;
        let position = 0;
        for (const variant of pass(current)) {
          if (position++ < failed) continue;
          if (++replays > (isShort() ? REPLAYS_MAX.short : REPLAYS_MAX.long)) return;
          const { length } = best.run.actions;
          const better = attempt(variant, current);
          yield best;
          if (better === null) {
            failed++;
            continue;
          }
          [current, isImproved] = [better, true];
          // A short run seldom loses an action because a wait or an option has become simpler.
          if (!isShort() || best.run.actions.length < length) failedPasses = 0;
          break;
        }
      }
    }
  }

  function trySteps(variant: StepList, current: StepList): StepList | null {
    const played = play(variant, profile, (player) => {
      player.repeat(variant.steps);
      if (verdict.kind === "liveness") player.wait({ kind: "settled" });
      else player.calm("heartbeat");
    });
    if (played.verdict?.rule !== verdict.rule) return null;
    const found = { ...variant, steps: played.steps };
    if (!isLower(costOfSteps(found), costOfSteps(current))) return null;
    best = { run: played.run as R, verdict: played.verdict };
    return found;
  }

  function tryActions(run: R): R | null {
    const found = judge(run, best.verdict.atUs + electionUs(run.options), {}, profile.kind).verdict;
    if (found?.rule !== verdict.rule) return null;
    const actions = run.actions.filter(({ atUs }) => atUs <= found.atUs);
    best = { run: { ...run, actions }, verdict: found };
    return best.run;
  }

  const ifLong =
    (pass: Pass<StepList>): Pass<StepList> =>
    (variant) =>
      isShort() ? [] : pass(variant);
  const onSteps =
    (pass: Pass<readonly Step[]>): Pass<StepList> =>
    (variant) =>
      mapped(pass(variant.steps), (steps) => ({ ...variant, steps }));
  const onActions =
    (pass: Pass<readonly SimAction[]>): Pass<R> =>
    (run) =>
      mapped(pass(run.actions), (actions) => ({ ...run, actions }));

  yield* descend<StepList>(
    { seed: finding.run.seed, options: finding.run.options, steps: finding.steps },
    [
      onSteps(withoutChunks),
      onSteps(withoutOneAction),
      fewerOptions,
      ifLong(onSteps(withoutActionPairs)),
      onSteps(withSimplerWaits),
      ifLong(withOtherSeeds),
    ],
    trySteps,
  );
  yield* descend(
    best.run,
    [onActions(withoutOneOrTwo), onActions(withSimplerActions), fewerOptions],
    tryActions,
  );
}

function* mapped<From, To>(items: Iterable<From>, map: (item: From) => To): Iterable<To> {
  for (const item of items) yield map(item);
}

/** Fewer actions matter most, then fewer options, then fewer and plainer waits. */
function costOfSteps({ steps, options }: StepList): readonly number[] {
  const count = (test: (step: Step) => boolean): number => steps.filter(test).length;
  return [
    count(({ action }) => action !== null),
    Object.keys(changedOptions(options)).length,
    count(({ wait }) => wait !== NOW) + count(({ wait }) => wait.kind !== "calm" && wait !== NOW),
  ];
}

function isLower(cost: readonly number[], than: readonly number[]): boolean {
  const first = cost.findIndex((value, i) => value !== than[i]);
  return first >= 0 && cost[first]! < than[first]!;
}

/** Removes halves, then quarters, and so on down to single steps. */
function* withoutChunks(steps: readonly Step[]): Iterable<readonly Step[]> {
  for (let size = steps.length; size >= 1; size = size >> 1) {
    for (let at = 0; at < steps.length; at += size) yield steps.toSpliced(at, size);
  }
}

const actionPositions = (steps: readonly Step[]): number[] =>
  steps.flatMap(({ action }, at) => (action === null ? [] : [at]));

/** Keeps the step's wait, so that the later steps start from the same moment. */
const withoutActionAt = (steps: readonly Step[], at: number): readonly Step[] =>
  steps.with(at, { wait: steps[at]!.wait, action: null });

function* withoutOneAction(steps: readonly Step[]): Iterable<readonly Step[]> {
  for (const at of actionPositions(steps)) {
    const without = withoutActionAt(steps, at);
    yield without;
    // The node's election timer may do the same, given time.
    const next = steps[at + 1];
    if (steps[at]!.action!.kind !== "timeOut" || next === undefined) continue;
    if ("patience" in next.wait) {
      yield without.with(at + 1, { ...next, wait: { ...next.wait, patience: "election" } });
    }
  }
}

/** A fault and its remedy can often be removed only together. */
function* withoutActionPairs(steps: readonly Step[]): Iterable<readonly Step[]> {
  const positions = actionPositions(steps);
  for (const [i, first] of positions.entries()) {
    for (const second of positions.slice(i + 1)) {
      if (!areRelated(steps[first]!.action!, steps[second]!.action!)) continue;
      yield withoutActionAt(withoutActionAt(steps, first), second);
    }
  }
}

/** Whether two actions concern the same node or message, or no particular one. */
function areRelated(a: StepAction | SimAction, b: StepAction | SimAction): boolean {
  const [ofA, ofB] = [nodesOf(a), nodesOf(b)];
  if (ofA.length === 0) return ofB.length === 0 || b.kind === "restart";
  return b.kind === "heal" || ofA.some((node) => ofB.includes(node));
}

function nodesOf(action: StepAction | SimAction): readonly number[] {
  if ("nodes" in action) return action.nodes ?? [];
  if ("from" in action) return [action.from, action.to];
  return "node" in action && action.node != null ? [action.node] : [];
}

function* withSimplerWaits(steps: readonly Step[]): Iterable<readonly Step[]> {
  for (const [at, { wait, action }] of steps.entries()) {
    if (wait === NOW) continue;
    if (action !== null) yield steps.with(at, { wait: NOW, action });
    if (wait.kind === "calm") continue;
    yield steps.with(at, { wait: { kind: "calm", patience: "roundTrip" }, action });
  }
}

/** With other latencies and election timeouts, an action may become unnecessary. */
function* withOtherSeeds(variant: StepList): Iterable<StepList> {
  for (let seed = 1; seed <= 8; seed++) {
    for (const steps of withoutOneAction(variant.steps)) yield { ...variant, seed, steps };
  }
}

/** Restores all defaults, then the default timing, then each option on its own. */
function* withFewerOptions<Variant extends { options: RunOptions }>(
  variant: Variant,
  required: Partial<RunOptions>,
): Iterable<Variant> {
  const changed = Object.entries(changedOptions(variant.options));
  const names = changed.map(([name]) => name).filter((name) => !(name in required));
  const timing = names.filter((name) => /(MinUs|MaxUs|Ticks)$/.test(name));
  const singles = names.filter((name) => !timing.includes(name)).map((name) => [name]);
  for (const dropped of [names.length > 1 ? names : [], timing, ...singles]) {
    if (dropped.length === 0) continue;
    const kept = Object.fromEntries(changed.filter(([name]) => !dropped.includes(name)));
    yield { ...variant, options: { ...DEFAULT_RUN_OPTIONS, ...kept } };
  }
}

function* withoutOneOrTwo(actions: readonly SimAction[]): Iterable<readonly SimAction[]> {
  for (const at of actions.keys()) yield actions.toSpliced(at, 1);
  for (const [first, action] of actions.entries()) {
    for (let second = first + 1; second < actions.length; second++) {
      if (!areRelated(action, actions[second]!)) continue;
      yield actions.toSpliced(second, 1).toSpliced(first, 1);
    }
  }
}

function* withSimplerActions(actions: readonly SimAction[]): Iterable<readonly SimAction[]> {
  for (const [at, action] of actions.entries()) {
    const { atUs } = action;
    if (action.kind === "holdMessage") {
      const { message } = action;
      const end = actions.findIndex(
        (later, i) => i > at && later.kind === "releaseMessage" && later.message === message,
      );
      const byUs = (actions[end]?.atUs ?? atUs) - atUs;
      if (byUs > 0) {
        yield actions.toSpliced(end, 1).with(at, { kind: "delayMessage", message, byUs, atUs });
      }
    }
    for (const simpler of simplerActions(action)) yield actions.with(at, simpler);
  }
}

/** The same action with lower arguments, or a plainer action with a similar effect. */
function* simplerActions(action: SimAction): Iterable<SimAction> {
  const { atUs } = action;
  switch (action.kind) {
    case "heal":
      if (action.nodes !== undefined) yield { kind: "heal", atUs };
      return;
    case "killProcess":
    case "tear":
      return yield { kind: "kill", node: action.node, atUs };
    case "holdMessage":
      return yield { kind: "dropMessage", message: action.message, atUs };
    case "cut":
      if (action.nodes.length === 1) return;
      return yield* action.nodes.map((node) => ({ ...action, nodes: [node] }));
    case "flipBit":
      if (action.bit > 0) yield { ...action, bit: 0 };
      return;
    case "createTopic":
      if (action.partitionCount > 1) yield { ...action, partitionCount: 1 };
      return;
    default:
  }
}
