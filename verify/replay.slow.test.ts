import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { formatRun } from "@chronik/core/sim/actions";
import { SCENARIOS } from "@chronik/core/sim/scenarios";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { bundledScript } from "../scripts/build/testBundle.ts";

const ROOT = fileURLToPath(new URL("../", import.meta.url));
const BUNDLE = await bundledScript("verify/replay.ts");
const RUN = `{"format":"chronik-run","version":1,"seed":7,"options":{"nodeCount":5},"viewAtUs":6000000}
{"atUs":5000000,"kind":"kill","node":2}
`;
const LINK =
  "?seed=7#run=eyJ2IjoxLCJzZWVkIjo3LCJvcHRpb25zIjp7Im5vZGVDb3VudCI6NX0sImFjdGlvbnMiOlt7ImF0VXMiOjUwMDAwMDAsImtpbmQiOiJraWxsIiwibm9kZSI6Mn1dLCJhdCI6NjAwMDAwMH0";

let folder = "";

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "chronik-replay-"));
  mkdirSync(join(folder, "runs"));
  writeFileSync(join(folder, "my run.jsonl"), `\u{FEFF}${RUN}`);
  writeFileSync(join(folder, "empty.jsonl"), "");
  writeFileSync(join(folder, "huge.jsonl"), "");
  truncateSync(join(folder, "huge.jsonl"), 3 * 2 ** 30);
});

afterAll(() => rmSync(folder, { recursive: true }));

const replay = (...args: readonly string[]) => node(BUNDLE, ...args);
const replayFromSource = (...args: readonly string[]) =>
  node("--import", "tsx", "verify/replay.ts", ...args);

function node(...args: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: ROOT,
    encoding: "utf8",
    // Imitates npm, which runs scripts in the project root.
    env: { ...process.env, npm_lifecycle_event: "replay", INIT_CWD: folder },
  });
  return { status, stdout, stderr };
}

describe("npm run replay", () => {
  test("prints the same hash for a file and a link of the same run, even if the shell splits the argument", () => {
    const file = replayFromSource("my", "run.jsonl");
    expect(file.stdout).toMatch(/: seed 7, 1 actions, 6000000 us\ntrace hash [0-9a-f]{16}\n$/);
    const wrapped = `https://example.org/${LINK}>`.replace(/.{70}/g, "$& ").split(" ");
    expect(hashIn(replay(...wrapped).stdout)).toBe(hashIn(file.stdout));
  });

  test("warns if the run had a different trace hash when it was shared", () => {
    const hash = replay("my run.jsonl").stdout.trim().slice(-16);
    for (const [traceHash, said] of [
      [hash, /^$/],
      [
        "0".repeat(16),
        /^This run plays out differently here .* --release 0\.1\.5" in a clone of the repository\.$/,
      ],
    ] as const) {
      const origin = `"release":"0.1.5","traceHash":"${traceHash}","seed"`;
      writeFileSync(join(folder, "shared.jsonl"), RUN.replace('"seed"', origin));
      const { status, stdout, stderr } = replay("shared.jsonl");
      expect([status, stdout.trim().slice(-16)]).toEqual([0, hash]);
      expect(stderr.trim()).toMatch(said);
    }
  });

  test("reports a violated invariant, and fails", () => {
    const { seed, run } = SCENARIOS.find(({ name }) => name === "lying-disk")!;
    writeFileSync(join(folder, "violating.jsonl"), formatRun(run(seed), { viewAtUs: 10_000_000 }));
    const { status, stdout, stderr } = replay("violating.jsonl");
    expect(stdout).toMatch(/\ntrace hash [0-9a-f]{16}\n$/);
    expect(stderr).toMatch(/^The run violates "Acknowledged records are kept" at \d+ us: /);
    expect(status).toBe(1);
  });

  test.each([
    ["no-such-file", '"no-such-file" is neither an existing file nor a link to a run.'],
    [
      "https://example.org/",
      '"https://example.org/" is neither an existing file nor a link to a run.',
    ],
    ["https://example.org/?seed=7#run=", "This link cannot be opened."],
    ["runs", "Cannot read runs: it is a directory. Specify a file."],
    ["empty.jsonl", 'The file "empty.jsonl" cannot be opened. The file is empty.'],
    ["huge.jsonl", "It is larger than 64 MiB."],
    ["empty.jsonl/run", '"empty.jsonl/run" is neither an existing file'],
    ["x".repeat(300), 'xxx" is neither an existing file'],
    ["\u001b[2J", '"\\u001b[2J" is neither an existing file'],
    ["", "Usage: npm run replay -- LINK | FILE"],
  ])("rejects %j with a clear error", (what, sentence) => {
    const { status, stdout, stderr } = replay(what);
    expect(stderr).toContain(sentence);
    expect([status, stdout]).toEqual([1, ""]);
  });
});

const hashIn = (output: string): string => output.slice(output.indexOf("trace hash"));
