import { usePage } from "../../../pageContext.ts";
import { keyOf, modifierOf } from "../../../shared/keys.ts";
import { useOwnKeys } from "../../learn/useOwnKeys.ts";
import { isWithin } from "./projectorKey.ts";
import type { StageMove } from "./stage.ts";

const MOVES: Readonly<Record<string, StageMove>> = {
  " ": "forward",
  ArrowRight: "forward",
  PageDown: "forward",
  ArrowLeft: "back",
  PageUp: "back",
  Home: "script",
};

/** Gives the keys of a presentation remote to Forward and Back. The Lab's other shortcuts still apply. */
export function useStageKeys(): void {
  const { dispatch, store } = usePage();
  useOwnKeys((event) => {
    const move = MOVES[keyOf(event)];
    if (move === undefined || event.defaultPrevented || modifierOf(event) !== null) return true;
    if (move === "script" && store.getState().stage?.chapter == null) return true;
    if (isWithin(event, "dialog, input, select, textarea")) return true;
    // Space activates the focused control.
    if (keyOf(event) === " " && isWithin(event, "button, summary")) return true;
    event.preventDefault();
    // Holding a key down must not skip steps.
    if (!event.repeat) dispatch({ kind: "stage", move });
    return false;
  });
}
