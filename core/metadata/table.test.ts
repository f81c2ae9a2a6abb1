import * as fc from "fast-check";
import { expect, test } from "vitest";
import { scaled } from "../base/testScale.contract.ts";
import { changedRows, indexBy, rowsOf, toMap, withRow } from "./table.ts";
import type { Table } from "./table.ts";

interface Row {
  readonly color: string;
}

const KEYS = Array.from({ length: 160 }, (_, at) => `k${at}`);
const color = fc.constantFrom("red", "green", "blue");
const write = fc.record({
  key: fc.constantFrom(...KEYS),
  row: fc.option(fc.record({ color }), { nil: undefined, freq: 8 }),
  // Most writes continue the latest table, and the others branch from an earlier one.
  back: fc.oneof({ arbitrary: fc.constant(0), weight: 200 }, { arbitrary: fc.nat(5), weight: 1 }),
});

test("every table equals a copied map, whatever is written after it", () => {
  const writes = fc.array(write, { minLength: 300, maxLength: 400 });
  const property = fc.property(fc.integer({ min: 110, max: 160 }), writes, (size, all) => {
    const first = new Map(KEYS.slice(0, size).map((key): [string, Row] => [key, { color: "red" }]));
    const versions: [Table<Row>, Map<string, Row>][] = [[first, new Map(first)]];
    for (const { key, row, back } of all) {
      const [table, model] = versions.at(-1 - back) ?? versions[0]!;
      const copy = new Map(model);
      if (row === undefined) copy.delete(key);
      else copy.set(key, row);
      versions.push([withRow(table, key, row && copy.get(key)), copy]);
    }
    const withColor = indexBy<Row>((row) => row.color);
    const sample = versions.filter((_, at) => at % 23 === 0).reverse();
    for (const [at, [table, model]] of sample.entries()) {
      const rows = [...model.values()];
      expect(table.size).toBe(model.size);
      expect(KEYS.every((key) => table.get(key) === model.get(key))).toBe(true);
      expect([...table.keys()].join()).toBe([...model.keys()].join());
      expect(isSame(rowsOf(table, KEYS), rows)).toBe(true);
      expect(isSame([...Map.prototype.values.call(toMap(table))], rows)).toBe(true);
      const blue = withColor(table, "blue");
      expect(blue.length).toBe(rows.filter((row) => row.color === "blue").length);
      expect(blue.every((row) => row.color === "blue" && rows.includes(row))).toBe(true);
      const [earlier, earlierModel] = sample[at + 1] ?? versions[0]!;
      const changed = KEYS.filter((key) => earlierModel.get(key) !== model.get(key));
      const found = changedRows(earlier, table).map(([key]) => key);
      expect(found.sort()).toEqual(changed.sort());
    }
  });
  fc.assert(property, { numRuns: scaled(20) });
});

function isSame(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((row, at) => row === b[at]);
}
