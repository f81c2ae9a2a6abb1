import { nodeName } from "../../base/format.ts";
import { groupBy } from "../../base/maps.ts";
import type { RecordedRun } from "../facts/recordedRun.ts";
import type { SentRecord } from "../facts/sentRecords.ts";
import type { Write } from "../facts/writes.ts";
import { itOrThem, recordsText, recordsWere, topicWords } from "../topicWords.ts";
import { failureText, createFinding, sentences } from "./finding.ts";
import type { Finding } from "./finding.ts";

/** A retry stored a record that was already in the log. */
export function duplicateWrite(run: RecordedRun): Finding | null {
  const duplicates = run.sent.filter((sent) => sent.copies.length > 1 && !isRedelivered(sent, run));
  const [first] = duplicates;
  if (first === undefined) return null;
  const { client, topic, copies } = first;
  const [{ write, offset }, again] = [copies[0]!, copies[1]!];
  const count = duplicates.filter((sent) => sent.topic === topic).length;
  const it = itOrThem(count);
  const isSilent = write.errorCode === null && write.request.faultEffect === null;
  const outcome = isSilent ? " but did not respond" : `, but the request ${failureText(write)}`;
  const isMany = duplicates.some((sent) => sent.copies.length > 2);
  const text = {
    kind: "recordsWrittenTwice",
    headline: `${recordsWere(count, topic)} written ${isMany ? "more than once" : "twice"}.`,
    reason: sentences(
      `${nodeName(write.node)} stored ${it}${outcome}, so ${client} sent ${it} again${write.sequence === null ? "" : " as a new batch"}.`,
      write.sequence === null &&
        "The producer is not idempotent, so the broker cannot recognize a retry.",
      write.key === again.write.key &&
        `The ${count === 1 ? "" : "first "}copies are at offsets ${offset} and ${again.offset} of ${write.key}.`,
    ),
  } as const;
  return createFinding(run, text, retryMoments(write, again.write), write);
}

/** A handler that ran again sent the second copy, which no producer setting prevents. */
function isRedelivered(sent: SentRecord, { inputs }: RecordedRun): boolean {
  const [first, second] = sent.copies.map(({ write }) => write.sentAtUs);
  const source = inputs.find(({ outputs }) => outputs.includes(sent));
  return (source?.progress.repeats ?? []).some(
    ({ again: { request, fromOffset } }) =>
      fromOffset <= source!.offset && request.endedAtUs > first! && request.endedAtUs <= second!,
  );
}

const retryMoments = (write: Write, again: Write) => [
  { atUs: write.sentAtUs, text: `${write.client} sends a request to ${nodeName(write.node)}.` },
  { atUs: again.sentAtUs, text: `${write.client} retries the request on ${nodeName(again.node)}.` },
];

/** A record that was retried is in the log after records that its producer sent later. */
export function reordering(run: RecordedRun): Finding | null {
  const stored = run.sent.filter(({ copies }) => copies.length > 0);
  for (const inLog of groupBy(stored, ({ copies }) => copies[0]!.write.log).values()) {
    for (const records of groupBy(inLog, ({ client }) => client).values()) {
      const late = overtakenIn(records).find(({ attempts, copies }) => {
        return copies[0]!.write !== attempts[0];
      });
      if (late !== undefined) return reorderFinding(run, late, records);
    }
  }
  return null;
}

const firstCopyOffset = ({ copies }: SentRecord): number => copies[0]!.offset;

/** The records that are stored after one that was sent later. */
function overtakenIn(records: readonly SentRecord[]): readonly SentRecord[] {
  const overtaken: SentRecord[] = [];
  let lowest = Infinity;
  for (const sent of records.toReversed()) {
    if (firstCopyOffset(sent) > lowest) overtaken.push(sent);
    else lowest = firstCopyOffset(sent);
  }
  return overtaken.toReversed();
}

function reorderFinding(run: RecordedRun, late: SentRecord, all: readonly SentRecord[]): Finding {
  const { client, topic, attempts, copies } = late;
  const [failed, { write, offset }] = [attempts[0]!, copies[0]!];
  const ahead = all.slice(all.indexOf(late)).filter((sent) => firstCopyOffset(sent) < offset);
  const key = late.record.key?.join();
  const isSameKey = key !== undefined && ahead.every(({ record }) => record.key?.join() === key);
  const { one, many, where } = topicWords(topic);
  const text = {
    kind: "recordsReordered",
    headline: `A retry reordered the ${many}${where}.`,
    reason: sentences(
      `The first attempt to write the ${one} now at offset ${offset} of ${write.key} ${failureText(failed)}.`,
      `Before the retry succeeded, ${recordsWere(ahead.length, topic, "later ")} stored${isSameKey ? ", with the same key" : ""}.`,
      write.sequence === null &&
        `${client} is not idempotent, and did not wait for one send to succeed before it started the next.`,
    ),
  } as const;
  const overtaking = {
    atUs: ahead[0]!.copies[0]!.write.batch!.atUs,
    text: `${recordsText(1, topic, "later ")} is stored first.`,
  };
  return createFinding(run, text, [...retryMoments(failed, write), overtaking], failed);
}
