import { expect, test } from "vitest";
import { metricRows } from "./metrics.ts";
import type { Counted } from "./metrics.ts";

const partition = {
  topic: "orders",
  highWatermark: 41,
  underReplicated: false,
  leader: "n1",
  leaderAlive: true,
};
const CALM: Counted = {
  nowUs: 5_000_000,
  summary: { term: 1, leader: "n1", commit: 11, lastIndex: 11 },
  nodes: { n1: { process: "running" }, n2: { process: "running" } },
  readies: { n1: { syncHistoryUs: [8_000, 20_000] }, n2: { syncHistoryUs: [] } },
  partitions: {
    "orders-0": partition,
    "__consumer_offsets-0": { ...partition, topic: "__consumer_offsets", highWatermark: 900 },
  },
  flights: [
    { sentAtUs: 4_990_000, arrivesAtUs: 5_000_000, lostAtUs: null },
    { sentAtUs: 4_990_000, arrivesAtUs: 5_010_000, lostAtUs: 4_995_000 },
    { sentAtUs: 4_990_000, arrivesAtUs: 5_010_000, lostAtUs: null },
  ],
  pending: [],
  losses: [],
  groups: [{ offsets: [{ partition: "orders-0", committed: 38, earlier: [], lag: 3 }] }],
  writtenLogs: {
    n1: { snapshotsTaken: 1, sizeBytes: 5_000 },
    n2: { snapshotsTaken: 0, sizeBytes: 0 },
  },
};

const changed = (now: Partial<Counted>) =>
  metricRows(CALM, { ...CALM, ...now }).flatMap(({ name, was, now: is, change }) =>
    change === "" ? [] : [`${name}: ${was}, ${is}, ${change}`],
  );

test("an unchanged metric shows no difference", () => {
  expect(changed({})).toEqual([]);
  const rows = Object.fromEntries(metricRows(CALM, CALM).map(({ name, now }) => [name, now]));
  expect(rows).toMatchObject({
    "Messages in flight": "1",
    "Slowest recent fsync": "20.0 ms",
    "Readable records": "41",
    "Consumer lag": "3",
  });
});

test("a changed metric shows both values and the difference", () => {
  expect(changed({ summary: { term: 3, leader: null, commit: 9, lastIndex: 11 } })).toEqual([
    "Term: 1, 3, +2",
    "Entries committed: 11, 9, −2",
  ]);
  expect(changed({ nodes: { n1: { process: "crashed" }, n2: { process: "stopped" } } })).toEqual([
    "Nodes down: 0, 2, +2",
  ]);
  expect(changed({ readies: { n1: { syncHistoryUs: [7_900] } } })).toEqual([
    "Slowest recent fsync: 20.0 ms, 7.9 ms, −12.1 ms",
  ]);
  const writtenLogs = { n1: { snapshotsTaken: 3, sizeBytes: 200 } };
  expect(changed({ writtenLogs })).toEqual([
    "Total log size: 5000 B, 200 B, −4800 B",
    "Snapshots taken: 1, 3, +2",
  ]);
  const bad = { ...partition, highWatermark: 40, underReplicated: true, leaderAlive: false };
  expect(changed({ partitions: { "orders-0": bad } })).toEqual([
    "Readable records: 41, 40, −1",
    "Under-replicated partitions: 0, 1, +1",
    "Partitions without a leader: 0, 1, +1",
  ]);
  expect(changed({ pending: [{}, {}], losses: [{}], groups: [] })).toEqual([
    "Pending produce requests: 0, 2, +2",
    "Consumer lag: 3, 0, −3",
    "Records lost: 0, 1, +1",
  ]);
});
