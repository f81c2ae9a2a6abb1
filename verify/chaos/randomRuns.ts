import type { ReplicationMode } from "../../core/metadata/topicOptions.ts";
import { splitChance } from "../../core/sim/world/chance.ts";
import type { Run } from "../../core/sim/run/run.ts";
import { DEFAULT_RUN_OPTIONS } from "../../core/sim/run/runOptions.ts";
import type { World } from "../../core/sim/world/world.ts";
import type { WorldEvent } from "../../core/sim/world/worldEvent.ts";
import { copies } from "./copies.ts";
import { countCopies, counterName, countOutcome } from "./coverage.ts";
import { Driver } from "./driver.ts";
import type { Profile } from "./driver.ts";
import { operator } from "./operator/profile.ts";
import {
  cleaning,
  clients,
  defaults,
  disks,
  healing,
  nodes,
  options,
  power,
  tampering,
} from "./profiles.ts";
import { transactions } from "./transactions.ts";

/** The profiles, by their name in `npm run chaos -- --kind`. */
export const RANDOM_RUNS = {
  nodes,
  disks,
  power,
  healing,
  clients,
  tampering,
  options,
  cleaning,
  operator,
  transactions,
  copies,
  defaults,
};

export type RandomRunsKind = keyof typeof RANDOM_RUNS;

/** A profile in some replication modes. The tests play its range of seeds, and a soak plays new ones in proportion. */
export interface Series {
  readonly kind: RandomRunsKind;
  readonly modes: readonly ReplicationMode[];
  readonly firstSeed: number;
  readonly runCount: number;
}

const BOTH = ["isr", "raft"] as const;

export const SERIES: readonly Series[] = [
  { kind: "nodes", modes: BOTH, firstSeed: 1, runCount: 40 },
  { kind: "disks", modes: BOTH, firstSeed: 1, runCount: 100 },
  { kind: "power", modes: BOTH, firstSeed: 1, runCount: 20 },
  { kind: "healing", modes: BOTH, firstSeed: 10_000, runCount: 20 },
  { kind: "clients", modes: ["isr"], firstSeed: 1, runCount: 20 },
  { kind: "clients", modes: ["raft"], firstSeed: 1, runCount: 20 },
  { kind: "clients", modes: BOTH, firstSeed: 121, runCount: 10 },
  { kind: "tampering", modes: ["isr"], firstSeed: 1, runCount: 10 },
  { kind: "tampering", modes: ["raft"], firstSeed: 1, runCount: 10 },
  { kind: "tampering", modes: BOTH, firstSeed: 121, runCount: 10 },
  { kind: "options", modes: ["isr"], firstSeed: 1, runCount: 30 },
  { kind: "options", modes: BOTH, firstSeed: 201, runCount: 10 },
  { kind: "cleaning", modes: ["isr"], firstSeed: 1, runCount: 10 },
  { kind: "cleaning", modes: BOTH, firstSeed: 201, runCount: 10 },
  { kind: "operator", modes: BOTH, firstSeed: 1, runCount: 60 },
  { kind: "transactions", modes: BOTH, firstSeed: 1, runCount: 10 },
  { kind: "copies", modes: ["raft"], firstSeed: 1, runCount: 12 },
  { kind: "defaults", modes: BOTH, firstSeed: 1, runCount: 12 },
];

/** A problem, and the seed that reproduces it. */
export interface Finding {
  readonly seed: number;
  readonly text: string;
}

export interface ChaosResult {
  simulatedUs: number;
  /** Runs that violated an invariant or failed their final check. */
  readonly failures: Finding[];
  /** Runs that passed, but whose cluster did not fully recover. */
  readonly unhealed: Finding[];
  /** The coverage counters, summed over all runs. */
  readonly counts: Record<string, number>;
}

/** Plays one seed with all invariants checked, and adds its outcome to `result`. */
export function playSeed(
  profile: Profile,
  seed: number,
  modes: readonly ReplicationMode[],
  result: ChaosResult = emptyResult(),
): ChaosResult & { readonly world: World } {
  const { counts } = result;
  const count = (name: string, by = 1): void => void (counts[name] = (counts[name] ?? 0) + by);
  const setup = profile.setUp(seed, modes);
  // A world emits its first events while it is being created.
  let isCreated = false;
  const onEvent = (event: WorldEvent): void => {
    count(counterName(event));
    if (isCreated) countCopies(driver, event);
  };
  const driver: Driver = new Driver(
    profile === defaults ? setup : { ...setup, run: halfShipped(setup.run) },
    { keepRecent: false, onEvent },
  );
  isCreated = true;
  const { world } = driver;
  profile.play(driver);
  // A final check advances the world, so it can also violate an invariant.
  const problem = describeViolation(world) ?? profile.check?.(driver) ?? null;
  const failure = describeViolation(world) ?? problem;
  if (failure !== null) result.failures.push({ seed, text: failure });
  const warning = profile.warn?.(driver) ?? null;
  if (warning === null) count("healed");
  else result.unhealed.push({ seed, text: warning });
  countOutcome(driver);
  for (const [name, by] of Object.entries(driver.counts)) count(name, by);
  result.simulatedUs += world.nowUs;
  return { ...result, world };
}

export function playSeeds(
  profile: Profile,
  firstSeed: number,
  runCount: number,
  modes: readonly ReplicationMode[],
): ChaosResult {
  const result = emptyResult();
  for (let seed = firstSeed; seed < firstSeed + runCount; seed++)
    playSeed(profile, seed, modes, result);
  return result;
}

/** Describes each counter that missed its coverage threshold. */
export function tooRare(
  { moreThan }: Profile,
  runCount: number,
  counts: ChaosResult["counts"],
): readonly string[] {
  return Object.entries(moreThan).flatMap(([name, perTenRuns]) => {
    const [count, threshold] = [counts[name] ?? 0, (perTenRuns * runCount) / 10];
    return count > threshold
      ? []
      : [`${name}: ${count} in ${runCount} runs, expected more than ${threshold}`];
  });
}

export const emptyResult = (): ChaosResult => ({
  simulatedUs: 0,
  failures: [],
  unhealed: [],
  counts: {},
});

function describeViolation({ violation }: World): string | null {
  return violation && `${violation.rule} at ${violation.atUs} µs: ${violation.text}`;
}

/**
 * Applies the configuration of `chronik broker` to half of all seeds. The run keeps its own intervals and
 * limits, because a short run would never reach the production values.
 */
function halfShipped(run: Run): Run {
  if (splitChance(run.seed, "shipped", 0, 0).below(2) === 0) return run;
  // An option that differs from its default would override the shipped value.
  const { syncTogether: _, partialFetches: __, ...kept } = run.options;
  const { partitionMemoryBytes } = DEFAULT_RUN_OPTIONS;
  return { ...run, options: { ...kept, partitionMemoryBytes, shippedConfig: true } };
}
