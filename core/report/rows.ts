import { formatCount, formatList, formatOffsets, formatSeconds } from "../base/format.ts";
import { groupBy } from "../base/maps.ts";
import { DEPARTURES } from "./facts/members.ts";
import type { Member } from "./facts/members.ts";
import { logEndOffset, hiddenOffsets, offsetAt } from "./facts/partitionLogs.ts";
import type { Progress } from "./facts/progress.ts";
import type { RecordedRun } from "./facts/recordedRun.ts";
import { hasFailed } from "./facts/sentRecords.ts";
import { countRecords } from "./facts/writes.ts";
import { repeatedIn, skippedIn } from "./findings/consumers.ts";
import { difference, intersection, offsetsBetween, countOffsets, union } from "./offsetRanges.ts";
import type {
  ReportGroup,
  ReportMember,
  ReportProgress,
  ReportRejection,
  ReportTopic,
  ReportTransaction,
} from "./runReport.ts";

const phrase = (...parts: readonly (string | false)[]): string => parts.filter(Boolean).join(", ");

export function topicRows(run: RecordedRun): readonly ReportTopic[] {
  const rows: ReportTopic[] = [];
  for (const [topic, logs] of groupBy(run.logs, (log) => log.topic)) {
    const sent = run.sent.filter((one) => one.topic === topic);
    const readers = run.progress.filter(({ log }) => log.topic === topic);
    let [stored, unfetched, aborted] = [0, 0, 0];
    for (const log of logs) {
      const appended = offsetsBetween(offsetAt(log, run.startUs), logEndOffset(log));
      const hidden = hiddenOffsets(log);
      const fetched = readers.flatMap((one) => (one.log === log ? one.fetched : []));
      stored += countOffsets(difference(appended, hidden));
      aborted += countOffsets(intersection(appended, hiddenOffsets(log, "aborted")));
      unfetched += countOffsets(difference(appended, union([...hidden, ...fetched])));
    }
    if (stored + sent.length + readers.length === 0) continue;
    const row = {
      topic,
      isAutoCreated: run.autoCreated.has(topic),
      producers: [...new Set(sent.map(({ client }) => client))],
      stored,
      duplicates: sent.reduce((sum, { copies }) => sum + Math.max(0, copies.length - 1), 0),
      lost: countRecords(run.lost.filter((write) => write.topic === topic)),
      failed: sent.filter(hasFailed).length,
      unfetched,
      ...(aborted > 0 && { aborted }),
    };
    rows.push({ ...row, text: topicText(row) });
  }
  return rows;
}

function topicText(row: Omit<ReportTopic, "text">): string {
  const { stored, producers, duplicates, lost, failed, unfetched, aborted, isAutoCreated } = row;
  return phrase(
    `${formatCount(stored, "record")} stored`,
    producers.length > 0 && `sent by ${formatList(producers)}`,
    duplicates > 0 && formatCount(duplicates, "duplicate"),
    aborted !== undefined && `${aborted} aborted`,
    lost > 0 && `${lost} lost after the acknowledgment`,
    failed > 0 && `${failed} sent but not stored`,
    unfetched > 0 && `${unfetched === stored ? "none" : `${unfetched} not`} fetched by a consumer`,
    isAutoCreated && "created on first use",
  );
}

export function groupRows({ progress, members }: RecordedRun): readonly ReportGroup[] {
  const readerNames = (isGroup: boolean): readonly string[] =>
    progress.filter((one) => one.isGroup === isGroup).map(({ name }) => name);
  const groupRow = (name: string, isGroup: boolean): ReportGroup => ({
    name,
    isGroup,
    members: members.filter(({ group }) => isGroup && group === name).map(memberRow),
    partitions: progress
      .filter((one) => one.name === name && one.isGroup === isGroup)
      .map(progressRow)
      .toSorted((a, b) => +(a.topic > b.topic) - +(a.topic < b.topic) || a.partition - b.partition),
  });
  const groups = new Set([...members.map(({ group }) => group), ...readerNames(true)]);
  return [
    ...Array.from(groups, (name) => groupRow(name, true)),
    ...Array.from(new Set(readerNames(false)), (name) => groupRow(name, false)),
  ];
}

function memberRow({ memberId, client, joinedAtUs, left }: Member): ReportMember {
  const end = left === null ? "" : ` and ${DEPARTURES[left.how]} at ${formatSeconds(left.atUs)}`;
  const text = `${client} joined at ${formatSeconds(joinedAtUs)}${end}`;
  return { memberId, clientId: client, joinedAtUs, leftAtUs: left?.atUs ?? null, text };
}

function progressRow(progress: Progress): ReportProgress {
  const { log, fetches, fetched, committed, isGroup } = progress;
  const [fetchedTwice, skipped] = [repeatedIn(progress), skippedIn(progress)];
  const startOffset = fetches[0]?.fromOffset ?? null;
  const endOffset = logEndOffset(log);
  const text = phrase(
    startOffset !== null && `started at offset ${startOffset}`,
    `fetched ${formatOffsets(fetched)}`,
    fetchedTwice.length > 0 && `fetched ${formatOffsets(fetchedTwice)} twice`,
    skipped.length > 0 && `skipped ${formatOffsets(skipped)}`,
    isGroup && `committed ${committed === null ? "nothing" : `offset ${committed}`}`,
    `log end offset ${endOffset}`,
  );
  const { topic, partition } = log;
  return {
    topic,
    partition,
    startOffset,
    fetched,
    fetchedTwice,
    skipped,
    committed,
    endOffset,
    text,
  };
}

export const rejectionRows = ({ rejections }: RecordedRun): readonly ReportRejection[] =>
  rejections.map(({ atUs, clientId, api, error, count, isInjected, text }) => {
    return { atUs, clientId, api, error, count, isInjected, text };
  });

export const transactionRows = ({ openTransactions }: RecordedRun): readonly ReportTransaction[] =>
  openTransactions.map(({ client: clientId, ...open }) => {
    const begun = `begun by ${clientId} at ${formatSeconds(open.startedAtUs)}`;
    return { ...open, clientId, text: `${begun}, with ${formatList(open.partitions)}` };
  });
