import type { ClientHost, ConsumerSettings } from "../clientSide.ts";
import type { ProcessedRun, ReadRecord } from "../history.ts";
import type { HistoryLog } from "../historyLog.ts";
import { readRun } from "../records.ts";
import type { Fetched } from "./fetcher.ts";
import { POISON_VALUE } from "./tuning.ts";

/** The consumer for which a poll is processed. */
export interface Worker {
  readonly settings: ConsumerSettings;
  readonly host: ClientHost;
  readonly history: HistoryLog;
  workMs(): number;
  isOver(): boolean;
  /** Calls `then` once the application has given the record up, and never if it crashes. */
  poisoned(
    partition: number,
    record: ReadRecord,
    then: (how: ProcessedRun["poison"]) => void,
  ): void;
}

/** The application's work on the records of one poll, one after another. */
export class Work {
  doneCount = 0;
  readonly startedAtUs: number;
  readonly records: readonly { readonly partition: number; readonly offset: number }[];
  readonly #poll: readonly Fetched[];
  readonly #worker: Worker;
  /** The next record, as an index into the poll and into that partition's records. */
  #part = 0;
  #at = 0;

  constructor(poll: readonly Fetched[], worker: Worker) {
    this.#poll = poll;
    this.#worker = worker;
    this.startedAtUs = worker.host.nowUs;
    this.records = poll.flatMap(({ position: { partition }, records }) =>
      records.map(({ offset }) => ({ partition, offset })),
    );
  }

  /** Calls `then` after the last record, which is at once if the records take no time. */
  run(then: () => void): void {
    const worker = this.#worker;
    const { nowUs } = worker.host;
    // A loop instead of recursion, because a poll may have thousands of steps that take no time.
    let isWaiting = false;
    let isDone = true;
    const finish = (count: number, poison?: ProcessedRun["poison"]): void => {
      this.#finish(count, nowUs, poison);
      isDone = true;
      if (isWaiting) this.run(then);
    };
    while (isDone) {
      const fetched = this.#poll[this.#part];
      if (fetched === undefined) return then();
      const record = fetched.records[this.#at];
      isDone = false;
      if (record?.value === POISON_VALUE)
        worker.poisoned(fetched.position.partition, record, (how) => finish(1, how));
      else if (record === undefined || worker.workMs() === 0) finish(this.#consecutiveCount());
      else {
        worker.host.startTimer(worker.workMs() * 1_000, () => {
          if (worker.isOver()) return false;
          finish(1);
          return true;
        });
      }
    }
    isWaiting = true;
  }

  /** The number of records from the next one up to a gap, a new leader epoch or a poison record. */
  #consecutiveCount(): number {
    const { records } = this.#poll[this.#part]!;
    const first = records[this.#at];
    const isNext = (record: ReadRecord | undefined, count: number): boolean =>
      record !== undefined &&
      record.offset === first!.offset + count &&
      record.leaderEpoch === first!.leaderEpoch &&
      record.value !== POISON_VALUE;
    let count = 0;
    while (isNext(records[this.#at + count], count)) count++;
    return count;
  }

  /** A count of 0 passes the gap after the partition's last record. */
  #finish(count: number, startedAtUs: number, poison: ProcessedRun["poison"]): void {
    const { settings, host, history } = this.#worker;
    const fetched = this.#poll[this.#part]!;
    const { position, topicId, records, nextOffset } = fetched;
    const done = records.slice(this.#at, this.#at + count);
    history.process({
      ...readRun(settings, position.partition, done, host.nowUs, done[0]?.offset ?? nextOffset),
      topicId,
      leaderEpoch: (done.at(-1) ?? fetched).leaderEpoch,
      fromOffset: this.#at === 0 ? fetched.fromOffset : records[this.#at - 1]!.offset + 1,
      startedAtUs,
      ...(poison && { poison }),
    });
    this.doneCount += count;
    this.#at += count;
    if (count > 0 && done.at(-1)!.offset + 1 < nextOffset) return;
    this.#part++;
    this.#at = 0;
  }
}
