/** Builds the programs in this folder, which run the Raft workloads on other implementations. */
import { homedir } from "node:os";
import { join } from "node:path";
import { runTool } from "../../peers.ts";
import type { Peer } from "../../suite.ts";

const CACHE = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "chronik-bench");

export const RAFT_PEERS: readonly Peer[] = [
  {
    name: "etcd 3.6.0",
    supports: () => true,
    build: () => {
      const program = join(CACHE, "etcd");
      runTool(new URL("etcd", import.meta.url), "go", [
        "build",
        "-buildvcs=false",
        "-o",
        program,
        ".",
      ]);
      return program;
    },
  },
  {
    name: "raft-rs 0.7.0",
    supports: (args) => !args.includes("async"),
    build: () => {
      const target = join(CACHE, "cargo");
      runTool(new URL("raft-rs", import.meta.url), "cargo", [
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
