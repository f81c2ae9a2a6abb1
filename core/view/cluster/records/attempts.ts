import type {
  History,
  OperationRecord,
  RecordIdentity,
  RequestRecord,
} from "../../../clients/history.ts";
import { errorName } from "../../../wire/index.ts";
import type { Ledger, Write } from "../../../world/ledger.ts";
import type { TopicPartition } from "../../narration/richText.ts";
import { requestOf } from "../requests/lastRequests.ts";

/** One operation of the interactive client, and its produce or fetch requests in order. */
export interface Attempted {
  readonly operation: OperationRecord;
  readonly requests: readonly RequestRecord[];
}

/** Enough for one record per letter of the alphabet. */
const OPERATIONS_MAX = 26;

/** Tracks the most recent operations of one kind. Each operation and request is examined once. */
export class Attempts {
  readonly #kind: "produce" | "consume";
  /** Request ids by operation id, oldest first. */
  readonly #requestIds = new Map<number, number[]>();
  #operationCount = 0;
  #lastRequestId = 0;

  constructor(kind: "produce" | "consume") {
    this.#kind = kind;
  }

  /** `history` must always come from the same world. */
  of({ operations, requests }: History): readonly Attempted[] {
    for (const { id, kind } of operations.slice(this.#operationCount)) {
      if (kind !== this.#kind) continue;
      this.#requestIds.set(id, []);
      const [oldest = id] = this.#requestIds.keys();
      if (this.#requestIds.size > OPERATIONS_MAX) this.#requestIds.delete(oldest);
    }
    this.#operationCount = operations.length;
    const firstNew = Math.max(0, this.#lastRequestId + 1 - (requests[0]?.id ?? 0));
    for (const { id, operation, facts } of requests.slice(firstNew)) {
      if (facts.kind === "produce" || facts.kind === "fetch") {
        this.#requestIds.get(operation)?.push(id);
      }
    }
    this.#lastRequestId = requests.at(-1)?.id ?? 0;
    return [...this.#requestIds].map(([id, requestIds]) => ({
      operation: operations[id - 1]!,
      requests: requestIds.flatMap((one) => requestOf(requests, one) ?? []),
    }));
  }
}

/** Returns why a request failed, or null if it succeeded or is pending. */
export function errorOf({ outcome }: RequestRecord): string | null {
  if (outcome.kind === "unanswered") return "no response";
  return outcome.kind === "answered" && outcome.errorCode !== 0
    ? errorName(outcome.errorCode)
    : null;
}

/** The results of the attempts to send a record, oldest first. */
export const writesOf = (
  ledger: Ledger,
  record: RecordIdentity & TopicPartition,
): readonly Write[] => record.requests.flatMap((request) => ledger.writeOf(request, record) ?? []);

/** Reads a list of the history, which grows at its end and may lose its start. */
export class Unread<Item> {
  #last: Item | undefined;

  /** The items since the last call, or all of them. */
  of(items: readonly Item[], isAll = false): readonly Item[] {
    const from = isAll || this.#last === undefined ? 0 : items.lastIndexOf(this.#last) + 1;
    this.#last = items.at(-1);
    return items.slice(from);
  }
}
