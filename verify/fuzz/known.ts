import { ErrorCode } from "../../core/wire/index.ts";
import type { ClientRequest, ClientResponse, TopicPartitions } from "../../core/wire/index.ts";

export interface KnownMember {
  readonly groupId: string;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  /** The generation in the classic protocol, or else the member epoch. */
  readonly generationId: number;
}

interface KnownConsumer extends KnownMember {
  readonly assigned: readonly TopicPartitions[];
}

export interface KnownProducer {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The next sequence number, by topic and partition. */
  readonly sequences: Map<string, number>;
}

const KNOWN_MAX = 6;

/** The IDs and epochs in earlier responses, with which a request passes the coordinators' fencing. */
export class Known {
  /** Members of the classic protocol. */
  readonly members = new Recent<KnownMember>();
  /** Members of the consumer protocol (KIP-848). */
  readonly consumers = new Recent<KnownConsumer>();
  readonly producers = new Recent<KnownProducer>();
  readonly topicIds = new Map<string, string>();

  learn(request: ClientRequest, response: ClientResponse): void {
    if (request.api === "joinGroup" && response.api === "joinGroup") {
      const { groupId, groupInstanceId } = request;
      const { memberId, generationId, errorCode } = response;
      if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
        this.members.set(memberId, { groupId, memberId, groupInstanceId, generationId });
      }
    } else if (request.api === "consumerGroupHeartbeat" && response.api === request.api) {
      const { groupId, instanceId: groupInstanceId } = request;
      const { memberEpoch: generationId, assignment, errorCode } = response;
      const memberId = response.memberId ?? request.memberId;
      const key = `${groupId} ${memberId}`;
      const assigned = assignment?.topicPartitions ?? this.consumers.get(key)?.assigned ?? [];
      if (errorCode === ErrorCode.NONE && generationId > 0) {
        this.consumers.set(key, { groupId, memberId, groupInstanceId, generationId, assigned });
      } else if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.UNKNOWN_MEMBER_ID) {
        this.consumers.delete(key);
      }
    } else if (
      (request.api === "initProducerId" || request.api === "endTxn") &&
      (response.api === "initProducerId" || response.api === "endTxn")
    ) {
      const { transactionalId } = request;
      const { errorCode, producerId = -1, producerEpoch = -1 } = response;
      if (errorCode !== ErrorCode.NONE || transactionalId === null || producerId < 0) return;
      const producer = { transactionalId, producerId, producerEpoch, sequences: new Map() };
      this.producers.set(transactionalId, producer);
    } else if (response.api === "createTopics") {
      for (const { topic, topicId, errorCode } of response.topics) {
        if (errorCode === ErrorCode.NONE && /[^0]/.test(topicId)) this.topicIds.set(topic, topicId);
      }
    }
  }
}

/** Keeps the values that were set most recently. */
class Recent<Value> extends Map<string, Value> {
  get all(): Value[] {
    return [...this.values()];
  }

  override set(key: string, value: Value): this {
    this.delete(key);
    for (const oldest of [...this.keys()].slice(0, 1 - KNOWN_MAX)) this.delete(oldest);
    return super.set(key, value);
  }
}
