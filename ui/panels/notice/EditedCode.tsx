import { usePage, useView } from "../../pageContext.ts";
import { Problem } from "./Problem.tsx";

/** Marks a run of edited code. The banner cannot be closed, and an error appears below it. */
export function EditedCode() {
  const { dispatch, store } = usePage();
  const title = useView((state) => state.editedCode?.title);
  return (
    <div className="edited-code">
      <section aria-label="Edited code">
        <p>
          <b>Edited code: {title}.</b>{" "}
          <span className="quiet">The narration reports events without explaining them.</span>
        </p>
        <button
          type="button"
          className="button"
          onClick={() => dispatch({ kind: "navigate", to: store.getState().editedCode!.address })}
        >
          Back to the Workshop
        </button>
        <button type="button" className="button" onClick={() => dispatch({ kind: "openShipped" })}>
          Use the shipped code
        </button>
      </section>
      <Problem />
    </div>
  );
}
