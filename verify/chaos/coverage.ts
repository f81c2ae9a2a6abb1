/** Counters that show whether chaos runs reach the situations they are meant to test. */
import { ErrorCode } from "../../core/wire/errorCode.ts";
import type { WorldEvent } from "../../core/sim/world/worldEvent.ts";
import type { Driver } from "./driver.ts";

/** The counter that an event increments. By default it is named after the event's kind. */
export function counterName({ event }: WorldEvent): string {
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
    case "produceAnswered":
      return event.errorCode === ErrorCode.NONE ? "produceSucceeded" : "produceFailed";
    default:
      return event.kind;
  }
}

const COUNTED_COPIES = new WeakSet<object>();

/** A copy emits no event, but its member writes to the WAL before the copy ends. */
export function countCopies(driver: Driver, { node, event }: WorldEvent): void {
  if (event.kind !== "writeStarted") return;
  const broker = driver.world.processes.find(({ broker }) => broker?.id === node)?.broker;
  for (const { incoming, series } of broker?.replicas.values() ?? []) {
    if (incoming === null || COUNTED_COPIES.has(incoming)) continue;
    COUNTED_COPIES.add(incoming);
    driver.count("copiesInPieces");
    if (incoming.series !== series) driver.count("replacingCopies");
  }
}

/** Updates the counters from the final state and the client history. */
export function countOutcome(driver: Driver): void {
  const { history, processes, losses } = driver.world;
  for (const { facts, outcome } of history.requests) {
    if (outcome.kind !== "answered") continue;
    if (facts.kind === "group" && facts.api === "syncGroup") driver.count("rebalances");
    if (facts.kind !== "produce") continue;
    if (outcome.errorCode === ErrorCode.KAFKA_STORAGE_ERROR) driver.count("rejectedForSpace");
    if (outcome.errorCode === ErrorCode.NONE && facts.acks === -1) driver.count("acknowledged");
  }
  for (const { acks } of history.acknowledged) {
    driver.count(acks === -1 ? "acknowledgedAll" : "acknowledgedLeader");
  }
  driver.count(
    "givenUp",
    history.unacknowledged.filter(({ reason }) => reason === "failed").length,
  );
  for (const { values } of history.reads) driver.count("read", values.length);
  driver.count("offsetsCommitted", history.commits.length);
  for (const { outcome } of history.transactions ?? []) {
    if (outcome === "committed") driver.count("transactionsCommitted");
    if (outcome === "aborted") driver.count("transactionsAborted");
  }
  driver.count("uncleanLosses", losses.length);
  for (const { incarnation } of processes) driver.count("restarts", incarnation - 1);
  const { partitions, nodes } = driver.metadata;
  for (const { leaderEpoch } of partitions.values()) driver.count("leaderships", leaderEpoch + 1);
  for (const { state, generation } of nodes.values()) {
    if (state === "member") driver.count("repairsFinished", generation);
  }
}
