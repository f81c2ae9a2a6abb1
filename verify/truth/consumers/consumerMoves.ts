/** A visitor's moves with consumers that work, at the Lab's own pace. */
import type { Chance } from "../../../core/base/chance.ts";
import { POISON_VALUE } from "../../../core/clients/consumer/tuning.ts";
import type { ConsumerTuning } from "../../../core/clients/consumer/tuning.ts";
import type { ActionBody } from "../../../core/sim/index.ts";
import { SITUATIONS, withOrders } from "../../../core/view/testing/consumerRuns.contract.ts";
import type { Moves } from "../../explore/profiles/long/script.ts";
import type { Visitor } from "../visitor.ts";

const topic = "orders";
const [PRODUCER, TRANSACTIONAL] = [2, 7];
const CONSUMERS = [3, 4, 5, 6];
const WORK_MS = [0, 20, 60, 150, 400];
const CONFIGS = [
  "",
  "",
  "configs=(retention.ms=3000 segment.bytes=600)",
  "configs=(cleanup.policy=compact segment.bytes=600 min.cleanable.dirty.ratio=0.1)",
];

/** A topic with a steady producer, and a first consumer. */
export function consumerSetup(chance: Chance): string {
  const anyOf = <Item>(items: readonly Item[]): Item => items[chance.below(items.length)]!;
  return `cluster logRetentionCheckIntervalMs=500 metadataMaxAgeUs=2s groupConsumerSessionTimeoutMs=6000 groupConsumerHeartbeatIntervalMs=${anyOf([1_000, 2_000])}
    timeOut n1
    run 700ms
    createTopic orders partitionCount=${anyOf([1, 2, 3, 5])} ${anyOf(CONFIGS)}
    run 1s
    startProducer c2 orders recordsPerSecond=${anyOf([5, 10, 20])} keyCount=10 idempotent=true
    startConsumer c3 orders group=readers workMs=${anyOf(WORK_MS)} commit=${anyOf(["auto", "before", "after"])}
    run 6s`;
}

const anyGroup = (visitor: Visitor): string => (visitor.oneIn(5) ? "audit" : "readers");
const anyConsumer = (visitor: Visitor): number =>
  visitor.pick(visitor.world.clients.filter(({ kind }) => kind === "consumer"))?.client ?? 3;

const anyTuning = (visitor: Visitor, client: number): ConsumerTuning => ({
  workMs: visitor.pick(WORK_MS)!,
  maxPollRecords: visitor.pick([5, 20, 40]),
  maxPollIntervalMs: visitor.pick([2_000, 4_000, 6_000]),
  commit: visitor.pick(["auto", "before", "after"] as const),
  instanceId: visitor.oneIn(4) ? `i${client}` : null,
  autoOffsetReset: visitor.pick(["earliest", "earliest", "earliest", "latest", "none"] as const),
  onPoison: visitor.pick(["crash", "skip", "deadLetter"] as const),
});

const act =
  (draw: (visitor: Visitor) => ActionBody | readonly ActionBody[]): Moves<Visitor>[number][0] =>
  (visitor) => {
    for (const body of [draw(visitor)].flat()) visitor.act(body);
  };

const start = act((visitor) => {
  const client = visitor.pick(CONSUMERS)!;
  const groupProtocol = visitor.oneIn(3) ? "consumer" : "classic";
  const settings = {
    groupProtocol,
    ...anyTuning(visitor, client),
    isolationLevel: "read_committed",
  } as const;
  return { kind: "startConsumer", client, topic, group: anyGroup(visitor), ...settings };
});

const restart = act((visitor) => {
  const client = visitor.pick(CONSUMERS)!;
  return { kind: "restartClient", client, ...(visitor.oneIn(2) && anyTuning(visitor, client)) };
});

const transact = act((visitor) => {
  const client = TRANSACTIONAL;
  return [
    {
      kind: "startTransactionalProducer",
      client,
      transactionalId: "t",
      transactionVersion: 2,
      timeoutMs: 5_000,
    },
    { kind: "beginTransaction", client },
    { kind: "produceInTransaction", client, topic, partition: 0, key: "a", value: "1" },
    { kind: visitor.oneIn(2) ? "commitTransaction" : "abortTransaction", client },
  ];
});

/** Takes one node down at a time, so that no committed record is lost. */
const toggleNode = act((visitor) => {
  const down = visitor.world.processes.find(({ state }) => state !== "running");
  return down
    ? { kind: "restart", node: down.node }
    : { kind: "kill", node: visitor.anyNode().node };
});

export const CONSUMER_MOVES: Moves<Visitor> = [
  [start, 5],
  [restart, 4],
  [
    act((visitor) => ({
      kind: "stopClient",
      client: anyConsumer(visitor),
      crash: !visitor.oneIn(3),
    })),
    5,
  ],
  [
    act((visitor) => ({
      kind: "setWork",
      client: anyConsumer(visitor),
      workMs: visitor.pick(WORK_MS)!,
    })),
    4,
  ],
  [
    act((visitor) => ({
      kind: "setLoad",
      client: PRODUCER,
      recordsPerSecond: visitor.pick([5, 20, 30]),
      hotKeyPercent: visitor.pick([0, 80]),
    })),
    2,
  ],
  [
    act(() => ({
      kind: "produce",
      topic,
      partition: 0,
      key: "p",
      value: POISON_VALUE,
      acks: -1,
      node: null,
    })),
    1,
  ],
  [
    act((visitor) => ({
      kind: "resetOffsets",
      group: anyGroup(visitor),
      topic,
      to: visitor.pick(["earliest", "latest"] as const),
    })),
    4,
  ],
  [act((visitor) => ({ kind: "expireMember", group: anyGroup(visitor), member: null })), 1],
  [
    act(() => ({ kind: "admin", command: { kind: "createPartitions", topic, partitionCount: 6 } })),
    1,
  ],
  [transact, 1],
  [toggleNode, 1],
];

const withReader = (settings: string, steps: string): string =>
  withOrders(
    "partitionCount=1",
    "recordsPerSecond=10",
    `startConsumer c3 orders group=readers ${settings}\n${steps.replaceAll("; ", "\n")}`,
  );

/** The common situations, and those that random runs seldom reach. */
export const CONSUMER_SITUATIONS: Readonly<Record<string, string>> = {
  ...SITUATIONS,
  "a crash before the first commit": withReader(
    "workMs=150 commit=after",
    "run until=7s; stopClient c3 crash; restartClient c3 workMs=0; run until=16s",
  ),
  "a stop whose commit fails": withReader(
    "",
    "run until=8s; injectFault error api=OffsetCommit error=REQUEST_TIMED_OUT times=9; run until=9s; restartClient c3; run until=16s",
  ),
  "a member that works on after it has left": withReader(
    "workMs=500 maxPollIntervalMs=2000 commit=after",
    "run until=6s; startConsumer c4 orders group=readers; run until=14s",
  ),
  "a reset to the earliest offsets": withReader(
    "",
    "run until=7s; stopClient c3; run until=8s; resetOffsets readers orders earliest; run until=9s; restartClient c3; run until=14s",
  ),
  "a reset to the latest offsets": withReader(
    "",
    "run until=7s; stopClient c3; run until=9s; resetOffsets readers orders latest; run until=10s",
  ),
  "a consumer without an offset": withReader("autoOffsetReset=none", "run until=8s"),
  "a poison record that is skipped": withReader(
    "onPoison=skip",
    "run until=7s; produce orders 0 key=p value=<poison>; run until=8s",
  ),
};
