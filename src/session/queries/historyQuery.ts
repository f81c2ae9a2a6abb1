import type { World } from "@chronik/core/sim";

/** A record that a consumer has processed, or that was acknowledged to a producer. */
interface ClientRecord {
  readonly partition: string;
  readonly offset: number;
  readonly key: string;
  readonly value: string;
  readonly atUs: number;
}

/** The parts of the clients' history that the Playwright fixture needs, and that no view has. */
export type HistoryQuery =
  | { readonly kind: "records"; readonly client: number }
  | { readonly kind: "resetOffsets" | "setRetention" };

/** A client's records, oldest first, or "forgotten" if some were dropped; or the state of the last operation of a kind. */
export type HistoryAnswer = readonly ClientRecord[] | "forgotten" | "running" | "done" | "gaveUp";

export function queryHistory({ history }: World, query: HistoryQuery): HistoryAnswer {
  if (query.kind !== "records")
    return history.operations.findLast(({ kind }) => kind === query.kind)?.state ?? "running";
  const { client } = query;
  if (history.hasForgottenRecords?.(client)) return "forgotten";
  const acknowledged = history.acknowledged
    .filter((record) => record.client === client)
    .map(({ topic, partition, offset, key, value, atUs }) => {
      return { partition: `${topic}-${partition}`, offset, key: key ?? "", value, atUs };
    });
  const processed = (history.processed ?? [])
    .filter((run) => run.client === client && run.poison === undefined)
    .flatMap(({ topic, partition, firstOffset, keys, values, atUs }) =>
      values.map((value, at) => {
        const offset = firstOffset + at;
        return { partition: `${topic}-${partition}`, offset, key: keys[at]!, value, atUs };
      }),
    );
  return [...acknowledged, ...processed];
}
