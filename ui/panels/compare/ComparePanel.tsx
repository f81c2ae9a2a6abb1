import type { EventView } from "@chronik/core/view";
import { useMemo } from "react";
import { plainText } from "../../shared/glyph/Rich.tsx";
import type { ComparedWorld, ComparisonState } from "../../page.ts";
import { usePage, useView } from "../../pageContext.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import {
  comparedNodes,
  comparedPartitions,
  firstDifference,
  currentBranchWorld,
  NODE_COLUMNS,
  PARTITION_COLUMNS,
} from "./differences.ts";
import { DifferenceTable } from "./DifferenceTable.tsx";

/** Compares the current branch with another at the same time. */
export function ComparePanel() {
  const comparison = useView((state) => state.comparison);
  const world = useView((state) => state.world);
  const name = useView((state) => state.branch.name);
  return (
    <section className="cluster" aria-label="Comparison">
      {comparison === null || world === null ? (
        <p className="small quiet">There is no branch to compare with.</p>
      ) : (
        <Comparison
          mine={currentBranchWorld(world, comparison)}
          name={name}
          comparison={comparison}
        />
      )}
    </section>
  );
}

interface ComparisonProps {
  readonly mine: ComparedWorld;
  readonly name: string;
  readonly comparison: ComparisonState;
}

function Comparison({ mine, name, comparison }: ComparisonProps) {
  const { dispatch } = usePage();
  const { other, forkedAtUs } = comparison;
  const nodes = useMemo(() => comparedNodes(mine, other), [mine, other]);
  const partitions = useMemo(() => comparedPartitions(mine, other), [mine, other]);
  const parting = useMemo(
    () => firstDifference(mine.events, other.events, forkedAtUs),
    [mine.events, other.events, forkedAtUs],
  );
  const ended = comparison.isAtEnd && other.nowUs < mine.nowUs;
  return (
    <>
      <div className="compared-sides small">
        <SideSentence title={`${name} (current)`} side={mine} />
        <SideSentence title={ended ? `${comparison.name} (ended)` : comparison.name} side={other} />
      </div>
      <p className="small quiet">
        The branches are identical until {formatSeconds(forkedAtUs)}. Below, <b>1 ≠ 2</b> means 1 in{" "}
        {name} and 2 in {comparison.name}.
      </p>
      <DifferenceTable label="Nodes" columns={NODE_COLUMNS} rows={nodes} />
      {partitions.length === 0 ? (
        <p className="small quiet">All partitions are the same.</p>
      ) : (
        <DifferenceTable
          label="Partitions that differ"
          columns={PARTITION_COLUMNS}
          rows={partitions}
        />
      )}
      {parting === null ? null : (
        <dl className="compared-events small">
          <FirstEvent branch={name} event={parting.mine} />
          <FirstEvent branch={comparison.name} event={parting.theirs} />
        </dl>
      )}
      <div className="compared-acts">
        <button
          type="button"
          className="button"
          onClick={() => dispatch({ kind: "switchBranch", name: comparison.name })}
        >
          Switch to branch {comparison.name}
        </button>
        <button
          type="button"
          className="button"
          onClick={() => dispatch({ kind: "compare", branch: null })}
        >
          Close comparison
        </button>
      </div>
    </>
  );
}

function SideSentence({ title, side }: { title: string; side: ComparedWorld }) {
  return (
    <div>
      <h2>
        {title} <span className="quiet">{formatSeconds(side.nowUs)}</span>
      </h2>
      <p>{plainText(side.sentence.what)}</p>
      <p className="quiet">{plainText(side.sentence.why)}</p>
    </div>
  );
}

function FirstEvent({ branch, event }: { branch: string; event: EventView | null }) {
  return (
    <div>
      <dt>First difference in {branch}</dt>
      <dd>
        {event === null ? (
          <span className="quiet">none so far</span>
        ) : (
          <>
            <span className="quiet">{formatSeconds(event.atUs)}</span> {plainText(event.what)}
          </>
        )}
      </dd>
    </div>
  );
}
