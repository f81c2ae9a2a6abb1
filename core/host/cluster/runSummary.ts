import { formatReport, reportOf } from "../../sim/report.ts";
import { readTrustedRun } from "../../run/readRun.ts";
import { readTextFile, RUN_BYTES_MAX } from "../terminal/readWholeFile.ts";

/**
 * Summarizes what the clients experienced in a saved run, in the same words as the page. The first line states
 * the most probable cause of a failure.
 */
export async function summarizeRun(file: string): Promise<string> {
  const { run, viewAtUs } = readTrustedRun(readTextFile(file, RUN_BYTES_MAX));
  return formatReport(reportOf(run, viewAtUs));
}
