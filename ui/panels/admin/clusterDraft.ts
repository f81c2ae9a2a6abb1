import { fieldError } from "@chronik/core/view";
import type { RunOptions } from "@chronik/core/view";
import type { InitialTopic } from "../../page.ts";
import type { PagePort } from "../../pageContext.ts";

/** The contents of the form New cluster. */
export interface ClusterDraft {
  readonly nodeCount: number;
  readonly rackCount: number;
  /** Undefined if every broker votes. */
  readonly controllerCount: number | undefined;
  readonly topics: readonly InitialTopic[];
}

/** A topic's minimum ISR, which defaults to a majority of its replicas. */
export const minIsrOf = ({ minInsyncReplicas, replicationFactor }: InitialTopic): number =>
  minInsyncReplicas ?? Math.floor(replicationFactor / 2) + 1;

/** Why the cluster cannot start, or null. The controller would reject a topic only seconds into the run. */
export function draftError(draft: ClusterDraft): string | null {
  const { nodeCount, rackCount, controllerCount = nodeCount, topics } = draft;
  const exceeds = (name: string, count: number): string | null =>
    count > nodeCount ? `${name} (${count}) must not exceed the brokers (${nodeCount}).` : null;
  const topicError = (one: InitialTopic, at: number): string | null => {
    const { topic, replicationFactor } = one;
    const invalid = fieldError({ ...one, kind: "createTopic" });
    if (invalid !== null) return `Topic ${at + 1}: ${invalid}`;
    if (topic.startsWith("__"))
      return `Rename ${topic}: names that start with __ are for internal topics.`;
    const other = topics.slice(0, at).find((each) => collide(each.topic, topic));
    if (other?.topic === topic) return `Two topics are named ${topic}. Rename one.`;
    if (other !== undefined)
      return `${other.topic} and ${topic} must differ in more than "." and "_".`;
    if (minIsrOf(one) > replicationFactor)
      return `The min ISR of ${topic} (${minIsrOf(one)}) must not exceed its replicas (${replicationFactor}).`;
    return exceeds(`The replicas of ${topic}`, replicationFactor);
  };
  const errors = [
    exceeds("The racks", rackCount),
    exceeds("The controllers", controllerCount),
    ...topics.map(topicError),
  ];
  return errors.find((error) => error !== null) ?? null;
}

const collide = (one: string, other: string): boolean =>
  one.replaceAll(".", "_") === other.replaceAll(".", "_");

const NAMES = ["orders", "payments", "users"];

/** A further topic, with a free name. */
export function nextTopic({ nodeCount, topics }: ClusterDraft): InitialTopic {
  const names = [...NAMES, ...topics.map((_, at) => `topic${at + 1}`)];
  const topic = names.find((name) => topics.every((one) => one.topic !== name))!;
  return { topic, partitionCount: nodeCount, replicationFactor: Math.min(3, nodeCount) };
}

type Presets = Pick<PagePort["runOptions"], "defaults" | "timeouts">;

export function hasKafkaTimeouts(options: Partial<RunOptions>, presets: Presets): boolean {
  const all = { ...presets.defaults, ...options };
  return Object.entries(presets.timeouts.kafka).every(
    ([name, value]) => Reflect.get(all, name) === value,
  );
}

/** The open run's options with Kafka's timeouts, or else with the Lab's wherever that run has not chosen its own. */
export function withTimeouts(
  options: Partial<RunOptions>,
  presets: Presets,
  isKafka: boolean,
): Partial<RunOptions> {
  const { lab, kafka } = presets.timeouts;
  if (isKafka) return { ...options, ...kafka };
  const dropped = hasKafkaTimeouts(options, presets) ? kafka : {};
  const own = Object.entries(options).filter(([name]) => !(name in dropped));
  return { ...lab, ...Object.fromEntries(own) };
}
