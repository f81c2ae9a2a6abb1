import { scriptedRun } from "../../scenario/scriptedRun.ts";
import { CauseLog } from "../../world/causeLog.ts";
import type { WorldHooks } from "../../world/hooks.ts";
import { createWorld } from "../../world/world.ts";
import { Projector } from "../project.ts";

/** Creates the topic "orders", starts producer c2 at 2 s, and continues with the steps. */
export const withOrders = (topic: string, producer: string, steps: string): string => `
  cluster seed=7 logRetentionCheckIntervalMs=500
  run until=1s
  createTopic orders ${topic}
  run until=2s
  startProducer c2 orders ${producer}
  ${steps}`;

const ONE = "partitionCount=1";
const TWO = "partitionCount=2";

/** The situations in which applications commonly meet Kafka's consumer. */
export const SITUATIONS = {
  lag: withOrders(
    TWO,
    "recordsPerSecond=10",
    `startConsumer c3 orders group=readers workMs=50
    run until=8s
    setWork c3 200
    run until=16s`,
  ),
  storm: withOrders(
    ONE,
    "recordsPerSecond=20",
    `startConsumer c3 orders group=readers workMs=10 maxPollRecords=40 maxPollIntervalMs=4000 commit=after
    run until=8s
    setWork c3 140
    run until=40s`,
  ),
  deploy: withOrders(
    "partitionCount=4",
    "recordsPerSecond=10",
    `startConsumer c3 orders group=readers workMs=20 groupProtocol=consumer
    startConsumer c4 orders group=readers workMs=20 groupProtocol=consumer
    run until=13400ms
    stopClient c3
    run until=20s`,
  ),
  duplicates: withOrders(
    ONE,
    "recordsPerSecond=30",
    `startConsumer c3 orders group=readers
    startConsumer c4 orders group=readers
    run until=10800ms
    stopClient c3 crash
    run until=21s`,
  ),
  skips: withOrders(
    ONE,
    "recordsPerSecond=10",
    `startConsumer c3 orders group=readers workMs=90 commit=before
    run until=8500ms
    stopClient c3 crash
    run until=10s
    restartClient c3 workMs=20
    run until=20s`,
  ),
  hotKey: withOrders(
    "partitionCount=4",
    "recordsPerSecond=20 keyCount=10",
    `${[3, 4, 5, 6, 7].map((at) => `startConsumer c${at} orders group=readers workMs=90`).join("\n")}
    run until=10s
    setLoad c2 hotKeyPercent=80
    run until=20s`,
  ),
  poison: withOrders(
    ONE,
    "recordsPerSecond=5",
    `startConsumer c3 orders group=readers workMs=20 commit=after
    run until=8s
    produce orders 0 key=p value=<poison>
    run until=18s`,
  ),
  retention: withOrders(
    `${ONE} configs=(retention.ms=3000 segment.bytes=2000)`,
    "recordsPerSecond=10",
    `startConsumer c3 orders group=readers
    run until=8s
    stopClient c3
    run until=20s
    restartClient c3
    run until=27s`,
  ),
};

/** A world for a script, which has not run yet. */
export function consumerRun(script: string, hooks: WorldHooks = {}) {
  const { run, endsAtUs } = scriptedRun(script);
  const [projector, causes] = [new Projector(), new CauseLog()];
  const { onEvent, onStep } = projector;
  const world = createWorld(run, { onEvent, onStep, causes, ...hooks });
  const viewAt = (atUs = endsAtUs) => {
    world.runUntil(atUs);
    return projector.project(world);
  };
  return { world, projector, causes, endsAtUs, viewAt };
}
