import { execFileSync, spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { differingCounter } from "./suite.ts";
import type { Counters, Peer, Workload } from "./suite.ts";

/** The first run warms up the allocator, as the warm-up does for our own workloads. */
const RUNS_PER_PROCESS = "2";

/** Builds the peers, and returns their programs. Reports those that cannot be built, and leaves them out. */
export function buildPeers(peers: readonly Peer[]): ReadonlyMap<Peer, string> {
  const programs = new Map<Peer, string>();
  for (const peer of peers) {
    try {
      programs.set(peer, peer.build());
    } catch (error) {
      console.error(`Skipping ${peer.name}: ${(error as Error).message}`);
    }
  }
  return programs;
}

/** Runs a workload in a new process. Returns the CPU time, or null if the peer cannot run this workload. */
export function measurePeer(peer: Peer, program: string, workload: Workload): number | null {
  const { name, expected, peerArguments } = workload;
  if (peerArguments === undefined || !peer.supports(peerArguments)) return null;
  const output = execFileSync(program, [...peerArguments, RUNS_PER_PROCESS], { encoding: "utf8" });
  const { cpuUs, counters } = JSON.parse(output) as { cpuUs: number; counters: Counters };
  const difference = differingCounter(expected, counters);
  if (difference !== null) throw new Error(`${peer.name} ${difference} in workload ${name}.`);
  return cpuUs;
}

/** Runs a compiler in the folder of a peer. */
export function runTool(folder: URL, tool: string, args: readonly string[]): void {
  const cwd = fileURLToPath(folder);
  const { error, status, stderr } = spawnSync(tool, args, { cwd, encoding: "utf8" });
  if (error !== undefined)
    throw new Error(`cannot run ${tool} (${error.message}). Install it and add it to PATH.`);
  if (status !== 0) throw new Error(`${tool} build failed:\n${stderr.trim()}`);
}
