import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { useIsPhone } from "../../shared/layout.ts";
import { openOverlay } from "../gesture/overlay.ts";
import { SafetyChip } from "./SafetyChip.tsx";
import { ScenarioMenu } from "./ScenarioMenu.tsx";
import { TopBar } from "./TopBar.tsx";

/** The top bar, with the Lab's own controls. */
export function LabBar(): ReactNode {
  const isPhone = useIsPhone();
  const hasRun = useView(({ scenario }) => scenario.title !== "");
  return (
    <TopBar>
      {hasRun ? <ScenarioMenu /> : null}
      <SafetyChip compact={isPhone} />
      <button
        type="button"
        className="button find"
        aria-label="Commands"
        aria-keyshortcuts="Control+K"
        onClick={() => openOverlay({ kind: "palette", text: "" })}
      >
        <Icon name="find" /> <span>Commands</span> <kbd>Ctrl K</kbd>
      </button>
    </TopBar>
  );
}
