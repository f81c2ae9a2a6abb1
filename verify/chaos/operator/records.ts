import { NO_NODE } from "../../../core/base/ids.ts";
import { utf8Encode } from "../../../core/base/utf8.ts";
import { encodeRecordBatch, stampBatch } from "../../../core/wire/index.ts";
import type { RecordInput } from "../../../core/wire/index.ts";
import { weighted } from "../../../core/sim/world/chance.ts";
import type { Weights } from "../../../core/sim/world/chance.ts";
import type { Episode, Driver } from "../driver.ts";

export const DAY_MS = 86_400_000;
const NO_TIMESTAMP = -1;

type Stamp = "now" | "missing" | "old" | "future" | "noMax" | "lowMax";
const STAMPS: Weights<Stamp> = [
  ["now", 6],
  ["missing", 2],
  ["old", 3],
  ["future", 1],
  ["noMax", 2],
  ["lowMax", 1],
];

/** Sends batches to random partitions while `isActive` returns true. */
export function* produce(driver: Driver, isActive: () => boolean): Episode {
  // Use the same kind of timestamp for several batches in a row. A segment's age depends on its newest batch,
  // which would mask isolated outliers.
  let stamp: Stamp = "now";
  for (let number = 0; isActive(); number++) {
    if (number % 8 === 0) stamp = weighted(driver.chance, STAMPS);
    const target = driver.anyPartition();
    if (target !== undefined && target.leader !== NO_NODE) {
      const { topic, partition, leader } = target;
      driver.request(leader, {
        api: "produce",
        transactionalId: null,
        acks: driver.oneIn(5) ? 1 : -1,
        timeoutMs: 1_000,
        partitions: [{ topic, partition, records: anyBatch(driver, stamp, number) }],
      });
    }
    yield driver.chance.between(10, 150);
  }
}

function anyBatch(driver: Driver, stamp: Stamp, number: number): Uint8Array {
  const { chance, world } = driver;
  const nowMs = (world.options.wallClockStartMs ?? 0) + Math.floor(world.nowUs / 1_000);
  const distanceMs = driver.pick([2_000, 2 * DAY_MS, 10 * DAY_MS]);
  const firstTimestampMs = {
    now: nowMs,
    missing: NO_TIMESTAMP,
    old: nowMs - distanceMs,
    future: nowMs + distanceMs,
    noMax: nowMs,
    lowMax: nowMs,
  }[stamp];
  const records = Array.from({ length: chance.between(1, 3) }, (_, at): RecordInput => ({
    // Rotate the keys over time, so that some keys have only old records.
    key: utf8Encode(`key${Math.floor(number / 10) + chance.below(3)}`),
    value: driver.oneIn(4) ? null : utf8Encode(`${number}.${at}`),
  }));
  const batch = encodeRecordBatch({ baseOffset: 0, leaderEpoch: -1, firstTimestampMs, records });
  if (stamp === "noMax") return stampBatch(batch, "CreateTime", NO_TIMESTAMP).bytes;
  return stamp === "lowMax" ? stampBatch(batch, "CreateTime", nowMs - distanceMs).bytes : batch;
}

export function* deleteRecords(driver: Driver): Episode {
  yield 0;
  const target = driver.anyPartition();
  if (target === undefined || target.leader === NO_NODE) return;
  const { topic, partition, leader } = target;
  const offset = driver.oneIn(2) ? -1 : driver.chance.below(30);
  const partitions = [{ topic, partition, offset }];
  driver.request(leader, { api: "deleteRecords", partitions, timeoutMs: 1_000 });
}
