import { median } from "d3-array";
import type { Rates } from "./compare.ts";
import { SYSTEMS } from "./workloads.ts";
import type { Stage, Workload } from "./workloads.ts";

/**
 * Formats the rates as a Markdown table. A ratio divides the rates of one run, which were measured within
 * seconds of each other.
 */
export function comparisonTable(
  results: ReadonlyMap<Workload, Rates>,
  unit: Stage["unit"] = "Records",
): string {
  const head = [`${unit} per second`, ...SYSTEMS, "Ratio", "Aim"];
  const rows = [...results].map(([{ name, aim }, rates]) => {
    const ratios = rates.Chronik.map((rate, run) => rate / rates[aim.system][run]!);
    const verdict = median(ratios)! >= aim.ratio ? "met" : "missed";
    return [
      name,
      ...SYSTEMS.map((system) => withSpread(rates[system], rounded)),
      withSpread(ratios, (ratio) => ratio.toFixed(2)),
      `${aim.ratio} × ${aim.system}: ${verdict}`,
    ];
  });
  const widths = head.map((_, at) => Math.max(...[head, ...rows].map((row) => row[at]!.length)));
  const rule = widths.map((width) => "-".repeat(width));
  return [head, rule, ...rows]
    .map((row) => `| ${row.map((cell, at) => cell.padEnd(widths[at]!)).join(" | ")} |`)
    .join("\n");
}

/** The median, followed by the lowest and highest value: "390 (352–410)". */
export function withSpread(
  values: readonly number[],
  format: (value: number) => string = rounded,
): string {
  const spread = ` (${format(Math.min(...values))}–${format(Math.max(...values))})`;
  return `${format(median(values)!)}${values.length > 1 ? spread : ""}`;
}

function rounded(value: number): string {
  return value.toLocaleString("en-US", { maximumSignificantDigits: 3 });
}
