import { splitChance } from "../../../base/chance.ts";
import type { Chance } from "../../../base/chance.ts";
import { atLeast, custom, integer } from "../../../base/field.ts";
import type { StateMachine } from "../../../replicate/replicatedState.ts";
import { Explorer } from "../../../explore/explorer.ts";
import { memberProfile } from "../../../replicateCheck/profile.ts";
import { extendLog, restoreEachState } from "../../../replicateCheck/restores.ts";
import { profileOf } from "../../../explore/profiles/profiles.ts";
import type { Finding } from "../../../explore/search.ts";
import { shrink } from "../../../explore/shrink.ts";
import { verdictOf } from "../../../explore/verdict.ts";
import type { MemberWorld } from "../../../replicateCheck/memberWorld.ts";
import { checkFields, checkValue, FUNCTION } from "../../arguments.ts";
import { checkMachine, COMMAND_BYTES } from "../options.ts";
import { Coverage } from "./coverage.ts";
import { commandsOf, describeFailure } from "./describeFailure.ts";
import type { Failure } from "./describeFailure.ts";
import { withSurroundings } from "./surroundings.ts";
import type { CheckOptions, CheckSummary } from "./types.ts";
import { fixedSurroundings, UserWorkload } from "./userWorkload.ts";

const WHERE = "checkStateMachine()";
const SHORT_COMMANDS = 10;
const FAILURES_MAX = 3;
/** The last run gets a long log, which by default passes such limits as 256, 1,000 and 1,024. */
const EXTRA_COMMANDS = { perRun: 6, max: 1_200 };
/** Shrinking one failure ends once its replays have applied this many, which takes about a second. */
const SHRINKING_COMMANDS = 4_000;

/**
 * Replicates a state machine in simulated clusters, with crashes, partitions, frequent snapshots and joining members.
 * All replicas must have the same result and state at each entry. `create` returns a new machine in its initial state.
 * The check is synchronous, and opens no socket or file. It runs the callbacks that a machine schedules, at different
 * points of the log on each replica.
 *
 * @throws Error with the shortest failure that it has found, or a `TypeError` for an invalid argument. The message starts
 * with "Inconclusive: " if the check could not see enough of the machine, and then names what is missing.
 */
export function checkStateMachine<Machine, const Command>(
  create: () => Machine & StateMachine<Command>,
  options: NoInfer<CheckOptions<Machine, Command>>,
): CheckSummary {
  return withSurroundings(() => {
    fixedSurroundings().run("creating the machine", () => checkArguments(create, options));
    return check(create, options as CheckOptions);
  });
}

function check(create: () => StateMachine, options: CheckOptions): CheckSummary {
  const { seed = 1, runs = 200 } = options;
  const coverage = new Coverage(options);
  let world: MemberWorld | undefined;
  const workloadOf = (it: MemberWorld): UserWorkload =>
    new UserWorkload((world = it), create, options, coverage.missing);
  // The machine's exceptions are findings, but those of `create` and `commands` are mistakes in the test.
  const profile = memberProfile(workloadOf, true);
  const search = { profile: profileOf("member", { member: profile }), seed };
  // Our own search also covers long logs, but a machine's mistakes mostly need a restore.
  const explorer = new Explorer({ ...search, options: { snapshotEntries: 1 } });
  const failures: Failure[] = [];
  // This one cannot be shrunk, so it is reported only if no run fails.
  let afterRun: Failure | undefined;
  const needsRuns = (): boolean =>
    explorer.runs < runs || (failures.length === 0 && afterRun === undefined && coverage.needsRuns);
  // A failure that depends on exact timing hardly shrinks, but a later one may.
  while (needsRuns() && failures.length < FAILURES_MAX && !failures.some(isShort)) {
    const finding = explorer.next();
    if (finding !== null) failures.push(shortened(finding, () => world!));
    else {
      const chance = splitChance(seed, "restores", explorer.runs, 0);
      const extraCommands =
        explorer.runs === runs ? Math.min(EXTRA_COMMANDS.perRun * runs, EXTRA_COMMANDS.max) : 0;
      const failure = followUp(world!, chance, extraCommands, coverage);
      afterRun = shortestOf([afterRun, failure]);
    }
  }
  const shortest = shortestOf(failures) ?? afterRun;
  if (shortest === undefined) return coverage.summarize();
  const cause = shortest.world.replicas.mistake?.error;
  const message = describeFailure(shortest, seed);
  throw new Error(message, cause === undefined ? {} : { cause });
}

/** Restores the states of a run that has passed, and adds it to the coverage unless that fails. */
function followUp(
  world: MemberWorld,
  chance: Chance,
  extraCommands: number,
  coverage: Coverage,
): Failure | undefined {
  const { replicas, processes } = world;
  const machines = processes.flatMap(({ life }) => life?.replica ?? []);
  if (extraCommands > 0) machines.push(extendLog(replicas, chance, extraCommands));
  machines.push(...restoreEachState(replicas, chance));
  const verdict = verdictOf(world);
  if (verdict !== null) return { world, verdict, hasFaults: false };
  coverage.add(replicas, machines);
  return undefined;
}

/** Keeps the world of each failure, because a machine with state outside its instance may not fail again. */
function shortened(finding: Finding, latest: () => MemberWorld): Failure {
  let failure = { world: latest(), verdict: finding.verdict, hasFaults: true };
  let commandsLeft = SHRINKING_COMMANDS;
  for (const { verdict } of shrink(finding)) {
    if (verdict !== failure.verdict) failure = { ...failure, world: latest(), verdict };
    if ((commandsLeft -= latest().replicas.applied.size) < 0) break;
  }
  return failure;
}

const lengthOf = ({ world }: Failure): number => commandsOf(world).length;
const shortestOf = (failures: readonly (Failure | undefined)[]): Failure | undefined =>
  failures.filter((it) => it !== undefined).sort((a, b) => lengthOf(a) - lengthOf(b))[0];
const isShort = (failure: Failure): boolean => lengthOf(failure) <= SHORT_COMMANDS;

function checkArguments(create: () => StateMachine, options: unknown): void {
  checkValue(WHERE, "the first argument", create, {
    ...FUNCTION,
    noun: "a function that creates the machine",
  });
  const isCommands = (it: unknown): boolean =>
    typeof it === "function" || (Array.isArray(it) && it.length > 0);
  checkFields(WHERE, options, {
    required: { commands: custom(isCommands, "a list of commands, or a function that draws one") },
    optional: {
      query: FUNCTION,
      invariant: FUNCTION,
      seed: integer(0, 2 ** 32 - 1),
      runs: atLeast(1),
      commandBytesMax: COMMAND_BYTES,
    },
  });
  const machine = create();
  checkMachine(WHERE, machine);
  if (create() === machine)
    throw new TypeError(
      `${WHERE}: the function returned the same machine twice. Create a new one in each call.`,
    );
}
