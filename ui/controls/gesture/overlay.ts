import type { ComponentProps } from "react";
import { createStore } from "zustand/vanilla";
import { refOf } from "../../shared/brush.ts";

/** A popover that can be opened from anywhere on the page. At most one is open. */
export type Overlay =
  | {
      readonly kind: "menu";
      readonly ref: string;
      /** The pointer's position, or the bounds of the object's element. */
      readonly at: DOMRectReadOnly;
      /** The name of the submenu to start in. */
      readonly submenu?: string;
    }
  | { readonly kind: "palette"; readonly text: string }
  | { readonly kind: "define"; readonly word: string; readonly at: DOMRectReadOnly };

interface OverlayState {
  readonly overlay: Overlay | null;
  /** The most recent `pointerdown` on the page. */
  readonly lastPress: PointerEvent | null;
  /** The value of `lastPress` when the overlay opened. */
  readonly openingPress: PointerEvent | null;
  readonly returnFocusTo: Element | null;
}

export const overlayStore = createStore<OverlayState>(() => ({
  overlay: null,
  lastPress: null,
  openingPress: null,
  returnFocusTo: null,
}));

export function openOverlay(next: Overlay): void {
  const { overlay, lastPress, returnFocusTo } = overlayStore.getState();
  // A second click on a term closes its definition.
  if (next.kind === "define" && overlay?.kind === "define" && overlay.word === next.word) {
    overlayStore.setState({ overlay: null });
    return;
  }
  const focused = document.activeElement;
  const isFromOverlay = focused?.closest("[role=menu], .palette") != null;
  // If the menu was opened by a click, the focus does not return to its object, as with any other clicked
  // button.
  const wasClicked = next.kind === "menu" && next.at.width === 0 && refOf(focused) === next.ref;
  overlayStore.setState({
    overlay: next,
    openingPress: lastPress,
    returnFocusTo: wasClicked ? null : isFromOverlay ? returnFocusTo : focused,
  });
}

/** The attributes of a button that opens an object's menu. */
export const opensMenu = (ref: string): ComponentProps<"button"> => ({
  type: "button",
  "aria-haspopup": "menu",
  onClick: ({ currentTarget }) =>
    openOverlay({ kind: "menu", ref, at: currentTarget.getBoundingClientRect() }),
});

/** Closes the overlay and returns the focus to the element that had it before. */
export function closeOverlay(): void {
  const { returnFocusTo: element } = overlayStore.getState();
  overlayStore.setState({ overlay: null, returnFocusTo: null });
  if (element instanceof HTMLElement || element instanceof SVGElement) element.focus();
}

/** Handles the browser's light dismiss, which happens when a pointer is released outside the popover. */
export function dismissOverlay(): void {
  const { overlay, lastPress, openingPress } = overlayStore.getState();
  // A right click or a long press opens a menu before the pointer is released.
  if (overlay?.kind === "menu" && lastPress === openingPress) return;
  // If the press was on a glossary term, the click that follows replaces or closes the definition.
  const target = lastPress?.target;
  const isOnTerm = target instanceof Element && target.closest(".term-word") !== null;
  if (overlay?.kind === "define" && isOnTerm) return;
  overlayStore.setState({ overlay: null, returnFocusTo: null });
}
