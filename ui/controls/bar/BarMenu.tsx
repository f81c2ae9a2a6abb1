import type { ReactNode } from "react";
import { openOverlay } from "../gesture/overlay.ts";
import { Drawing, Icon } from "../../shared/glyph/Icon.tsx";
import { usePage } from "../../pageContext.ts";
import { ScenarioList } from "./ScenarioList.tsx";
import { SeedForm } from "./SeedForm.tsx";
import type { DialogName } from "./dialogs.ts";
import { ThemeToggle } from "./ThemeToggle.tsx";
import { WorkshopButton } from "./WorkshopButton.tsx";

const METRICS = ["", "M3.8 8.5h.4v4h-.4zM7.8 3.5h.4v9h-.4zM11.8 6.5h.4v6h-.4z"];
const FIND = ["M7 11.5a4.5 4.5 0 1 1 0-9 4.5 4.5 0 0 1 0 9zM10.3 10.3l3.2 3.2"];

interface BarMenuProps {
  readonly onDialog: (name: DialogName) => void;
  readonly close: () => void;
}

/** The top bar's controls as a menu, for narrow windows. */
export function BarMenu({ onDialog, close }: BarMenuProps) {
  const { dispatch } = usePage();
  const item = (icon: ReactNode, text: string, act: () => void) => (
    <button
      type="button"
      className="button bare"
      onClick={() => {
        act();
        close();
      }}
    >
      {icon} {text}
    </button>
  );
  return (
    <div className="menu-sheet">
      {item(<Icon name="story" />, "Back to the Story", () =>
        dispatch({ kind: "setDensity", density: "story" }),
      )}
      <WorkshopButton />
      {item(<Icon name="share" />, "Share", () => onDialog("share"))}
      {item(<Drawing shape={METRICS} />, "Metrics", () => onDialog("metrics"))}
      {item(<Icon name="legend" />, "Legend", () => onDialog("legend"))}
      {item(<Drawing shape={FIND} />, "Commands", () => openOverlay({ kind: "palette", text: "" }))}
      {item(<Icon name="help" />, "Help", () => onDialog("help"))}
      <ThemeToggle words />
      <ScenarioList onDialog={onDialog} close={close} />
      <SeedForm close={close} takesFocus={false} />
    </div>
  );
}
