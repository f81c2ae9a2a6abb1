/** Counters that show whether long runs reach the situations they are meant to test. */
import { checkHistory, logsOf } from "../../../../core/invariants/historyCheck.ts";
import type { Profile } from "../../../../core/explore/director.ts";
import type { Actor } from "../../../../core/explore/faults/actor.ts";
import type { World } from "../../../../core/world/world.ts";
import type { WorldEvent } from "../../../../core/world/worldEvent.ts";
import { ErrorCode } from "../../../../core/wire/errorCode.ts";
import { downNode, unhealthyCluster } from "./finalChecks.ts";
import { metadataOf } from "./script.ts";
import { storedBatches } from "./storedBatches.ts";

type Count = (name: string, by?: number) => void;

/** The same profile, whose runs add to `counts`. */
export function counting(profile: Profile, counts: Record<string, number>): Profile {
  const count: Count = (name, by = 1) => void (counts[name] = (counts[name] ?? 0) + by);
  const kind = profile.kind!;
  // A world emits its first events while it is being created.
  let world: World | null = null;
  const onEvent = (event: WorldEvent): void => {
    count(counterName(event));
    if (world !== null) countCopies(world, event, count);
  };
  return {
    ...profile,
    kind: { ...kind, create: (run) => (world = kind.create(run, { onEvent })) },
    round(director) {
      const electedBefore = counts["elected"] ?? 0;
      profile.round(director);
      if ((counts["elected"] ?? 0) > electedBefore + 1) count("runsWithLeaderChange");
      countOutcome(director, count);
    },
  };
}

/** The counter that an event increments. By default it is named after the event's kind. */
function counterName({ event }: WorldEvent): string {
  switch (event.kind) {
    case "actionTaken":
      return event.action.kind;
    case "commandApplied":
      // Counted once for every broker that applies the command.
      return event.noOpReason === null ? `${event.command.kind}Applied` : "noOpApplied";
    case "recovered":
      return event.cutBytes > 0 ? "tornTailTruncated" : event.kind;
    case "diskReplaced":
      return event.backupAtUs === null ? "diskErased" : "diskRolledBack";
    case "roleChanged":
      return event.to === "leader" ? "elected" : event.kind;
    case "produceAnswered":
      return event.errorCode === ErrorCode.NONE ? "produceSucceeded" : "produceFailed";
    default:
      return event.kind;
  }
}

const COUNTED_COPIES = new WeakSet<object>();

/** A copy emits no event, but its member writes to the WAL before the copy ends. */
function countCopies(world: World, { node, event }: WorldEvent, count: Count): void {
  if (event.kind !== "writeStarted") return;
  const broker = world.processes.find(({ broker }) => broker?.id === node)?.broker;
  for (const { incoming, series } of broker?.replicas.values() ?? []) {
    if (incoming === null || COUNTED_COPIES.has(incoming)) continue;
    COUNTED_COPIES.add(incoming);
    count("copiesInPieces");
    if (incoming.series !== series) count("replacingCopies");
  }
}

/** Updates the counters from the final state and the client history. */
function countOutcome(actor: Actor, count: Count): void {
  const { history, processes, losses } = actor.world;
  for (const { facts, outcome } of history.requests) {
    if (outcome.kind !== "answered") continue;
    if (facts.kind === "group" && facts.api === "syncGroup") count("rebalances");
    if (facts.kind !== "produce") continue;
    if (outcome.errorCode === ErrorCode.KAFKA_STORAGE_ERROR) count("rejectedForSpace");
    if (outcome.errorCode === ErrorCode.NONE && facts.acks === -1) count("acknowledged");
  }
  for (const { acks } of history.acknowledged) {
    count(acks === -1 ? "acknowledgedAll" : "acknowledgedLeader");
  }
  count("givenUp", history.unacknowledged.filter(({ reason }) => reason === "failed").length);
  for (const { values } of history.reads) count("read", values.length);
  count("offsetsCommitted", history.commits.length);
  for (const { outcome } of history.transactions ?? []) {
    if (outcome === "committed") count("transactionsCommitted");
    if (outcome === "aborted") count("transactionsAborted");
  }
  count("uncleanLosses", losses.length);
  for (const { incarnation } of processes) count("restarts", incarnation - 1);
  const { partitions, nodes } = metadataOf(actor);
  for (const { leaderEpoch } of partitions.values()) count("leaderships", leaderEpoch + 1);
  for (const { state, generation } of nodes.values()) {
    if (state === "member") count("repairsFinished", generation);
  }
  if ((downNode(actor) ?? unhealthyCluster(actor)) === null) count("healed");
  const logs = logsOf(processes, (log, node) => storedBatches(log, actor.world.disk(node)));
  const { lost, duplicates } = checkHistory(history, logs);
  count("lostWithAcksOne", lost.filter(({ acks }) => acks === 1).length);
  count("duplicates", duplicates.length);
}
