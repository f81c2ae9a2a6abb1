import { TopBar } from "../../controls/bar/TopBar.tsx";
import { useMedia } from "../../shared/hooks/useMotion.ts";
import { MiddleColumn } from "./MiddleColumn.tsx";
import type { LabPanels, ScreenProps } from "../screenProps.ts";
import { SidePanel } from "./SidePanel.tsx";
import { NodePanel } from "./NodePanel.tsx";
import { Tabs } from "./Tabs.tsx";
import { TimePanel } from "../../controls/time/TimePanel.tsx";
import { BothPanels } from "./BothPanels.tsx";
import { Announcer } from "../../rail/Announcer.tsx";
import { Rail } from "../../rail/Rail.tsx";
import { useView } from "../../pageContext.ts";
import { TryButton } from "../../rail/TryButton.tsx";

/** The Lab with its sidebar collapsed. In a window that is also short, the side panels become tabs. */
export function NarrowLab({ layout, dialog, onDialog, railOpen, onRail, ...panels }: ScreenProps) {
  const hasTabs = !useMedia("(min-height: 960px)") && layout === "tabbed";
  return (
    <>
      <TopBar compact={false} dialog={dialog} onDialog={onDialog} />
      <FoldedRail open={railOpen} onToggle={onRail} />
      <MiddleColumn withLeader={false}>
        <TryLine />
      </MiddleColumn>
      <section className={hasTabs ? "side with-tabs" : "side"} aria-label="Details">
        {hasTabs ? <SideTabs {...panels} /> : <BothPanels {...panels} />}
      </section>
      <TimePanel />
    </>
  );
}

function SideTabs({
  tab,
  onTab,
  choice,
  side,
}: Pick<LabPanels, "tab" | "onTab" | "choice" | "side">) {
  const selected = tab === "Partitions" ? "Partitions" : "Ready";
  return (
    <>
      <Tabs names={["Ready", "Partitions"]} selected={selected} onSelect={onTab} />
      {selected === "Ready" ? <NodePanel choice={choice} /> : <SidePanel choice={side} />}
    </>
  );
}

/** The collapsed sidebar: a button that opens it over the left edge of the diagram. */
function FoldedRail({ open, onToggle }: { open: boolean; onToggle: () => void }) {
  return (
    <div className="folded-rail">
      <button type="button" className="button bare" aria-expanded={open} onClick={onToggle}>
        Actions and events
      </button>
      {open ? <Rail /> : <Announcer />}
    </div>
  );
}

/** The suggestion on one line, shown while the sidebar is collapsed. */
function TryLine() {
  const suggestion = useView((state) =>
    state.editedCode === null ? (state.world?.suggestion ?? null) : null,
  );
  if (suggestion === null) return null;
  return (
    <section className="try-line" aria-label="Try">
      <span className="quiet">Try</span>
      <span className="strong cut-short">{suggestion.title}</span>
      <TryButton action={suggestion.action} />
    </section>
  );
}
