import { cached } from "../../../base/maps.ts";
import type { History, OperationRecord } from "../../../clients/history.ts";
import type { ReadBackView } from "../../model/partitionDetail.ts";
import { nodeName } from "../../narration/richText.ts";
import { Attempts, errorOf } from "./attempts.ts";
import type { Attempted } from "./attempts.ts";

/** Follows the interactive client's reads. */
export class ReadBacks {
  readonly #attempts = new Attempts("consume");
  /** An operation's record is replaced when it ends, which is the only time that its view changes. */
  readonly #known = new WeakMap<OperationRecord, ReadBackView>();

  of(history: History): readonly ReadBackView[] {
    return this.#attempts
      .of(history)
      .map((one) => cached(this.#known, one.operation, () => readBackView(one)));
  }
}

function readBackView({ operation: { id, state }, requests }: Attempted): ReadBackView {
  if (state === "running")
    return { id, state: "waiting", from: null, errorName: null, records: [] };
  const last = requests.at(-1);
  return {
    id,
    state: state === "done" ? "done" : "failed",
    from: last === undefined ? null : nodeName(last.node),
    errorName: last?.outcome.kind === "answered" ? errorOf(last) : null,
    records: requests
      .flatMap(({ outcome }) => (outcome.kind === "answered" ? outcome.records : []))
      .map(({ offset, key, value }) => ({ offset, key, value })),
  };
}
