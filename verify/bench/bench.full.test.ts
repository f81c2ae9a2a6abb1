import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";

function bench(...args: readonly string[]) {
  const command = ["--import", "tsx", "verify/bench/main.ts"];
  return spawnSync(process.execPath, [...command, ...args], {
    cwd: fileURLToPath(new URL("../..", import.meta.url)),
    encoding: "utf8",
  });
}

describe("npm run bench", () => {
  test.each([
    [["tea"], 'Unknown suite "tea". Choose from raft, wal, wire, node, world, why, explore.\n'],
    [["raft", "z"], 'Unknown workload "z" in suite raft. Choose from a, b, b1, c, d, ea, eb.\n'],
    [["raft", "--runs", "0"], '--runs must be a positive integer, got "0".\n'],
    [["nodes", "tea"], 'Unknown mistake "tea". See npm run bench -- nodes --help.\n'],
    [["scale", "tea"], 'Unknown case "tea". See npm run bench -- scale --help.\n'],
    [["raft", "--fast"], "Unknown option '--fast'. See npm run bench -- --help.\n"],
    [
      ["broker", "--size", "ten"],
      '--size must be a positive number, got "ten". See npm run bench -- broker --help.\n',
    ],
  ])("rejects %j", (args, message) => {
    expect(bench(...args)).toMatchObject({ status: 1, stdout: "", stderr: message });
  });

  test("prints its usage", () => {
    const { status, stdout } = bench("--help");
    expect(status).toBe(0);
    expect(stdout).toMatch(/^ {2}b1 {3}3 nodes, 64 commands in one proposal$/m);
  });

  test("runs the benchmark in a child process and prints one JSON object", () => {
    const { status, stdout } = bench("raft", "b1", "--runs", "1", "--json");
    expect(status).toBe(0);
    const [result, ...others] = JSON.parse(stdout).results;
    expect(others).toEqual([]);
    expect(result).toMatchObject({
      suite: "raft",
      workload: "b1",
      unit: "commits",
      units: 100_032,
      runs: 1,
      counters: { readys: 9_378, messages: 12_504, applied: 300_096 },
    });
    expect(result.perCpuSecond.median).toBeGreaterThan(0);
    expect(result.peakRssBytes).toBeGreaterThan(10_000_000);
  });

  test("writes a profile and lists the hottest functions", () => {
    const folder = mkdtempSync(join(tmpdir(), "chronik-profile-"));
    const { status, stdout } = bench("raft", "b1", "--profile", folder);
    const files = readdirSync(folder);
    rmSync(folder, { recursive: true });
    expect(status).toBe(0);
    expect(files).toEqual(["raft-b1.cpuprofile"]);
    expect(stdout).toMatch(/^ +\d+\.\d %  \S.* \w+\.mjs:\d+$/m);
  });
});

describe("npm run bench -- mutants", () => {
  test("draws the same sample for a seed, and accepts its IDs", () => {
    const sample = bench("mutants", "--sample", "4", "--in", "core/raft/log", "--list").stdout;
    const [heading, ...lines] = sample.trimEnd().split("\n");
    expect(heading).toMatch(/^Drew 4 mutants from \d+ sites/);
    expect(lines).toHaveLength(4);
    const again = bench("mutants", ...lines.map((line) => line.split(" ")[0]!), "--list");
    expect(again.stdout.trimEnd().split("\n")).toEqual(lines);
  });

  test("sorts the mutants of a file, and continues after those that cannot be searched", () => {
    const edits = {
      syntax: "const ours = ;",
      loop: "for (;;); const ours =",
      memory: "for (const all = []; ; ) all.push(Array(1e6).fill(0.5)); const ours =",
      crash: "const ours = this.missing() +",
      same: "const ours = 0 +",
      never: "const ours = Infinity +",
    };
    const list = Object.entries(edits).map(([id, text]) => {
      return { id, area: "raft", hunk: ["core/raft/log/log.ts#isUpToDate", "const ours =", text] };
    });
    const folder = mkdtempSync(join(tmpdir(), "chronik-mutants-"));
    const path = join(folder, "list.mjs");
    writeFileSync(path, `export const LIST = ${JSON.stringify(list)};`);
    const { status, stdout } = bench("mutants", path, "--own", "--seconds", "4", "--cores", "1");
    rmSync(folder, { recursive: true });
    expect(status).toBe(0);
    expect(stdout).toMatch(/^syntax +does not compile /m);
    expect(stdout).toMatch(/^loop +loops forever /m);
    expect(stdout).toMatch(/^memory +exhausts memory /m);
    expect(stdout).toMatch(/^crash +crashes at startup /m);
    expect(stdout).toMatch(/^never differed: 1\n {2}same /m);
    expect(stdout).toMatch(/^never +found .* raft: Raft acts on time$/m);
    expect(stdout).toContain("Found 1 of 2 within 4 s");
  });
});

test("npm run bench -- coverage lists the branches that no run took", () => {
  const options = ["--in", "core/raft/election.ts", "--profile", "raft", "--minutes", "0.02"];
  const { status, stdout } = bench("coverage", ...options, "--cores", "1");
  expect(status).toBe(0);
  // Brokers always set `commitInVotes`.
  expect(stdout).toMatch(/^core\/raft\/election.ts#withCommitInfo\n {2}\d+ then: /m);
  expect(stdout).toMatch(/^ +[1-9]\d\.\d% in total: \d+ of \d+ branches$/m);
});
