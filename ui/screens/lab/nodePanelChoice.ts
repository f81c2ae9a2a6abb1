import { useState } from "react";
import type { PanelIn } from "../../panels/panels.ts";

type NodePanel = PanelIn<"Ready">;

export interface NodePanelChoice {
  readonly shown: NodePanel;
  readonly show: (panel: NodePanel) => void;
}

/** Tracks which node panel is shown. Only the user changes it. */
export function useNodePanelChoice(): NodePanelChoice {
  const [shown, show] = useState<NodePanel>("Ready");
  return { shown, show };
}
