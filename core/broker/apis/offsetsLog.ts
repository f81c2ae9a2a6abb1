import { partitionKey, topicOfId } from "../../metadata/clusterMetadata.ts";
import { dynamicConfigsOf } from "../../metadata/dynamicConfigs.ts";
import type { GroupHash, OtherOptions } from "../../metadata/index.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { AddedPartitions } from "../../wire/index.ts";
import type { Topics } from "../controller/topics.ts";
import type { OffsetsTopic } from "../groups/offsetsTopic.ts";
import { OFFSETS_TOPIC } from "../replicas/internalTopic.ts";
import { EPOCH_GUARD } from "../replicas/producerStates.ts";
import { offsetsCommitTimeoutUs } from "../timeouts.ts";
import { InternalLog } from "./internalLog.ts";
import type { ServingContext } from "./servingContext.ts";

/** The offsets topic on this broker, and the metadata that groups need. */
export class OffsetsLog extends InternalLog implements OffsetsTopic {
  readonly #context: ServingContext;

  constructor(context: ServingContext, topics: Topics) {
    super(OFFSETS_TOPIC, context, topics);
    this.#context = context;
  }

  override get writeTimeoutUs(): number {
    return offsetsCommitTimeoutUs(this.#context.config);
  }

  get groupHash(): GroupHash | null {
    return this.metadata?.groupHash ?? null;
  }

  get retentionMs(): number | undefined {
    return this.#context.config.offsetsRetentionMs;
  }

  get topics(): OffsetsTopic["topics"] {
    return this.#context.state.metadata.topics;
  }

  topicIdOf(topic: string, partition: number): string | null {
    const known = this.#context.state.metadata.topics.get(topic);
    const exists = known !== undefined && partition >= 0 && partition < known.partitionCount;
    return exists ? known.topicId : null;
  }

  topicNameOf(topicId: string): string | null {
    return topicOfId(this.#context.state.metadata.topics, topicId)?.topic ?? null;
  }

  configsOf(groupId: string): OtherOptions {
    return dynamicConfigsOf(this.#context.state.metadata, "group", groupId);
  }

  verify(
    partition: number,
    transaction: Omit<AddedPartitions, "partitions">,
    done: (errorCode: ErrorCode) => void,
  ): void {
    const { partitions, verifier } = this.#context;
    const { producerId, producerEpoch, verifyOnly } = transaction;
    const key = partitionKey(OFFSETS_TOPIC, partition);
    const led = partitions.led.get(key);
    if (led === undefined) return done(ErrorCode.NOT_COORDINATOR);
    if (producerId < 0) return done(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    const { log, leaderEpoch } = led;
    const fenced = log.producers.checkEpoch(transaction);
    const isOpen = log.producers.transactions.isOpen(producerId, producerEpoch);
    if (fenced !== ErrorCode.NONE || isOpen) return done(fenced);
    // A marker may end the transaction while its coordinator's response is on the way.
    const guard = verifyOnly ? log.logEndOffset : EPOCH_GUARD;
    const request = { ...transaction, partitions: [{ topic: OFFSETS_TOPIC, partition }] };
    verifier.verify(request, ([errorCode = ErrorCode.NETWORK_EXCEPTION]) => {
      const current = partitions.led.get(key);
      const isLed = current?.log === log && current.leaderEpoch === leaderEpoch;
      if (!isLed) return done(ErrorCode.NOT_COORDINATOR);
      done(errorCode || log.producers.checkEpoch({ producerId, producerEpoch, guard }));
    });
  }
}
