import { expect, test } from "vitest";
import { nodeId } from "../base/ids.ts";
import { partitionKey } from "../metadata/clusterMetadata.ts";
import { HistoryLog } from "./historyLog.ts";

const RECORDS = 30_000;

/** Adds one acknowledged request per record. */
function filled(history: HistoryLog): HistoryLog {
  const said = {
    client: 2,
    topic: "t",
    partition: 0,
    key: null,
    acks: -1,
    idempotent: true,
  } as const;
  for (let offset = 0; offset < RECORDS; offset++) {
    history.sendRequest(2, 0, 1, nodeId(1), { kind: "metadata" }, offset);
    history.acknowledge({
      ...said,
      requests: [offset + 1],
      offset,
      value: `c2-${offset}`,
      atUs: offset,
    });
  }
  return history;
}

test("an unbounded history keeps every acknowledged record", () => {
  expect(filled(new HistoryLog()).acknowledged).toHaveLength(RECORDS);
});

test("a bounded history stays bounded when one request has many records", () => {
  const history = new HistoryLog(false);
  const record = {
    client: 2,
    topic: "t",
    partition: 0,
    key: null,
    value: "v",
    requests: [1],
    atUs: 0,
  };
  for (let offset = 0; offset < 50_000; offset++) {
    history.acknowledge({ ...record, offset, acks: 1, idempotent: false });
  }
  expect(history.acknowledged.length).toBeLessThanOrEqual(20_000);
  expect(history.acknowledged.at(-1)?.offset).toBe(49_999);
});

test("a bounded history keeps the latest records and the acknowledged end offsets", () => {
  const history = filled(new HistoryLog(false));
  expect(history.acknowledged.length).toBeLessThan(RECORDS);
  expect(history.acknowledged.at(-1)?.offset).toBe(RECORDS - 1);
  const [first] = history.acknowledged;
  expect(history.acknowledged.map(({ offset }) => offset)).toEqual(
    history.acknowledged.map((_, at) => (first?.offset ?? 0) + at),
  );
  expect(history.acknowledgedEnd(partitionKey("t", 0))).toBe(RECORDS);
});
