import { nodeName, nodeNames } from "../../base/format.ts";
import type { NodeId } from "../../base/ids.ts";
import type { Broker } from "../../broker/index.ts";
import type { LedPartition } from "../../broker/replicas/ledPartition.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../metadata/clusterMetadata.ts";
import { minIsrOf } from "../../metadata/minIsr.ts";
import type { FetchPartition } from "../../wire/index.ts";
import type { Report, ViolationSite } from "../checker.ts";
import { isSequenced } from "../partition/committedBatches.ts";
import { SequencesOnce } from "../partition/sequencesOnce.ts";
import { HIGH_WATERMARK_WAITS, PERSIST_FIRST } from "../rules.ts";
import type { SyncedLog } from "./syncedLog.ts";

/** Checks one leader epoch of a partition in "isr" mode against the fetches that its leader has received. */
export class PartitionLeader {
  readonly led: LedPartition;
  readonly #broker: Broker;
  readonly #report: Report;
  /** The highest fetch offset of each follower in this epoch. */
  readonly #fetched = new Map<NodeId, number>();
  #metadata: PartitionMetadata;
  /** The leader's metadata before the current step. */
  #cluster: ClusterMetadata;
  #highWatermark: number;
  #end: number;

  constructor(broker: Broker, led: LedPartition, report: Report) {
    this.led = led;
    this.#broker = broker;
    this.#report = report;
    this.#metadata = led.metadata;
    this.#cluster = broker.metadata;
    this.#highWatermark = led.log.highWatermark;
    this.#end = led.log.logEndOffset;
    // The election vouches for the ISR up to the high watermark.
    for (const replica of led.metadata.isr) this.#fetched.set(replica, this.#highWatermark);
  }

  fetching(replica: NodeId, { currentLeaderEpoch, fetchOffset, topicId }: FetchPartition): void {
    if (currentLeaderEpoch !== this.led.leaderEpoch || topicId !== this.led.log.topicId) return;
    if (fetchOffset > (this.#fetched.get(replica) ?? 0)) this.#fetched.set(replica, fetchOffset);
  }

  /** `newest` is the most recent metadata that any broker has applied. */
  stepped(newest: ClusterMetadata, synced: SyncedLog): void {
    const { log, metadata } = this.led;
    const hasRisen = log.highWatermark > this.#highWatermark;
    if (hasRisen || metadata !== this.#metadata) this.#checkHighWatermark(newest, synced, hasRisen);
    if (log.logEndOffset > this.#end && this.#isUnderMinIsr && this.#isWaitingForAll())
      this.#fail(`accepted a record with acks=all, but ${this.#smallIsr}`);
    if (log.logEndOffset > this.#end) this.#checkProducer();
    if (this.#broker.metadata !== this.#cluster) this.#checkIsr();
    this.#metadata = metadata;
    this.#cluster = this.#broker.metadata;
    this.#highWatermark = log.highWatermark;
    this.#end = log.logEndOffset;
  }

  #checkProducer(): void {
    const { batches, producers, topic } = this.led.log;
    const last = batches.at(-1);
    if (last === undefined || !isSequenced(last, topic) || producers.has(last)) return;
    const text = `did not record sequence ${last.baseSequence} of producer ${last.producerId}, so it cannot detect a retry`;
    this.#fail(text, SequencesOnce.rule);
  }

  #checkIsr(): void {
    const { key, metadata } = this.led;
    const applied = this.#broker.metadata.partitions.get(key)?.isr ?? metadata.isr;
    if (applied.join() === metadata.isr.join()) return;
    this.#fail(
      `uses the ISR ${nodeNames(metadata.isr)}, but its metadata has ${nodeNames(applied)}`,
    );
  }

  #checkHighWatermark(newest: ClusterMetadata, synced: SyncedLog, hasRisen: boolean): void {
    const { log, metadata, key, leaderEpoch } = this.led;
    const { highWatermark } = log;
    if (highWatermark <= log.logStartOffset) return;
    const { id } = this.#broker;
    // The leader must also wait for a follower that it has proposed, because that may be committed by now.
    const latest = newest.partitions.get(key);
    const isSame =
      latest?.leaderEpoch === leaderEpoch && newest.topics.get(log.topic)?.topicId === log.topicId;
    const isBehind = (replica: NodeId): boolean =>
      replica !== id && (this.#fetched.get(replica) ?? 0) < highWatermark;
    const behind = metadata.isr.find(isBehind) ?? (isSame ? latest.isr.find(isBehind) : undefined);
    if (behind !== undefined) {
      const position = this.#fetched.get(behind) ?? 0;
      const fetched = `has confirmed only the records before offset ${position}`;
      this.#fail(
        `has high watermark ${highWatermark}, but ${nodeName(behind)} is in the ISR and ${fetched}`,
        HIGH_WATERMARK_WAITS,
        { nodes: [id, behind], position },
      );
    } else if (hasRisen && highWatermark > synced.endOf(log)) {
      const disk = `the log on its disk ends at ${synced.endOf(log)}`;
      this.#fail(`raised the high watermark to ${highWatermark}, but ${disk}`, PERSIST_FIRST);
    } else if (hasRisen && this.#isUnderMinIsr) {
      this.#fail(`raised the high watermark to ${highWatermark}, but ${this.#smallIsr}`);
    }
  }

  /** True only if the ISR was too small both before and after the step. */
  get #isUnderMinIsr(): boolean {
    const isUnder = (partition: PartitionMetadata, { topics }: ClusterMetadata): boolean =>
      topics.has(partition.topic) &&
      partition.isr.length < minIsrOf(topics.get(partition.topic)!, partition);
    return (
      isUnder(this.#metadata, this.#cluster) && isUnder(this.led.metadata, this.#broker.metadata)
    );
  }

  get #smallIsr(): string {
    return `its ISR (${nodeNames(this.led.metadata.isr)}) is smaller than min.insync.replicas`;
  }

  /** Whether a request with acks=all is waiting for a record that this step appended. */
  #isWaitingForAll(): boolean {
    return this.#broker.pendingProduces.some(
      ({ acks, partitions }) =>
        acks === -1 &&
        partitions.some(
          ({ key, baseOffset, errorCode }) =>
            key === this.led.key && errorCode === null && baseOffset >= this.#end,
        ),
    );
  }

  #fail(text: string, rule = HIGH_WATERMARK_WAITS, site: ViolationSite = {}): void {
    const { key, leaderEpoch } = this.led;
    const { id } = this.#broker;
    const sentence = `${nodeName(id)}, leader of ${key} in epoch ${leaderEpoch}, ${text}.`;
    this.#report(rule, sentence, { nodes: [id], partition: key, ...site });
  }
}
