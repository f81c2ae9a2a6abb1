/** Builds the programs in this folder, which run the Raft workloads on other implementations. */
import { spawnSync } from "node:child_process";
import { homedir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Peer } from "../../suite.ts";

const CACHE = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "chronik-bench");

export const RAFT_PEERS: readonly Peer[] = [
  {
    name: "etcd 3.6.0",
    supports: () => true,
    build: () => {
      const program = join(CACHE, "etcd");
      runTool("etcd", "go", ["build", "-buildvcs=false", "-o", program, "."]);
      return program;
    },
  },
  {
    name: "raft-rs 0.7.0",
    supports: (args) => !args.includes("async"),
    build: () => {
      const target = join(CACHE, "cargo");
      runTool("raft-rs", "cargo", [
        "build",
        "--release",
        "--locked",
        "--quiet",
        "--target-dir",
        target,
      ]);
      return join(target, "release", "raft-rs");
    },
  },
];

function runTool(folder: string, tool: string, args: readonly string[]): void {
  const cwd = fileURLToPath(new URL(folder, import.meta.url));
  const { error, status, stderr } = spawnSync(tool, args, { cwd, encoding: "utf8" });
  if (error !== undefined)
    throw new Error(`cannot run ${tool} (${error.message}). Install it and add it to PATH.`);
  if (status !== 0) throw new Error(`${tool} build failed:\n${stderr.trim()}`);
}
