import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Producer, stringSerializers } from "@platformatic/kafka";
import { Kafka, logLevel } from "kafkajs";
import type { KafkaConfig, SASLOptions } from "kafkajs";
import { describe, expect, onTestFinished, test } from "vitest";
import { startCluster } from "../../cluster.ts";
import type { Cluster, ClusterOptions } from "../../cluster.ts";
import { replayFile } from "../../testing/replayFile.ts";
import { generateCertificates } from "./certificate.ts";

const PASSWORD = "correct-horse";
const SASL = { users: { billing: PASSWORD } };
const MECHANISMS = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] as const;

async function started(options: ClusterOptions): Promise<Cluster> {
  const cluster = await startCluster({ brokers: 1, topics: { orders: {} }, ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

const login = (mechanism: string, username = "billing", password = PASSWORD) =>
  ({ mechanism: mechanism.toLowerCase(), username, password }) as SASLOptions;

/** Retries once, so that a repeated log line would show. */
async function sendWithKafkaJs({ brokers }: Cluster, config: Partial<KafkaConfig>): Promise<void> {
  const retry = { retries: 1, initialRetryTime: 1 };
  const common = { brokers, retry, clientId: "shop", logLevel: logLevel.NOTHING };
  const producer = new Kafka({ ...common, ...config }).producer();
  try {
    await producer.connect();
    await producer.send({ topic: "orders", messages: [{ value: "kafkajs" }] });
  } finally {
    await producer.disconnect();
  }
}

async function sendWithPlatformatic({ brokers }: Cluster, config: object): Promise<void> {
  const common = { clientId: "shop", bootstrapBrokers: brokers, retries: 1, retryDelay: 1 };
  const producer = new Producer({ ...common, serializers: stringSerializers, ...config });
  try {
    await producer.send({ messages: [{ topic: "orders", value: "platformatic" }] });
  } finally {
    await producer.close();
  }
}

async function valuesIn(cluster: Cluster): Promise<string[]> {
  return (await cluster.records("orders")).map(({ value }) => String(value));
}

async function expectOneLine(cluster: Cluster, text: string): Promise<void> {
  await expect.poll(() => cluster.log).not.toEqual([]);
  expect(cluster.log.map((line) => line.text)).toEqual([expect.stringContaining(text)]);
}

test.each(MECHANISMS)(
  "clients log in with %s over TLS, and the run has no password",
  async (mechanism) => {
    const cluster = await started({ brokers: 3, sasl: SASL, tls: true });
    const tls = { ca: cluster.ca! };
    await sendWithKafkaJs(cluster, { ssl: tls, sasl: login(mechanism) });
    await sendWithPlatformatic(cluster, { tls, sasl: { ...login(mechanism), mechanism } });
    expect(await valuesIn(cluster)).toEqual(["kafkajs", "platformatic"]);
    expect(cluster.log).toEqual([]);

    const folder = await mkdtemp(join(tmpdir(), "chronik-sasl-"));
    onTestFinished(() => rm(folder, { recursive: true }));
    const file = join(folder, "run.jsonl");
    const { traceHash } = await cluster.save(file);
    const replayed = await replayFile(file);
    expect(replayed.traceHash()).toBe(traceHash);
    const frames = replayed.run.actions.flatMap((action) =>
      action.kind === "send" ? [Buffer.from(action.frame, "base64").toString("latin1")] : [],
    );
    expect(frames.join()).toContain("platformatic");
    expect(frames.join() + (await readFile(file, "utf8"))).not.toMatch(/correct-horse|billing/);
  },
);

test("a cluster without users accepts any PLAIN login", async () => {
  const cluster = await started({});
  await sendWithKafkaJs(cluster, { sasl: login("plain") });
  await sendWithPlatformatic(cluster, { sasl: { ...login("plain"), mechanism: "PLAIN" } });
  expect(await valuesIn(cluster)).toEqual(["kafkajs", "platformatic"]);
  expect(cluster.ca).toBeUndefined();
});

test("a cluster uses the given certificate", async () => {
  const { cert, key, ca } = generateCertificates();
  const cluster = await started({ tls: { cert, key: Buffer.from(key), ca } });
  expect(cluster.ca).toBe(ca);
  await sendWithKafkaJs(cluster, { ssl: { ca } });
  expect(await valuesIn(cluster)).toEqual(["kafkajs"]);
  await expect(startCluster({ tls: { cert: ca, key } })).rejects.toThrow(
    "cert and key must be a certificate and its unencrypted private key",
  );
});

describe("the log has one line that names the fix", () => {
  const wrong = (mechanism: string) => login(mechanism, "billing", "wrong-horse");
  const cases: [string, ClusterOptions, { tls?: object; sasl?: SASLOptions }, string][] = [
    ["a TLS client", {}, { tls: {} }, "Start the cluster with tls: true"],
    ["a plaintext client", { tls: true }, {}, "The client does not use TLS. Enable it"],
    ["an unknown CA", { tls: true }, { tls: {} }, "Pass cluster.ca as its ca option"],
    ["no login", { sasl: SASL }, {}, 'client "shop". The client sent a request without logging in'],
    [
      "a wrong PLAIN password",
      { sasl: SASL },
      { sasl: wrong("plain") },
      'password of user "billing" is wrong',
    ],
    [
      "a wrong SCRAM password",
      { sasl: SASL },
      { sasl: wrong("scram-sha-512") },
      'password of user "billing" is wrong',
    ],
    [
      "an unknown user",
      { sasl: SASL },
      { sasl: login("scram-sha-256", PASSWORD) },
      "users in the cluster's sasl option: billing.",
    ],
    [
      "SCRAM without users",
      {},
      { sasl: login("scram-sha-256") },
      "Start the cluster with sasl: { users",
    ],
  ];

  test.each(cases)("for %s", async (_, options, { tls, sasl }, text) => {
    const cluster = await started(options);
    await expect(
      sendWithKafkaJs(cluster, { ...(tls && { ssl: tls }), ...(sasl && { sasl }) }),
    ).rejects.toThrow(/./);
    await expectOneLine(cluster, text);
    const mechanism = sasl?.mechanism.toUpperCase();
    await expect(
      sendWithPlatformatic(cluster, {
        ...(tls && { tls }),
        ...(sasl && { sasl: { ...sasl, mechanism } }),
      }),
    ).rejects.toThrow(/./);
    await expectOneLine(cluster, text);
    expect(JSON.stringify(cluster.log)).not.toContain("horse");
    expect(await valuesIn(cluster)).toEqual([]);
  });

  test("for an unknown mechanism", async () => {
    const cluster = await started({ sasl: SASL });
    const oauthBearerProvider = () => Promise.resolve({ value: "token" });
    await expect(
      sendWithKafkaJs(cluster, { sasl: { mechanism: "oauthbearer", oauthBearerProvider } }),
    ).rejects.toThrow("does not support the requested SASL mechanism");
    await expectOneLine(cluster, '"OAUTHBEARER" is not supported. Use PLAIN');
  });
});

test.each([
  [{ sasl: "billing:correct-horse" }, 'expected { users: { name: "password" } }'],
  [{ sasl: { user: {} } }, 'Did you mean "users"?'],
  [{ sasl: { users: { billing: ["correct-horse"] } } }, "must be a non-empty string"],
  [{ tls: { cert: "cert.pem", key: "correct-horse" } }, "cert must be the contents of a PEM file"],
])("rejects %j without showing the secret", async (options, text) => {
  const starting = startCluster(options as never);
  await expect(starting).rejects.toThrow(text);
  await expect(starting).rejects.not.toThrow("horse");
});
