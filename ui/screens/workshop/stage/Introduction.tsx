import type { WorkshopTask } from "@chronik/core/workshop";
import type { CSSProperties } from "react";
import { termToken } from "../../../scenes/marks/hues.ts";
import { EXAMPLES } from "./examples.ts";
import type { Example, ExampleRow } from "./examples.ts";
import { Heading } from "./Heading.tsx";
import { counted } from "./messages.ts";
import type { Message } from "./messages.ts";
import "./example.css";

const EDITING_A_BUG: Message = {
  status: "none",
  kicker: "Not run yet",
  title: "Can you fix it?",
  detail: "Change the code, or run it as it is to watch the search find the bug from nothing.",
};

/** The stage before the first run. */
export function Introduction({ task }: { task: WorkshopTask }) {
  const example = EXAMPLES[task.id];
  return (
    <>
      {example === undefined ? <Heading message={EDITING_A_BUG} /> : <ExampleCall {...example} />}
      <p className="stage-foot">
        <b>Run</b>{" "}
        {task.kind === "exercise"
          ? "tests your code with examples like this, and then puts it"
          : "puts your code"}{" "}
        into a simulated cluster and injects faults, such as crashes and network partitions. If an
        invariant is violated, the counterexample appears here.
        {task.kind === "described" ? null : ` A pass takes ${counted(task.check.runs, "run")}.`}
      </p>
    </>
  );
}

function ExampleCall({ question, legend, rows, outcomes }: Example) {
  return (
    <>
      <Heading
        message={{ status: "none", kicker: "Example call", title: question, detail: legend }}
      />
      <div className="stage-body example">
        {rows.map((row, at) => (
          <Row key={at} {...row} />
        ))}
        <dl className="example-outcomes" aria-label="Possible results">
          {outcomes.map(([result, effect]) => (
            <div key={result}>
              <dt>{result}</dt>
              <dd>{effect}</dd>
            </div>
          ))}
        </dl>
      </div>
    </>
  );
}

function Row({ name, role, term, first, cells, values }: ExampleRow) {
  return (
    <div className="example-row">
      <span className="example-node" style={termStyle(term)} aria-hidden="true">
        {term ?? name}
      </span>
      <p className="workshop-lead">
        <b>{name}</b> {role}
      </p>
      <div className="example-data">
        <div className="example-cells" role="img" aria-label={describeCells(cells, first)}>
          {cells.split(" ").map((cell, at) => (
            <span key={at}>
              <i>{first + at}</i>
              {cell === "-" ? null : (
                <b className={cell.endsWith("?") ? "dashed" : ""} style={termStyle(parseInt(cell))}>
                  {cell.replace("?", "")}
                </b>
              )}
            </span>
          ))}
        </div>
        <ul>
          {values.map(([expression, value]) => (
            <li key={expression}>
              {expression} <span className="quiet">=</span> <b>{value}</b>
            </li>
          ))}
        </ul>
      </div>
    </div>
  );
}

function termStyle(term: number | undefined): CSSProperties {
  if (term === undefined || Number.isNaN(term)) return {};
  const token = termToken(term);
  return { backgroundColor: `var(--${token})`, color: `var(--${token}-label)` };
}

const describeCells = (cells: string, first: number): string =>
  cells
    .split(" ")
    .flatMap((cell, at) => (cell === "-" ? [] : `${first + at}: ${cell.replace("?", ", dashed")}`))
    .join("; ");
