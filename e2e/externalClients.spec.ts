import { readFile } from "node:fs/promises";
import { Consumer } from "@platformatic/kafka";
import { expect, test } from "./cluster.ts";
import { replayedHash, startBrokers } from "./runningBrokers.ts";

test("a run recorded with a real client replays identically without that client", async ({
  cluster,
  page,
}, testInfo) => {
  const file = testInfo.outputPath("run.jsonl");
  const brokers = await startBrokers(file, "payments");
  const producer = brokers.kafka.producer();
  await producer.connect();
  await producer.send({ topic: "orders", messages: [{ value: "paid" }] });
  await brokers.stop();
  await producer.disconnect();

  await cluster.open("?seed=1&paused=1");
  const text = await readFile(file, "utf8");
  await page.evaluate((text) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([text], "run.jsonl"));
    document.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true }));
  }, text);
  const hash = replayedHash(file);
  await expect.poll(() => cluster.hash()).toBe(hash);
  await cluster.showPanel("Clients");
  await expect(cluster.region("Clients")).toContainText("payments");
});

test("the Group and Transaction scenes draw real clients", async ({ cluster }, testInfo) => {
  const file = testInfo.outputPath("run.jsonl");
  const brokers = await startBrokers(file, "shop");
  const { kafka, bootstrapBrokers } = brokers;
  const zombie = kafka.producer({ transactionalId: "payments" });
  const successor = kafka.producer({ transactionalId: "payments" });
  const record = (key: string) => ({
    topic: "orders",
    messages: [{ key, value: key, partition: 0 }],
  });
  await zombie.connect();
  const stale = await zombie.transaction();
  await stale.send(record("a"));
  await successor.connect();
  const transaction = await successor.transaction();
  await transaction.send(record("b"));
  await transaction.commit();
  await expect(stale.commit()).rejects.toThrow();

  const classic = kafka.consumer({ groupId: "billing", maxWaitTimeInMs: 50 });
  await classic.subscribe({ topic: "orders", fromBeginning: true });
  await new Promise<void>((resolve) => void classic.run({ eachMessage: async () => resolve() }));
  const modern = new Consumer({
    clientId: "courier",
    groupId: "shipping",
    groupProtocol: "consumer",
    bootstrapBrokers,
  });
  const stream = await modern.consume({
    topics: ["orders"],
    mode: "earliest",
    maxWaitTime: 50,
    autocommit: false,
  });
  await stream[Symbol.asyncIterator]().next();
  await new Promise((resolve) => modern.close(true, resolve));
  await classic.disconnect();
  await brokers.stop();
  await Promise.all([zombie.disconnect(), successor.disconnect()]);

  await cluster.open("?seed=1&paused=1");
  await cluster.openFile(file);
  const scene = cluster.region("Scene");
  const select = async (row: RegExp): Promise<void> => {
    await cluster.showPanel("Partitions");
    await cluster.page.getByRole("button", { name: row }).click();
  };
  await select(/payments/);
  for (const name of [
    /^Producer c\d+, shop: transactional.id=payments, epoch 0, rejected: \w+$/,
    /^Producer c\d+, shop: transactional.id=payments, epoch \d, committed$/,
    /^Consumer c\d+, shop: isolation.level=read_committed, has read, b$/,
  ])
    await expect(scene.getByRole("button", { name })).toBeVisible();
  for (const [group, protocol, client] of [
    ["billing", "Classic protocol", "shop"],
    ["shipping", "KIP-848", "courier"],
  ] as const) {
    await select(new RegExp(group));
    await expect(scene.getByRole("group", { name: /^Group / })).toContainText(protocol);
    await expect(
      scene.getByRole("img", { name: `orders-0: ${client} reads, paused` }),
    ).toBeVisible();
  }
});
