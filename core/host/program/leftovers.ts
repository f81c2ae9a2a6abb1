import { spawn } from "node:child_process";
import type { ChildProcess, SpawnOptions } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { IS_SOURCE, programUrl } from "../packageFiles.ts";
import { IS_WINDOWS, killTree, spawnTree } from "./processTree.ts";
import type { Launch } from "./processTree.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

export function removeLeftovers(pids: Iterable<number>, folder: string): void {
  for (const pid of pids) killTree(pid);
  // A killed process may briefly keep files open, or create more.
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}

/** The processes and temporary files of a check, which are removed however the command ends. */
export class Leftovers {
  readonly folder: string = realpathSync(mkdtempSync(join(tmpdir(), "chronik-raft-")));
  /** Called before a signal ends the command. */
  onSignal: (() => void) | null = null;
  readonly #pids = new Set<number>();
  readonly #guard: ChildProcess;

  constructor() {
    const loader = IS_SOURCE ? ["--import", import.meta.resolve("tsx")] : [];
    const args = [...loader, fileURLToPath(programUrl("program/guardProcess")), this.folder];
    this.#guard = spawn(process.execPath, args, {
      detached: true,
      windowsHide: true,
      stdio: ["pipe", "ignore", "ignore"],
    });
    this.#guard.on("error", () => {}).stdin!.on("error", () => {});
    for (const signal of SIGNALS) process.on(signal, this.#exit);
  }

  spawn(launch: Launch, options: SpawnOptions): ChildProcess {
    const child = spawnTree(launch, options);
    const { pid } = child;
    if (pid === undefined) return child;
    this.track(pid, true);
    return child.on("exit", () => {
      killTree(pid);
      this.track(pid, false);
    });
  }

  track(pid: number, isRunning: boolean): void {
    this.#pids[isRunning ? "add" : "delete"](pid);
    this.#guard.stdin!.write(`${JSON.stringify([...this.#pids])}\n`);
  }

  killAll(): void {
    for (const pid of this.#pids) killTree(pid);
  }

  remove(): void {
    for (const signal of SIGNALS) process.off(signal, this.#exit);
    removeLeftovers(this.#pids, this.folder);
    this.#guard.kill("SIGKILL");
  }

  readonly #exit = (signal: NodeJS.Signals): void => {
    this.remove();
    this.onSignal?.();
    // Windows cannot send SIGHUP.
    process.kill(process.pid, IS_WINDOWS ? "SIGTERM" : signal);
  };
}
