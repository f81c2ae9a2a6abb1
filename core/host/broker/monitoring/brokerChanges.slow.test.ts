import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka, logLevel } from "kafkajs";
import { expect, onTestFinished, test } from "vitest";
import { runBroker } from "../runBroker.ts";
import { BrokerChanges } from "./brokerChanges.ts";
import type { BrokerChange } from "./brokerChanges.ts";
import { testPort } from "../../testing/testPorts.ts";

const PORT = testPort("brokerChanges");

test("the remaining brokers report a fenced broker and the new leader", async () => {
  const folder = mkdtempSync(join(tmpdir(), "chronik-changes-"));
  const addresses = [0, 1, 2].map((at) => `127.0.0.1:${PORT + at}`);
  const changes: BrokerChange[][] = addresses.map(() => []);
  const running = await Promise.all(
    addresses.map((_, at) => {
      const found = new BrokerChanges((change) => changes[at]?.push(change));
      return runBroker({
        id: at + 1,
        addresses,
        folder: join(folder, `n${at + 1}`),
        log: () => {},
        observer: { stepped: (broker) => found.stepped(broker) },
      });
    }),
  );
  onTestFinished(async () => {
    for (const broker of running) await broker.stop();
    rmSync(folder, { recursive: true });
  });
  await Promise.all(running.map(({ ready }) => ready));
  const controllerOf = (at: number) =>
    changes[at]?.findLast(({ event }) => event === "controllerChanged");
  expect(controllerOf(0)).toMatchObject({
    controller: expect.any(Number),
    term: expect.any(Number),
  });
  expect(controllerOf(1)).toEqual(controllerOf(0));

  const admin = new Kafka({ brokers: addresses, logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  const replicaAssignment = [{ partition: 0, replicas: [1, 2, 3] }];
  await admin.createTopics({ topics: [{ topic: "orders", replicaAssignment }] });
  await admin.disconnect();
  const gained = { event: "leadershipGained", partitions: ["orders-0"] };
  await expect.poll(() => changes[0]).toContainEqual(gained);

  await running[0]?.stop();
  await expect.poll(() => changes[1]).toContainEqual(gained);
  expect(changes[1]).toContainEqual({ event: "brokerFenced", broker: 1 });
  expect(changes[2]).not.toContainEqual(gained);
});
