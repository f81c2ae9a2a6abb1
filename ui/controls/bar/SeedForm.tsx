import { useState } from "react";
import { usePage, useView } from "../../pageContext.ts";
import { Form } from "../form/Form.tsx";

/** A field for opening another seed, and the trace hash for comparing two runs. */
export function SeedForm({ close }: { readonly close: () => void }) {
  const { dispatch } = usePage();
  const seed = useView((state) => state.scenario.seed);
  const hash = useView((state) => state.scenario.traceHash);
  const [text, setText] = useState(String(seed));
  const open = (): void => {
    dispatch({ kind: "openSeed", text });
    close();
  };
  return (
    <Form className="run-form" onSend={open}>
      <label
        className="field"
        title="The same seed and actions produce the same run in every browser"
      >
        <span className="quiet">seed</span>
        <input
          aria-label="New seed"
          inputMode="numeric"
          autoComplete="off"
          value={text}
          onFocus={(e) => e.target.select()}
          onChange={(e) => setText(e.target.value)}
        />
      </label>
      <button type="submit" className="button">
        Open
      </button>
      {hash === undefined ? null : (
        <p className="small quiet">
          Trace hash{" "}
          <output className="code" aria-label="Trace hash">
            {hash}
          </output>
        </p>
      )}
    </Form>
  );
}
