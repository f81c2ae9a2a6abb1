/** The runs used by the page benchmarks. */
import type { Action, Run, RunOptions } from "@chronik/core/sim";
import { DEFAULT_RUN_OPTIONS, firstVisit } from "@chronik/core/sim";
import { createWorld } from "@chronik/core/sim/clients";
import { SCENARIOS } from "@chronik/core/sim/scenarios";

const SEED = 1042;
const SECOND_US = 1_000_000;

/** Five brokers, one topic and a producer: a typical lesson. */
export function fiveBrokers(): Run {
  return runOf({ nodeCount: 5 }, [
    topic("orders", 3),
    producer(2, "orders", { recordsPerSecond: 2, atUs: 6 * SECOND_US }),
  ]);
}

/** The Lab's first scenario, with a producer unless the rate is 0. */
export function labWithTraffic(recordsPerSecond: number): Run {
  const run = firstVisit(SEED);
  if (recordsPerSecond === 0) return run;
  const started = producer(2, "orders", { recordsPerSecond, atUs: 4 * SECOND_US });
  return { ...run, actions: [...run.actions, started] };
}

/** Three brokers with a producer and a processor, whose group and transactional id are "orders-to-bills". */
export function everySubject(): Run {
  return runOf({}, [
    topic("orders", 3),
    topic("bills", 3),
    producer(2, "orders", { recordsPerSecond: 2, atUs: 4 * SECOND_US }),
    {
      atUs: 4 * SECOND_US,
      kind: "startProcessor",
      client: 3,
      source: "orders",
      topic: "bills",
      transactionalId: "orders-to-bills",
      transactionVersion: 2,
      timeoutMs: 60_000,
    },
  ]);
}

/** The scenario "Three zones", in which rack B fails at 5 s. */
export function lostZone(): Run {
  const run = SCENARIOS.find(({ name }) => name === "three-zones")!.run(SEED);
  const failure: Action = { atUs: 5 * SECOND_US, kind: "powerCut", nodes: [2, 5] };
  return { ...run, actions: [...run.actions, failure] };
}

/** Six brokers in three racks, of which the three observers restart in turn, 100 times. */
export function hundredFaults(): Run {
  const faults = Array.from({ length: 100 }, (_, at): Action[] => {
    const [atUs, node] = [(5 + 3 * at) * SECOND_US, 4 + (at % 3)];
    return [
      { atUs, kind: "kill", node },
      { atUs: atUs + 2 * SECOND_US, kind: "restart", node },
    ];
  });
  const options = { nodeCount: 6, rackCount: 3, controllerCount: 3 };
  return runOf(options, [topic("orders", 12), ...faults.flat()]);
}

/** Nine consumers that work on 1,000 records per second from 100 partitions, in the group "readers". */
export function nineConsumers(): Run {
  const consumers = Array.from({ length: 9 }, (_, at): Action => ({
    atUs: 5 * SECOND_US,
    kind: "startConsumer",
    client: 3 + at,
    topic: "orders",
    group: "readers",
    workMs: 8,
  }));
  const load = producer(2, "orders", {
    recordsPerSecond: 1_000,
    atUs: 4 * SECOND_US,
    keyCount: 10_000,
  });
  // The simulated disks of three brokers cannot sync so many partitions at this rate.
  return runOf({ nodeCount: 9 }, [topic("orders", 100), load, ...consumers]);
}

/** Nine brokers, 100 partitions and slow links, so that about 200 messages are in flight. */
export function hundredPartitions(): Run {
  return runOf(
    {
      nodeCount: 9,
      latencyMinUs: 250_000,
      latencyMaxUs: 500_000,
      clientLatencyMinUs: 300_000,
      clientLatencyMaxUs: 600_000,
    },
    [topic("orders", 50), topic("payments", 50), ...traffic(12, 5)],
  );
}

/** The same cluster with fast links, so that a million events take only a few simulated minutes. */
export function millionEvents(): Run {
  return runOf({ nodeCount: 9 }, [topic("orders", 50), topic("payments", 50), ...traffic(9, 3)]);
}

/**
 * The time by which a run has emitted `eventCount` events, rounded to whole seconds. Fixing the count keeps
 * results comparable if the core emits fewer events.
 */
export function timeOfEventUs(run: Run, eventCount: number): number {
  const counter = { events: 0 };
  const onEvent = (): void => void (counter.events += 1);
  const hooks = { keepRecent: false, keepHistory: false, checkers: false, onEvent };
  const world = createWorld(run, hooks);
  while (counter.events < eventCount) world.runUntil(world.nowUs + SECOND_US);
  return world.nowUs;
}

/** The query and hash of a version 1 link that opens a run at `viewAtUs`. */
export function linkTo({ seed, options, actions }: Run, viewAtUs: number): string {
  const link = { v: 1, seed, options, actions, at: viewAtUs };
  return `?seed=${seed}#run=${Buffer.from(JSON.stringify(link)).toString("base64url")}`;
}

function runOf(options: Partial<RunOptions>, actions: readonly Action[]): Run {
  return { seed: SEED, options: { ...DEFAULT_RUN_OPTIONS, ...options }, actions };
}

function topic(name: string, partitionCount: number): Action {
  return {
    atUs: 0,
    kind: "createTopic",
    topic: name,
    partitionCount,
    replicationFactor: 3,
    minInsyncReplicas: 2,
  };
}

interface Load {
  readonly recordsPerSecond: number;
  readonly atUs: number;
  readonly keyCount?: number;
}

function producer(
  client: number,
  to: string,
  { recordsPerSecond, atUs, keyCount = 64 }: Load,
): Action {
  return {
    atUs,
    kind: "startProducer",
    client,
    topic: to,
    recordsPerSecond,
    acks: -1,
    idempotent: true,
    keyCount,
    valueBytes: 16,
  };
}

/** Starts producers, then consumers, split evenly between the two topics. */
function traffic(producers: number, consumers: number): Action[] {
  const topicOf = (client: number): string => (client % 2 === 0 ? "orders" : "payments");
  const clients = Array.from({ length: producers + consumers }, (_, at) => at + 2);
  return clients.map((client, at) =>
    at < producers
      ? producer(client, topicOf(client), { recordsPerSecond: 50, atUs: 4 * SECOND_US })
      : {
          atUs: 5 * SECOND_US,
          kind: "startConsumer",
          client,
          topic: topicOf(client),
          group: null,
        },
  );
}
