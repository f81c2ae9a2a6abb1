import { configResource, dynamicConfigsOf } from "../../../metadata/dynamicConfigs.ts";
import { OTHER_OPTIONS, TOPIC_OPTIONS } from "../../../metadata/index.ts";
import type {
  ClusterMetadata,
  OtherOptionChanges,
  OtherOptions,
  TopicMetadata,
} from "../../../metadata/index.ts";
import { areOptionsSet } from "../../../metadata/otherOptionChanges.ts";
import { PINNED } from "../../../metadata/otherOptions.ts";
import { MIN_ISR, minIsrOriginOf } from "../../../metadata/minIsr.ts";
import type { BrokerConfig } from "../../config.ts";
import { alterTopic } from "../../console/topicChanges.ts";
import { done, proposing, waiting } from "../../controller/change.ts";
import type { Change, ChangeStep } from "../../controller/change.ts";
import { defaultTopicConfig, minIsrUpdate } from "../../topicDefaults.ts";

const ALTERABLE = TOPIC_OPTIONS.filter(({ mayBeAltered }) => mayBeAltered);

/** The configs that a request changes, so that it does not undo a concurrent change to another one. */
export interface Scope {
  /** Null if the request replaces all configs. */
  readonly names: readonly string[] | null;
  /** The configs that the resource can have. */
  readonly known: readonly { readonly name: string }[];
}

export function configureTopic(
  metadata: ClusterMetadata,
  topic: TopicMetadata,
  wanted: Pick<TopicMetadata, "config" | "otherOptions">,
  names: Scope["names"],
): Change {
  const options = ALTERABLE.filter(({ name }) => names?.includes(name) ?? true);
  const scope = { names, known: OTHER_OPTIONS };
  const otherOptions = changesBetween(topic.otherOptions, wanted.otherOptions, scope);
  return alterTopic(metadata, topic.topic, {
    ...Object.fromEntries(options.map(({ field }) => [field, wanted.config[field]])),
    ...(Object.keys(otherOptions).length > 0 && { otherOptions }),
  });
}

export function configureResource(
  kind: "broker" | "group",
  name: string,
  before: OtherOptions,
  after: OtherOptions,
  scope: Scope,
): Change {
  const resource = configResource(kind, name);
  const configs = changesBetween(before, after, scope);
  const command = { kind: "alterConfigs", resource, configs } as const;
  return (metadata) => {
    if (areOptionsSet(dynamicConfigsOf(metadata, kind, name), configs)) return done([]);
    const obstacle = `The change to the ${kind} configs is not committed yet.`;
    return proposing(obstacle, `configs of ${resource}`, command, metadata.dynamicConfigs ?? null);
  };
}

/**
 * Topics store their `TOPIC_OPTIONS`, so a new default is first written to those that inherit it. In this
 * order, repeating an interrupted request completes it. An inherited minimum ISR comes last, because the
 * controller derives it from the committed default.
 */
export function configureBroker(
  metadata: ClusterMetadata,
  broker: BrokerConfig,
  name: string,
  after: OtherOptions,
  scope: Scope,
): Change {
  const before = dynamicConfigsOf(metadata, "broker", name);
  const from = defaultTopicConfig(broker);
  const to = defaultTopicConfig({ topicDefaults: { ...broker.properties, ...after } });
  const moved = ALTERABLE.filter((option) => before[option.name] !== after[option.name]);
  let topics = [...metadata.topics.values()].flatMap((topic) =>
    moved.flatMap(({ name: option, field }) => {
      if (topic.otherOptions?.[option] === PINNED || from[field] === to[field]) return [];
      if (option === MIN_ISR && minIsrOriginOf(topic) !== null) return [];
      const value = topic.config[field];
      if (value === from[field]) return alterTopic(metadata, topic.topic, { [field]: to[field] });
      const pin = { otherOptions: { [option]: PINNED } };
      return value === to[field] ? alterTopic(metadata, topic.topic, pin) : [];
    }),
  );
  const last = configureResource("broker", name, before, after, scope);
  return (current) => {
    const steps = topics.map((change) => change(current));
    topics = topics.filter((_, at) => steps[at]?.kind === "waiting");
    if (topics.length > 0) return afterAll(steps);
    const step = last(current);
    if (step.kind === "waiting" || before[MIN_ISR] === after[MIN_ISR]) return step;
    // The response waits for these topics, so that the client never reads their old minimum.
    const updates = [...current.topics.values()].flatMap((topic) => {
      const update = minIsrUpdate(current, topic, broker);
      return update === null ? [] : alterTopic(current, topic.topic, update)(current);
    });
    return updates.length === 0 ? step : afterAll(updates);
  };
}

function afterAll(steps: readonly ChangeStep[]): ChangeStep {
  const proposals = steps.flatMap((step) => (step.kind === "waiting" ? step.proposals : []));
  return waiting("The new default is not committed for all topics yet.", proposals);
}

function changesBetween(
  before: OtherOptions | undefined,
  after: OtherOptions | undefined,
  { names, known }: Scope,
): OtherOptionChanges {
  const deleted = Object.fromEntries(Object.keys(before ?? {}).map((name) => [name, null]));
  const all: Record<string, string | null> = { ...deleted, ...after };
  if (names === null) return all;
  // A concurrent request may set a config that is absent now, so its deletion must be proposed too.
  for (const { name } of known) all[name] ??= null;
  return Object.fromEntries(Object.entries(all).filter(([name]) => names.includes(name)));
}
