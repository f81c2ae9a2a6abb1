import { expect, test } from "vitest";
import { offset } from "../../base/ids.ts";
import { decodePartitionSnapshot, encodePartitionSnapshot } from "./partitionSnapshot.ts";

test("a version 1 partition snapshot contains the segments' end offset, followed by the batches", () => {
  const data = encodePartitionSnapshot(offset(258), null, [Uint8Array.of(7), Uint8Array.of(8, 9)]);
  expect([...data]).toEqual([2, 1, 0, 0, 0, 0, 0, 0, 7, 8, 9]);
  const { segmentsEnd, batches } = decodePartitionSnapshot(data);
  expect([segmentsEnd, [...batches]]).toEqual([258, [7, 8, 9]]);
});

test("a version 2 partition snapshot starts with the producers' last batches", () => {
  const place = { baseOffset: offset(6), lastOffset: offset(7), recordCount: 2 };
  const producers = [{ producerId: 3, producerEpoch: 4, baseSequence: 5, ...place }];
  const batches = Uint8Array.of(9);
  const data = encodePartitionSnapshot(offset(258), producers, [batches]);
  const golden =
    "feffffffffffffff 01000000 0300000000000000 0400 05000000 0600000000000000 02000000 0201000000000000 09";
  expect(Buffer.from(data).toString("hex")).toBe(golden.replaceAll(" ", ""));
  expect(decodePartitionSnapshot(data)).toEqual({
    segmentsEnd: 258,
    series: 0,
    producers,
    batches,
  });
  const inSeries = encodePartitionSnapshot(offset(258), producers, [batches], 3);
  expect(decodePartitionSnapshot(inSeries)).toEqual({
    ...decodePartitionSnapshot(data),
    series: 3,
  });
});

test("a snapshot may contain more batches than the maximum number of function arguments", () => {
  const batches = Array.from<Uint8Array>({ length: 500_000 }).fill(Uint8Array.of(1));
  const data = encodePartitionSnapshot(offset(0), [], batches);
  expect(decodePartitionSnapshot(data).batches).toHaveLength(500_000);
});

test("a truncated partition snapshot is rejected", () => {
  expect(() => decodePartitionSnapshot(new Uint8Array(7))).toThrow("the end of the segments");
});
