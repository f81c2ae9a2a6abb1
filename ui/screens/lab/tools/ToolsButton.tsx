import type { ReactNode } from "react";
import { TOOLS_BUTTON } from "../../../controls/focusTargets.ts";
import { usePage } from "../../../pageContext.ts";
import { circle, Drawing } from "../../../shared/glyph/Icon.tsx";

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
