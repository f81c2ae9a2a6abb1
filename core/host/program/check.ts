import { appendFileSync, existsSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { decodeText } from "../../base/decodeText.ts";
import { formatNodeRun, readNodeRun } from "../../sim/program/nodeRun.ts";
import { STAGES } from "../../sim/program/protocol.ts";
import { readCount } from "../cli/command.ts";
import type { OptionValues } from "../cli/command.ts";
import { openInBrowser } from "../cli/commands/page.ts";
import { print } from "../cli/print.ts";
import { CommandError } from "../terminal/commandError.ts";
import { withFileErrors } from "../terminal/fileError.ts";
import { printable } from "../terminal/printable.ts";
import { CHRONIK, shellWords } from "../terminal/shellWords.ts";
import { suggest } from "../terminal/suggest.ts";
import { planJobs } from "./plan.ts";
import type { Plan } from "./plan.ts";
import { Progress } from "./progress.ts";
import { createReport, formatReport } from "./report.ts";
import type { Report } from "./report.ts";
import type { Job, Outcome } from "./searchThread.ts";
import { runJobs } from "./threads.ts";
import { readWholeFile, RUN_BYTES_MAX } from "../terminal/readWholeFile.ts";

const SEARCH_OPTIONS = ["stage", "seed", "seconds", "runs", "shard", "cores", "out"];
const EXIT_CODES = { passed: 0, failed: 1, error: 2 } as const;

/** Runs `chronik raft check`, and returns its exit code. */
export async function check(command: readonly string[], values: OptionValues): Promise<number> {
  const isReplay = values["replay"] !== undefined;
  const report = await (isReplay ? replay : search)(command, values);
  // `printable` writes JSON's own escapes, so the values are unchanged.
  if (values["json"]) print(printable(JSON.stringify(report, null, 2)));
  else if (report.result === "error") console.error(printable(formatReport(report, isReplay)));
  else print(printable(formatReport(report, isReplay)));

  if (report.runFile !== null && !values["json"]) {
    const file = shellWords([report.runFile]);
    print(`\nRun file: ${file}\nOpen it:  ${CHRONIK} page --open ${file}`);
    if (!isReplay)
      print(`Rerun it: ${CHRONIK} raft check --replay ${file} -- ${shellWords(command)}`);
    const isInteractive = process.stdin.isTTY && process.stdout.isTTY && !process.env["CI"];
    if (isInteractive && !values["no-open"]) await openInBrowser(report.runFile);
  }
  return EXIT_CODES[report.result];
}

async function search(command: readonly string[], values: OptionValues): Promise<Report> {
  const plan = readPlan(values);
  if (!command[0])
    throw new CommandError('Name the program after "--": chronik raft check -- python3 node.py', 2);
  const file = String(values["out"] ?? "raft-failure.jsonl");
  await withFileErrors("write", file, () => {
    const isNew = !existsSync(file);
    appendFileSync(file, "");
    if (isNew) rmSync(file, { force: true });
  });
  const { outcomes, ...effort } = await execute(command, planJobs(plan));
  for (const { nodeRun } of outcomes) {
    if (nodeRun)
      await withFileErrors("write", file, () => writeFileSync(file, formatNodeRun(nodeRun)));
  }
  return createReport({ stage: plan.stage, seed: plan.seed, ...effort }, outcomes, file);
}

async function replay(command: readonly string[], values: OptionValues): Promise<Report> {
  const unused = SEARCH_OPTIONS.find((name) => name in values);
  if (unused !== undefined)
    throw new CommandError(
      `--${unused} does not apply to --replay, which plays the run in the file.`,
      2,
    );
  const file = String(values["replay"]);
  const bytes = await withFileErrors("read", file, () => readWholeFile(file, RUN_BYTES_MAX));
  const read = readNodeRun(decodeText(bytes, TextDecoder).text);
  if (!read.ok) throw new CommandError(`Cannot replay ${file}: ${read.error}`);
  const nodeRun = read.value;
  const { run, verdict } = nodeRun;
  const { outcomes, ...effort } =
    command.length > 0
      ? await execute(command, [{ replay: nodeRun }])
      : { outcomes: [{ nodeRun, verdict }], cores: 1, runs: 1, seconds: 0 };
  return createReport({ stage: run.options.stage, seed: run.seed, ...effort }, outcomes, file);
}

async function execute(
  command: readonly string[],
  jobs: readonly Job[],
): Promise<{ outcomes: Outcome[]; cores: number; runs: number; seconds: number }> {
  if (process.platform === "win32") {
    throw new CommandError(
      "Running a program needs POSIX pipes and process groups. On Windows, run this command in WSL.",
    );
  }
  const progress = new Progress();
  const outcomes = await runJobs(command, jobs, (notice) => progress.notify(notice)).finally(() =>
    progress.stop(),
  );
  return { outcomes, cores: jobs.length, runs: progress.runs, seconds: progress.seconds };
}

function readPlan(values: OptionValues): Plan {
  const name = String(values["stage"] ?? "persistence");
  const stage = STAGES.find((each) => each === name);
  if (stage === undefined)
    throw new CommandError(`Unknown stage "${name}". ${suggest(name, STAGES)}`, 2);
  const text = String(values["shard"] ?? "1/1");
  const [, shard = 0, shards = 0] = /^(\d{1,4})\/(\d{1,4})$/.exec(text)?.map(Number) ?? [];
  if (shards < 1 || shard > shards)
    throw new CommandError(
      `--shard must be I/N with I from 0 to N, such as 2/4, not "${text}".`,
      2,
    );
  const runs = readCount(values, "runs", 1, 100_000_000);
  return {
    stage,
    shard,
    seed: readCount(values, "seed", 0, 2 ** 32 - 1) ?? 1,
    cores: readCount(values, "cores", 1, 256) ?? availableParallelism(),
    seconds: readCount(values, "seconds") ?? (runs === undefined ? 30 : Infinity),
    runs: runs ?? Infinity,
  };
}
