/**
 * Measures `chronik dev` from a separate kafkajs process, as a service under test would use it. Run it as
 * `node measureDev.js DEV`, where DEV is the compiled `devProcess.ts`. Prints a `DevSample` as JSON.
 */
import { batchRate, connect, IN_FLIGHT } from "./batchRate.ts";
import { startDevCluster } from "./devCluster.ts";
import { openInstantBroker } from "./instantBroker.ts";

export interface DevSample {
  /** Throughput with acks=all and several batches in flight. */
  readonly devRecordsPerSecond: number;
  /** The throughput of kafkajs against a broker that does nothing but respond. */
  readonly clientRecordsPerSecond: number;
}

const dev = await startDevCluster(process.argv[2] ?? "");
const devClient = await connect(dev.brokers);
const devRecordsPerSecond = await batchRate(devClient, IN_FLIGHT);
await devClient.disconnect();
dev.stop();

const instant = await openInstantBroker(3);
const client = await connect(instant.brokers);
const clientRecordsPerSecond = await batchRate(client, IN_FLIGHT);
await client.disconnect();
instant.stop();

const sample: DevSample = { devRecordsPerSecond, clientRecordsPerSecond };
console.log(JSON.stringify(sample));
