/** Starts `chronik raft` in a temporary project, and checks that it leaves nothing behind. */
import { spawn, spawnSync } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { transform } from "sucrase";
import { expect, vi } from "vitest";
import { buildOnce } from "../../scripts/build/buildOnce.mjs";
import { bundled } from "../../scripts/build/testBundle.ts";
import { root } from "../../scripts/install.mjs";

interface Ending {
  readonly out: string;
  readonly err: string;
  readonly code: number | NodeJS.Signals;
}

export const WAIT = { timeout: 100_000, interval: 100 } as const;
const PROGRAM = await bundled();

/** The parent folder of the projects, with the solution that they import. */
const home = await buildOnce("solution", (folder) => {
  const solution = readFileSync(join(root, "core/workshop/exercises/raftSolution.ts"), "utf8");
  const { code } = transform(solution, { transforms: ["typescript"] });
  writeFileSync(join(folder, "raftSolution.mjs"), code);
});

/** Creates a folder with a correct Raft, in which `change` runs before a step's `lines` are written. */
export function project(change: string = ""): string {
  const folder = mkdtempSync(join(home, "project-"));
  mkdirSync(join(folder, "tmp"));
  writeFileSync(
    join(folder, "node.mjs"),
    `import { spawn } from "node:child_process";
    import { appendFileSync, closeSync, readSync, writeSync } from "node:fs";
    import { step as handle } from "../raftSolution.mjs";
    const hang = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    const buffer = Buffer.alloc(65536);
    appendFileSync("pids", process.pid + "\\n");
    for (let count; (count = readSync(0, buffer)) > 0; ) {
      const input = JSON.parse(buffer.toString("utf8", 0, count));
      const { step, body } = input;
      const line = (body, dest = "host") => JSON.stringify({ src: input.dest, dest, body }) + "\\n";
      let lines = handle(input).map((output) => line(output.body, output.dest)).join("");
      ${change};
      writeSync(1, lines);
    }`,
  );
  return folder;
}

export function start(
  cwd: string,
  ...args: string[]
): { child: ChildProcess; ended: Promise<Ending> } {
  const bin = join(cwd, "bin");
  const env = { ...process.env, TMPDIR: join(cwd, "tmp"), ...(existsSync(bin) && { PATH: bin }) };
  const child = spawn(process.execPath, [PROGRAM, "raft", ...args], { cwd, env });
  const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, "exit")]);
  return {
    child,
    ended: ended.then(([out, err, [code, signal]]) => ({ out, err, code: code ?? signal })),
  };
}

export async function raft(folder: string, ...args: string[]): Promise<Ending> {
  const result = await start(folder, ...args).ended;
  await expectClean(folder);
  return result;
}

export const linesOf = (folder: string, name: string): string[] =>
  existsSync(join(folder, name)) ? readFileSync(join(folder, name), "utf8").trim().split("\n") : [];

/** An orphan remains a zombie in a container without an init process. */
function isRunning(pid: string): boolean {
  if (process.platform !== "linux") return spawnSync("kill", ["-0", pid]).status === 0;
  try {
    return !readFileSync(`/proc/${pid}/stat`, "utf8").includes(") Z ");
  } catch {
    return false;
  }
}

export const expectClean = (folder: string): Promise<void> =>
  vi.waitFor(() => {
    expect(linesOf(folder, "pids").filter(isRunning)).toEqual([]);
    expect(readdirSync(join(folder, "tmp"))).toEqual([]);
  }, WAIT);
