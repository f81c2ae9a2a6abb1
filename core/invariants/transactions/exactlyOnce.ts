import type { Evidence } from "../checker.ts";
import type { InputRecord } from "../../clients/history.ts";
import type { CommittedBatch } from "../partition/committedBatches.ts";
import type { PartitionHistory } from "../partition/partitionHistory.ts";

/** Checks that the committed outputs in one partition follow their inputs one by one. */
export class ExactlyOnce {
  readonly #key: string;
  /** In offset order, starting with the first one whose transaction is open. */
  readonly #outputs: { readonly batch: CommittedBatch; readonly inputs: readonly InputRecord[] }[] =
    [];
  /** The offset after the last input with a committed output. */
  readonly #processedTo = new WeakMap<PartitionHistory, number>();

  constructor(key: string) {
    this.#key = key;
  }

  written(batch: CommittedBatch, inputs: readonly InputRecord[]): void {
    if (inputs.length > 0) this.#outputs.push({ batch, inputs });
  }

  /** Called after each marker. */
  check(historyOf: (key: string) => PartitionHistory | undefined): Evidence | null {
    let problem: Evidence | null = null;
    while ((this.#outputs[0]?.batch.transaction!.outcome ?? "open") !== "open") {
      const { batch, inputs } = this.#outputs.shift()!;
      if (batch.transaction!.outcome === "aborted") continue;
      for (const [at, { key, offset }] of inputs.entries()) {
        const source = historyOf(key);
        if (source === undefined) continue;
        const expected = this.#processedTo.get(source) ?? 0;
        this.#processedTo.set(source, offset + 1);
        const skipped = source.firstVisible(expected, offset);
        if (offset >= expected && skipped === null) continue;
        const position = batch.batch.baseOffset + at;
        const output = `Offset ${position} of ${this.#key} is the output for offset ${offset} of ${key}`;
        const text = `${output}, but ${skipped === null ? "that input was already processed" : `offset ${skipped} has no output`}.`;
        problem ??= { text, partition: this.#key, position };
      }
    }
    return problem;
  }
}
