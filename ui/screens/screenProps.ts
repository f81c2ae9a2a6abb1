import type { DialogName } from "../controls/bar/dialogs.ts";
import type { Layout } from "../shared/layout.ts";
import type { TabName } from "../panels/panels.ts";
import type { SidePanelChoice } from "./lab/sidePanelChoice.ts";
import type { NodePanelChoice } from "./lab/nodePanelChoice.ts";

/** The Lab's panel selection. */
export interface LabPanels {
  readonly tab: TabName;
  readonly onTab: (tab: TabName) => void;
  readonly choice: NodePanelChoice;
  readonly side: SidePanelChoice;
  readonly railOpen: boolean;
  readonly onRail: () => void;
}

/** The props of every screen. Story mode ignores the panel selection. */
export interface ScreenProps extends LabPanels {
  readonly layout: Layout;
  readonly dialog: DialogName | null;
  readonly onDialog: (name: DialogName) => void;
}
