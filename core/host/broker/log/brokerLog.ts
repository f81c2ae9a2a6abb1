import type { BrokerEvent } from "../../../broker/index.ts";
import type { BrokerChange } from "../monitoring/brokerChanges.ts";
import type { EventLog, LogLevel } from "./eventLog.ts";

/** An fsync slower than this is logged, because it delays every pending acknowledgment. */
const SLOW_SYNC_US = 1_000_000;
/** The maximum number of partitions named in a message. The fields list all of them. */
const NAMED_MAX = 5;

export function logChange(log: EventLog, change: BrokerChange): void {
  const { event, ...fields } = change;
  const [level, message] = messageOf(change);
  log.write(level, event, message, fields);
}

/** `event` is null for an empty data directory. */
export function logRecovery(log: EventLog, event: BrokerEvent | null): void {
  const found = event?.kind === "recovered" ? event : null;
  const { entryCount = 0, term = 0, vote = 0, commit = 0, cutBytes = 0 } = found ?? {};
  const source = found === null ? "an empty data directory" : `${found.recordCount} WAL records`;
  const state = `term ${term}, vote ${vote === 0 ? "none" : `n${vote}`}, commit index ${commit}`;
  const message = `Recovered ${entryCount} Raft entries from ${source}: ${state}, ${cutBytes} bytes truncated.`;
  log.write("info", "recovered", message, { entryCount, term, vote, commit, cutBytes });
  for (const { file, reason } of found?.ignored ?? []) {
    log.write("warn", "snapshotIgnored", `Ignored the snapshot ${file}: ${reason}`, { file });
  }
}

export function logSlowSync(log: EventLog, durationUs: number): void {
  if (durationUs < SLOW_SYNC_US) return;
  const durationMs = Math.round(durationUs / 1_000);
  log.write("warn", "slowSync", `An fsync took ${durationMs} ms.`, { durationMs });
}

function messageOf(change: BrokerChange): readonly [LogLevel, string] {
  switch (change.event) {
    case "electionStarted":
      return ["info", `Became candidate in term ${change.term}.`];
    case "controllerChanged":
      return change.controller === null
        ? ["warn", "There is no controller."]
        : ["info", `n${change.controller} is the controller in term ${change.term}.`];
    case "leadershipGained":
      return ["info", `Became the leader of ${named(change.partitions)}.`];
    case "leadershipLost":
      return ["info", `No longer the leader of ${named(change.partitions)}.`];
    case "partitionsOffline":
      return ["error", `No leader is available for ${named(change.partitions)}.`];
    case "isrShrunk":
    case "isrExpanded": {
      const { partition, from, to } = change;
      const isShrunk = change.event === "isrShrunk";
      const changed = isShrunk ? outside(from, to) : outside(to, from);
      const what = isShrunk ? "no longer in sync" : "in sync again";
      return [
        isShrunk ? "warn" : "info",
        `${nodes(changed)} ${what} in ${partition}: ISR ${nodes(to)}.`,
      ];
    }
    case "reassignmentEnded":
      return [
        "info",
        `Reassignment of ${change.partition} ended with the replicas ${nodes(change.replicas)}.`,
      ];
    case "brokerFenced":
      return [
        "warn",
        `n${change.broker} is fenced: it is shutting down, or the controller is not receiving its heartbeats.`,
      ];
    case "brokerUnfenced":
      return ["info", `n${change.broker} is no longer fenced.`];
    case "metadataVersionRaised":
      return [
        "info",
        `The metadata version is ${change.version}, so no broker can go back to an earlier release.`,
      ];
    case "diskFull":
      return ["error", "The disk is full. Nothing is acknowledged until there is space."];
    case "diskSpaceReturned":
      return ["info", "Disk space is available again."];
  }
}

const outside = (all: readonly number[], some: readonly number[]): readonly number[] =>
  all.filter((one) => !some.includes(one));

const nodes = (ids: readonly number[]): string => ids.map((id) => `n${id}`).join(" ");

function named(partitions: readonly string[]): string {
  const more = partitions.length - NAMED_MAX;
  const first = partitions.slice(0, NAMED_MAX).join(", ");
  return more > 0 ? `${first} and ${more} more partitions` : first;
}
