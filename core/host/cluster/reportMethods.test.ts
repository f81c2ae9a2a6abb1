import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka, logLevel } from "kafkajs";
import { expect, onTestFinished, test } from "vitest";
import { summarizeRun } from "./runSummary.ts";
import { startCluster } from "./startCluster.ts";

test("reports a real consumer's progress since the last reset, in the words of the saved run", async () => {
  const cluster = await startCluster({ topics: { orders: {} } });
  onTestFinished(() => cluster.stop());
  await cluster.seed("orders", ["of an earlier test"]);
  await cluster.reset();
  await cluster.seed("orders", ["a", "b", "c"]);
  const kafka = new Kafka({ brokers: cluster.brokers, logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId: "billing", maxWaitTimeInMs: 20 });
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await new Promise<void>((resolve, reject) => {
    consumer
      .run({ autoCommit: false, eachMessage: () => Promise.resolve(resolve()) })
      .catch(reject);
  });
  await consumer.commitOffsets([{ topic: "orders", partition: 0, offset: "2" }]);
  await consumer.disconnect();
  await cluster.stop();

  const report = await cluster.report();
  expect(report.headline).toBe("Group billing fetched offsets 0 to 2, committed 2, and left.");
  expect(report.topics).toMatchObject([{ topic: "orders", stored: 3, producers: [] }]);
  expect((await cluster.report({ sinceUs: 0 })).topics).toMatchObject([{ stored: 4 }]);
  await expect(cluster.report({ since: 0 } as never)).rejects.toThrow('Did you mean "sinceUs"?');

  const folder = await mkdtemp(join(tmpdir(), "chronik-report-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await cluster.save(join(folder, "run.jsonl"));
  expect(await summarizeRun(join(folder, "run.jsonl"))).toBe(report.text);
}, 60_000);
