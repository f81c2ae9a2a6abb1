import { utf8Encode } from "../../base/utf8.ts";
import { wallClockMs } from "../../broker/clock.ts";
import type { Broker } from "../../broker/index.ts";
import { isInternalTopic } from "../../metadata/index.ts";
import type { ActionWorld } from "../../actions/action.ts";
import type { SentRecord } from "../../clients/history.ts";

/** More than the headers of a batch, its only record and any compression format. */
const BATCH_OVERHEAD_BYTES = 150;
const SIZE_LIMITS = ["max.message.bytes", "max.decompressed.message.bytes"];
const TIME_LIMITS = ["after", "before", "difference"].map(
  (name) => `message.timestamp.${name}.max.ms`,
);

/** Whether the topic, or one of its limits, may reject a record of the interactive client. */
export function mayBeRejected(
  { topic, key, value }: SentRecord,
  { metadata, config }: Broker,
  world: ActionWorld,
): boolean {
  const configs = { ...config.topicDefaults, ...metadata.topics.get(topic)?.otherOptions };
  const isBelow = (names: readonly string[], needed: number): boolean =>
    names.some((name) => Number(configs[name] ?? Infinity) < needed);
  const skewsMs = world.processes.map(({ clock }) =>
    Math.abs(clock.wallClockMs(world.nowUs) - wallClockMs(world)),
  );
  return (
    isInternalTopic(topic) ||
    isBelow(SIZE_LIMITS, utf8Encode(key + value).length + BATCH_OVERHEAD_BYTES) ||
    isBelow(TIME_LIMITS, Math.max(...skewsMs) + world.options.clientRequestTimeoutUs / 1_000)
  );
}
