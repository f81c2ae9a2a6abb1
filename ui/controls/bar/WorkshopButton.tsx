import { Icon } from "../../shared/glyph/Icon.tsx";
import { usePage } from "../../pageContext.ts";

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
