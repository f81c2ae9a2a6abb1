import type { ClusterMetadata } from "../../../metadata/index.ts";
import type { Forwarded, SeenTopic } from "../../../wire/interBroker.ts";

/** Adds the topic ids that this broker knows to a request that it forwards. */
export function withSeenTopics<Request>(
  { topics }: ClusterMetadata,
  request: Request,
  named: readonly { readonly topic: string | null }[],
): Forwarded<Request> {
  const seenTopics = [...new Set(named.map(({ topic }) => topic))].flatMap((name): SeenTopic[] => {
    const known = name === null ? undefined : topics.get(name);
    return known === undefined ? [] : [{ topic: known.topic, topicId: known.topicId }];
  });
  return { ...request, seenTopics };
}

/** A request may name thousands of topics, so its list is indexed once. */
const seenIds = new WeakMap<readonly SeenTopic[], ReadonlyMap<string, string>>();

/** Whether the forwarding broker had a different id for this topic name. */
export function isForOtherTopic(
  { topics }: ClusterMetadata,
  { seenTopics }: Forwarded<object>,
  topic: string | null,
): boolean {
  if (seenTopics === undefined || topic === null) return false;
  const ids = seenIds.get(seenTopics) ?? new Map(seenTopics.map((one) => [one.topic, one.topicId]));
  seenIds.set(seenTopics, ids);
  const known = topics.get(topic);
  return known !== undefined && ids.has(topic) && known.topicId !== ids.get(topic);
}
