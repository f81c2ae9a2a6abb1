import { cached } from "../../base/maps.ts";
import type { Evidence } from "../checker.ts";
import type { TransactionRecord } from "../../clients/history.ts";
import type { LoggedTransaction } from "../partition/committedBatches.ts";

/** A transaction's part in one partition. */
export interface Part {
  readonly key: string;
  readonly logged: LoggedTransaction;
}

/** A problem, and the transaction as its producer saw it, if that is a simulated one. */
export interface TransactionProblem extends Evidence {
  readonly sent?: TransactionRecord;
}

/** Compares the outcomes of a transaction's parts with each other, and with its producer's history. */
export class Atomicity {
  /** The simulated producers' transactions that have batches in each open part. */
  readonly #senders = new Map<LoggedTransaction, Set<TransactionRecord>>();
  /** The first part that ended, for each transaction. */
  readonly #firstParts = new WeakMap<TransactionRecord, Part>();
  /** The same for the transaction that ends an epoch, which needs no history. By producer ID and epoch. */
  readonly #lastOfEpoch = new Map<string, Part>();
  /** Aborted transactions whose producers are still waiting for the response to a commit. */
  readonly #committing = new Set<TransactionRecord>();

  written(logged: LoggedTransaction, sent: TransactionRecord): void {
    this.#senders.set(logged, (this.#senders.get(logged) ?? new Set()).add(sent));
  }

  /** Called when the marker of a part is committed. */
  ended(part: Part, markerEpoch: number): TransactionProblem | null {
    const { producerId, producerEpoch, outcome } = part.logged;
    const senders = this.#senders.get(part.logged) ?? [];
    this.#senders.delete(part.logged);
    for (const sent of senders) {
      if (outcome === "committed" && !sent.isCommitRequested)
        return { sent, ...conflict(part, `c${sent.client} never asked to commit it`) };
      const first = cached(this.#firstParts, sent, () => part);
      if (first.logged.outcome !== outcome) return { sent, ...torn(first, part) };
      if (outcome === "aborted") this.#committing.add(sent);
    }
    if (markerEpoch === producerEpoch) return null;
    const first = cached(this.#lastOfEpoch, `${producerId} ${producerEpoch}`, () => part);
    return first.logged.outcome === outcome ? null : torn(first, part);
  }

  /** A producer may learn of its commit before or after the markers are written. */
  checkResponses(): TransactionProblem | null {
    for (const sent of this.#committing) {
      if (sent.outcome === "open") continue;
      this.#committing.delete(sent);
      if (sent.outcome !== "committed") continue;
      const part = this.#firstParts.get(sent)!;
      return { sent, ...conflict(part, `c${sent.client} was told that it had committed`) };
    }
    return null;
  }
}

function conflict({ key, logged }: Part, objection: string): Evidence {
  const { producerId, firstOffset, outcome } = logged;
  const text = `The transaction of producer ${producerId} at offset ${firstOffset} of ${key} was ${outcome}, but ${objection}.`;
  return { text, partition: key, position: firstOffset };
}

function torn(first: Part, { key, logged }: Part): Evidence {
  return conflict(
    first,
    `its part at offset ${logged.firstOffset} of ${key} was ${logged.outcome}`,
  );
}
