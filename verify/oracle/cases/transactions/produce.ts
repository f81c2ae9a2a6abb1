/** A partition's checks of transactional batches and markers. */
import { CONTROL, TRANSACTIONAL } from "../../protocol/batches.ts";
import { QUIET } from "../../steps/groups.ts";
import type { Cases } from "../../steps/steps.ts";
import { batch, produce } from "../../steps/topics.ts";
import { atEpoch, inBothProtocols, producers, read, started } from "../../steps/transactions.ts";

const inTopic = (name: string, partition: number) => ({
  fields: { topics: [{ name, partitionIndexes: [partition] }] },
});

export default {
  "not-added": started(1, (p) => [
    [3, 9, 10, 11].map((version) => p.tryWrite({ version })),
    p.describe(),
    read(),
  ]),
  "other-partition-added": started(1, (p) => [p.write(), p.tryWrite({ partition: 1 })]),
  "added-implicitly": started(2, (p) => [
    p.tryWrite(),
    p.tryWrite({ partition: 1, version: 13 }),
    p.describe(),
  ]),
  ...inBothProtocols({
    "late-write": (p) => [
      p.transact("abort"),
      p.tryWrite({ batch: { producerEpoch: 0, baseSequence: 2 } }),
      p.tryWrite({ partition: 1, batch: { producerEpoch: 0 } }),
      read(),
    ],
    duplicate: (p) => [p.write(), p.tryWrite({ batch: { baseSequence: 0 } }), read()],
    "duplicate-after-commit": (p) => [
      p.transact("commit"),
      p.tryWrite({ batch: { producerEpoch: 0, baseSequence: 0 } }),
      read(),
    ],
    "sequence-gap": (p) => [p.write(), p.tryWrite({ batch: { baseSequence: 3 } })],
    "first-sequence": (p) => [
      produce("$t", batch(1), QUIET),
      p.tryAdd({ $t: [0] }, QUIET),
      p.tryWrite({ batch: { baseSequence: 5 } }),
    ],
    "sequence-in-next-transaction": (p) => [
      p.transact("commit"),
      p.tryAdd({ $t: [0] }, QUIET),
      p.tryWrite({ batch: { baseSequence: 7 } }),
      p.tryWrite({ batch: { baseSequence: 2 } }),
    ],
    "future-epoch": (p) => [
      p.write(),
      p.tryWrite({ batch: { producerEpoch: 1, baseSequence: 0 } }),
    ],
    "wrong-producer": (p) => p.tryWrite({ batch: { producerId: "@x.producerId+9999" } }),
    "unknown-id": (p) => p.tryWrite({ request: { transactionalId: "$y" } }),
    "null-id": (p) => p.tryWrite({ request: { transactionalId: null } }),
    "plain-batch-in-transaction": (p) => [p.write(), p.tryWrite({ batch: { attributes: 0 } })],
    "plain-batch-between-transactions": (p) => [
      p.transact("commit"),
      p.tryWrite({ batch: { attributes: 0 } }),
      read(),
    ],
    "unknown-partition": (p) => [p.tryWrite({ partition: 2 }), p.tryWrite({ topic: "$u" })],
    "describe-producers": (p) => [p.write(), producers(), p.end("commit"), producers()],
  }),
  "acks-1": started(2, (p) => [p.transact("commit", { request: { acks: 1 } }), read()]),
  compressed: started(2, (p) => [p.transact("abort", { batch: { codec: "gzip" } }), read()]),
  "control-batch": started(1, (p) => [
    p.write(),
    p.tryWrite({ batch: { attributes: TRANSACTIONAL | CONTROL } }),
  ]),
  "marker-aborts": started(1, (p) => [p.write(), p.tryMarker("abort"), read(), producers()]),
  "marker-commits": started(1, (p) => [p.write(), p.tryMarker("commit", { version: 2 }), read()]),
  "marker-repeated": started(1, (p) => [
    p.write(),
    p.tryMarker("abort"),
    p.tryMarker("commit"),
    read(),
  ]),
  "marker-of-new-producer": started(1, (p) => [
    p.tryMarker("abort"),
    read(),
    producers({ mask: [] }),
  ]),
  "marker-fences-epoch": started(1, (p) => [
    p.write(),
    p.tryMarker("abort", atEpoch(2)),
    p.tryMarker("abort", atEpoch(1)),
    p.tryWrite(),
    read(),
  ]),
  "marker-of-old-coordinator": started(1, (p) => [
    p.tryMarker("abort"),
    p.tryMarker("abort", { fields: { coordinatorEpoch: 999 } }),
    read(),
  ]),
  "marker-needs-next-epoch": started(2, (p) => [
    p.write(),
    [0, 1, 1].map((producerEpoch) =>
      p.tryMarker("commit", { version: 2, fields: { transactionVersion: 2, producerEpoch } }),
    ),
    read(),
  ]),
  "marker-misdirected": started(1, (p) => [
    p.tryMarker("abort", inTopic("$u", 0)),
    p.tryMarker("abort", inTopic("$t", 2)),
    p.tryMarker("abort", { to: 2 }),
    p.tryMarker("abort", { to: 3 }),
  ]),
} satisfies Cases;
