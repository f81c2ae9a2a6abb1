import { keyOf, modifierOf } from "../../shared/keys.ts";
/** Controls that handle arrow keys themselves. */
const ARROW_KEY_CONTROLS =
  "input, select, textarea, [role=slider], [role=listbox], [role=tablist], [role=menu], [role=grid]";
const SPACE_CONTROLS =
  "button:not([role=slider]), summary, [role=button], [type=checkbox], [type=radio]";
const TEXT_FIELDS = "input:not([type=range], [type=radio], [type=checkbox]), select, textarea";

/**
 * Whether the focused control handles a key itself: text fields take every key except Escape, buttons take
 * Space and Enter, choices take Space, and sliders take navigation keys.
 */
export function controlUsesKey(event: KeyboardEvent): boolean {
  const { target } = event;
  const key = keyOf(event);
  if (!(target instanceof Element) || key === "Escape") return false;
  if (modifierOf(event) === "Ctrl") return key.toLowerCase() !== "k";
  if (target.closest(TEXT_FIELDS) !== null) return true;
  if (key === " ") return target.closest(SPACE_CONTROLS) !== null;
  if (key === "Enter") return target.closest("button, a, summary") !== null;
  if (/^(?:Arrow|Page|Home$|End$)/.test(key)) return target.closest(ARROW_KEY_CONTROLS) !== null;
  return false;
}
