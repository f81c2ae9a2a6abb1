import { Icon } from "../../shared/glyph/Icon.tsx";
import { usePage } from "../../pageContext.ts";

/** Opens the Workshop. */
export function WorkshopButton({ isIcon = false }: { isIcon?: boolean }) {
  const { dispatch } = usePage();
  return (
    <button
      type="button"
      className={isIcon ? "button bare icon-only" : "button bare"}
      aria-label="Workshop"
      title={isIcon ? "Workshop" : undefined}
      onClick={() => dispatch({ kind: "openWorkshop", task: "" })}
    >
      <Icon name="code" /> {isIcon ? null : "Workshop"}
    </button>
  );
}
