import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { cpus, loadavg } from "node:os";

/** Describes the machine, for printing below the results. */
export function machine(): string {
  const load = loadavg()[0]?.toFixed(1);
  return `Node.js ${process.version}, ${cpus()[0]?.model}, load ${load}.`;
}

/** The resident set size of a process. */
export function residentBytesOf(pid: number | undefined): number {
  return 1_024 * Number(execFileSync("ps", ["-o", "rss=", "-p", `${pid}`], { encoding: "utf8" }));
}

/** The highest resident set size that a process has had. Only Linux tracks it; elsewhere this is the current size. */
export function peakResidentBytesOf(pid: number): number {
  const status = `/proc/${pid}/status`;
  const peak = existsSync(status) && /^VmHWM:\s+(\d+) kB$/m.exec(readFileSync(status, "utf8"));
  return peak ? Number(peak[1]) * 1_024 : residentBytesOf(pid);
}

/** The CPU time that a process has used, in steps of 10 ms. Requires Linux. */
export function cpuMsOf(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]!.split(" ");
  return 10 * (Number(fields[11]) + Number(fields[12]));
}
