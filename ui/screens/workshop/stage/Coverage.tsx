import type { ReactNode } from "react";
import type { Attempt } from "../workshop.ts";
import { count, counted } from "./messages.ts";

/** The search's progress: distinct situations against runs. */
export function Coverage({ attempt, children }: { attempt: Attempt; children?: ReactNode }) {
  const { curve, runsMax, earlierRuns } = attempt;
  const { runs, situations } = curve.at(-1) ?? { runs: 0, situations: 0 };
  const done = Math.min(1, runs / runsMax);
  // Coverage grows roughly with the square root of the runs, so this scale changes little during a search.
  const top = Math.max(1, situations) / Math.sqrt(Math.max(done, 0.02));
  const x = 100 * done;
  const y = 100 - (100 * situations) / top;
  const points = curve.map(
    (point) =>
      `${Math.min(100, (100 * point.runs) / runsMax)},${100 - (100 * point.situations) / top}`,
  );
  const line = `M0,100 ${points.join(" ")}`;
  return (
    <div className="coverage">
      <div className="coverage-figures">
        <span>
          <b>{count(earlierRuns + runs)}</b> {earlierRuns + runs === 1 ? "run" : "runs"}
        </span>
        <span>
          <b>{count(situations)}</b> situations covered{earlierRuns > 0 ? " in this search" : ""}
        </span>
        {children}
      </div>
      <div
        role="progressbar"
        aria-label="Runs"
        aria-valuenow={Math.min(runs, runsMax)}
        aria-valuemax={runsMax}
      >
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
          <path className="coverage-area" d={`${line} V100z`} />
          <path className="coverage-line" d={line} />
          <path className="coverage-line coverage-end" d={`M${x},${y}h0.001`} />
        </svg>
      </div>
      <div className="coverage-axis" aria-hidden="true">
        <span>{count(earlierRuns)}</span>
        <span>{counted(earlierRuns + runsMax, "run")}</span>
      </div>
    </div>
  );
}
