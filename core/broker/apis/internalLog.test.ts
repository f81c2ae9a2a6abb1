import { expect, test } from "vitest";
import { partitionKey } from "../../metadata/index.ts";
import type { PartitionsContext } from "../context.ts";
import type { Topics } from "../controller/topics.ts";
import { OFFSETS_TOPIC } from "../replicas/internalTopic.ts";
import { InternalLog } from "./internalLog.ts";

test("a coordinator does not load a marker that was appended in its epoch until it is replicated", () => {
  const log = { highWatermark: 4, logEndOffset: 5 };
  const led = new Map([[partitionKey(OFFSETS_TOPIC, 0), { log, isHighWatermarkKnown: true }]]);
  const context = { partitions: { led } } as unknown as PartitionsContext;
  const topic = new InternalLog(OFFSETS_TOPIC, context, {} as Topics);
  expect(topic.read(0)?.isComplete).toBe(false);
  log.highWatermark = 5;
  expect(topic.read(0)?.isComplete).toBe(true);
});
