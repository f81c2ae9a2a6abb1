import { Icon } from "../../shared/glyph/Icon.tsx";
import { useMedia } from "../../shared/hooks/useMotion.ts";
import type { PageState } from "../../page.ts";
import { usePage, useView } from "../../pageContext.ts";

/** Cycles through the light, dark and system themes. */
export function ThemeToggle() {
  const { dispatch } = usePage();
  const theme = useView((state) => state.theme);
  const systemDark = useMedia("(prefers-color-scheme: dark)");
  const next = nextTheme(theme, systemDark ? "dark" : "light");
  const label = next === "system" ? "Use the system theme" : `Use the ${next} theme`;
  return (
    <button
      type="button"
      className="button bare"
      onClick={() => dispatch({ kind: "setTheme", theme: next })}
    >
      <Icon name="theme" /> {label}
    </button>
  );
}

/** Starts with the opposite of the system theme, since that is what the user most likely wants. */
function nextTheme(theme: PageState["theme"], system: "light" | "dark"): PageState["theme"] {
  const other = system === "dark" ? "light" : "dark";
  if (theme === "system") return other;
  return theme === other ? system : "system";
}
