import type { ReactNode } from "react";
import { usePage, useView } from "../../pageContext.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import type { RunScale } from "./runScale.ts";

/** The compared or else the newest other branch, above the track from its fork on. A list holds the rest. */
export function RunBranches({ scale }: { scale: RunScale }): ReactNode {
  const { dispatch } = usePage();
  const current = useView((state) => state.branch.name);
  const others = useView((state) => state.branch.others);
  const compared = useView((state) => state.comparison?.name);
  const shown = others.find(({ name }) => name === compared) ?? others.at(-1);
  if (shown === undefined) return null;
  const { name, label, forkedAtUs, endUs } = shown;
  const rest = others.filter((other) => other !== shown);
  return (
    <div className="branches" role="group" aria-label={`Branches; current branch: ${current}`}>
      <span style={{ width: scale(forkedAtUs) }} />
      <svg width="22" height="24" aria-hidden="true">
        <path className="stroke-line w15 none" d="M0 36c10 0 8-24 22-24" />
      </svg>
      <i style={{ width: Math.max(0, scale(endUs) - scale(forkedAtUs) - 22) }} />
      <button
        type="button"
        className="quiet"
        aria-label={`Switch to branch ${name}`}
        title={`Switch to ${label}, forked at ${formatSeconds(forkedAtUs)}`}
        onClick={() => dispatch({ kind: "switchBranch", name })}
      >
        {name}
      </button>
      <button
        type="button"
        className="tone-ok"
        aria-label={`Compare with branch ${name}`}
        aria-pressed={name === compared}
        onClick={() => dispatch({ kind: "compare", branch: name === compared ? null : name })}
      >
        Compare
      </button>
      {rest.length === 0 ? null : (
        <select
          className="quiet"
          aria-label="Switch to another branch"
          value=""
          onChange={(event) => dispatch({ kind: "switchBranch", name: event.target.value })}
        >
          <option value="">{rest.length} more</option>
          {rest.map((other) => (
            <option key={other.name} value={other.name}>
              {other.label}
            </option>
          ))}
        </select>
      )}
    </div>
  );
}
