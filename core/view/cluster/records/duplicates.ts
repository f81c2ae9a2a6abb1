import type { AcknowledgedRecord } from "../../../clients/history.ts";
import { dropOf } from "../../../world/appendedBatch.ts";
import type { DuplicateView } from "../../model/clients.ts";
import { LOSSES_MAX } from "../../model/world.ts";
import type { WorldSource } from "../../source.ts";
import { partitionName } from "../eventContext.ts";
import { Unread, writesOf } from "./attempts.ts";

/** Finds the acknowledged records that an earlier attempt had stored too. Each is examined once. */
export class Duplicates {
  readonly #acknowledged = new Unread<AcknowledgedRecord>();
  #list: readonly DuplicateView[] = [];

  of(world: WorldSource): readonly DuplicateView[] {
    const found = this.#acknowledged
      .of(world.history.acknowledged)
      .filter(({ idempotent, requests }) => !idempotent && requests.length > 1)
      .flatMap((record) => duplicateView(world, record) ?? []);
    if (found.length > 0) this.#list = [...this.#list, ...found].slice(-LOSSES_MAX);
    return this.#list;
  }
}

function duplicateView({ ledger }: WorldSource, record: AcknowledgedRecord): DuplicateView | null {
  const { offset, key, atUs, operation, requests } = record;
  const kept = writesOf(ledger, record)
    .flatMap(({ batch }) => (batch !== null && dropOf(batch) === undefined ? batch : []))
    .filter(({ baseOffset }) => baseOffset <= offset)
    .sort((a, b) => a.baseOffset - b.baseOffset);
  const last = kept.at(-1)!;
  if (kept.length < 2 || last.lastOffset < offset) return null;
  return {
    partition: partitionName(record.topic, record.partition),
    ...(operation !== undefined && { key: key ?? "" }),
    offsets: kept.map(({ baseOffset }) => baseOffset + offset - last.baseOffset),
    atUs,
    subject: operation === undefined ? `retry:${requests[0]}` : `duplicate:${operation}`,
  };
}
