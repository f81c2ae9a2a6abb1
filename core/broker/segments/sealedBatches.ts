import { offset } from "../../base/ids.ts";
import type { Offset } from "../../base/ids.ts";
import { validateStoredBatch } from "../../wire/index.ts";
import { storedBatch } from "../replicas/storedBatch.ts";
import type { HeldBatch } from "../replicas/storedBatch.ts";
import { openSealedBatch } from "./segmentFile.ts";

/** Unsealed batches read from a segment. */
interface OpenedBatches {
  readonly batches: readonly HeldBatch[];
  /** The problem found after the last valid batch; null if there is none. */
  readonly problem: string | null;
}

/**
 * Reads and verifies the batches from `start` onward. A batch's checksum covers neither its base offset nor
 * its leader epoch, so this also checks that the batches continue the log at `firstOffset`. With `inPlace`,
 * the seals are removed from `bytes`, and the batches are views of them.
 */
export function openBatches(
  bytes: Uint8Array,
  start: number,
  firstOffset: Offset,
  epoch = 0,
  inPlace = false,
): OpenedBatches {
  const batches: HeldBatch[] = [];
  let expected = firstOffset;
  const opened = (problem: string | null): OpenedBatches => ({ batches, problem });
  for (let at = start; at < bytes.length;) {
    const batch = openSealedBatch(bytes, at, inPlace);
    if (batch === null) return opened(`byte ${at}: truncated batch`);
    const validated = validateStoredBatch(batch);
    if (!validated.ok) return opened(`byte ${at + validated.offset}: ${validated.message}`);
    const { header } = validated;
    if (header.baseOffset !== expected || header.leaderEpoch < epoch) {
      return opened(`byte ${at}: the batch has an unexpected offset or leader epoch`);
    }
    batches.push(storedBatch(header, batch));
    expected = offset(header.lastOffset + 1);
    epoch = header.leaderEpoch;
    at += batch.length;
  }
  return opened(null);
}
