import type { EventView } from "@chronik/core/view";
import { plainText } from "@chronik/core/view/parts";
import type { ReactNode } from "react";
import { isPlain } from "../../controls/command/groupScope.ts";
import type { ComparedWorld, ComparisonState } from "../../page.ts";
import { usePage, useView } from "../../pageContext.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import { BranchWrites } from "./BranchWrites.tsx";
import {
  comparedNodes,
  comparedPartitions,
  firstDifference,
  currentBranchWorld,
  NODE_COLUMNS,
  PARTITION_COLUMNS,
} from "./differences.ts";
import { DifferenceTable } from "./DifferenceTable.tsx";
import { LogSizes } from "./LogSizes.tsx";
import { metricRows } from "./metrics.ts";
import { TableHead } from "../../shared/TableHead.tsx";

/** Shows the writes over time, and compares the displayed state with another branch at the same time. */
export function MetricsPanel(): ReactNode {
  const comparison = useView((state) => state.comparison);
  const world = useView((state) => state.world);
  const hasOthers = useView(({ branch }) => branch.others.length > 0);
  const hasKafka = !useView(isPlain);
  if (world === null) return null;
  return (
    <section className="metrics" aria-label="Comparison">
      {comparison === null && hasKafka ? (
        <BranchWrites branches={[{ title: "Writes", world }]} />
      ) : null}
      {comparison === null ? (
        <p className="metrics-head quiet">
          {hasOthers
            ? "To choose the other branch, type “compare” in the palette."
            : "To compare two branches, first go back in time and act differently."}
        </p>
      ) : (
        <BetweenBranches mine={currentBranchWorld(world, comparison)} comparison={comparison} />
      )}
    </section>
  );
}

interface BetweenBranchesProps {
  readonly mine: ComparedWorld;
  readonly comparison: ComparisonState;
}

function BetweenBranches({ mine, comparison }: BetweenBranchesProps): ReactNode {
  const { dispatch } = usePage();
  const current = useView((state) => state.branch.name);
  const { name, other, forkedAtUs, isAtEnd } = comparison;
  const parting = firstDifference(mine.events, other.events, forkedAtUs);
  const hasEnded = isAtEnd && other.nowUs < mine.nowUs;
  const hasKafka = !useView(isPlain);
  const branches = [
    { title: `Writes in branch ${name}`, world: other, name },
    { title: `Writes in branch ${current}`, world: mine },
  ];
  return (
    <>
      <div className="metrics-head">
        <p>
          Changes from branch {name} to {current}, which are identical until{" "}
          {formatSeconds(forkedAtUs)}
        </p>
        <button
          type="button"
          className="button"
          onClick={() => dispatch({ kind: "switchBranch", name })}
        >
          Switch to branch {name}
        </button>
        <button
          type="button"
          className="button"
          onClick={() => dispatch({ kind: "compare", branch: null })}
        >
          Close comparison
        </button>
      </div>
      {hasKafka ? <BranchWrites branches={branches} /> : null}
      <Branch title={hasEnded ? `${name} (ended)` : name} world={other} first={parting?.theirs} />
      <Branch title={`${current} (current)`} world={mine} first={parting?.mine} />
      <Tables other={other} mine={mine} titles={[name, current]} />
    </>
  );
}

interface BranchProps {
  readonly title: string;
  readonly world: ComparedWorld;
  /** The first event that the other branch lacks, if it is known. */
  readonly first: EventView | null | undefined;
}

function Branch({ title, world: { nowUs, sentence }, first }: BranchProps): ReactNode {
  return (
    <div className="metrics-branch">
      <h3>
        {title} <span className="quiet">{formatSeconds(nowUs)}</span>
      </h3>
      <p>
        {plainText(sentence.what)} <span className="quiet">{plainText(sentence.why)}</span>
      </p>
      {first == null ? null : (
        <p className="quiet">
          First difference, at {formatSeconds(first.atUs)}: {plainText(first.what)}
        </p>
      )}
    </div>
  );
}

interface TablesProps {
  readonly other: ComparedWorld;
  readonly mine: ComparedWorld;
  readonly titles: readonly [other: string, mine: string];
}

function Tables({ other, mine, titles }: TablesProps): ReactNode {
  const hasKafka = !useView(isPlain);
  const partitions = comparedPartitions(mine, other);
  return (
    <>
      <table className="metrics-totals" aria-label="Totals">
        <TableHead columns={["Totals", ...titles, "change"]} />
        <tbody>
          {metricRows(other, mine, hasKafka).map(({ name, was, now, change }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td className="quiet">{was}</td>
              <td>{now}</td>
              <td>{change === "" ? null : <mark>{change}</mark>}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <div className="metrics-details">
        <DifferenceTable label="Nodes" columns={NODE_COLUMNS} rows={comparedNodes(mine, other)} />
        {!hasKafka ? null : partitions.length === 0 ? (
          <p className="quiet">No partition differs.</p>
        ) : (
          <DifferenceTable
            label="Partitions that differ"
            heading="Partitions"
            columns={PARTITION_COLUMNS}
            rows={partitions}
          />
        )}
        <LogSizes />
      </div>
    </>
  );
}
