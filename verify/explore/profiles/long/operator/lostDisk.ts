import type { Actor } from "../../../../../core/explore/faults/actor.ts";
import type { NodeId } from "../../../../../core/base/ids.ts";
import type { Process } from "../../../../../core/machines/node/process.ts";
import { notRecovered } from "./recovery.ts";
import { until } from "../script.ts";
import type { Episode } from "../script.ts";

/**
 * The time that the other brokers need to learn of a later write. Until they do, a rollback goes undetected.
 */
const WITNESSED_MS = 1_200;
const TIMEOUT_MS = 8_000;

/**
 * Wipes one disk or restores it from an old backup, often while all brokers are down. Waits for a healthy
 * cluster first, because no cluster survives the loss of a partition's only in-sync replica.
 */
export function* loseDisk(actor: Actor): Episode {
  const { node } = actor.anyNode();
  const isRollback = actor.oneIn(2);
  if (isRollback && !(yield* backUp(actor, node))) return;
  if (!(yield* until(() => isHealthy(actor), TIMEOUT_MS))) return;
  const isOutage = actor.oneIn(2);
  if (isOutage) actor.act({ kind: "powerCut" });
  actor.act({ kind: isRollback ? "restoreDisk" : "wipeDisk", node });
  yield actor.chance.below(300);
  actor.act({ kind: "restart", node });
  // Any broker may be the first to come back.
  for (const other of isOutage ? actor.world.processes : []) {
    yield actor.oneIn(2) ? 0 : actor.chance.below(1_200);
    actor.act({ kind: "restart", node: other.node });
  }
}

/** Takes a backup, and waits until the other brokers know of a later write to the disk. */
function* backUp(actor: Actor, node: NodeId): Episode<boolean> {
  const { world } = actor;
  const { wal } = world.processes[node - 1]?.broker ?? {};
  if (wal === null || wal === undefined) return false;
  const { lastSequence } = wal;
  actor.act({ kind: "backUpDisk", node });
  let calmSinceUs = Infinity;
  return yield* until(() => {
    const hasWritten =
      (world.processes[node - 1]?.broker?.wal?.durableSequence ?? 0) > lastSequence;
    const isUp = ({ state, sinceUs }: Process): boolean =>
      state === "running" && sinceUs <= calmSinceUs;
    const isCalm =
      hasWritten && world.processes.every(isUp) && world.cuts.length + world.links.length === 0;
    calmSinceUs = isCalm ? Math.min(calmSinceUs, world.nowUs) : Infinity;
    return world.nowUs - calmSinceUs >= WITNESSED_MS * 1_000;
  }, TIMEOUT_MS);
}

/** Whether all replicas are in sync, with no pending metadata change that could shrink an ISR. */
function isHealthy(actor: Actor): boolean {
  const { processes } = actor.world;
  const applied = Math.max(...processes.map(({ broker }) => broker?.appliedIndex ?? 0));
  const led = processes.flatMap(({ broker }) => [...(broker?.led.values() ?? [])]);
  return (
    notRecovered(actor) === null &&
    led.every(({ proposals }) => proposals.length === 0) &&
    processes.every(({ broker }) => broker?.raft?.lastIndex === applied)
  );
}
