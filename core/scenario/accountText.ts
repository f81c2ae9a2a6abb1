import { partitionKey } from "../metadata/clusterMetadata.ts";
import { checkHistory, logsOf, lostRecords } from "../invariants/historyCheck.ts";
import type { HistoryReport } from "../invariants/historyCheck.ts";
import type { AcknowledgedRecord, History } from "../clients/history.ts";
import { errorName } from "../wire/index.ts";
import type { World } from "../world/world.ts";
import { nameOf, namesText } from "./recordsText.ts";

/** Totals over the history of all clients. */
interface Account {
  readonly acknowledged: number;
  /** Unacknowledged records, which may or may not have been written. */
  readonly givenUp: number;
  /** Offsets read, counted once per group or standalone consumer. */
  readonly read: number;
  /** Offsets that a group or standalone consumer read more than once. */
  readonly readAgain: number;
  /** Committed records lost in unclean elections. */
  readonly uncleanlyLost: number;
  /** The longest time between two acknowledgments, in seconds, rounded up. */
  readonly ackPauseMaxS: number;
  /** The longest time between two reads, in seconds, rounded up. */
  readonly readPauseMaxS: number;
  readonly report: HistoryReport;
}

export function accountOf({ history, processes, losses }: World): Account {
  const { acknowledged, unacknowledged } = history;
  const report = checkHistory(history, logsOf(processes));
  const readings = readOffsets(history);
  const counts = [...readings.values()];
  return {
    acknowledged: acknowledged.length,
    givenUp: unacknowledged.length,
    read: readings.size,
    readAgain: counts.filter((count) => count > 1).length,
    uncleanlyLost: losses.reduce((sum, { records }) => sum + records, 0),
    ackPauseMaxS: pauseMaxS(acknowledged),
    readPauseMaxS: pauseMaxS(history.reads),
    report,
  };
}

/** The acknowledged records that their partition's leader lacks. A partition without a leader is skipped. */
export function findLostRecords({ history, processes }: World): readonly AcknowledgedRecord[] {
  return lostRecords(history, logsOf(processes));
}

function pauseMaxS(events: readonly { readonly atUs: number }[]): number {
  const pauses = events.map(({ atUs }, at) => atUs - (events[at - 1]?.atUs ?? atUs));
  return Math.ceil(Math.max(0, ...pauses) / 1_000_000);
}

/** How often each group or standalone consumer read each offset. */
function readOffsets({ reads }: History): ReadonlyMap<string, number> {
  return countsOf(
    reads.flatMap(({ client, group, topic, partition, firstOffset, values }) => {
      const at = `${group ?? `c${client}`} ${partitionKey(topic, partition)}`;
      return values.map((_, i) => `${at} ${firstOffset + i}`);
    }),
  );
}

/** Prints the totals on one line, followed by the lost, duplicated and unsafely read records. */
export function accountText(world: World): string {
  const { acknowledged, givenUp, read, readAgain, report } = accountOf(world);
  const again = readAgain === 0 ? "" : ` (${readAgain} of them twice)`;
  const lines = [
    `acknowledged ${acknowledged}, given up ${givenUp}, read ${read}${again}, lost ${report.lost.length}`,
  ];
  if (report.lost.length > 0) {
    lines.push(`lost: ${namesText(report.lost.map(({ key, value }) => nameOf(key, value)))}`);
  }
  for (const { topic, partition, leaderEpoch, records } of world.losses) {
    const key = partitionKey(topic, partition);
    lines.push(
      `${key} lost ${records} ${records === 1 ? "record" : "records"} in the unclean election for epoch ${leaderEpoch}`,
    );
  }
  for (const { key, value, offsets } of report.duplicates) {
    lines.push(`${value} is in ${key} at offsets ${offsets.join(" and ")}`);
  }
  for (const { client, key, offset, value } of report.unsafeReads) {
    lines.push(
      `c${client} read ${value} at offset ${offset} of ${key}, but that record no longer exists`,
    );
  }
  return `${lines.join("\n")}\n`;
}

const COUNTED = ["produce", "fetch", "createTopics", "admin"];

/** Counts the responses to `COUNTED` requests by error name. */
export function responseCounts({ history }: World): ReadonlyMap<string, number> {
  return countsOf(
    history.requests.flatMap(({ facts, outcome }) => {
      const isCounted = COUNTED.includes(facts.kind) && outcome.kind === "answered";
      return isCounted ? [errorName(outcome.errorCode)] : [];
    }),
  );
}

export function requestCounts({ history }: World): ReadonlyMap<string, number> {
  return countsOf(history.requests.map(({ facts }) => facts.kind));
}

function countsOf(names: readonly string[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}
