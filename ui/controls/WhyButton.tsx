import type { ReactNode } from "react";
import { usePage } from "../pageContext.ts";

interface WhyButtonProps {
  /** The object to explain; see `Question.ref`. */
  readonly subject: string;
  /** Completes the accessible name, such as "n1 is the Raft leader". */
  readonly fact: string;
  /** Defaults to the time that the page shows. */
  readonly atUs?: number;
}

/** Opens the explanation of a fact. */
export function WhyButton({ subject, fact, atUs }: WhyButtonProps): ReactNode {
  const { dispatch, store } = usePage();
  const ask = (): void => {
    const question = { ref: subject, atUs: atUs ?? store.getState().world?.nowUs ?? 0 };
    dispatch({ kind: "select", selection: { kind: "why", question } });
  };
  return (
    <button type="button" className="why-button" aria-label={`Why? ${fact}`} onClick={ask}>
      Why?
    </button>
  );
}
