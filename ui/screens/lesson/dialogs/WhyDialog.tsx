import { plainText } from "@chronik/core/view/parts";
import type { ReactNode } from "react";
import { usePage, useView } from "../../../pageContext.ts";
import { WhySteps } from "../../lab/why/WhySteps.tsx";
import { LessonDialog } from "./LessonDialog.tsx";

/** The Lab's answer to "Why?", over the lesson. */
export function WhyDialog(): ReactNode {
  const { dispatch } = usePage();
  const explanation = useView((state) => state.explanation);
  const close = (): void => dispatch({ kind: "select", selection: null });
  return (
    <LessonDialog title={explanation?.title ?? "Why?"} className="why-dialog" onClose={close}>
      <p aria-live="polite">
        {explanation === null ? "Tracing the causes…" : plainText(explanation.answer)}
      </p>
      <WhySteps />
    </LessonDialog>
  );
}
