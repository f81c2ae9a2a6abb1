import { NO_TOPIC_ID, topicOfId } from "../../../metadata/index.ts";
import type { ClusterMetadata } from "../../../metadata/index.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type { DeleteTopicsRequest } from "../../../wire/index.ts";
import type { Forwarded } from "../../../wire/interBroker.ts";
import type { BeginChange } from "../../console/changes.ts";
import { deleteTopic, DELETION_DISABLED } from "../../console/topicChanges.ts";
import { rejected } from "../../controller/change.ts";
import type { Change } from "../../controller/change.ts";
import { repeatedName, splitRepeated } from "../../controller/repeated.ts";
import type { Origin } from "../../outbox.ts";
import { startAll, withOutcomes } from "../changeOutcome.ts";
import { unlessRecreated } from "../forwarding/forwardedChange.ts";
import type { ApiContext } from "../apiContext.ts";

/** A topic in the request. Its missing name or id is filled in for the response once it is found. */
interface Target {
  topic: string | null;
  topicId: string;
}

/** Older clients do not know TOPIC_DELETION_DISABLED. */
const DISABLED_ERROR_SINCE = 3;

/** Deletes topics by name or by id (KIP-516). Runs only on the controller. */
export function deleteTopics(
  { out, config, changes, state }: ApiContext,
  origin: Origin,
  request: Forwarded<DeleteTopicsRequest>,
): void {
  const { api, timeoutMs } = request;
  const targets = request.topics.map(({ topic, topicId }): Target => ({ topic, topicId }));
  if (config.deleteTopicEnable === false) {
    const isOld = origin.kind === "client" && origin.apiVersion < DISABLED_ERROR_SINCE;
    const errorCode = isOld ? ErrorCode.INVALID_REQUEST : ErrorCode.TOPIC_DELETION_DISABLED;
    const topics = targets.map((one) => ({ ...one, errorCode, errorMessage: DELETION_DISABLED }));
    return out.respond(origin, { api, topics });
  }
  const invalid = (one: Target, errorMessage: string) => {
    return { ...one, errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
  };
  const ambiguous = targets.filter(isAmbiguous);
  const { single, repeated } = splitRepeated(
    targets.filter((one) => !isAmbiguous(one)),
    targetKey,
  );
  const rejected = [
    ...ambiguous.map((one) => invalid(one, "Specify either a topic name or a topic id.")),
    ...repeated.map((one) => invalid(one, repeatedName(one.topic ?? one.topicId))),
  ];
  // A topic that is listed both by name and by id gets one error, under its name.
  const ids = new Set([...single, ...repeated].map(({ topicId }) => topicId));
  const names = new Set(single.map(({ topic }) => topic));
  const kept = single.filter(({ topic, topicId }) => {
    const known = topic === null ? topicOfId(state.metadata.topics, topicId) : undefined;
    return known === undefined || !names.has(known.topic);
  });
  const begins = kept.map((one): BeginChange => {
    return unlessRecreated(request, one.topic, (metadata) => deletion(metadata, one, ids));
  });
  startAll(changes, begins, { timeoutMs }, (ends) => {
    const results = withOutcomes(kept, ends).map(([target, outcome]) => ({
      ...target,
      ...outcome,
    }));
    out.respond(origin, { api, topics: [...rejected, ...results] });
  });
}

function deletion(metadata: ClusterMetadata, target: Target, ids: ReadonlySet<string>): Change {
  const { topic, topicId } = target;
  if (topic === null) {
    const known = topicOfId(metadata.topics, topicId);
    if (known === undefined) {
      return () => rejected(ErrorCode.UNKNOWN_TOPIC_ID, `Unknown topic id ${topicId}.`);
    }
    target.topic = known.topic;
    return deleteTopic(metadata, known.topic);
  }
  target.topicId = metadata.topics.get(topic)?.topicId ?? NO_TOPIC_ID;
  if (target.topicId === NO_TOPIC_ID || !ids.has(target.topicId))
    return deleteTopic(metadata, topic);
  return () => rejected(ErrorCode.INVALID_REQUEST, repeatedName(topic));
}

function isAmbiguous({ topic, topicId }: Target): boolean {
  return (topic === null) === (topicId === NO_TOPIC_ID);
}

function targetKey({ topic, topicId }: Target): string {
  return `${topicId} ${topic}`;
}
