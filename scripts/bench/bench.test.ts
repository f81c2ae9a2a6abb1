import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";

function bench(...args: readonly string[]) {
  const command = ["--import", "tsx", "scripts/bench.ts"];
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
