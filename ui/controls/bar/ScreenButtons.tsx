import { Icon } from "../../shared/glyph/Icon.tsx";
import { StoryIcon } from "../../shared/glyph/StoryIcon.tsx";
import { usePage } from "../../pageContext.ts";

interface LessonsButtonProps {
  /** Closes the popover that contains the button. */
  readonly onPress?: () => void;
}

/** Opens the lesson index. */
export function LessonsButton({ onPress }: LessonsButtonProps) {
  const { dispatch } = usePage();
  return (
    <button
      type="button"
      className="button bare"
      onClick={() => {
        onPress?.();
        dispatch({ kind: "showLessons", isShown: true });
      }}
    >
      <StoryIcon name="lessons" /> Lessons
    </button>
  );
}

/** Opens the Workshop. */
export function WorkshopButton() {
  const { dispatch } = usePage();
  return (
    <button
      type="button"
      className="button bare"
      onClick={() => dispatch({ kind: "openWorkshop", task: "" })}
    >
      <Icon name="code" /> Workshop
    </button>
  );
}
