import { singleKeys } from "../../../controls/keyboard.ts";
import { useOwnKeys } from "../../learn/useOwnKeys.ts";
import { usePage } from "../../../pageContext.ts";
import type { LessonState } from "../lesson.ts";
import type { PrimaryAction } from "../primaryAction.ts";
import { isWithin, projectorKey } from "./projectorKey.ts";
import { keyOf, modifierOf } from "../../../shared/keys.ts";

interface ProjectorKeysProps {
  readonly lesson: LessonState;
  readonly primary: PrimaryAction | null;
}

/** Replaces the page's shortcuts: Space advances, a letter picks an answer, and Escape exits. */
export function ProjectorKeys({ lesson, primary }: ProjectorKeysProps) {
  const { dispatch } = usePage();
  useOwnKeys((event) => {
    if (event.defaultPrevented || isWithin(event, "[role=menu]")) return true;
    // The arrow keys move the focus within the scene.
    if (keyOf(event).startsWith("Arrow")) return true;
    if (modifierOf(event) !== null) return false;
    // Space on a button or on an unselected answer activates that control.
    if (keyOf(event) === " " && isWithin(event, "button, input:not(:checked)")) return false;
    if (keyOf(event) === "Enter" && isWithin(event, "button, a")) return false;
    const intents = projectorKey(keyOf(event), { lesson, primary, hasLetters: singleKeys() });
    if (intents === null) return false;
    event.preventDefault();
    // Holding a key down must not skip steps.
    if (!event.repeat) intents.forEach(dispatch);
    return false;
  });
  return null;
}
