import { expect, test } from "vitest";
import { CHECK_NAMES } from "./checks.ts";
import { tableOf } from "./table.ts";

test("prints one row per client and numbers each distinct reason", () => {
  const skipped = { kind: "skipped", reason: "not installed" } as const;
  const failed = { kind: "failed", reason: "timed out" } as const;
  const ok = { kind: "ok" } as const;
  const rows = [
    { name: "absent", version: "", outcomes: CHECK_NAMES.map(() => skipped) },
    {
      name: "slow",
      version: "1.0",
      outcomes: CHECK_NAMES.map((_, at) => (at === 0 ? failed : ok)),
    },
  ];
  const [head, absent, slow, ...reasons] = tableOf(rows);
  expect(head).toMatch(/^client +version +metadata +create topic /);
  expect(absent).toMatch(/^absent +skipped \(1\) +skipped \(1\) /);
  expect(slow).toMatch(/^slow +1\.0 +failed \(2\) +ok /);
  expect(reasons).toEqual(["(1) not installed", "(2) timed out"]);
});
