import { quantile } from "d3-array";
import type { Sample } from "./measure.ts";
import type { Suite, Workload } from "./suite.ts";

/** The median and the 10th and 90th percentiles of several runs. */
export interface Spread {
  readonly p10: number;
  readonly median: number;
  readonly p90: number;
}

/** The result of all runs of a workload. Rates are units per second. */
export interface Result {
  readonly suite: string;
  readonly workload: string;
  readonly what: string;
  readonly unit: string;
  readonly units: number;
  readonly runs: number;
  /** Identical in every run; otherwise the benchmark fails. */
  readonly counters: Readonly<Record<string, number>>;
  readonly perCpuSecond: Spread;
  readonly perWallSecond: Spread;
  /** The rate of the first run in a process, whose code is not optimized yet. */
  readonly firstRunPerCpuSecond: Spread;
  readonly firstRunPerWallSecond: Spread;
  readonly peakRssBytes: number;
  /** The rates of other implementations per CPU-second, by name. */
  readonly references: Readonly<Record<string, number>>;
}

/** `peerCpuUs` has the times of the other implementations' runs, by name. */
export function resultOf(
  suite: Suite,
  workload: Workload,
  samples: readonly Sample[],
  peerCpuUs: ReadonlyMap<string, readonly number[]> = new Map(),
): Result {
  const rates = (usOf: (sample: Sample) => number): Spread => {
    return spreadOf(samples.map((sample) => (workload.units * 1_000_000) / usOf(sample)));
  };
  const references = Array.from(peerCpuUs, ([name, times]) => {
    return [name, spreadOf(times.map((us) => (workload.units * 1_000_000) / us)).median] as const;
  });
  return {
    suite: suite.name,
    workload: workload.name,
    what: workload.what,
    unit: workload.unit,
    units: workload.units,
    runs: samples.length,
    counters: workload.expected,
    perCpuSecond: rates(({ warm }) => warm.cpuUs),
    perWallSecond: rates(({ warm }) => warm.wallUs),
    firstRunPerCpuSecond: rates(({ first }) => first.cpuUs),
    firstRunPerWallSecond: rates(({ first }) => first.wallUs),
    peakRssBytes: spreadOf(samples.map(({ peakRssBytes }) => peakRssBytes)).median,
    references: Object.fromEntries(references),
  };
}

export function spreadOf(values: readonly number[]): Spread {
  const at = (share: number): number => Math.round(quantile(values, share) ?? Number.NaN);
  return { p10: at(0.1), median: at(0.5), p90: at(0.9) };
}

/** Formats a suite's results as a table that includes the rates of other implementations. */
export function tableOf(results: readonly Result[]): string {
  const names = [...new Set(results.flatMap(({ references }) => Object.keys(references)))];
  const head = [
    "",
    "",
    "per CPU-second",
    "10–90 %",
    "per second",
    "first run",
    "peak MiB",
    ...names,
  ];
  const rows = results.map((result) => [
    result.workload,
    result.unit,
    count(result.perCpuSecond.median),
    distance(result.perCpuSecond),
    count(result.perWallSecond.median),
    count(result.firstRunPerCpuSecond.median),
    count(result.peakRssBytes / 1_048_576),
    ...names.map((name) => compared(result.perCpuSecond.median, result.references[name])),
  ]);
  const columns = head.map((title, i) => {
    const cells = [title, ...rows.map((row) => row[i] ?? "")];
    const width = Math.max(...cells.map((cell) => cell.length));
    // Left-align names and right-align numbers.
    return cells.map((cell) => (i < 2 ? cell.padEnd(width) : cell.padStart(width)));
  });
  return [head, ...rows].map((_, i) => columns.map((cells) => cells[i]).join("  ")).join("\n");
}

/** Formats the distance of the 10th and 90th percentiles from the median, such as "-13 +8 %". */
function distance({ p10, median, p90 }: Spread): string {
  const percent = (value: number): string => ((100 * value) / median - 100).toFixed(0);
  return `${percent(p10)} +${percent(p90)} %`;
}

/** Formats another implementation's rate and ours as a multiple of it, such as "191,200 (0.73x)". */
function compared(ours: number, theirs: number | undefined): string {
  return theirs === undefined ? "–" : `${count(theirs)} (${(ours / theirs).toFixed(2)}x)`;
}

const count = (value: number): string => Math.round(value).toLocaleString("en-US");
