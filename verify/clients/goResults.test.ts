import { expect, test } from "vitest";
import { parseGoResults } from "./goResults.ts";

const OUTPUT = `=== RUN   TestPing
--- PASS: TestPing (0.01s)
=== RUN   TestShare
    share_test.go:38: no share groups
--- SKIP: TestShare (0.00s)
=== RUN   TestGroup
=== CONT  TestGroup/commit
    group_test.go:10: expected 2; got -1
=== NAME  TestGroup/join
    group_test.go:20: joined
--- FAIL: TestGroup (1.00s)
    --- PASS: TestGroup/join (0.50s)
    --- FAIL: TestGroup/commit (1.00s)
`;

test("reports the innermost failures and the skipped tests with their own output", () => {
  expect(parseGoResults(`${OUTPUT}FAIL\n`, "")).toEqual({
    passedCount: 1,
    failed: [{ name: "TestGroup/commit", output: ["    group_test.go:10: expected 2; got -1"] }],
    skipped: [{ name: "TestShare", output: ["    share_test.go:38: no share groups"] }],
    crash: null,
  });
});

test("reports the panic that ended the tests early", () => {
  const panic = "panic: test timed out after 15m0s\n\trunning tests:\n\t\tTestTxnEtl (15m0s)";
  expect(parseGoResults(OUTPUT, `a log line\n${panic}`).crash).toBe(panic);
});
