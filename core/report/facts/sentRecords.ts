import { groupBy } from "../../base/maps.ts";
import type { BatchRecord } from "../../wire/index.ts";
import { dropOf } from "../../world/appendedBatch.ts";
import { isAcknowledged } from "./writes.ts";
import type { Write } from "./writes.ts";

/** One record of a producer, with all of its attempts to write it. */
export interface SentRecord {
  readonly client: string;
  readonly topic: string;
  readonly record: BatchRecord;
  readonly content: string;
  /** In time order, and never empty. */
  readonly attempts: Write[];
  /** Where the log has the record, in the order of the attempts. */
  readonly copies: { readonly write: Write; readonly offset: number }[];
}

/** No client gives up on a request sooner than this. */
const TIMEOUT_MIN_US = 50_000;

/** Groups writes by client and topic. */
export const groupByStream = (writes: readonly Write[]): readonly (readonly Write[])[] => [
  ...groupBy(writes, ({ topic, client }) => `${topic} ${client}`).values(),
];

/**
 * The records in the order in which they were first sent. A record counts as a retry if the same client has
 * sent the same key and value before without an acknowledgment.
 */
export function collectSentRecords(writes: readonly Write[]): readonly SentRecord[] {
  const firstSent = new Map<Write, SentRecord[]>(writes.map((write) => [write, []]));
  for (const stream of groupByStream(writes)) {
    const [sample] = stream[0]!.contents;
    const isVaried = stream.some(({ contents }) => contents.some((one) => one !== sample));
    const unconfirmed = new Map<string, SentRecord[]>();
    for (const write of stream) {
      const { client, topic, batch, log } = write;
      for (const [at, content] of write.contents.entries()) {
        const earlier = (unconfirmed.get(content) ?? []).filter((one) => isOpen(one, write));
        let sent = earlier.find(({ attempts }) => isRetry(attempts.at(-1)!, write, isVaried));
        if (sent === undefined) {
          sent = { client, topic, record: write.records[at]!, content, attempts: [], copies: [] };
          firstSent.get(write)!.push(sent);
          earlier.push(sent);
        }
        unconfirmed.set(content, earlier);
        sent.attempts.push(write);
        if (
          batch !== null &&
          dropOf(batch) === undefined &&
          !log?.hidden.has(batch) &&
          sent.copies.every((copy) => copy.write.batch !== batch)
        ) {
          sent.copies.push({ write, offset: batch.baseOffset + at });
        }
      }
    }
  }
  return [...firstSent.values()].flat();
}

/** Whether the record may still be retried when `next` is sent. */
function isOpen({ attempts }: SentRecord, next: Write): boolean {
  const last = attempts.at(-1)!;
  if (!isAcknowledged(last)) return true;
  return last.endedAtUs > Math.max(next.sentAtUs, last.sentAtUs + TIMEOUT_MIN_US);
}

/** A client that always sends the same record may send the next one before the last one is answered. */
function isRetry(last: Write, next: Write, isVaried: boolean): boolean {
  if (last === next) return false;
  if (last.endedAtUs <= next.sentAtUs) return true;
  const hasTimedOut = next.sentAtUs - last.sentAtUs >= TIMEOUT_MIN_US;
  return hasTimedOut && (isVaried || last.request.faultEffect !== null);
}

/** Whether the record was neither acknowledged nor stored. acks=0 is not an acknowledgment. */
export const hasFailed = ({ attempts, copies }: SentRecord): boolean =>
  copies.length === 0 && attempts.every((write) => write.acks === 0 || !isAcknowledged(write));
