import { memo, useMemo, useState } from "react";
import type { ReactNode } from "react";
import { usePage, useView } from "../../pageContext.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { formatSeconds } from "../../shared/timeText.ts";
import type { NodeRunSummary, StepView } from "./nodeRun.ts";

const ROWS_MAX = 60;

/** The nodes' steps up to the playhead, with what they printed. As in a terminal, the newest is at the bottom. */
export function Steps({ summary }: { readonly summary: NodeRunSummary }): ReactNode {
  const [node, setNode] = useState<string | null>(null);
  const [showsRoutine, setShowsRoutine] = useState(false);
  const steps = useMemo(
    () => summary.steps.filter((step) => node === null || step.node === node),
    [summary, node],
  );
  const last = useView(({ world }) =>
    steps.findLastIndex(({ atUs }) => atUs <= (world?.nowUs ?? 0)),
  );
  const rows = steps
    .slice(0, last + 1)
    .filter(
      ({ effect, printed, isStalled }, index) =>
        showsRoutine || isStalled || index === last || effect !== "" || printed !== "",
    );
  return (
    <section className="node-run-steps" aria-label="Steps and stderr">
      <header>
        <h2>Steps and stderr</h2>
        <label>
          <input
            type="checkbox"
            checked={showsRoutine}
            onChange={() => setShowsRoutine(!showsRoutine)}
          />{" "}
          Routine steps
        </label>
        <div className="selection-tabs" role="group" aria-label="Nodes">
          {[null, ...summary.nodeNames].map((name) => (
            <button
              key={name}
              type="button"
              aria-pressed={name === node}
              onClick={() => setNode(name)}
            >
              {name ?? "All"}
            </button>
          ))}
        </div>
      </header>
      <div className="node-run-rows">
        <ol>
          {rows.length > ROWS_MAX ? (
            <li className="quiet">Go back in time for earlier steps.</li>
          ) : null}
          {rows.slice(-ROWS_MAX).map((step) => (
            <Row key={step.id} step={step} />
          ))}
        </ol>
      </div>
    </section>
  );
}

const Row = memo(function Row({ step }: { readonly step: StepView }): ReactNode {
  const { atUs, node, input, effect, printed } = step;
  const { dispatch } = usePage();
  const [isOpen, setIsOpen] = useState(false);
  return (
    <li>
      <button
        type="button"
        className="quiet"
        title="Go to this step"
        onClick={() => dispatch({ kind: "seek", atUs })}
      >
        {formatSeconds(atUs)}
      </button>
      <button
        type="button"
        aria-expanded={isOpen}
        title="Show the input and the outputs"
        onClick={() => setIsOpen(!isOpen)}
      >
        <b>{node}</b>{" "}
        <span>
          <span className="quiet">
            {input}
            {effect === "" ? "" : ": "}
          </span>
          {effect}
        </span>
        <Icon name="down" />
      </button>
      {printed === "" ? null : <samp>{printed}</samp>}
      {isOpen ? <code>{step.lines()}</code> : null}
    </li>
  );
});
