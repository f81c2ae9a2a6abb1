import { PANEL_ROWS } from "../../panels/panels.ts";
import type { PanelIn, TabName } from "../../panels/panels.ts";
import { useList } from "../../shared/hooks/useList.ts";

interface PanelSwitchProps<Tab extends TabName> {
  readonly label: string;
  readonly tab: Tab;
  readonly shown: PanelIn<Tab>;
  readonly onChoose: (title: PanelIn<Tab>) => void;
}

/** Buttons that switch between a tab's panels. */
export function PanelSwitch<Tab extends TabName>(props: PanelSwitchProps<Tab>) {
  const { label, tab, shown, onChoose } = props;
  const rows = useList((state) =>
    PANEL_ROWS.filter(([, row]) => row.tab === tab && (row.isOffered?.(state) ?? true)),
  );
  return (
    <div className="panel-switch" role="group" aria-label={label}>
      {rows.map(([title, { key, command }]) => (
        <button
          key={title}
          type="button"
          aria-pressed={shown === title}
          aria-keyshortcuts={key}
          title={[command?.name ?? title, key].join("  ").trimEnd()}
          onClick={() => onChoose(title as PanelIn<Tab>)}
        >
          {title}
        </button>
      ))}
    </div>
  );
}
