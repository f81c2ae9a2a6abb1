/** Runs one job with kafkajs. */
import type { Job } from "../client.ts";
import { kafkaClient, withAdmin } from "../kafkajs.ts";
import { UNSUPPORTED_EXIT_CODE } from "../run.ts";

const job = JSON.parse(process.argv[2] ?? "") as Job;
const kafka = kafkaClient(job.brokers);

switch (job.task) {
  case "metadata":
    console.log((await withAdmin(kafka, (admin) => admin.describeCluster())).brokers.length);
    break;
  case "create": {
    const topics = [{ topic: job.topic, numPartitions: job.partitions }];
    await withAdmin(kafka, (admin) => admin.createTopics({ topics }));
    break;
  }
  case "administer":
    await withAdmin(kafka, async (admin) => {
      console.log((await admin.listTopics()).join());
      console.log((await admin.listGroups()).groups.map(({ groupId }) => groupId).join());
      console.log((await admin.describeGroups([job.group])).groups[0]?.state);
      await admin.deleteTopics({ topics: [job.topic] });
    });
    break;
  case "produce": {
    const { topic, guarantee, value } = job;
    const producer = kafka.producer({ idempotent: guarantee === "idempotent" });
    await producer.connect();
    const acks = guarantee === "0" || guarantee === "1" ? Number(guarantee) : -1;
    await producer.send({ topic, acks, messages: [{ key: value, value }] });
    await producer.disconnect();
    break;
  }
  case "transact": {
    const { topic } = job;
    const producer = kafka.producer({ transactionalId: topic, idempotent: true });
    await producer.connect();
    for (const value of ["aborted", "committed"]) {
      const transaction = await producer.transaction();
      await transaction.send({ topic, messages: [{ value }] });
      await (value === "aborted" ? transaction.abort() : transaction.commit());
    }
    await producer.disconnect();
    break;
  }
  case "consume": {
    if (job.protocol === "consumer") {
      console.error("kafkajs predates KIP-848");
      process.exit(UNSUPPORTED_EXIT_CODE);
    }
    const { topic, group, count } = job;
    const consumer = kafka.consumer({ groupId: group, maxWaitTimeInMs: 100 });
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    let read = 0;
    await new Promise<void>((resolve, reject) => {
      consumer.on("consumer.crash", ({ payload }) => reject(payload.error));
      const eachMessage = async ({ message }: { message: { value: Buffer | null } }) => {
        console.log(String(message.value));
        if (++read === count) resolve();
      };
      consumer.run({ eachMessage }).catch(reject);
    });
    // Disconnecting commits the consumed offsets.
    await consumer.disconnect();
    break;
  }
}
