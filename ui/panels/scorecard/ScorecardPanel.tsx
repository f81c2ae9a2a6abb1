import { useEffect, useState } from "react";
import type { ReactNode } from "react";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { usePage } from "../../pageContext.ts";
import type { Scorecard, ScorecardTest, Verdict } from "./scorecard.ts";

/** Runs the planned tests and shows their results. */
export function ScorecardPanel({ onClose }: { onClose: () => void }): ReactNode {
  const { tests, problem } = useScorecard();
  const verdicts = tests.flatMap(({ verdict }) => verdict ?? []);
  const passed = verdicts.filter(({ difference }) => difference === null);
  const isOver = tests.length > 0 && verdicts.length === tests.length;
  return (
    <div className="rules invariants scorecard">
      <h2>Scorecard</h2>
      <p className="small quiet">
        The cluster’s planned tests. They run now, on the same code that runs this page.
      </p>
      {problem === null ? null : <p role="alert">{problem}</p>}
      {tests.length === 0 ? null : (
        <p aria-live="polite" aria-busy={!isOver}>
          {isOver ? null : (
            <progress aria-label="Test progress" max={tests.length} value={verdicts.length} />
          )}
          <b>
            {isOver
              ? `${passed.length} of ${tests.length} passed`
              : `${verdicts.length} of ${tests.length} finished`}
          </b>
        </p>
      )}
      <ul aria-label="Tests">
        {tests.map((test) => (
          <Row key={test.title} test={test} onClose={onClose} />
        ))}
      </ul>
    </div>
  );
}

function Row({ test, onClose }: { test: ScorecardTest; onClose: () => void }) {
  const { dispatch } = usePage();
  const { title, about, verdict } = test;
  const watch = verdict?.watch ?? null;
  return (
    <li>
      <VerdictIcon verdict={verdict} />
      <span>
        <b>{title}</b> <span className="quiet">{about}</span>
        <span className="verdict">
          <VerdictText verdict={verdict} />
          {watch === null ? null : (
            <button
              type="button"
              className="button small-button"
              aria-label={`Watch: ${title}`}
              onClick={() => {
                dispatch(watch);
                onClose();
              }}
            >
              Watch
            </button>
          )}
        </span>
      </span>
    </li>
  );
}

function VerdictIcon({ verdict }: { verdict: Verdict | null }) {
  if (verdict === null) return <span />;
  const holds = verdict.difference === null;
  return (
    <span className={holds ? "tone-ok" : "tone-bad"}>
      <Icon name={holds ? "check" : "bad"} />
    </span>
  );
}

function VerdictText({ verdict }: { verdict: Verdict | null }) {
  if (verdict === null) return <span className="small quiet">pending</span>;
  const { claimCount, difference } = verdict;
  if (difference === null) {
    return (
      <span className="small">
        passed: {claimCount} {claimCount === 1 ? "assertion" : "assertions"}
      </span>
    );
  }
  return (
    <span className="small tone-bad">
      failed: <code>{difference.directive}</code>, but {difference.found}
    </span>
  );
}

function useScorecard(): Scorecard {
  const { watchScorecard } = usePage();
  const [scorecard, setScorecard] = useState<Scorecard>({ tests: [], problem: null });
  useEffect(() => watchScorecard(setScorecard), [watchScorecard]);
  return scorecard;
}
