import { useLayoutEffect } from "react";
import type { HTMLAttributes, RefObject } from "react";
import { dismissOverlay } from "./overlay.ts";

const POPOVER_PROPS: HTMLAttributes<HTMLElement> = {
  popover: "auto",
  onBeforeToggle: ({ newState }) => {
    if (newState === "closed") dismissOverlay();
  },
  // Light dismiss cannot be canceled, so an overlay that should stay open is shown again.
  onToggle: ({ newState, currentTarget }) => {
    if (newState === "closed" && currentTarget.isConnected) currentTarget.togglePopover(true);
  },
};

/** Shows an overlay as a native popover while it is mounted. Spread the result onto `ref`'s element. */
export function useOverlayPopover(ref: RefObject<HTMLElement | null>): HTMLAttributes<HTMLElement> {
  useLayoutEffect(() => {
    ref.current?.togglePopover(true);
  }, [ref]);
  return POPOVER_PROPS;
}
