import { Drawing } from "../../shared/glyph/Icon.tsx";
import { usePage, useView } from "../../pageContext.ts";

const WARNING = ["M8 2.5 14 13H2zM8 6.5v3M8 11.2v.3"];

/** An error banner: what failed, why, and what to do. */
export function Problem() {
  const { dispatch } = usePage();
  const problem = useView((state) => state.problem);
  if (problem === null) return null;
  return (
    <div className="problem" role="alert">
      <span className="tone-bad">
        <Drawing shape={WARNING} />
      </span>
      <p>
        <b>{problem.title}</b> <span className="quiet">{problem.detail}</span>{" "}
        {problem.link && <a href={problem.link.address}>{problem.link.text}</a>}
      </p>
      {problem.retry && (
        <button type="button" className="button" onClick={problem.retry}>
          Try again
        </button>
      )}
      <button type="button" className="button" onClick={() => dispatch({ kind: "dismissProblem" })}>
        Dismiss
      </button>
    </div>
  );
}
