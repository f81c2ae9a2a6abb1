/** The requests that inspect a broker's replicas and config resources. */
import type { Struct } from "../../protocol/codec.ts";
import { send } from "../../steps/steps.ts";
import type { Cases, SendOptions, Step } from "../../steps/steps.ts";
import { batch, batchAt, produce, topic } from "../../steps/topics.ts";

/** A simulated disk has no size. */
const SPACE = ["totalBytes", "usableBytes"];

function logDirs(version: number, topics: Struct[] | null, options: SendOptions = {}): Step {
  return send("DescribeLogDirs", version, { topics }, { omit: SPACE, ...options });
}

function producers(name: string, partitionIndexes: number[], options: SendOptions = {}): Step {
  return send("DescribeProducers", 0, { topics: [{ name, partitionIndexes }] }, options);
}

function moveTo(path: string, name: string, to: number): Step {
  return send(
    "AlterReplicaLogDirs",
    2,
    { dirs: [{ path, topics: [{ name, partitions: [0] }] }] },
    { to },
  );
}

function configResources(resourceTypes: number[]): Step {
  return send(
    "ListConfigResources",
    1,
    { resourceTypes },
    {
      show: ({ errorCode, configResources: all }, { resolve }) => ({
        errorCode,
        own: all.filter(
          ({ resourceName }: Struct) => /^\d$/.test(resourceName) || resourceName === resolve("$t"),
        ),
      }),
    },
  );
}

export default {
  "log-dirs": [
    topic("$t", { partitions: 2 }),
    produce("$t", batch(1, { sizeBytes: 1_000 }), { quiet: true }),
    [1, 2, 3, 4, 5].map((version) => logDirs(version, [{ topic: "$t", partitions: [0, 1] }])),
  ],
  "log-dirs-without-replica": [
    topic("$t"),
    logDirs(5, [{ topic: "$t", partitions: [0] }], { to: 3 }),
    logDirs(5, [
      { topic: "$t", partitions: [0, 0, 1, -1] },
      { topic: "$unknown", partitions: [0] },
    ]),
    logDirs(5, []),
  ],
  "log-dirs-of-all-topics": [
    topic("$t"),
    logDirs(5, null, {
      show: ({ results }, { resolve }) =>
        results[0].topics.filter(({ name }: Struct) => name === resolve("$t")),
    }),
  ],
  "move-to-own-dir": [
    topic("$t"),
    logDirs(5, [], { as: "one", quiet: true }),
    logDirs(5, [], { as: "three", quiet: true, to: 3 }),
    moveTo("@one.results.0.logDir", "$t", 1),
    moveTo("@one.results.0.logDir", "$unknown", 1),
    moveTo("@three.results.0.logDir", "$t", 3),
  ],
  "move-to-unknown-dir": [topic("$t"), moveTo("/no/such/dir", "$t", 1)],
  producers: [
    topic("$t"),
    send(
      "InitProducerId",
      4,
      { transactionalId: null },
      { as: "p", until: { errorCode: "NONE" }, quiet: true },
    ),
    produce("$t", batch(1), { quiet: true }),
    produce("$t", batchAt([0, 20, 10], { producerId: "@p.producerId" }), { quiet: true }),
    producers("$t", [0]),
    producers("$t", [0, 0], { to: 2, until: { lastSequence: 2 } }),
  ],
  "producers-with-errors": [
    topic("$t"),
    producers("$t", [0, 1, -1]),
    producers("$t", [0], { to: 3 }),
    producers("$t", []),
    producers("$unknown", [0]),
    producers("not a name", [0]),
  ],
  "config-resources": [
    topic("$t"),
    [[], [2], [4, 8], [16], [2, 3]].map(configResources),
    send("ListConfigResources", 0),
  ],
} satisfies Cases;
