import { Icon } from "../../shared/glyph/Icon.tsx";
import { useLayout } from "../../shared/layout.ts";
import { useView } from "../../pageContext.ts";
import { Brand } from "./Brand.tsx";
import { ModeButton } from "./ModeButton.tsx";
import { Facts } from "./Facts.tsx";
import { BarMenu } from "./BarMenu.tsx";
import { ScenarioList } from "./ScenarioList.tsx";
import { SeedForm } from "./SeedForm.tsx";
import { Popover } from "./Popover.tsx";
import { SafetyChip } from "./SafetyChip.tsx";
import type { DialogName } from "./dialogs.ts";
import { ThemeToggle } from "./ThemeToggle.tsx";
import { WorkshopButton } from "./WorkshopButton.tsx";

interface TopBarProps {
  readonly compact: boolean;
  readonly dialog: DialogName | null;
  readonly onDialog: (name: DialogName) => void;
}

/** Shows the open scenario, the cluster's state and the invariant status. */
export function TopBar({ compact, dialog, onDialog }: TopBarProps) {
  const isNarrow = useLayout() === "tabbed";
  return (
    <header className="bar">
      <Brand compact={compact} />
      {compact ? null : <ScenarioMenu onDialog={onDialog} />}
      <Facts compact={compact} />
      <SafetyChip compact={compact || isNarrow} />
      {compact ? (
        <Popover label="Menu" side="end-side" className="icon-only" button={<Icon name="menu" />}>
          {(close) => <BarMenu onDialog={onDialog} close={close} />}
        </Popover>
      ) : (
        <Tools dialog={dialog} onDialog={onDialog} />
      )}
    </header>
  );
}

function ScenarioMenu({ onDialog }: Pick<TopBarProps, "onDialog">) {
  const title = useView((state) => state.scenario.title);
  return (
    <Popover
      label={`Scenario: ${title}`}
      side="start"
      className="scenario"
      button={
        <>
          <span className="cut-short" title={title}>
            {title}
          </span>{" "}
          <Icon name="down" />
        </>
      }
    >
      {(close) => <ScenarioList onDialog={onDialog} close={close} />}
    </Popover>
  );
}

/** Includes the seed, because a run without actions is determined by its seed alone. */
function Tools({ dialog, onDialog }: Omit<TopBarProps, "compact">) {
  const seed = useView((state) => state.scenario.seed);
  const isNarrow = useLayout() === "tabbed";
  // Real brokers have no trace.
  const hasRun = useView((state) => state.scenario.traceHash !== "");
  return (
    <div className="end">
      {hasRun ? (
        <Popover label={`Seed ${seed}`} side="end-side" className="seed" button={`Seed ${seed}`}>
          {(close) => <SeedForm close={close} takesFocus />}
        </Popover>
      ) : null}
      <button
        type="button"
        className="button bare"
        aria-expanded={dialog === "share"}
        aria-keyshortcuts="S"
        title="Share  S"
        onClick={() => onDialog("share")}
      >
        <Icon name="share" /> Share
      </button>
      <button
        type="button"
        className="button bare legend-button"
        aria-label="Legend"
        aria-expanded={dialog === "legend"}
        onClick={() => onDialog("legend")}
      >
        <Icon name="legend" /> <span className="word">Legend</span>
      </button>
      {isNarrow ? null : <WorkshopButton isIcon />}
      <ThemeToggle />
      <button
        type="button"
        className="button bare icon-only"
        aria-label="Help"
        aria-expanded={dialog === "help"}
        aria-keyshortcuts="?"
        title="Keyboard shortcuts  ?"
        onClick={() => onDialog("help")}
      >
        <Icon name="help" />
      </button>
      <ModeButton />
    </div>
  );
}
