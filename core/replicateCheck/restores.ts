/** Continues a finished run without its cluster, which costs far more than the machines. */
import { pick } from "../base/chance.ts";
import type { Chance } from "../base/chance.ts";
import { Replica } from "./replica.ts";
import type { Replicas } from "./replicas.ts";

const COMMANDS_MAX = 3;
/** One of this many restores is that of a new machine, which may be expensive to create. */
const NEW_ODDS = 4;
/** A long log shows one of this many states, because each snapshot takes longer as the state grows. */
const SHOWN_ODDS = 20;
/** A log grows only to this size, because the state may hold all its commands, and each shown state is kept. */
const LOG_BYTES_MAX = 1_048_576;
/** Above those of the run's clients. */
const FIRST_ID = 2 ** 32;

/** Appends commands to the log, because some mistakes need a large state or a high count. Returns the machine that applied them. */
export function extendLog(replicas: Replicas, chance: Chance, commandCount: number): Replica {
  const { workload } = replicas;
  const replica = new Replica("one node", replicas, chance, false);
  for (const [index, { envelope }] of replicas.applied) replica.apply(envelope, index);
  const end = FIRST_ID + commandCount;
  let showsLeft = 0;
  for (let id = FIRST_ID; id < end; id++) {
    if (replicas.mistake !== null || replicas.commandBytes > LOG_BYTES_MAX) break;
    const draw = workload.draw(chance);
    const request = workload.requestOf(draw, 1);
    if (!("command" in request) || !replicas.admit(id, request.command)) break;
    replica.apply({ id, client: replica.witness.name, draw }, replica.last + 1);
    // One state is restored and the next one compared, also at the end, where callers can inspect the machines.
    if (chance.below(SHOWN_ODDS) === 0 || id === end - 2) showsLeft = 2;
    if (showsLeft-- > 0) replica.show();
  }
  return replica;
}

/**
 * Restores each state of a finished run, and applies the next commands to it, because the run's own faults restore
 * only a few. Returns the machines that did so.
 */
export function restoreEachState(replicas: Replicas, chance: Chance): Replica[] {
  const log = [...replicas.applied];
  const states = new Map(replicas.samples.state);
  const spares: Replica[] = [];
  for (const [at, [, { previous }]] of log.entries()) {
    const bytes = states.get(previous)?.bytes;
    if (bytes === undefined || replicas.mistake !== null) continue;
    // A snapshot never takes a machine back.
    const behind = spares.filter(({ last }) => last < previous);
    const isNew = behind.length === 0 || chance.below(NEW_ODDS) === 0;
    if (isNew) spares.push(new Replica("another node", replicas, chance, true));
    const spare = isNew ? spares.at(-1)! : pick(chance, behind);
    spare.restore({ last: previous, bytes });
    for (const [index, { envelope }] of log.slice(at, at + chance.between(1, COMMANDS_MAX)))
      if (replicas.mistake === null) spare.apply(envelope, index);
  }
  return spares;
}
