import { spawn } from "node:child_process";
import { UnsupportedError } from "./client.ts";
import type { Command } from "./client.ts";

const TIME_LIMIT_MS = 60_000;
const REASON_LENGTH_MAX = 200;
/** The exit code with which a program reports that its client does not support the job. */
export const UNSUPPORTED_EXIT_CODE = 3;

/**
 * Runs a program and returns its standard output.
 *
 * @throws Error with the last line of standard error if the program fails.
 */
export async function run(command: Command, timeLimitMs: number = TIME_LIMIT_MS): Promise<string> {
  const { code, out, err } = await spawnProgram(command, timeLimitMs);
  if (code === 0) return out;
  if (code === null) throw new Error(`Timed out after ${timeLimitMs / 1_000} s.`);
  const lines = err.split("\n").filter((line) => line.trim() !== "");
  const reason = lines.at(-1)?.trim().slice(0, REASON_LENGTH_MAX) ?? `Exited with code ${code}.`;
  throw code === UNSUPPORTED_EXIT_CODE ? new UnsupportedError(reason) : new Error(reason);
}

/** Runs a program to its end. `code` is null if it was killed at the time limit. */
export async function spawnProgram(
  { file, args, input = "", cwd, env }: Command,
  timeLimitMs: number,
): Promise<{ readonly code: number | null; readonly out: string; readonly err: string }> {
  const child = spawn(file, args, {
    cwd,
    env: { ...process.env, ...env },
    timeout: timeLimitMs,
    killSignal: "SIGKILL",
  });
  const printed = { out: "", err: "" };
  child.stdout.setEncoding("utf8").on("data", (text: string) => (printed.out += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (printed.err += text));
  // Ignore EPIPE from a program that exits before reading its input; its exit code determines the result.
  child.stdin.on("error", () => {});
  child.stdin.end(input);
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", resolve);
  });
  return { code, ...printed };
}

/** Like `run`, but returns null if the program is missing or fails. */
export async function tryRun(file: string, ...args: readonly string[]): Promise<string | null> {
  try {
    return await run({ file, args });
  } catch {
    return null;
  }
}
