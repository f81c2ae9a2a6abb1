import type { ReactNode } from "react";
import { TOOLS_BUTTON } from "../../../controls/focusTargets.ts";
import { usePage, useView } from "../../../pageContext.ts";
import { circle, Drawing } from "../../../shared/glyph/Icon.tsx";
import { LearnIcon } from "../../learn/LearnIcon.tsx";

const SLIDERS = [
  `M2 4.5h6.5m4 0H14M2 11.5h1.5m4 0H14${circle(10.5, 4.5, 2)}${circle(5.5, 11.5, 2)}`,
];

export function ToolsButton({ isOpen }: { readonly isOpen: boolean }): ReactNode {
  const { dispatch } = usePage();
  return (
    <button
      id={TOOLS_BUTTON}
      type="button"
      className="button tools-button"
      title="Clients, cluster settings and events"
      aria-expanded={isOpen}
      onClick={() => dispatch({ kind: "select", selection: isOpen ? null : { kind: "clients" } })}
    >
      <Drawing shape={SLIDERS} /> Tools
    </button>
  );
}

/** Opens the run on the stage. */
export function PresentButton(): ReactNode {
  const { dispatch } = usePage();
  if (useView(({ lesson, realBrokers }) => lesson !== null || realBrokers != null)) return null;
  return (
    <button
      type="button"
      className="button tools-button"
      title="Show this run in large type, for a projector"
      onClick={() => dispatch({ kind: "navigate", to: { screen: "lab", isProjected: true } })}
    >
      <LearnIcon name="projector" /> Present
    </button>
  );
}
