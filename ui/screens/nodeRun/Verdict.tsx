import type { ReactNode } from "react";
import { usePage, useView } from "../../pageContext.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import type { NodeRunSummary } from "./nodeRun.ts";

interface SummaryProps {
  readonly summary: NodeRunSummary;
}

const ACTIONS_MAX = 300;

/** The failure, and the rules that it breaks. */
export function Verdict({
  summary,
  Heading,
}: SummaryProps & { readonly Heading: "h1" | "h2" }): ReactNode {
  const { title, headline, text, meaning, figure2, stall, notes } = summary;
  return (
    <section className="node-run-verdict" aria-label="Verdict">
      <p className="quiet">{title}</p>
      <Heading>{headline}</Heading>
      <p className="node-run-text">{text}</p>
      <dl>
        <dt>Invariant</dt>
        <dd>{meaning}</dd>
        {figure2 === null ? null : (
          <>
            <dt>Figure 2 of the Raft paper</dt>
            <dd>{figure2}</dd>
          </>
        )}
        {stall === null ? null : (
          <>
            <dt>No progress</dt>
            <dd>{stall.text}</dd>
          </>
        )}
      </dl>
      {notes.map((note) => (
        <p key={note} className="node-run-note quiet">
          {note}
        </p>
      ))}
    </section>
  );
}

/** Everything that the search did to the cluster. Selecting an item moves the playhead. */
export function Schedule({ summary }: SummaryProps): ReactNode {
  const { actions, endUs, headline, isShrunk } = summary;
  const { dispatch } = usePage();
  const items = [...actions.slice(-ACTIONS_MAX), { atUs: endUs, text: headline, isFault: true }];
  const current = useView(({ world }) =>
    items.findLastIndex(({ atUs }) => atUs <= (world?.nowUs ?? 0)),
  );
  return (
    <section className="node-run-schedule" aria-label="Faults and requests">
      <h2>Faults and requests</h2>
      {actions.length === 0 ? <p className="quiet">The failure needs none.</p> : null}
      {isShrunk ? null : (
        <p className="quiet">
          This run was not shrunk, so the failure may need only a few of them.
        </p>
      )}
      {actions.length > ACTIONS_MAX ? (
        <p className="quiet">Only the last {ACTIONS_MAX} are listed.</p>
      ) : null}
      <ol className="report-moments">
        {items.map(({ atUs, text, isFault }, index) => (
          <li key={index}>
            <button
              type="button"
              aria-current={index === current ? "step" : undefined}
              onClick={() => dispatch({ kind: "seek", atUs })}
            >
              <b className={isFault ? "tone-bad" : undefined}>{formatSeconds(atUs)}</b>{" "}
              <span>{text}</span>
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}
