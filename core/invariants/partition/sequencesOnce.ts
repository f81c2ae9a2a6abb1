import { nodeName } from "../../base/format.ts";
import { cached } from "../../base/maps.ts";
import type { ReplicaProbe, SequenceProbe } from "../brokerProbe.ts";
import type { Evidence, Invariant, ReplicaChecker } from "../checker.ts";
import { isSequenced, spanOf } from "./committedBatches.ts";
import type { PartitionHistory } from "./partitionHistory.ts";
import type { ReplicaStep } from "./replicaWatch.ts";

const SEQUENCE_MASK = 0x7fff_ffff;
const SEQUENCES_HALF = 0x4000_0000;

/**
 * KIP-98. A producer's sequence numbers are consecutive, so it is enough to compare each batch with the
 * previous one.
 */
export class SequencesOnce implements ReplicaChecker {
  static readonly rule: Invariant = {
    id: "sequences-once",
    name: "Each sequence once",
    meaning: "A log contains each batch from an idempotent producer only once, in sequence order.",
  };
  readonly rule = SequencesOnce.rule;
  readonly #producers = new WeakMap<ReplicaProbe, Map<number, SequenceProbe>>();
  /** A leader had forgotten the producer of the batch just before this offset. */
  #expiredTo = 0;

  check({ node, history, log, newFrom }: ReplicaStep): Evidence | null {
    if (newFrom === 0) this.#producers.delete(log);
    for (let at = newFrom; at < log.batches.length; at++) {
      const entry = log.batches[at]!;
      for (const batch of entry.producerBatches ?? [entry]) {
        const { producerId, producerEpoch, baseSequence, baseOffset, lastOffset } = batch;
        if (!isSequenced(batch, history.metadata.topic)) continue;
        const producers = this.#producersOf(log);
        const last = producers.get(producerId);
        if (last !== undefined && !isLater(batch, last) && this.#isKnown(history, log, last)) {
          const text = `${nodeName(node)}'s log of ${history.key} has ${describeBatch(last)}, followed by ${describeBatch(batch)}.`;
          return { text, nodes: [node], partition: history.key, position: baseOffset };
        }
        // Store a copy, so that the batch's bytes can be garbage collected.
        producers.set(producerId, {
          producerId,
          producerEpoch,
          baseSequence,
          baseOffset,
          lastOffset,
        });
      }
    }
    return null;
  }

  /** A leader accepts any sequence number once it has forgotten the producer. */
  #isKnown(history: PartitionHistory, log: ReplicaProbe, last: SequenceProbe): boolean {
    // The replica that appends a batch first shows by its state whether it had.
    const oldest = log.producers?.states.get(last.producerId)?.batches[0]?.baseOffset ?? Infinity;
    if (history.mayExpireProducers && oldest > last.baseOffset)
      this.#expiredTo = Math.max(this.#expiredTo, last.baseOffset + 1);
    return last.baseOffset >= Math.max(history.deletableTo, this.#expiredTo);
  }

  #producersOf(log: ReplicaProbe): Map<number, SequenceProbe> {
    return cached(this.#producers, log, () => new Map());
  }
}

/** Sequence numbers wrap around after 2^31 - 1. */
function isLater({ producerEpoch, baseSequence }: SequenceProbe, last: SequenceProbe): boolean {
  if (producerEpoch !== last.producerEpoch) return producerEpoch > last.producerEpoch;
  const ahead = (baseSequence - last.baseSequence - spanOf(last)) & SEQUENCE_MASK;
  return ahead < SEQUENCES_HALF;
}

function describeBatch({
  producerId,
  producerEpoch,
  baseSequence,
  baseOffset,
}: SequenceProbe): string {
  return (
    `sequence ${baseSequence} of producer ${producerId} (epoch ${producerEpoch}) at offset ` +
    `${baseOffset}`
  );
}
