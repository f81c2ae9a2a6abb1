import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { ACTIONS } from "../core/actions/actions.ts";

test("the API reference of ActionBody lists every action", () => {
  const source = readFileSync(new URL("../core/actions/actions.ts", import.meta.url), "utf8");
  const [rows] = /(?<=\| --- \|\r?\n)[^]*?(?=export type ActionBody)/.exec(source)!;
  expect(rows.match(/(?<=`)\w+(?=`)/g)!.toSorted()).toEqual(Object.keys(ACTIONS).toSorted());
});
