import { DiskPanel } from "../../disk/DiskPanel.tsx";
import { PanelSwitch } from "./PanelSwitch.tsx";
import type { NodePanelChoice } from "./nodePanelChoice.ts";
import { ReadyPanel } from "../../ready/ReadyPanel.tsx";

const COMPONENTS = { Ready: ReadyPanel, Disk: DiskPanel };

/** The selected node's Ready or Disk panel, with a switch between them. */
export function NodePanel({ choice: { shown, show } }: { choice: NodePanelChoice }) {
  const Panel = COMPONENTS[shown];
  return (
    <Panel head={<PanelSwitch label="Node panels" tab="Ready" shown={shown} onChoose={show} />} />
  );
}
