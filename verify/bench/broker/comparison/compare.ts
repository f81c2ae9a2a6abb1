import { spawnSync } from "node:child_process";
import kafkajs from "kafkajs";
import { TRANSACTIONS_TOPIC } from "../../../../core/broker/replicas/internalTopic.ts";
import { kafkaClient, withAdmin } from "../../../clients/kafkajs.ts";
import { showProgress } from "../../../showProgress.ts";
import type { LoadProgram, Topic } from "./loadProgram.ts";
import { warmUp } from "./warmUp.ts";
import type { WarmUp } from "./warmUp.ts";
import { CONSUME, FEW_PARTITIONS, PRODUCE, SYSTEMS, TRANSACTIONS } from "./workloads.ts";
import type { Stage, System, Workload } from "./workloads.ts";

const SYNCING = { name: "flush.messages", value: "1" };
const REPLICAS = 3;
const ADMIN_TIMEOUT_MS = 120_000;
/** The size of the workloads in a warm-up round. */
const WARM_UP_SIZE = 0.5;

export interface Plan {
  readonly workloads: readonly Workload[];
  readonly runs: number;
  readonly size: number;
  readonly warmUpSecondsMax: number;
}

/** The rate of each run, in records or transactions per second. */
export type Rates = Readonly<Record<System, number[]>>;

/**
 * Puts the same load on Chronik and Kafka. One Kafka cluster serves as both of its systems, so that it warms
 * up only once: flush.messages is the topic's override of log.flush.interval.messages.
 */
export class Comparison {
  readonly #load: LoadProgram;
  readonly #brokers: Readonly<Record<System, readonly string[]>>;
  readonly #plan: Plan;
  #topicCount = 0;

  constructor(load: LoadProgram, chronik: readonly string[], kafka: readonly string[], plan: Plan) {
    this.#load = load;
    this.#brokers = { Chronik: chronik, Kafka: kafka, "Kafka syncing": kafka };
    this.#plan = plan;
  }

  /** Repeats the workloads of the stage that use the same topic as its first one. */
  async warmUp(system: "Chronik" | "Kafka", stage: Stage): Promise<WarmUp> {
    showProgress(`warming up ${system}`);
    const topic = await this.#createTopic(system, stage.workloads[0]!.partitions);
    const workloads = stage.workloads.filter(({ partitions }) => partitions === topic.partitions);
    const round = async (): Promise<number[]> => {
      const rates: number[] = [];
      for (const { work } of workloads) rates.push(await this.#load.run(topic, work(WARM_UP_SIZE)));
      return rates;
    };
    const result = await warmUp(round, this.#plan.warmUpSecondsMax);
    await deleteTopic(topic);
    return result;
  }

  async measure(stage: Stage): Promise<ReadonlyMap<Workload, Rates>> {
    const workloads = stage.workloads.filter((one) => this.#plan.workloads.includes(one));
    const rates = new Map<Workload, Rates>(
      workloads.map((workload) => [workload, { Chronik: [], Kafka: [], "Kafka syncing": [] }]),
    );
    // A large topic slows its cluster down even while it is idle, so it exists only for its own workloads.
    for (const partitions of new Set(workloads.map((workload) => workload.partitions))) {
      await this.#measureOn(partitions, rates);
    }
    return rates;
  }

  /** Measures the workloads that use this number of partitions. */
  async #measureOn(partitions: number, rates: ReadonlyMap<Workload, Rates>): Promise<void> {
    const { workloads, runs, size } = this.#plan;
    const topics = new Map<System, Topic>();
    for (const system of SYSTEMS) topics.set(system, await this.#createTopic(system, partitions));
    for (let run = 0; run < runs; run++) {
      // Each system goes first in turn, so that changes in the machine's speed affect them equally.
      const systems = SYSTEMS.map((_, at) => SYSTEMS[(at + run) % SYSTEMS.length]!);
      for (const workload of workloads.filter((one) => one.partitions === partitions)) {
        for (const system of systems) {
          showProgress(`run ${run + 1} of ${runs}: ${workload.name}, ${system}`);
          const topic = topics.get(system)!;
          if (workload === CONSUME && !workloads.includes(PRODUCE)) {
            await this.#load.run(topic, PRODUCE.work(size));
          }
          if (workload === TRANSACTIONS && system !== "Chronik") {
            await syncTransactionState(topic.brokers, system === "Kafka syncing");
          }
          // Otherwise the pages that Kafka left unsynced would be written during the next measurement.
          spawnSync("sync");
          rates.get(workload)![system].push(await this.#load.run(topic, workload.work(size)));
        }
      }
      if (partitions !== FEW_PARTITIONS || run === runs - 1) continue;
      // New topics, so that every run consumes records that were just produced.
      for (const [system, topic] of topics) {
        await deleteTopic(topic);
        topics.set(system, await this.#createTopic(system, partitions));
      }
    }
    for (const topic of topics.values()) await deleteTopic(topic);
  }

  async #createTopic(system: System, partitions: number): Promise<Topic> {
    const brokers = this.#brokers[system];
    const topic = `bench-${++this.#topicCount}`;
    const configEntries = [{ name: "min.insync.replicas", value: "2" }];
    if (system === "Kafka syncing") configEntries.push(SYNCING);
    const topics = [
      { topic, numPartitions: partitions, replicationFactor: REPLICAS, configEntries },
    ];
    await withAdmin(adminClient(brokers), (admin) =>
      admin.createTopics({ topics, timeout: ADMIN_TIMEOUT_MS, waitForLeaders: false }),
    );
    const created = { brokers, topic, partitions };
    await this.#load.run(created, { kind: "touch", seconds: 0 });
    return created;
  }
}

/** Sets whether Kafka syncs its coordinators' records. The workload writes to no other internal topic. */
async function syncTransactionState(brokers: readonly string[], syncs: boolean): Promise<void> {
  const resource = { type: kafkajs.ConfigResourceTypes.TOPIC, name: TRANSACTIONS_TOPIC };
  await withAdmin(adminClient(brokers), async (admin) => {
    const { resources } = await admin.describeConfigs({
      resources: [resource],
      includeSynonyms: false,
    });
    // AlterConfigs resets the options that it does not list.
    const configEntries = resources[0]!.configEntries
      .filter(({ isDefault, configName }) => !isDefault && configName !== SYNCING.name)
      .map(({ configName, configValue }) => ({ name: configName, value: configValue }));
    if (syncs) configEntries.push(SYNCING);
    await admin.alterConfigs({ validateOnly: false, resources: [{ ...resource, configEntries }] });
  });
}

async function deleteTopic({ brokers, topic }: Topic): Promise<void> {
  await withAdmin(adminClient(brokers), (admin) =>
    admin.deleteTopics({ topics: [topic], timeout: ADMIN_TIMEOUT_MS }),
  );
}

function adminClient(brokers: readonly string[]): ReturnType<typeof kafkaClient> {
  return kafkaClient(brokers, { requestTimeout: ADMIN_TIMEOUT_MS, connectionTimeout: 10_000 });
}
