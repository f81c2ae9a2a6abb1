import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFinished, test } from "vitest";
import { testPort } from "../../core/host/testing/testPorts.ts";
import { bundled } from "../../scripts/build/testBundle.ts";
import { UnsupportedError } from "../clients/client.ts";
import { compileJava } from "../clients/java.ts";
import { kafkaClient, withAdmin } from "../clients/kafkajs.ts";
import { run } from "../clients/run.ts";
import { BrokerCluster } from "./brokerCluster.ts";

const TOOL = "org.apache.kafka.tools.reassign.ReassignPartitionsCommand";
const TOPIC = "orders";
const OLD = [1, 2, 3];
const NEW = [4, 5, 6];
const SLOWLY = { interval: 500 };

function startLoad(java: readonly string[], brokers: readonly string[]) {
  const child = spawn("java", [...java, brokers.join(), TOPIC], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const closed = once(child, "close");
  const [acked, read]: [string[], string[]] = [[], []];
  createInterface({ input: child.stdout }).on("line", (line) =>
    (line.startsWith("acked") ? acked : read).push(line.replace(/^\w+ /, "")),
  );
  return {
    async expectProgress(): Promise<void> {
      const { length } = acked;
      for (const producer of ["idempotent", "transactional"])
        await expect
          .poll(() => acked.slice(length).filter((one) => one.includes(producer)).length)
          .toBeGreaterThan(30);
    },
    async stop() {
      child.stdin.end();
      expect(await closed).toEqual([0, null]);
      return { acked, read };
    },
  };
}

/** A stable sort by partition and producer, which keeps the order that Kafka guarantees. */
const bySource = (records: readonly string[]): string[] =>
  records.toSorted((a, b) => a.split("-")[0]!.localeCompare(b.split("-")[0]!));

test("Kafka's tool moves raft-mode partitions to three new brokers under load, although a leader is killed", async ({
  skip,
}) => {
  const java = await compileJava(join(import.meta.dirname, "MoveLoad.java")).catch(
    (error: unknown) => {
      if (error instanceof UnsupportedError) skip(error.message);
      throw error;
    },
  );
  const program = await bundled();
  const folder = mkdtempSync(join(tmpdir(), "chronik-move-"));
  const cluster = new BrokerCluster(program, folder, testPort("replaceBrokers"), [], {
    stderr: "ignore",
  });
  onTestFinished(() => {
    cluster.kill();
    rmSync(folder, { recursive: true });
  });
  const address = (id: number): string => cluster.addresses[id - 1]!;
  const administer = (at: number, line: string) =>
    run({
      file: process.execPath,
      args: [program, "cluster", ...line.split(" "), "--at", address(at)],
    });
  const file = join(folder, "move.json");
  const tool = (action: string) => {
    const options = ["--bootstrap-server", address(4), "--reassignment-json-file", file, action];
    return run({ file: "java", args: [...java.slice(0, -1), TOOL, ...options] });
  };
  const placement = async () => {
    const { topics } = await withAdmin(kafkaClient([address(4)]), (admin) =>
      admin.fetchTopicMetadata(),
    );
    return topics.flatMap(({ name, partitions }) =>
      partitions.map((one) => ({ topic: name, ...one })),
    );
  };

  await cluster.start();
  await cluster.createTopic(TOPIC, 3, { "replication.mode": "raft" });
  cluster.reserveAddresses(NEW.length);
  const load = startLoad(java, cluster.addresses);
  await load.expectProgress();
  for (const id of NEW)
    await Promise.all([cluster.startBroker(id), administer(1, `add-node ${id} ${address(id)}`)]);

  const partitions = (await placement()).map(({ topic, partitionId: partition }) => ({
    topic,
    partition,
    replicas: NEW.map((_, at) => NEW[(partition + at) % NEW.length]),
  }));
  expect(partitions.map(({ topic }) => topic)).toContain("__transaction_state");
  writeFileSync(file, JSON.stringify({ version: 1, partitions }));
  const moving = async () =>
    (await placement()).filter(
      ({ topic, replicas }) => topic === TOPIC && replicas.length > NEW.length,
    );
  const { leader } = (await placement()).find(({ topic }) => topic === TOPIC)!;
  await Promise.all([
    tool("--execute"),
    expect
      .poll(moving)
      .not.toEqual([])
      .then(() => cluster.stopBroker(leader, "SIGKILL")),
  ]);
  expect(await moving(), "the moves in progress after the kill").not.toEqual([]);
  await expect
    .poll(async () => new Set((await placement()).flatMap(({ replicas }) => replicas)), SLOWLY)
    .toEqual(new Set(NEW));
  await cluster.startBroker(leader);
  expect((await tool("--verify")).match(/is completed/g)).toHaveLength(partitions.length);

  for (const id of OLD) {
    await cluster.stopBroker(id);
    await administer(4, `remove-node ${id}`);
    await load.expectProgress();
  }
  const { acked, read } = await load.stop();
  expect(bySource(read)).toEqual(bySource(acked));
});
