/** Adding partitions to a transaction, and ending it in each state. */
import { QUIET, versions } from "../../steps/groups.ts";
import { send, settle } from "../../steps/steps.ts";
import type { Cases } from "../../steps/steps.ts";
import { TIMEOUT_MS, topic } from "../../steps/topics.ts";
import { atEpoch, inBothProtocols, Producer, read, started } from "../../steps/transactions.ts";

const WRONG_PRODUCER = { fields: { producerId: "@x.producerId+9999" } };
const UNKNOWN_ID = { fields: { transactionalId: "$y" }, to: "transaction-coordinator:$y" } as const;
const EMPTY_ID = { fields: { transactionalId: "" } };
const WRONG_BROKER = { to: "non-transaction-coordinator:$x" } as const;
const VERIFY = { version: 5, fields: { verifyOnly: true } };
const BAD_IDENTITIES = [
  WRONG_PRODUCER,
  UNKNOWN_ID,
  EMPTY_ID,
  WRONG_BROKER,
  atEpoch(1),
  atEpoch(-1),
];

export default {
  "add-all-versions": started(1, (p) => [
    versions(0, 5).map((version) => p.tryAdd({ $t: [version % 2] }, { version })),
    p.describe(),
  ]),
  "add-two-topics": started(1, (p) => [topic("$u"), p.tryAdd({ $t: [1], $u: [0] }), p.describe()]),
  "add-duplicates": started(1, (p) => [p.tryAdd({ $t: [0, 0] }), p.describe()]),
  "add-nothing": started(1, (p) => [p.tryAdd({}), p.describe(), p.tryEnd("commit")]),
  "add-unknown-topic": started(1, (p) => [p.tryAdd({ $t: [0], $u: [0] }), p.describe()]),
  "add-unknown-partition": started(1, (p) => [p.tryAdd({ $t: [-1, 0, 2] }), p.describe()]),
  "add-bad-identity": started(1, (p) => BAD_IDENTITIES.map((it) => p.tryAdd({ $t: [0] }, it))),
  "add-offsets-bad-identity": started(1, (p) => BAD_IDENTITIES.map((it) => p.tryAddOffsets(it))),
  "verify-only": started(1, (p) => [
    p.tryAdd({ $t: [0] }, VERIFY),
    p.tryAdd({ $t: [0] }, QUIET),
    p.tryAdd({ $t: [0, 1] }, VERIFY),
    p.tryAdd({ $t: [0] }, { version: 4, fields: { verifyOnly: true, producerEpoch: 1 } }),
    p.describe(),
  ]),
  "end-all-versions": started(1, (p) =>
    versions(0, 5).map((version) => [
      p.write(),
      p.tryEnd("commit", { version }),
      p.ended("commit"),
    ]),
  ),
  "marker-without-records": started(1, (p) => [p.tryAdd({ $t: [0] }), p.end("abort"), read()]),
  ...inBothProtocols({
    commit: (p) => [p.write(), p.describe(), p.tryEnd("commit"), p.ended("commit"), read()],
    abort: (p) => [p.write(), p.tryEnd("abort"), p.ended("abort"), read()],
    "two-leaders": (p) => [
      topic("$u", { replicas: [3, 2] }),
      p.write({ partition: 1 }),
      p.write({ topic: "$u", to: 3 }),
      p.describe(),
      p.end("commit"),
      read(),
      read(0, { partition: 1 }),
    ],
    "back-to-back": (p) => {
      const first = [p.write(), p.tryEnd("commit")];
      // The next transaction starts without waiting for the markers.
      p.end("commit");
      return [first, p.transact("abort"), read()];
    },
    "commit-empty": (p) => [p.tryEnd("commit"), p.describe()],
    "abort-empty": (p) => [p.tryEnd("abort"), p.protocol === 1 ? p.describe() : p.ended("abort")],
    "commit-retried": (p) => [p.transact("commit"), p.tryEnd("commit", atEpoch(0)), read()],
    "abort-retried": (p) => [p.transact("abort"), p.tryEnd("abort", atEpoch(0)), read()],
    "abort-after-commit": (p) => [p.transact("commit"), p.tryEnd("abort", atEpoch(0))],
    "commit-after-abort": (p) => [p.transact("abort"), p.tryEnd("commit", atEpoch(0))],
    "bad-identity": (p) => [
      p.write(),
      BAD_IDENTITIES.map((it) => p.tryEnd("commit", it)),
      p.describe(),
    ],
    // In protocol 1, the delayed request ends the next transaction (KAFKA-17754).
    "delayed-commit": (p) => [
      p.transact("commit"),
      p.write(),
      p.tryEnd("commit", atEpoch(0)),
      p.protocol === 1 ? p.ended("commit") : p.describe(),
      read(),
    ],
    "deleted-topic": (p) => [
      topic("$u"),
      p.write(),
      p.write({ topic: "$u" }),
      send("DeleteTopics", 5, { topicNames: ["$u"], timeoutMs: TIMEOUT_MS }, QUIET),
      settle,
      p.end("commit"),
      read(),
    ],
  }),
  "next-epoch-after-commit": started(2, (p) => [
    p.transact("commit"),
    p.tryEnd("commit"),
    p.tryEnd("abort"),
    p.ended("abort"),
    read(),
  ]),
  "next-epoch-after-abort": started(2, (p) => [
    p.transact("abort"),
    p.tryEnd("commit"),
    p.tryEnd("abort"),
    p.ended("abort"),
  ]),
  "two-epochs-old": started(2, (p) => [
    p.transact("commit"),
    p.transact("commit"),
    p.tryEnd("commit", atEpoch(0)),
  ]),
  "protocol-upgrade": started(1, (p) => [p.transact("commit"), upgraded(p), read()]),
} satisfies Cases;

/** The same producer continues in protocol 2, with a new epoch as Kafka's client does. */
function upgraded(old: Producer) {
  const next = new Producer(2);
  next.epoch = 1;
  return [old.tryBump(0), next.transact("abort"), next.describe()];
}
