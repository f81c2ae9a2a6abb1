import type { WorldEvent } from "../../../sim/index.ts";
import type { AppendedBatch } from "../../../world/appendedBatch.ts";
import { Memo } from "../../memo.ts";
import type { LossView } from "../../model/clients.ts";
import type { SentRecordView } from "../../model/partitionDetail.ts";
import { nodeName } from "../../narration/richText.ts";
import type { WorldSource } from "../../source.ts";
import { partitionName } from "../eventContext.ts";
import { ACKS } from "../requests/requestView.ts";
import { Attempts, errorOf } from "./attempts.ts";
import type { Attempted } from "./attempts.ts";

const DUPLICATES_MAX = 100;

/** Follows the records that the interactive client sent. */
export class SentRecords {
  readonly #attempts = new Attempts("produce");
  readonly #views = new Memo<readonly SentRecordView[]>();
  /** The places, such as "orders-0 3", at which a broker recognized a retried batch. */
  #duplicates: readonly string[] = [];

  observe({ event }: WorldEvent): void {
    if (event.kind !== "duplicateFound") return;
    const place = `${partitionName(event.topic, event.partition)} ${event.baseOffset}`;
    this.#duplicates = [...this.#duplicates, place].slice(-DUPLICATES_MAX);
  }

  of({ history, ledger }: WorldSource, losses: readonly LossView[]): readonly SentRecordView[] {
    const all = this.#attempts.of(history);
    const duplicates = this.#duplicates;
    const batches = all.map(({ operation, requests }) =>
      requests.flatMap(({ id }) => ledger.writeOf(id, operation.record!)?.batch ?? []),
    );
    const changing = all.flatMap(({ operation, requests }) => [operation, requests.at(-1)]);
    return this.#views.of([losses, duplicates, ...changing, ...batches.flat()], () =>
      all.flatMap((one, at) => sentRecordView(one, batches[at]!, losses, duplicates) ?? []),
    );
  }
}

function sentRecordView(
  { operation, requests }: Attempted,
  batches: readonly AppendedBatch[],
  losses: readonly LossView[],
  duplicates: readonly string[],
): SentRecordView | null {
  const { id, record, startedAtUs, endedAtUs } = operation;
  if (record === undefined) return null;
  const { key, value, acks } = record;
  const partition = partitionName(record.topic, record.partition);
  const last = requests.at(-1);
  const failed = requests.findLast((request) => errorOf(request) !== null);
  const done = acks === 0 ? "sent" : "acknowledged";
  const state = ({ running: "waiting", done, gaveUp: "failed" } as const)[operation.state];
  const isAcknowledged = state === "acknowledged";
  const offset =
    isAcknowledged && last?.outcome.kind === "answered" ? last.outcome.baseOffset : null;
  return {
    id,
    partition,
    key,
    value,
    acks: ACKS[acks],
    state,
    attempts: requests.length,
    to: last === undefined ? null : nodeName(last.node),
    attemptAtUs: last?.sentAtUs ?? startedAtUs,
    error: failed === undefined ? null : errorOf(failed),
    isRejected: failed?.outcome.kind === "answered",
    offset,
    copies: [...new Set(batches)].map(({ baseOffset, leaderEpoch }) => ({
      offset: baseOffset,
      leaderEpoch,
    })),
    tookUs: isAcknowledged && endedAtUs !== null ? endedAtUs - startedAtUs : null,
    sequence: last?.facts.kind === "produce" ? (last.facts.sequence ?? null) : null,
    isDeduplicated: duplicates.includes(`${partition} ${offset}`),
    ...(state === "waiting" &&
      requests.some((one) => one.outcome.kind === "answered" && errorOf(one) === null) && {
        wasAcknowledged: true,
      }),
    isLost: losses.some((loss) => loss.subject === `record:${id}` && loss.atUs === endedAtUs),
  };
}
