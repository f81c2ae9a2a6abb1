import type { KeyboardEvent, ReactNode } from "react";
import { useBrush } from "../../shared/brush.ts";
import { openOverlay } from "../../controls/gesture/overlay.ts";
import { usePage, useView } from "../../pageContext.ts";
import { keyOf } from "../../shared/keys.ts";
import { isRecording } from "../../route.ts";

interface ActionableProps {
  /** The object's brush id, such as "node:n1", which selects its menu. */
  readonly of: string;
  /** The accessible name. */
  readonly label: string;
  /** The area that takes clicks and is outlined on hover and focus, from its top left corner. */
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  readonly isRound?: boolean;
  /** Replaces the menu as the effect of a click or Space. */
  readonly onSelect?: (() => void) | undefined;
  readonly isPressed?: boolean | undefined;
  readonly children: ReactNode;
}

/** Makes marks focusable, and opens their object's menu on a click, Enter or Space. */
export function Actionable(props: ActionableProps): ReactNode {
  const { of, label, isRound = false, onSelect, isPressed, children, ...area } = props;
  const { dispatch } = usePage();
  const { lit, brush } = useBrush(of);
  if (useView(isRecording))
    return (
      <g role="img" aria-label={label}>
        {children}
      </g>
    );
  const open = ({ currentTarget }: { readonly currentTarget: Element }): void => {
    if (onSelect !== undefined) return onSelect();
    const [kind, node = ""] = of.split(":");
    if (kind === "node" || kind === "disk") dispatch({ kind: "selectNode", node });
    // Open the menu beside the object, so that the object stays visible.
    const { right, top } = currentTarget.getBoundingClientRect();
    openOverlay({ kind: "menu", ref: of, at: new DOMRectReadOnly(right, top, 0, 0) });
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    // Enter is handled page-wide.
    if (keyOf(event) !== " ") return;
    event.preventDefault();
    open(event);
  };
  return (
    <g
      className={lit ? "mark-actionable is-lit" : "mark-actionable"}
      role="button"
      tabIndex={0}
      aria-haspopup="menu"
      aria-label={label}
      aria-pressed={isPressed}
      onClick={open}
      onKeyDown={onKeyDown}
      {...brush}
    >
      <rect className="mark-area" {...area} rx={isRound ? area.height / 2 : 10} />
      {children}
    </g>
  );
}
