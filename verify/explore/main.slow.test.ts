import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { judge } from "../../core/explore/index.ts";
import { DEFAULT_RUN_OPTIONS } from "../../core/machines/options/runOptions.ts";
import type { Job } from "./jobs/job.ts";
import { soakPlan } from "./jobs/plans.ts";
import { bundleWorker, Thread } from "./jobs/thread.ts";
import { LONG_PROFILE_NAMES, PROFILE_NAMES } from "./profiles/profiles.ts";

function stress(args: string) {
  const command = ["--import", "tsx", "verify/explore/main.ts", ...args.split(" ")];
  return spawnSync(process.execPath, command, { encoding: "utf8" });
}

test("prints the same results on one core as on two", () => {
  const args = "explore --profile raft --seeds 1..4 --shard 1/2 --runs 4 --cores";
  const [one, two] = [stress(`${args} 1`), stress(`${args} 2`)];
  expect(one.stdout).toMatch(
    /--seeds 1\.\.1 .*\n.*--seeds 3\.\.3 [^]* never [^]*\n8 passed, 0 failed\n$/,
  );
  expect(one.status).toBe(0);
  expect(two.stdout).toBe(one.stdout);
});

test("plays a long profile", () => {
  const { status, stdout } = stress("explore --profile long-power --runs 2 --cores 1");
  expect(stdout).toMatch(/^ok .* long-power .*\n2 passed, 0 failed\n$/);
  expect(status).toBe(0);
});

test("a soak starts with every profile, and its shards share the jobs", () => {
  const firstJobs = (count: number, shard: string): Job[] => {
    const { jobs } = soakPlan(["--from", "1", "--shard", shard]);
    return Array.from({ length: count }, () => jobs.next().value!);
  };
  const all = firstJobs(LONG_PROFILE_NAMES.length + PROFILE_NAMES.length + 3, "0/1");
  const profiles = all.flatMap((job) => (job.kind === "search" ? job.profile : []));
  expect(profiles).toEqual([...LONG_PROFILE_NAMES, ...PROFILE_NAMES]);
  expect(all.filter(({ kind }) => kind === "process")).toHaveLength(3);
  const odd = all.filter((_, number) => number % 2 === 1);
  expect(firstJobs(odd.length, "1/2")).toEqual(odd);
});

test("rejects a range of seeds that is empty", () => {
  const { status, stderr } = stress("explore --seeds 5..4");
  expect(stderr).toContain('Invalid --seeds "5..4"');
  expect(status).toBe(1);
});

test("returns a failure as a run file that the shipped code passes", async () => {
  const shipped = "return lastTerm > ours || (lastTerm === ours && lastIndex >= this.lastIndex());";
  const transform = (code: string): string | null =>
    code.includes(shipped) ? code.replace(shipped, "return true;") : null;
  const thread = new Thread(await bundleWorker([{ name: "bug", enforce: "pre", transform }]));
  const { failure, runFile } = await thread
    .run({ kind: "search", profile: "raft", seed: 2, runs: 500 }, () => {})
    .finally(() => thread.close());
  const [head, ...actions] = runFile!
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  expect(head.format).toBe("chronik-run");
  expect(failure).toContain(`shrunk to ${actions.length} actions`);
  const run = { seed: head.seed, options: { ...DEFAULT_RUN_OPTIONS, ...head.options }, actions };
  expect(judge(run, head.viewAtUs).verdict).toBeNull();
});
