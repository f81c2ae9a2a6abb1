/** Runs one job with @platformatic/kafka. */
import {
  Admin,
  Consumer,
  Producer,
  stringDeserializers,
  stringSerializers,
} from "@platformatic/kafka";
import type { Job } from "../client.ts";

const ACKS = { "0": 0, "1": 1, all: -1, idempotent: -1 } as const;

const job = JSON.parse(process.argv[2] ?? "") as Job;
const client = { clientId: "platformatic", bootstrapBrokers: [...job.brokers] };

switch (job.task) {
  case "metadata": {
    const admin = new Admin(client);
    console.log((await admin.metadata({ topics: [] })).brokers.size);
    await admin.close();
    break;
  }
  case "create": {
    const admin = new Admin(client);
    const { topic, partitions } = job;
    await admin.createTopics({ topics: [topic], partitions, replicas: 3 });
    await admin.close();
    break;
  }
  case "administer": {
    const admin = new Admin(client);
    const { topic, group } = job;
    console.log((await admin.listTopics({})).join());
    console.log([...(await admin.listGroups({})).keys()].join());
    console.log((await admin.describeGroups({ groups: [group] })).get(group)?.state);
    await admin.deleteTopics({ topics: [topic] });
    await admin.close();
    break;
  }
  case "produce": {
    const { topic, guarantee, value } = job;
    const idempotent = guarantee === "idempotent";
    const producer = new Producer({ ...client, idempotent, serializers: stringSerializers });
    await producer.send({ acks: ACKS[guarantee], messages: [{ topic, key: value, value }] });
    await producer.close();
    break;
  }
  case "transact": {
    const { topic } = job;
    const producer = new Producer({
      ...client,
      idempotent: true,
      transactionalId: topic,
      serializers: stringSerializers,
    });
    for (const value of ["aborted", "committed"]) {
      const transaction = await producer.beginTransaction();
      await transaction.send({ messages: [{ topic, key: value, value }] });
      await (value === "aborted" ? transaction.abort() : transaction.commit());
    }
    await producer.close();
    break;
  }
  case "consume": {
    const { topic, group, count } = job;
    const consumer = new Consumer({
      ...client,
      groupId: group,
      groupProtocol: job.protocol,
      deserializers: stringDeserializers,
    });
    const stream = await consumer.consume({ topics: [topic], mode: "earliest", autocommit: false });
    let read = 0;
    for await (const message of stream) {
      console.log(message.value);
      await message.commit();
      if (++read === count) break;
    }
    await stream.close();
    await consumer.close();
    break;
  }
}
