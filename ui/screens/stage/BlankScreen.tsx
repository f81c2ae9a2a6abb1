import { useEffect, useRef } from "react";
import type { ReactNode } from "react";
import { singleKeys } from "../../controls/keyboard.ts";
import { useView } from "../../pageContext.ts";
import { keyOf, modifierOf } from "../../shared/keys.ts";
import { isWithin } from "../lesson/projector/projectorKey.ts";

const MODIFIERS = new Set(["Shift", "Control", "Alt", "Meta"]);

/** Turns the screen black on a remote's key. The next key or click ends that, and does nothing else. */
export function BlankScreen(): ReactNode {
  const dialog = useRef<HTMLDialogElement>(null);
  // Outside a chapter, B steps to the next Ready.
  const takesB = useView(({ stage }) => stage?.chapter != null);
  useEffect(() => {
    const blanks = (event: KeyboardEvent): boolean =>
      (keyOf(event) === "." || (takesB && keyOf(event).toUpperCase() === "B")) &&
      modifierOf(event) === null &&
      singleKeys() &&
      !isWithin(event, "input, select, textarea") &&
      // In a menu, a letter selects an item.
      (keyOf(event) === "." || !isWithin(event, "[role=menu]"));
    const onKey = (event: KeyboardEvent): void => {
      const screen = dialog.current!;
      if (screen.open ? MODIFIERS.has(event.key) : !blanks(event)) return;
      event.preventDefault();
      event.stopPropagation();
      if (event.repeat) return;
      if (screen.open) screen.close();
      else screen.showModal();
    };
    addEventListener("keydown", onKey, { capture: true });
    return () => removeEventListener("keydown", onKey, { capture: true });
  }, [takesB]);
  return (
    <dialog
      ref={dialog}
      className="stage-blank"
      aria-label="Blank screen. Press any key to continue."
      onClick={({ currentTarget }) => currentTarget.close()}
    />
  );
}
