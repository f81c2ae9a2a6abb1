import type { Process, World } from "@chronik/core/sim";
import type { Scenario } from "@chronik/core/sim/scenarios";
import { group } from "d3-array";
import { formatSeconds, nodeName } from "../../core/base/format.ts";
import { diverge, isAhead } from "../../core/broker/identity/diskMarks.ts";
import { HARD_STATE_KEPT } from "../../core/invariants/raft/hardStateKept.ts";
import {
  HEALTHY_IS_TRUE,
  OPERATIONS_HARMLESS,
  PROGRESS_RULES,
  STEP_RULES,
} from "../../core/invariants/rules.ts";
import { mostUpToDateBroker } from "../../core/machines/node/mostUpToDateBroker.ts";
import { pick, splitChance, weighted } from "../../core/base/chance.ts";
import type { Chance, Weights } from "../../core/base/chance.ts";
import { acts } from "../../ui/controls/command/command.ts";
import type { Command } from "../../ui/controls/command/command.ts";
import { CommandWalk, kindOf } from "./commandWalk.ts";
import { recover } from "./recover.ts";
import type { Outcome } from "./recover.ts";

const OPENS_AT_US = 4_000_000;
/** From a double click to a pause that outlasts sessions and several elections. */
const PAUSES_US: Weights<number> = [
  [1_000, 3],
  [40_000, 4],
  [400_000, 4],
  [2_500_000, 4],
  [15_000_000, 1],
];
/** Ends a visit to a busy cluster early, so that it does not take the time of dozens of others. */
const EVENTS_MAX = 12_000;
const HARMS_DISK = /^(?:wipeDisk|restoreDisk|flipBit):/;
/** A visitor tries one topic at a time, so each visit favors one of these. */
const INTERESTS: readonly RegExp[] = [
  /^(?:kill|restart|removeNode|repair|addNode|addLearner|promote)$/,
  /^(?:kill|restart|removeNode)$/,
  /^(?:backUpDisk|restoreDisk|wipeDisk|restart|cut|send|preVote|timeOut)$/,
  /^(?:backUpDisk|restoreDisk|restart|powerCut|send|preVote)$/,
  /^(?:wipeDisk|kill|restart|removeNode|createTopic|send)$/,
  /^(?:manual|deliverInbox|dropInbox|timeOut|send|kill|restart|repair)$/,
  /^(?:move|cancelMove|reassign|electPreferred|kill|restart|send)$/,
  /^(?:move|kill|repair|producer|fault)$/,
  /./,
];
/** The promises to operators are checked during a visit. Progress after it is up to `recover`. */
const PROMISES = {
  checkProgress: true,
  contractChecker: false,
  skippedInvariants: [...PROGRESS_RULES, ...STEP_RULES]
    .filter((rule) => rule !== OPERATIONS_HARMLESS && rule !== HEALTHY_IS_TRUE)
    .map(({ id }) => id!),
};
/** After a shorter pause, `health` need not know of a fault. */
const DETECTION_US = 2_500_000;
const RESPONSE_US = 600_000;

export interface Visit extends Outcome {
  readonly world: World;
  /** The commands, with their times. */
  readonly log: readonly string[];
}

/**
 * Performs random commands of the page on a scenario, and then heals the cluster. Only one node's disk is ever harmed,
 * and no fsync lies, because no replicated log survives more.
 */
export function randomVisit({ name, run, viewAtUs }: Scenario, seed: number): Visit {
  const chance = splitChance(seed, name, 0, 0);
  const { actions, ...setup } = run(seed);
  const honest = actions.filter((one) => one.kind !== "diskFault" || one.fault !== "lyingSync");
  const followed = setup.options.emptyRaftLogs ? "orders-0" : pick(chance, [null, "raft-0"]);
  const options = { ...setup.options, ...PROMISES };
  const walk = new CommandWalk(
    { ...setup, options, actions: honest },
    viewAtUs ?? OPENS_AT_US,
    followed,
  );
  const { world } = walk;
  const process = pick(chance, world.processes);
  const victim = nodeName(process.node);
  const harm = { isDone: false, isUnknownToMajority: false, outdatedGeneration: -1 };
  const isOnVictim = ({ id }: Command): boolean => id.split(":").includes(victim);
  const isAllowed = (command: Command): boolean =>
    command.disabledReason === null &&
    !command.id.startsWith("fault:lyingSync") &&
    (!HARMS_DISK.test(command.id) || isOnVictim(command));
  const interest = pick(chance, INTERESTS);
  const log: string[] = [];
  function perform(command: Command): void {
    log.push(`${formatSeconds(world.nowUs)} ${command.name}: ${walk.perform(command).join()}`);
    if (HARMS_DISK.test(command.id)) {
      harm.isDone = true;
      const witnesses = witnessCount(process, world);
      harm.outdatedGeneration = witnesses > 0 ? (process.remains?.generation ?? -1) : -1;
      harm.isUnknownToMajority = 2 * witnesses < world.processes.length;
    }
    const pauseUs = weighted(chance, PAUSES_US);
    walk.wait(pauseUs);
    if (pauseUs < DETECTION_US) return;
    world.act({ kind: "admin", command: { kind: "health" } });
    walk.wait(RESPONSE_US);
  }
  if (followed === "raft-0") perform(createTopic("raft", world, chance));
  for (let left = chance.between(8, 30); left > 0; left--) {
    if (world.violation !== null || walk.eventCount > EVENTS_MAX) break;
    const form = createTopic(pick(chance, ["raft", "isr"] as const), world, chance);
    const kinds = group(
      [
        ...walk.commands(() => [`disk:${victim}`]).filter(isAllowed),
        form,
        ...anyMove(world, chance),
      ],
      kindOf,
    );
    const ofKind = weighted(
      chance,
      [...kinds].map(([kind, all]) => [all, interest.test(kind) ? 25 : 1] as const),
    );
    perform(
      weighted(
        chance,
        ofKind.map((one) => [one, isOnVictim(one) ? ofKind.length : 1] as const),
      ),
    );
  }
  const outcome = recover(world, harm.isDone ? process : null);
  const isHidden = harm.outdatedGeneration >= 0 && witnessCount(process, world) === 0;
  if (harm.isUnknownToMajority && !isHidden && world.violation?.rule === HARD_STATE_KEPT.name)
    return { world, log, problem: null, limit: "a lost vote that a majority does not know of" };
  const isAccepted =
    process.broker?.isInService && process.broker.generation <= harm.outdatedGeneration;
  const problem =
    outcome.problem ?? (isAccepted ? `${victim} is in service on an outdated disk.` : null);
  return { world, log, ...outcome, problem };
}

/** The number of peers that know of writes that a node's disk lacks. */
function witnessCount({ node, broker, remains }: Process, { processes }: World): number {
  const own = (broker ?? remains)?.diskMarks.find((mark) => mark.node === node);
  const marks = processes.flatMap((one) => (one.broker ?? one.remains)?.diskMarks ?? []);
  return marks.filter(
    (mark) => own && mark.node === node && (isAhead(mark, own) || diverge(mark, own)),
  ).length;
}

/** The page creates topics with a form, which its table of commands only opens. */
function createTopic(mode: "raft" | "isr", { processes }: World, chance: Chance): Command {
  const replicationFactor = chance.between(1, processes.length);
  const shape = { partitionCount: 2, replicationFactor, minInsyncReplicas: 1 };
  return {
    id: "createTopic",
    name: `Create topic ${mode} with ${replicationFactor} replicas`,
    section: "topic",
    disabledReason: null,
    does: acts({ kind: "createTopic", topic: mode, replicationMode: mode, ...shape }),
  };
}

/** The palette accepts any list of nodes, whereas the menus keep the number of replicas. */
function anyMove({ processes }: World, chance: Chance): readonly Command[] {
  const partitions = [...(mostUpToDateBroker(processes)?.metadata.partitions ?? [])];
  const replicas = processes.map(({ node }) => node).filter(() => chance.below(2) === 0);
  if (partitions.length === 0 || replicas.length === 0) return [];
  const [key, { topic, partition }] = pick(chance, partitions);
  const command = { kind: "reassign", topic, partition, replicas } as const;
  const name = `Move ${key} to ${replicas.map(nodeName).join(", ")}`;
  const does = acts({ kind: "admin", command });
  return [{ id: "move", name, section: "replicas", disabledReason: null, does }];
}
