import { ErrorCode, NO_TOPIC_ID } from "../../../wire/index.ts";
import type { CreateTopicsRequest, CreateTopicsResponse } from "../../../wire/index.ts";
import type { TopicSpec } from "../../controller/creatableTopic.ts";
import type { Origin } from "../../outbox.ts";
import { isInternalTopic } from "../../replicas/internalTopic.ts";
import type { ApiContext } from "../apiContext.ts";
import { createdTopicConfigs } from "../configs/topicConfigs.ts";

type CreatedConfigs = NonNullable<CreateTopicsResponse["topics"][number]["configs"]>;

const NOT_CREATED = {
  topicId: NO_TOPIC_ID,
  partitionCount: -1,
  replicationFactor: -1,
  configs: [],
};

/** Creates topics, and responds once their partitions have leaders. Runs only on the controller. */
export function createTopics(
  { out, topics, config, state }: Pick<ApiContext, "out" | "topics" | "config" | "state">,
  origin: Origin,
  request: CreateTopicsRequest,
): void {
  topics.create(request, (results) => {
    // Describing the configs of 2,000 topics one by one would delay the heartbeats.
    const known = new Map<string, CreatedConfigs>();
    const configsOf = (spec: TopicSpec): CreatedConfigs => {
      const internalName = isInternalTopic(spec.topic) && spec.topic;
      const key = JSON.stringify([internalName, spec.config, spec.otherOptions]);
      const configs =
        known.get(key) ??
        createdTopicConfigs(spec, config, state.metadata).map(
          ({ name, value, readOnly, configSource }) => ({ name, value, readOnly, configSource }),
        );
      known.set(key, configs);
      return configs;
    };
    const described = results.map((result) => {
      if ("errorCode" in result) return { ...result, ...NOT_CREATED };
      const { spec, topicId } = result;
      const { topic, partitionCount, replicationFactor } = spec;
      const success = { errorCode: ErrorCode.NONE, errorMessage: null };
      return {
        topic,
        topicId,
        ...success,
        partitionCount,
        replicationFactor,
        configs: configsOf(spec),
      };
    });
    out.respond(origin, { api: request.api, topics: described });
  });
}
