import { assert } from "../../base/assert.ts";
import type { DiskCompletion, DiskOperation } from "../../wal/disk.ts";
import type { DiskStep, DiskUser } from "../outbox.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import type { HeldBatch } from "../replicas/storedBatch.ts";
import { indexEntriesOf } from "./joinedBatches.ts";
import { encodeIndexEntries, encodeIndexHeader, indexFileName } from "./segmentIndexFile.ts";

type IndexStep = Extract<DiskStep, { readonly kind: "remove" | "create" | "append" }>;

/**
 * Writes segment indexes in the background. Indexes are optional, so one that cannot be written is left as it
 * is until the next startup.
 */
export class IndexWriter implements DiskUser {
  readonly #nextOperationId: () => number;
  #steps: IndexStep[] = [];
  #inFlight: (IndexStep & { readonly id: number }) | null = null;
  /** Indexes with missing entries, which must not be appended to. */
  readonly #incomplete = new Set<string>();

  constructor(nextOperationId: () => number) {
    this.#nextOperationId = nextOperationId;
  }

  /** Writes the pending indexes of this log's segments. */
  tick({ flushed }: ReplicaLog): void {
    if (flushed.newIndexes.size === 0) return;
    for (const file of flushed.files) {
      const index = flushed.newIndexes.get(file);
      if (index !== undefined) this.#begin(indexFileName(file.file), index);
    }
    flushed.newIndexes.clear();
  }

  /** Called when a segment was created. */
  begun(log: ReplicaLog, segment: string, segmentHeader: Uint8Array): void {
    if (log.staysInMemory) return;
    this.#begin(indexFileName(segment), encodeIndexHeader(segmentHeader));
  }

  /** Called when these batches are durable at the end of the segment. */
  flushed(log: ReplicaLog, segment: string, batches: readonly HeldBatch[]): void {
    const file = indexFileName(segment);
    if (log.staysInMemory || this.#incomplete.has(file)) return;
    // The log was truncated in the meantime.
    if (batches.some(({ lastOffset }) => lastOffset >= log.flushedEndOffset))
      return this.cut(segment);
    const bytes = encodeIndexEntries(indexEntriesOf(batches));
    this.#steps.push({ kind: "append", file, bytes, sync: false });
  }

  /** Called when a segment that is still in use was truncated. */
  cut(segment: string): void {
    this.removed(segment);
    this.#incomplete.add(indexFileName(segment));
  }

  /** Called when any file was removed, whether or not it is a segment. */
  removed(segment: string): void {
    const file = indexFileName(segment);
    if (file === segment) return;
    this.#giveUp(file);
    this.#incomplete.delete(file);
    this.#steps.push({ kind: "remove", file });
  }

  nextOperation(): DiskOperation | null {
    if (this.#inFlight !== null) return null;
    const step = this.#steps.shift();
    if (step !== undefined) this.#inFlight = { ...step, id: this.#nextOperationId() };
    return this.#inFlight;
  }

  complete({ error }: DiskCompletion): null {
    assert(this.#inFlight !== null, "no disk operation is in flight");
    const { file } = this.#inFlight;
    this.#inFlight = null;
    if (error !== null) this.#giveUp(file);
    return null;
  }

  #begin(file: string, bytes: Uint8Array): void {
    this.#incomplete.delete(file);
    this.#steps.push(
      { kind: "remove", file },
      { kind: "create", file },
      { kind: "append", file, bytes, sync: false },
    );
  }

  #giveUp(file: string): void {
    this.#incomplete.add(file);
    this.#steps = this.#steps.filter((step) => step.file !== file || step.kind === "remove");
  }
}
