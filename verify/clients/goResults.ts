const OUTPUT_LINES = 12;

interface GoTest {
  readonly name: string;
  /** The last lines that the test logged, which explain a failure or a skip. */
  readonly output: readonly string[];
}

export interface GoResults {
  /** Tests with subtests count once. */
  readonly passedCount: number;
  /** Only the innermost failures, because a test fails with its subtests. */
  readonly failed: readonly GoTest[];
  readonly skipped: readonly GoTest[];
  /** The panic or timeout that ended the tests early, or null if they all ran. */
  readonly crash: string | null;
}

/** Parses the output of a test binary that ran with `-test.v`. */
export function parseGoResults(out: string, err: string): GoResults {
  const results = [...out.matchAll(/^ *--- (PASS|FAIL|SKIP): (\S+)/gm)];
  const named = (kind: string): string[] =>
    results.filter((match) => match[1] === kind).map((match) => match[2]!);
  const withOutput = (name: string): GoTest => ({ name, output: outputOf(name, out) });
  const cause = err.slice(Math.max(err.search(/^(panic|fatal error):/m), 0));
  return {
    passedCount: named("PASS").filter((name) => !name.includes("/")).length,
    failed: named("FAIL")
      .filter((name, _, all) => !all.some((one) => one.startsWith(`${name}/`)))
      .map(withOutput),
    skipped: named("SKIP").map(withOutput),
    crash: /^(PASS|FAIL)$/m.test(out) ? null : cause.split("\n", 2 * OUTPUT_LINES).join("\n"),
  };
}

/** Parallel tests take turns, and a line such as "=== NAME  TestPing" starts each turn. */
function outputOf(name: string, out: string): string[] {
  return out
    .split(/^=== \w+ +/m)
    .filter((turn) => turn.startsWith(`${name}\n`))
    .flatMap((turn) => turn.split("\n").filter((line) => /^ +\w+\.go:\d+: \S/.test(line)))
    .slice(-OUTPUT_LINES);
}
