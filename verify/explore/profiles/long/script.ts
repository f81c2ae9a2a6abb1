/** Helpers for the scripts of long runs: time, concurrency and a view of the cluster. */
import { EMPTY_METADATA } from "../../../../core/metadata/clusterMetadata.ts";
import type {
  ClusterMetadata,
  PartitionMetadata,
} from "../../../../core/metadata/clusterMetadata.ts";
import type { ReplicationMode } from "../../../../core/metadata/topicOptions.ts";
import type { Profile } from "../../../../core/explore/director.ts";
import { isLeader } from "../../../../core/explore/faults/actor.ts";
import type { Actor, Move } from "../../../../core/explore/faults/actor.ts";
import { mostUpToDateBroker } from "../../../../core/machines/node/mostUpToDateBroker.ts";
import type { Process } from "../../../../core/machines/node/process.ts";
import { weighted } from "../../../../core/base/chance.ts";
import type { Weights } from "../../../../core/base/chance.ts";

export interface Script {
  readonly options: Profile["options"];
  /** Runs the workload and the faults. Returns the problem that its final checks find, or null. */
  readonly play: (actor: Actor, modes: Modes) => string | null;
}

/** The replication modes of a run's topics. */
export type Modes = readonly [ReplicationMode, ...ReplicationMode[]];

/** Moves with their relative frequencies. */
export type Moves<By extends Actor = Actor> = Weights<Move<By>>;

/** A sequence of actions. It yields the milliseconds to wait, or another episode to start alongside itself. */
export type Episode<Result = void> = Generator<number | Episode, Result>;

export const SECOND_US = 1_000_000;
const POLL_MS = 50;
const SHORT_PAUSE_MAX_US = 60_000;

/** The metadata of the most up-to-date running broker. */
export const metadataOf = ({ world }: Actor): ClusterMetadata =>
  mostUpToDateBroker(world.processes)?.metadata ?? EMPTY_METADATA;

export const leadersOf = ({ world }: Actor): readonly Process[] => world.processes.filter(isLeader);

export const anyPartition = (actor: Actor): PartitionMetadata | undefined =>
  actor.pick([...metadataOf(actor).partitions.values()]);

/** A number for a record's value, which rises with every action. */
export const nextNumber = ({ world }: Actor): number => world.run.actions.length;

/** Makes one of the moves at any node. */
export function inject<By extends Actor>(actor: By, moves: Moves<By>): void {
  weighted(actor.chance, moves)(actor, actor.anyNode());
}

/**
 * Calls `step` at random intervals. A third of the intervals are short, so that the previous step's
 * messages and writes are still in flight.
 */
export function repeat(actor: Actor, untilUs: number, pauseMaxUs: number, step: () => void): void {
  const { world, chance } = actor;
  for (;;) {
    const atUs = world.nowUs + chance.between(1, actor.oneIn(3) ? SHORT_PAUSE_MAX_US : pauseMaxUs);
    actor.waitUntil(Math.min(atUs, untilUs));
    if (atUs > untilUs || world.violation !== null) return;
    step();
  }
}

export function everySecond(actor: Actor, untilUs: number, step: () => void): void {
  const { world } = actor;
  while (world.nowUs < untilUs && world.violation === null) {
    step();
    actor.waitUntil(Math.min(world.nowUs + SECOND_US, untilUs));
  }
}

/** Waits for the next timestamp. Returns false if there is none. */
export function waitForEvent(actor: Actor): boolean {
  const atUs = actor.world.nextEventAtUs();
  if (atUs !== null) actor.waitUntil(atUs);
  return atUs !== null;
}

/** Plays `main` to its end, together with the episodes that it starts. */
export function playEpisodes<Result>(actor: Actor, main: Episode<Result>): Result {
  const { world } = actor;
  let waiting: { readonly episode: Episode<unknown>; atUs: number }[] = [
    { episode: main, atUs: world.nowUs },
  ];
  for (;;) {
    const next = waiting.reduce((a, b) => (b.atUs < a.atUs ? b : a));
    actor.waitUntil(next.atUs);
    const step = next.episode.next();
    if (step.done === true && next.episode === main) return step.value as Result;
    if (step.done === true) waiting = waiting.filter((each) => each !== next);
    else if (typeof step.value === "number") next.atUs = world.nowUs + step.value * 1_000;
    else waiting.push({ episode: step.value, atUs: world.nowUs });
  }
}

/** Waits for a condition. Returns false if it does not hold in time. */
export function* until(holds: () => boolean, timeoutMs: number): Episode<boolean> {
  for (let waitedMs = 0; !holds(); waitedMs += POLL_MS) {
    if (waitedMs >= timeoutMs) return false;
    yield POLL_MS;
  }
  return true;
}
