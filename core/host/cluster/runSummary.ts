import { readFile } from "node:fs/promises";
import { formatReport, reportOf } from "../../sim/report.ts";
import { readTrustedRun } from "../../sim/run/readRun.ts";

/**
 * Summarizes what the clients experienced in a saved run, in the same words as the page. The first line states
 * the most probable cause of a failure.
 */
export async function summarizeRun(file: string): Promise<string> {
  const { run, viewAtUs } = readTrustedRun(await readFile(file, "utf8"));
  return formatReport(reportOf(run, viewAtUs));
}
