import { groupBy } from "../../base/maps.ts";
import { isInternalTopic } from "../../broker/replicas/internalTopic.ts";
import { partitionKey } from "../../metadata/clusterMetadata.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import { readBatchHeader, readMarker, isTransactional } from "../../wire/recordBatch.ts";
import type { Marker } from "../../wire/recordBatch.ts";
import type { AppendedBatch } from "../../world/appendedBatch.ts";
import type { Ledger, LedgerLog } from "../../world/ledger.ts";
import { union } from "../offsetRanges.ts";
import type { Offsets } from "../offsetRanges.ts";

type Hidden = "marker" | "aborted";

/** The bytes of each appended batch, by the ID of its event. */
export type BatchBytes = ReadonlyMap<number, Uint8Array | null>;

/** A partition's history at the end of a run, with the contents that the ledger does not keep. */
export interface PartitionLog extends LedgerLog {
  /** `Infinity` if the partition still exists. */
  readonly deletedAtUs: number;
  readonly bytes: BatchBytes;
  readonly hidden: ReadonlyMap<AppendedBatch, Hidden>;
}

export const logEndOffset = ({ kept }: PartitionLog): number => (kept.at(-1)?.lastOffset ?? -1) + 1;

/** The offset of the first record that was appended at or after `atUs`. */
export const offsetAt = (log: PartitionLog, atUs: number): number =>
  log.kept.find((batch) => batch.atUs >= atUs)?.baseOffset ?? logEndOffset(log);

/** The offsets that hold markers or aborted records, or only the given kind. */
export const hiddenOffsets = ({ kept, hidden }: PartitionLog, kind?: Hidden): Offsets =>
  union(
    kept
      .filter((batch) => hidden.has(batch) && (kind === undefined || hidden.get(batch) === kind))
      .map(({ baseOffset, lastOffset }) => ({ first: baseOffset, last: lastOffset })),
  );

/** Finds the markers and aborted batches of a complete log. */
function findHidden({ kept }: LedgerLog, all: BatchBytes): PartitionLog["hidden"] {
  const hidden = new Map<AppendedBatch, Hidden>();
  /** The next marker of each producer. */
  const markers = new Map<number, Marker>();
  for (const batch of kept.toReversed()) {
    const bytes = all.get(batch.id) ?? null;
    const header = bytes && readBatchHeader(bytes);
    if (header === null || !isTransactional(header)) continue;
    const marker = readMarker(bytes!);
    if (marker !== null) {
      markers.set(header.producerId, marker);
      hidden.set(batch, "marker");
    } else if (markers.get(header.producerId)?.isCommit === false) hidden.set(batch, "aborted");
  }
  return hidden;
}

/** The logs of all partitions of the clients' topics. */
export class PartitionLogs {
  readonly all: readonly PartitionLog[];
  readonly #byKey: ReadonlyMap<PartitionKey, readonly PartitionLog[]>;
  readonly #topicNames: ReadonlyMap<string, string>;

  constructor({ logs }: Ledger, bytes: BatchBytes) {
    this.all = logs
      .filter(({ topic }) => !isInternalTopic(topic))
      .map((log) => {
        const deletedAtUs = log.deleted?.atUs ?? Infinity;
        return { ...log, deletedAtUs, bytes, hidden: findHidden(log, bytes) };
      });
    this.#byKey = groupBy(this.all, ({ key }) => key);
    this.#topicNames = new Map(logs.map(({ topicId, topic }) => [topicId, topic]));
  }

  /** The partition's log at that time. A client names the topic by `topic` or by `topicId`. */
  find(
    { topic, topicId = "", partition }: { topic: string; topicId?: string; partition: number },
    atUs: number,
  ): PartitionLog | undefined {
    const key = partitionKey(topic || (this.#topicNames.get(topicId) ?? ""), partition);
    return this.#byKey.get(key)?.find((log) => log.createdAtUs <= atUs && atUs < log.deletedAtUs);
  }
}
