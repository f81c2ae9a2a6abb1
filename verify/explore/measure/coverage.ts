import { execFile } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { convert } from "ast-v8-to-istanbul";
import { parseSync } from "vite";
import type { ESTree } from "vite";
import { functionsOf } from "../../../scripts/build/workshop/findRegion.ts";
import { ROOT, SourceFile } from "../../../scripts/build/workshop/sourceFile.ts";
import { readOptions } from "../../../scripts/options.mjs";
import { parseInteger, parseMinutes, SEED_MAX } from "../../options.ts";
import { compileForCoverage } from "../../processes/compile.ts";
import type { Played } from "./coverageProcess.ts";
import { HEAP_FLAGS } from "./mix.ts";
import { readSharedOptions, SHARED_OPTIONS, SHARED_USAGE } from "./options.ts";
import { isInert } from "./safetyCode.ts";
import { UNREACHABLE } from "./unreachable.ts";

const USAGE = `Usage: npm run bench -- coverage [options]
Runs the explorer on the shipped code with all profiles in turn, and lists the branches that no run took
in Raft, the log, and the broker's Ready loop, replicas, controller and coordinators. Assertions and events do not
count. Exits with code 1 if a run fails.

  --minutes M    CPU time in total (default 10)
  --seed S       the seed of the first process (default 1)
${SHARED_USAGE}
`;
const EXCERPT_CHARS_MAX = 100;
const ARM_NAMES: Readonly<Record<string, readonly string[]>> = {
  if: ["then", "else"],
  "cond-expr": ["true", "false"],
};

interface Branch {
  readonly path: string;
  readonly line: number;
  /** Which way the branch goes, such as "else". */
  readonly arm: string;
  readonly isTaken: boolean;
}

export async function measureCoverage(args: readonly string[]): Promise<void> {
  const { values } = readOptions(USAGE, {
    args: [...args],
    options: {
      ...SHARED_OPTIONS,
      minutes: { type: "string", default: "10" },
      seed: { type: "string", default: "1" },
    },
  });
  const { files, profiles, cores } = readSharedOptions(values, USAGE);
  const seconds = (parseMinutes(values.minutes, USAGE) * 60) / cores;
  const seed = parseInteger("seed", values.seed, 0, SEED_MAX - cores, USAGE);
  const program = await compileForCoverage(
    new URL("./coverageProcess.ts", import.meta.url),
    files.map(({ path }) => pathToFileURL(join(ROOT, path))),
  );
  process.on("exit", () => program.remove());
  const counts = join(program.folder, "counts");
  const played = await Promise.all(
    Array.from({ length: cores }, async (_, at) => {
      const { stdout } = await promisify(execFile)(
        process.execPath,
        [...HEAP_FLAGS, program.path, profiles.join(), `${seed + at}`, `${seconds}`],
        { env: { ...process.env, NODE_V8_COVERAGE: counts } },
      );
      return JSON.parse(stdout) as Played;
    }),
  );
  const scripts = readdirSync(counts).flatMap(
    (name) => JSON.parse(readFileSync(join(counts, name), "utf8")).result,
  ) as Profiler.ScriptCoverage[];
  const branches = await Promise.all(
    files.map(({ path }) => branchesOf(path, program.folder, scripts)),
  );
  printMissed(branches.flat());
  printTotals(branches.flat(), played);
  const failures = played.flatMap((one) => one.failures);
  for (const failure of failures) console.log(`FAILED  ${failure}`);
  if (failures.length > 0) process.exitCode = 1;
}

async function branchesOf(
  path: string,
  folder: string,
  scripts: readonly Profiler.ScriptCoverage[],
): Promise<readonly Branch[]> {
  const compiled = join(folder, path.replace(/ts$/, "mjs"));
  // A file that has only types compiles to nothing.
  if (!existsSync(`${compiled}.map`)) return [];
  const code = readFileSync(compiled, "utf8");
  const own = scripts.filter(({ url }) => url.endsWith(path.replace(/ts$/, "mjs")));
  const perProcess = await Promise.all(
    (own.length > 0 ? own : [{ functions: [] }]).map(async ({ functions }) => {
      const map = await convert<ESTree.Node>({
        code,
        ast: parseSync(compiled, code).program,
        sourceMap: JSON.parse(readFileSync(`${compiled}.map`, "utf8")),
        coverage: { url: pathToFileURL(compiled).href, functions },
        ignoreNode: (node) => isInert(node) && "ignore-this-and-nested-nodes",
      });
      return Object.values(map)[0];
    }),
  );
  return Object.entries(perProcess[0]?.branchMap ?? {}).flatMap(([id, { type, loc, locations }]) =>
    locations.map(({ start }, at) => ({
      path,
      line: type === "if" ? loc.start.line : start.line,
      arm: ARM_NAMES[type]?.[at] ?? (type === "binary-expr" ? `operand ${at + 1}` : type),
      isTaken: perProcess.some((one) => one!.b[id]![at]! > 0),
    })),
  );
}

/** Lists the branches by function, and those without a known reason line by line. */
function printMissed(branches: readonly Branch[]): void {
  const byFunction = new Map<string, Branch[]>();
  for (const branch of branches.filter(({ isTaken }) => !isTaken)) {
    const place = placeOf(branch);
    byFunction.set(place, [...(byFunction.get(place) ?? []), branch]);
  }
  for (const [place, missed] of byFunction) {
    const { path } = missed[0]!;
    const reason = UNREACHABLE.get(place) ?? UNREACHABLE.get(path);
    console.log(reason === undefined ? place : `${place}, ${missed.length} branches: ${reason}`);
    if (reason !== undefined) continue;
    const lines = SourceFile.read(join(ROOT, path)).text.split("\n");
    for (const { line, arm } of missed) {
      console.log(`  ${line} ${arm}: ${lines[line - 1]!.trim().slice(0, EXCERPT_CHARS_MAX)}`);
    }
  }
}

function placeOf({ path, line }: Branch): string {
  const found = functionsOf(SourceFile.read(join(ROOT, path))).find(
    ({ file, firstLine, range }) =>
      firstLine <= line && line < firstLine + file.textOf(range).split("\n").length,
  );
  // Only constructors have branches outside the functions that can be edited.
  return `${path}#${found?.name ?? "constructor"}`;
}

function printTotals(branches: readonly Branch[], played: readonly Played[]): void {
  console.log();
  const searches = played.flatMap(({ profiles }) => profiles);
  for (const name of new Set(searches.map(({ profile }) => profile))) {
    const own = searches.filter(({ profile }) => profile === name);
    const runs = own.reduce((sum, one) => sum + one.runs, 0);
    console.log(`${`${runs}`.padStart(7)} runs of ${name}`);
  }
  const printShare = (name: string, some: readonly Branch[]): void => {
    const taken = some.filter(({ isTaken }) => isTaken).length;
    const percent = ((100 * taken) / some.length).toFixed(1);
    console.log(`${percent.padStart(6)}% ${name}: ${taken} of ${some.length} branches`);
  };
  const folderOf = ({ path }: Branch): string => /^core\/(broker\/)?\w+/.exec(path)![0];
  for (const folder of new Set(branches.map(folderOf))) {
    printShare(
      folder,
      branches.filter((branch) => folderOf(branch) === folder),
    );
  }
  printShare("in total", branches);
}
