import { formatOffsets, formatSeconds, nodeName } from "../../base/format.ts";
import { NO_NODE } from "../../base/ids.ts";
import { groupBy } from "../../base/maps.ts";
import type { Input } from "../facts/outputs.ts";
import { readerName } from "../facts/progress.ts";
import type { Progress } from "../facts/progress.ts";
import type { Commit } from "../facts/readings.ts";
import type { RecordedRun } from "../facts/recordedRun.ts";
import { hasFailed } from "../facts/sentRecords.ts";
import type { SentRecord } from "../facts/sentRecords.ts";
import { isAcknowledged } from "../facts/writes.ts";
import { union } from "../offsetRanges.ts";
import type { ReportMoment } from "../runReport.ts";
import { itOrThem, recordsText, recordsWere, topicWords } from "../topicWords.ts";
import { failureText, createFinding, sentences } from "./finding.ts";
import type { Finding } from "./finding.ts";

/** A write with acks=0 has reached its broker after this time. */
const IN_FLIGHT_US = 100_000;

/** A send failed, and its records were never stored. */
export function abandonedSend(run: RecordedRun): Finding | null {
  const sources = new Map(run.inputs.flatMap((one) => one.outputs.map((sent) => [sent, one])));
  const lastAcknowledged = new Map(
    run.sent
      .filter(({ attempts }) => attempts.some(isAcknowledged))
      .map(({ client, topic, attempts }) => [`${topic} ${client}`, attempts[0]!.sentAtUs]),
  );
  const abandoned = run.sent.filter((sent) => {
    // A handler that runs again may write a record that differs from the one that failed.
    const isRedone = sources
      .get(sent)
      ?.outputs.some((one) => one.topic === sent.topic && !hasFailed(one));
    const movedOnAtUs = lastAcknowledged.get(`${sent.topic} ${sent.client}`) ?? 0;
    return hasFailed(sent) && !isRedone && isGivenUp(sent, movedOnAtUs, run);
  });
  const [first] = abandoned;
  if (first === undefined) return null;
  const { client, topic, attempts } = first;
  const [write, last] = [attempts[0]!, attempts.at(-1)!];
  const count = abandoned.filter((sent) => sent.topic === topic).length;
  const failure = sentences(failedSendText(first), afterwardsText(first, run));
  const moments = [
    { atUs: write.sentAtUs, text: `${client} sends a request to ${nodeName(write.node)}.` },
    {
      atUs: last.endedAtUs,
      text: `The ${attempts.length > 1 ? "last attempt" : "request"} fails.`,
    },
  ];
  const source = sources.get(first);
  const early = source && coveringCommit(source, write.sentAtUs);
  if (source !== undefined && early !== undefined) {
    const { progress, commit } = early;
    const { one, where } = topicWords(topic);
    const text = {
      kind: "committedBeforeOutput",
      headline: `${readerName(progress)} committed before processing, and ${recordsWere(count, topic)} never written.`,
      reason: sentences(
        `It committed offset ${commit.offset} of ${progress.log.key} before it sent the ${one}${where} for offset ${source.offset}.`,
        failure,
      ),
    } as const;
    return createFinding(run, text, [commitMoment(early), ...moments], write);
  }
  const later = source && coveringCommit(source, Infinity);
  const earlier = source === undefined ? commitCoveringAll(run, first) : undefined;
  const text = {
    kind: "sendNotRetried",
    headline: `${recordsWere(count, topic)} never stored: the send failed, and ${client} ${outcomeText(first, count, run)}.`,
    reason: sentences(
      failure,
      earlier &&
        `${readerName(earlier.progress)} had committed all that it had fetched before that send.`,
      later &&
        `${readerName(later.progress)} committed offset ${later.commit.offset} of ${later.progress.log.key} anyway, so the input is not delivered again.`,
    ),
  } as const;
  return createFinding(run, text, later ? [...moments, commitMoment(later)] : moments, write);
}

/** A client may still be waiting for a response or for a leader, unless it has moved on to other records. */
function isGivenUp(sent: SentRecord, movedOnAtUs: number, run: RecordedRun): boolean {
  const { log, key, acks, sentAtUs, endedAtUs } = sent.attempts.at(-1)!;
  if (log === undefined) return false;
  if (acks === 0) return run.endUs - sentAtUs > IN_FLIGHT_US;
  const hasLeader = run.leads.get(key)?.at(-1)?.node !== NO_NODE;
  return (endedAtUs !== Infinity && hasLeader) || movedOnAtUs > sentAtUs;
}

/** The records that the same producer first sent after this one had failed, and that were acknowledged. */
function laterRecords(failed: SentRecord, { sent }: RecordedRun): readonly SentRecord[] {
  const { sentAtUs } = failed.attempts.at(-1)!;
  return sent.filter(
    ({ client, topic, attempts }) =>
      client === failed.client &&
      topic === failed.topic &&
      attempts[0]!.sentAtUs > sentAtUs &&
      attempts.some(isAcknowledged),
  );
}

function failedSendText({ client, attempts }: SentRecord): string {
  const last = attempts.at(-1)!;
  if (last.acks === 0) return `${client} used acks=0, so it received no error.`;
  return attempts.length === 1
    ? `The Produce request ${failureText(last)}.`
    : `All ${attempts.length} attempts failed; the last one ${failureText(last)}.`;
}

/** A client that has been silent for less time may only be backing off. */
const BACKOFF_MAX_US = 1_000_000;

function outcomeText(failed: SentRecord, count: number, run: RecordedRun): string {
  const them = itOrThem(count);
  const silentUs = run.endUs - failed.attempts.at(-1)!.endedAtUs;
  if (silentUs < BACKOFF_MAX_US && laterRecords(failed, run).length === 0) {
    return `had not sent ${them} again when the run ended`;
  }
  return failed.attempts.length > 1 ? "gave up" : `never sent ${them} again`;
}

function afterwardsText(failed: SentRecord, run: RecordedRun): string {
  const { client, topic, attempts } = failed;
  const { length } = laterRecords(failed, run);
  if (length > 0) return `${client} then wrote ${recordsText(length, topic, "later ")}.`;
  const rest = formatSeconds(Math.max(0, run.endUs - attempts.at(-1)!.endedAtUs));
  return `${client} did not try again in the remaining ${rest}.`;
}

interface GroupCommit {
  readonly progress: Progress;
  readonly commit: Commit;
}

/** The first stored commit that covers this input, if it was sent before `beforeUs`. */
function coveringCommit(input: Input, beforeUs: number): GroupCommit | undefined {
  const { progress, offset, fetchedAtUs } = input;
  const commit = progress.commits.find(
    (one) => one.isStored && one.offset > offset && one.request.sentAtUs >= fetchedAtUs,
  );
  return commit && commit.request.sentAtUs < beforeUs ? { progress, commit } : undefined;
}

/**
 * For an output with no known input: the commit by which its producer had covered all that it had fetched. A
 * client that began to write before it fetched anything is not responding to those records.
 */
function commitCoveringAll(
  { inputs, sent }: RecordedRun,
  output: SentRecord,
): GroupCommit | undefined {
  const { client, topic, attempts } = output;
  const { sentAtUs } = attempts[0]!;
  const fetched = inputs.filter(
    ({ progress, fetchedAtUs }) =>
      fetchedAtUs <= sentAtUs &&
      progress.fetches[0]?.request.client === client &&
      progress.log.topic !== topic,
  );
  const began = sent.find((one) => one.client === client && one.topic === topic)!.attempts[0]!;
  const isSource = fetched.some(({ fetchedAtUs }) => fetchedAtUs <= began.sentAtUs);
  const commits = fetched.map((input) => coveringCommit(input, sentAtUs));
  return isSource && commits.every(Boolean) ? commits.at(-1) : undefined;
}

const commitMoment = ({ progress, commit }: GroupCommit): ReportMoment => ({
  atUs: commit.request.sentAtUs,
  text: `${readerName(progress)} commits offset ${commit.offset} of ${progress.log.key}.`,
});

/** A group wrote an output for most of the records that it committed, but not for all. */
export function missingOutput(run: RecordedRun): Finding | null {
  for (const [progress, inputs] of groupBy(run.inputs, (input) => input.progress)) {
    const matched = inputs.filter(({ outputs }) => outputs.length > 0);
    const missing = inputs.filter(
      (one) => one.outputs.length === 0 && coveringCommit(one, Infinity),
    );
    const [first] = missing;
    const sample = matched[0]?.outputs[0];
    if (first === undefined || sample === undefined || !isFullyMatched(sample, run)) continue;
    const committed = coveringCommit(first, Infinity)!;
    const { commit } = committed;
    const isEarly = matched.every((one) =>
      coveringCommit(one, one.outputs[0]!.attempts[0]!.sentAtUs),
    );
    const isUnconfirmed = commit.errorCode === null && commit.request.endedAtUs !== Infinity;
    // Without a disturbance, a service that commits after its outputs has filtered these records on purpose.
    if (!isEarly && !isUnconfirmed && run.faults.length === 0) continue;
    const { log } = progress;
    const offsets = union(missing.map(({ offset }) => ({ first: offset, last: offset })));
    const { one, where } = topicWords(sample.topic);
    const inputText = recordsText(missing.length, log.topic);
    const them = itOrThem(missing.length);
    const text = {
      kind: isEarly ? "committedBeforeOutput" : "outputMissing",
      headline: `${readerName(progress)} committed ${inputText} without writing any ${one}${where} for ${them}.`,
      reason: sentences(
        `No record in ${sample.topic} matches ${formatOffsets(offsets)} of ${log.key}.`,
        isEarly
          ? `The other ${topicWords(log.topic).many} each got one, always after the commit.`
          : `The other committed ${topicWords(log.topic).many} each got one.`,
        isUnconfirmed &&
          `The commit of offset ${commit.offset} was stored, but ${failureText(commit)}.`,
      ),
    } as const;
    const fetched = {
      atUs: first.fetchedAtUs,
      text: `${readerName(progress)} fetches offset ${first.offset} of ${log.key}.`,
    };
    return createFinding(run, text, [fetched, commitMoment(committed)], sample.attempts[0]);
  }
  return null;
}

/** Whether every record of this producer and topic has a known input, so that the matching can be trusted. */
function isFullyMatched({ client, topic }: SentRecord, { sent, inputs }: RecordedRun): boolean {
  const matched = new Set(inputs.flatMap(({ outputs }) => outputs));
  return sent.every((one) => one.client !== client || one.topic !== topic || matched.has(one));
}
