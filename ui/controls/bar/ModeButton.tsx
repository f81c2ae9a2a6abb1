import { useEffect, useRef } from "react";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { usePage, useView } from "../../pageContext.ts";

/** Switching modes remounts the button, so this flag carries the focus over. */
let wasPressed = false;

/** Switches between Story and Lab mode. The button is in the same place in both. */
export function ModeButton() {
  const { dispatch } = usePage();
  const isStory = useView((state) => state.density === "story");
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (wasPressed) button.current?.focus();
    wasPressed = false;
  }, []);
  const press = (): void => {
    wasPressed = true;
    dispatch({ kind: "setDensity", density: isStory ? "lab" : "story" });
  };
  const name = isStory ? "Open the Lab" : "Back to the Story";
  return (
    <button
      ref={button}
      type="button"
      className="button density"
      aria-label={name}
      aria-keyshortcuts="O"
      title={`${name}  O`}
      onClick={press}
    >
      <Icon name={isStory ? "lab" : "story"} />
      <span className="word">{name}</span>
    </button>
  );
}
