import { useState } from "react";
import { usePage, useView } from "../../pageContext.ts";
import { useIsPhone } from "../../shared/layout.ts";
import { Form } from "../form/Form.tsx";

/** A field for opening another seed, and the trace hash for comparing two runs. */
export function SeedForm({ close }: { readonly close: () => void }) {
  const { dispatch } = usePage();
  const seed = useView((state) => state.scenario.seed);
  const hash = useView((state) => state.scenario.traceHash);
  // On a phone, the focus would open the on-screen keyboard.
  const takesFocus = !useIsPhone();
  const [text, setText] = useState(String(seed));
  const open = (): void => {
    dispatch({ kind: "openSeed", text });
    close();
  };
  return (
    <Form className="seed-form" onSend={open}>
      <label className="field">
        <span className="quiet">seed</span>
        <input
          aria-label="New seed"
          inputMode="numeric"
          autoComplete="off"
          autoFocus={takesFocus}
          value={text}
          onFocus={(e) => e.target.select()}
          onChange={(e) => setText(e.target.value)}
        />
      </label>
      <button type="submit" className="button primary">
        Open
      </button>
      <p className="small quiet">
        The same seed and the same actions produce the same run in every browser.
      </p>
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
