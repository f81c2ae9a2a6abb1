/** InitProducerId with a transactional id: epochs, fencing and timeouts. */
import { QUIET, versions } from "../../steps/groups.ts";
import { send } from "../../steps/steps.ts";
import type { Cases } from "../../steps/steps.ts";
import { topic } from "../../steps/topics.ts";
import { inBothProtocols, Producer, producers, read, started } from "../../steps/transactions.ts";

const x = new Producer(1);
const protocol2 = new Producer(2);
const withTimeout = (transactionTimeoutMs: number) =>
  x.tryInit({ fields: { transactionTimeoutMs } });

/**
 * The transaction has no records, so its timeout cannot overtake a write. Kafka also applies the timeout to the
 * coordinator's own writes, so it cannot be much shorter.
 */
const timedOut = (p: Producer) => [
  topic("$t"),
  p.init(1_000),
  p.tryAdd({ $t: [0] }, { version: p.protocol === 1 ? 3 : 5, ...QUIET }),
  p.ended("abort"),
];

export default {
  "find-coordinator": versions(1, 6).map((version) =>
    send(
      "FindCoordinator",
      version,
      { key: "$x", keyType: 1, coordinatorKeys: ["$x", "$y"] },
      { until: { errorCode: "NONE" } },
    ),
  ),
  "all-versions": [versions(0, 5).map((version) => x.tryInit({ version })), x.describe()],
  "two-ids": [x.tryInit(), new Producer(1, "y").tryInit(), x.tryInit()],
  "wrong-broker": x.tryInit({ to: "non-transaction-coordinator:$x" }),
  "timeout-limits": [-1, 0, 900_001, 900_000].map(withTimeout),
  "new-timeout": [x.init(), withTimeout(5_000), x.describe()],
  "invalid-timeout-keeps-epoch": [x.init(), withTimeout(0), x.describe()],
  "id-without-epoch": [x.init(), x.tryBump(-1), x.tryBump(0, { fields: { producerId: -1 } })],
  bump: [x.init(), x.tryBump(0), x.tryBump(1), x.describe()],
  "bump-retried": [x.init(), x.tryBump(0), x.tryBump(0), x.describe()],
  "bump-stale": [x.init(), x.tryBump(0), x.tryBump(1), x.tryBump(0), x.tryBump(0, { version: 3 })],
  "bump-future": [x.init(), x.tryBump(5)],
  "bump-after-fencing": [x.init(), x.tryInit(), x.tryBump(0)],
  "bump-wrong-producer": [x.init(), x.tryBump(0, { fields: { producerId: "@x.producerId+9999" } })],
  "bump-unknown-id": x.tryBump(7, { fields: { producerId: 99_999_999 } }),
  "fenced-add": started(1, (p) => [
    p.tryInit(),
    versions(0, 3).map((version) => p.tryAdd({ $t: [0] }, { version })),
    versions(0, 4).map((version) => p.tryAddOffsets({ version })),
  ]),
  "fenced-by-older-protocol": started(1, (p) => {
    p.epoch++;
    return [
      p.tryInit(),
      p.transact("commit"),
      p.tryEnd("commit", { version: 5, fields: { producerEpoch: 0 } }),
    ];
  }),
  "fenced-end": started(1, (p) => [
    p.write(),
    p.tryInit(),
    versions(0, 5).map((version) => p.tryEnd("commit", { version })),
  ]),
  ...inBothProtocols({
    "after-commit": (p) => [p.transact("commit"), p.tryInit(), p.describe()],
    "after-abort": (p) => [p.transact("abort"), p.tryInit(), p.describe()],
    "aborts-open-transaction": (p) => [
      p.write(),
      p.tryInit({ until: () => true }),
      p.ended("abort"),
      p.tryInit(),
      p.describe(),
      read(),
    ],
    zombie: (p) => [
      p.write(),
      p.tryInit(),
      p.tryWrite(),
      p.tryWrite({ partition: 1 }),
      p.tryEnd("commit"),
      p.tryEnd("abort"),
      producers(),
    ],
    "bump-in-transaction": (p) => [p.write(), p.tryBump(0), p.describe(), read()],
    "stale-bump-in-transaction": (p) => [p.write(), p.tryBump(3), p.describe()],
  }),
  "timeout-aborts-records": [
    topic("$t"),
    protocol2.init(5_000),
    protocol2.tryWrite(),
    protocol2.ended("abort"),
    read(),
    protocol2.tryWrite({ batch: { baseSequence: 2 } }),
  ],
  "timeout-then-end-1": [timedOut(x), x.tryEnd("commit"), x.tryEnd("abort"), read()],
  "timeout-then-end-2": [
    timedOut(protocol2),
    protocol2.tryEnd("commit"),
    protocol2.tryEnd("abort"),
    read(),
  ],
  "timeout-then-add": [timedOut(x), x.tryAdd({ $t: [0] }), x.tryAddOffsets()],
  "timeout-then-bump": [timedOut(x), x.tryBump(0), x.describe()],
  "timeout-then-init": [timedOut(x), x.tryInit(), x.describe()],
} satisfies Cases;
