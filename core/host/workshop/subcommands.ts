import { mkdir, writeFile } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { join, parse } from "node:path";
import { formatCount } from "../../base/format.ts";
import { formatRun } from "../../run/runText.ts";
import { EXERCISES } from "../../workshop/index.ts";
import type { Counterexample, Exercise } from "../../workshop/index.ts";
import { readCount } from "../terminal/command.ts";
import type { OptionValues } from "../terminal/command.ts";
import { print, table } from "../terminal/print.ts";
import { CommandError } from "../terminal/commandError.ts";
import { withFileErrors } from "../terminal/fileError.ts";
import { INCONCLUSIVE_CODE } from "../terminal/inconclusive.ts";
import { printable } from "../terminal/printable.ts";
import { CHRONIK } from "../terminal/shellWords.ts";
import { functionName, grade, USE_RAFT_CHECK } from "./grade.ts";
import type { Grade, Grading } from "./grade.ts";
import { engineScript } from "./runIsolated.ts";
import { submissionsAt } from "./submissions.ts";
import type { Submission } from "./submissions.ts";

/** Each process may use a gigabyte. */
const PROCESSES_MAX = 4;
const CELL_LENGTH_MAX = 300;

/** Returns the exit code, unless a file fails. */
export async function check(paths: readonly string[], values: OptionValues): Promise<number> {
  const { exercise, save, json } = values;
  const grading: Grading = {
    exercise: exercise === undefined ? null : exerciseNamed(String(exercise)),
    seed: readCount(values, "seed", 0, 2 ** 32 - 1) ?? 1,
    runs: readCount(values, "runs", 1, 10_000) ?? null,
    engine: await engineScript(),
  };
  if (typeof save === "string") {
    await withFileErrors("create", save, () => mkdir(save, { recursive: true }));
  }
  const files = (await Promise.all(paths.map(submissionsAt))).flat();
  const grades = await gradeAll(files, grading);

  const reports = [];
  for (const { counterexample, ...graded } of grades) {
    const isSaved = typeof save === "string" && counterexample !== null;
    const runFile = isSaved ? await saveCounterexample(save, graded.file, counterexample) : null;
    reports.push({ ...graded, actions: counterexample?.run.actions.length ?? null, runFile });
  }
  if (json === true) print(JSON.stringify(reports, null, 2));
  else {
    const rows = reports.map(({ file, exercise, result, runs, rule, message, runFile }) => ({
      FILE: oneLine(file),
      EXERCISE: exercise,
      RESULT: result,
      RUNS: runs,
      ...(save !== undefined && { SAVED: runFile === null ? null : oneLine(runFile) }),
      DETAIL: oneLine(rule === null ? message : `${rule}: ${message}`).slice(0, CELL_LENGTH_MAX),
    }));
    print(table(rows));
  }
  const others = grades.filter(({ result }) => result !== "passed").length;
  if (others === 0) return 0;
  if (grades.some(({ result }) => result !== "passed" && result !== "inconclusive")) {
    throw new CommandError(`${others} of ${formatCount(files.length, "file")} did not pass.`);
  }
  console.error(
    `Inconclusive: ${others} of ${files.length} entries could not be graded. Their rows name the fix.`,
  );
  return INCONCLUSIVE_CODE;
}

export function list(isJson: boolean): void {
  const rows = EXERCISES.map((exercise) => {
    const { id, title, check } = exercise;
    return { id, function: functionName(exercise), runs: check.runs, title };
  });
  if (isJson) return print(JSON.stringify(rows, null, 2));
  print(
    table(
      rows.map((row) => ({ ID: row.id, FUNCTION: row.function, RUNS: row.runs, TITLE: row.title })),
    ),
  );
}

export function printStarter(id: string): void {
  const { title, about, names, starter } = exerciseNamed(id);
  const usable = names.map(([name, meaning]) => `  ${name}: ${meaning}`);
  const comment = [title, "", ...about.split(/(?<=\.) /), "", "You can use:", ...usable];
  print([...comment.map((line) => `// ${line}`.trimEnd()), starter].join("\n"));
}

async function gradeAll(files: readonly Submission[], grading: Grading): Promise<Grade[]> {
  const grades: Grade[] = [];
  const queue = files.entries();
  const work = async (): Promise<void> => {
    for (const [at, file] of queue) grades[at] = await grade(file, grading);
  };
  await Promise.all(Array.from({ length: Math.min(PROCESSES_MAX, availableParallelism()) }, work));
  return grades;
}

function exerciseNamed(id: string): Exercise {
  const exercise = EXERCISES.find((one) => one.id === id);
  if (exercise !== undefined) return exercise;
  if (id === "whole-raft") throw new CommandError(USE_RAFT_CHECK, 2);
  throw new CommandError(`Unknown exercise "${id}". "${CHRONIK} workshop list" prints the IDs.`, 2);
}

/** Writes a run file named after the solution, and returns its path. Existing files are kept. */
async function saveCounterexample(
  folder: string,
  solution: string,
  { run, verdict }: Counterexample,
): Promise<string> {
  const { name, base } = parse(solution);
  // A run file holds no code, so the page plays this schedule on the shipped code.
  const caption = `The shipped code, on the schedule on which ${base} failed (${verdict.rule}).`;
  const text = formatRun(run, { caption, viewAtUs: verdict.atUs });
  for (let copy = 1; ; copy++) {
    const path = join(folder, `${name}${copy === 1 ? "" : `-${copy}`}.jsonl`);
    try {
      await writeFile(path, text, { flag: "wx" });
      return path;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
  }
}

const oneLine = (text: string): string => printable(text.replace(/\s*\n\s*/g, " "));
