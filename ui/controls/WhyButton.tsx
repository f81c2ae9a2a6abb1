import type { ReactNode } from "react";
import { usePage, useView } from "../pageContext.ts";
import { askWhy } from "./command/perform.ts";

interface WhyButtonProps {
  /** The object to explain; see `Question.ref`. */
  readonly subject: string;
  /** Completes the accessible name, such as "n1 is the Raft leader". */
  readonly fact: string;
  /** Defaults to the time that the page shows. */
  readonly atUs?: number | undefined;
  /** The visible text, where a bare "Why?" could be about something else. */
  readonly label?: string;
}

/** Opens the explanation of a fact. Real brokers cannot be replayed, so they have none. */
export function WhyButton({ subject, fact, atUs, label = "Why?" }: WhyButtonProps): ReactNode {
  const page = usePage();
  const isReal = useView(({ realBrokers }) => realBrokers != null);
  if (isReal) return null;
  return (
    <button
      type="button"
      className="why-button"
      aria-label={label === fact ? undefined : `${label} ${fact}`}
      onClick={() => askWhy(page, subject, atUs)}
    >
      {label}
    </button>
  );
}
