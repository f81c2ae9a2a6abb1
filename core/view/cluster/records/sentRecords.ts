import type { History } from "../../../clients/history.ts";
import type { WorldEvent } from "../../../sim/index.ts";
import { Memo } from "../../memo.ts";
import type { LossView } from "../../model/clients.ts";
import type { SentRecordView } from "../../model/partitionDetail.ts";
import { nodeName } from "../../narration/richText.ts";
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

  of(history: History, losses: readonly LossView[]): readonly SentRecordView[] {
    const all = this.#attempts.of(history);
    const duplicates = this.#duplicates;
    const changing = all.flatMap(({ operation, requests }) => [operation, requests.at(-1)]);
    return this.#views.of([losses, duplicates, ...changing], () =>
      all.flatMap((one) => sentRecordView(one, losses, duplicates) ?? []),
    );
  }
}

function sentRecordView(
  { operation, requests }: Attempted,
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
