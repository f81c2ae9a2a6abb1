import type { Admin } from "kafkajs";
import { UnsupportedError } from "./client.ts";
import type { Client, Guarantee, Task } from "./client.ts";
import { kafkaClient } from "./kafkajs.ts";
import { run } from "./run.ts";

const PARTITIONS = 3;
/** Records sent with acks=0 may arrive after the producer has exited. */
const ARRIVAL_MS = 5_000;

/** The context of one client's checks. `admin` is a separate client that verifies the results. */
interface Trial {
  readonly client: Client;
  readonly brokers: readonly string[];
  readonly topic: string;
  readonly group: string;
  readonly admin: Admin;
}

interface Check {
  readonly name: string;
  /** Throws if the client fails the check. */
  pass(trial: Trial): Promise<void>;
}

const CHECKS: readonly Check[] = [
  {
    name: "metadata",
    async pass(trial) {
      await runJob(trial, { task: "metadata" });
    },
  },
  {
    name: "create topic",
    async pass(trial) {
      await runJob(trial, { task: "create", topic: trial.topic, partitions: PARTITIONS });
      const ends = await trial.admin.fetchTopicOffsets(trial.topic);
      if (ends.length !== PARTITIONS)
        throw new Error(
          `Expected ${PARTITIONS} partitions, but the client created ${ends.length}.`,
        );
    },
  },
  producing("acks 0", "0"),
  producing("acks 1", "1"),
  producing("acks all", "all"),
  producing("idempotent", "idempotent"),
  { name: "group", pass: (trial) => consumeAll(trial, "classic") },
  { name: "commit", pass: checkCommits },
  {
    name: "KIP-848",
    async pass(classic) {
      const trial = { ...classic, group: `${classic.group}-848` };
      await consumeAll(trial, "consumer");
      await checkCommits(trial);
      await checkGroupType(trial);
    },
  },
  {
    name: "transactions",
    async pass(trial) {
      const topic = `${trial.topic}-transactions`;
      await trial.admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });
      await runJob(trial, { task: "transact", topic });
      const task = { task: "consume", topic, group: topic, count: 1, protocol: "classic" } as const;
      const value = (await runJob(trial, task)).trim();
      if (value !== "committed")
        throw new Error(`Expected "committed", but the client read "${value}".`);
      const count = await recordCount({ ...trial, topic });
      if (count !== 4)
        throw new Error(`Expected two records and two markers, but found ${count} in all.`);
    },
  },
  {
    name: "admin",
    async pass(trial) {
      const { topic, group, admin } = trial;
      const printed = await runJob(trial, { task: "administer", topic, group });
      const [topics = "", groups = "", state = ""] = printed.split(/\r?\n/);
      if (!topics.split(",").includes(topic))
        throw new Error(`The topic is missing from the client's list: ${topics}.`);
      if (!groups.split(",").includes(group))
        throw new Error(`The group is missing from the client's list: ${groups}.`);
      if (!/^(empty|stable)$/i.test(state)) throw new Error(`Unexpected group state "${state}".`);
      const left = await admin.listTopics();
      if (left.includes(topic)) throw new Error("The topic was not deleted.");
    },
  },
];

export const CHECK_NAMES: readonly string[] = CHECKS.map(({ name }) => name);

export type Outcome =
  | { readonly kind: "ok" }
  | { readonly kind: "failed" | "skipped"; readonly reason: string };

/** Runs all checks on a client, using a dedicated topic and group. */
export async function tryClient(client: Client, brokers: readonly string[]): Promise<Outcome[]> {
  const name = client.name.replaceAll(/[^\w-]/g, "-");
  const admin = kafkaClient(brokers).admin();
  await admin.connect();
  const trial = { client, brokers, topic: name, group: `${name}-group`, admin };
  const outcomes: Outcome[] = [];
  for (const check of CHECKS) {
    outcomes.push(await outcomeOf(() => check.pass(trial)));
    // Later checks need the topic even if this client could not create it.
    if (check.name === "create topic") {
      const topics = [{ topic: name, numPartitions: PARTITIONS }];
      await admin.createTopics({ topics, waitForLeaders: true });
    }
  }
  await admin.disconnect();
  return outcomes;
}

export async function outcomeOf(check: () => Promise<void>): Promise<Outcome> {
  try {
    await check();
    return { kind: "ok" };
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return { kind: error instanceof UnsupportedError ? "skipped" : "failed", reason };
  }
}

function producing(name: string, guarantee: Guarantee): Check {
  return {
    name,
    async pass(trial) {
      const before = await recordCount(trial);
      const value = `with ${guarantee}`;
      await runJob(trial, { task: "produce", topic: trial.topic, guarantee, value });
      const untilMs = performance.now() + ARRIVAL_MS;
      while ((await recordCount(trial)) === before) {
        if (performance.now() > untilMs) throw new Error("The record did not arrive.");
      }
    },
  };
}

async function consumeAll(trial: Trial, protocol: "classic" | "consumer"): Promise<void> {
  const { topic, group } = trial;
  const count = await recordCount(trial);
  const printed = await runJob(trial, { task: "consume", topic, group, count, protocol });
  const values = new Set(printed.split("\n").filter((line) => line !== ""));
  if (values.size !== count) throw new Error(`The client read ${values.size} of ${count} records.`);
}

async function checkCommits({ admin, topic, group }: Trial): Promise<void> {
  const ends = await admin.fetchTopicOffsets(topic);
  const [committed] = await admin.fetchOffsets({ groupId: group, topics: [topic] });
  const offsets = new Map(committed?.partitions.map((one) => [one.partition, one.offset]));
  const open = ends.filter(
    ({ partition, high }) => high !== "0" && offsets.get(partition) !== high,
  );
  if (open.length > 0)
    throw new Error(`The committed offset is behind the log end in ${open.length} partitions.`);
}

/** Some clients silently fall back to the classic protocol, whose groups are the only ones that DescribeGroups knows. */
async function checkGroupType({ admin, group }: Trial): Promise<void> {
  const { groups } = await admin.describeGroups([group]);
  if (groups[0]?.state !== "Dead") throw new Error("The client used the classic protocol.");
}

function runJob({ client, brokers }: Trial, task: Task): Promise<string> {
  return run(client.command({ brokers, ...task }));
}

async function recordCount({ admin, topic }: Trial): Promise<number> {
  const ends = await admin.fetchTopicOffsets(topic);
  return ends.reduce((sum, { high }) => sum + Number(high), 0);
}
