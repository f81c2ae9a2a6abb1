import { Kafka, logLevel } from "kafkajs";
import type { Admin, KafkaConfig } from "kafkajs";

/** A kafkajs client that logs nothing. */
export function kafkaClient(brokers: readonly string[], config: Partial<KafkaConfig> = {}): Kafka {
  return new Kafka({ brokers: [...brokers], logLevel: logLevel.NOTHING, ...config });
}

/** Calls `use` with a connected admin client, and then disconnects the client. */
export async function withAdmin<T>(kafka: Kafka, use: (admin: Admin) => Promise<T>): Promise<T> {
  const admin = kafka.admin();
  await admin.connect();
  return await use(admin).finally(() => admin.disconnect());
}
