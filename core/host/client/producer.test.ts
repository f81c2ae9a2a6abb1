import { expect, test } from "vitest";
import { readBatchHeader } from "../../wire/index.ts";
import { Producer } from "./producer.ts";
import type { Outgoing, Transport } from "./producer.ts";

const KEYLESS: Outgoing = { key: null, value: new Uint8Array(10) };
const GAP = new Error("out of order");

/** `failures` has the outcome of each request in turn: an error, or null for success. */
function setUp(...failures: (Error | null)[]) {
  const sent: string[] = [];
  let producerId = 0;
  const transport: Transport = {
    nowMs: () => 1,
    initProducerId: () => Promise.resolve({ producerId: ++producerId, producerEpoch: 0 }),
    produce(partition, batch) {
      const header = readBatchHeader(batch)!;
      sent.push(`p${partition} id${header.producerId} s${header.baseSequence}`);
      const failure = failures.shift();
      return failure ? Promise.reject(failure) : Promise.resolve(0);
    },
    isSequenceGap: (error) => error === GAP,
  };
  const producer = new Producer();
  const options = { isIdempotent: true, isSticky: true, batchBytesMax: 1_000, onAcknowledged() {} };
  const write = (partitionCount: number, ...records: Outgoing[]): Promise<void> =>
    producer.write(transport, partitionCount, records, options);
  return { sent, write };
}

test("a sticky write sends all of its records without a key to the next partition", async () => {
  const { sent, write } = setUp();
  for (let count = 0; count < 3; count++) await write(2, KEYLESS, KEYLESS);
  expect(sent).toEqual(["p0 id1 s0", "p1 id1 s0", "p0 id1 s2"]);
});

test("a failed batch ends its sequence, because the broker may have stored it", async () => {
  const { sent, write } = setUp(null, new Error("lost"));
  const writes = await Promise.allSettled([1, 2, 3].map(() => write(1, KEYLESS)));
  expect(writes.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled"]);
  expect(sent).toEqual(["p0 id1 s0", "p0 id1 s1", "p0 id2 s0"]);
});

test("a batch after a gap starts a new sequence, but only once", async () => {
  const { sent, write } = setUp(null, GAP, GAP);
  await write(1, KEYLESS);
  await expect(write(1, KEYLESS)).rejects.toBe(GAP);
  expect(sent).toEqual(["p0 id1 s0", "p0 id1 s1", "p0 id2 s0"]);
});
