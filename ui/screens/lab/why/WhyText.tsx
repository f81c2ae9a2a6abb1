import { plainText } from "@chronik/core/view/parts";
import type { ReactNode } from "react";
import { useView } from "../../../pageContext.ts";

/** The selected question and its answer. */
export function WhyText(): ReactNode {
  const explanation = useView((state) => state.explanation);
  return (
    <div className="headline why-text" aria-live="polite" aria-busy={explanation === null}>
      <h1>{explanation?.title ?? "Why?"}</h1>
      <p>{explanation === null ? "Tracing the causes…" : plainText(explanation.answer)}</p>
    </div>
  );
}
