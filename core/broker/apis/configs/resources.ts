import type { NodeId } from "../../../base/ids.ts";
import { isTopicName } from "../../../metadata/index.ts";
import { ConfigResourceType, ErrorCode } from "../../../wire/index.ts";
import { quoted } from "../../quoted.ts";
import type { TopicRejection } from "../../controller/rejection.ts";

export interface ConfigResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

/** Returns why broker `id` can neither describe nor alter the configs of a resource, or null if it can. */
export function resourceProblem(
  { resourceType, resourceName: name }: ConfigResource,
  id: NodeId,
): TopicRejection | null {
  switch (resourceType) {
    case ConfigResourceType.TOPIC: {
      const errorMessage = `${quoted(name)} is not a valid topic name.`;
      return isTopicName(name)
        ? null
        : { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, errorMessage };
    }
    case ConfigResourceType.BROKER:
    case ConfigResourceType.BROKER_LOGGER:
      // The empty name selects the defaults of all brokers.
      if (name === "" ? resourceType === ConfigResourceType.BROKER : name === String(id))
        return null;
      return invalidRequest(
        `This is broker ${id}, not ${quoted(name)}. Send the request to that broker.`,
      );
    case ConfigResourceType.GROUP:
      return name === "" ? invalidRequest("The group name must not be empty.") : null;
    case ConfigResourceType.CLIENT_METRICS:
      return invalidRequest("Client metrics are not supported.");
    default:
      return invalidRequest(`Unknown resource type ${resourceType}.`);
  }
}

export function noSuchTopic(topic: string): TopicRejection {
  const errorMessage = `Topic ${topic} does not exist.`;
  return { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage };
}

export function invalidRequest(errorMessage: string): TopicRejection {
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
}
