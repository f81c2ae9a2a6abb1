import { expect, test } from "vitest";
import { parseThrottledReplicas } from "./throttledReplicas.ts";

test.each([
  ["*", "all"],
  ["", []],
  [
    "0:1, 12:3",
    [
      { partition: 0, node: 1 },
      { partition: 12, node: 3 },
    ],
  ],
  ["junk", null],
  ["0:1,*", null],
  ["-1:1", null],
  ["0:1:2", null],
])("the throttled replicas %j are parsed as %j", (text, replicas) => {
  expect(parseThrottledReplicas(text)).toEqual(replicas);
});
