import { DeferredPanel } from "./DeferredPanel.tsx";
import type { LabPanels } from "../screenProps.ts";
import { SidePanel } from "./SidePanel.tsx";
import { NodePanel } from "./NodePanel.tsx";

/** The selected node's panel and the cluster's panel. */
export function BothPanels({ choice, side }: Pick<LabPanels, "choice" | "side">) {
  return (
    <>
      <DeferredPanel name="node">
        <NodePanel choice={choice} />
      </DeferredPanel>
      <DeferredPanel name="side">
        <SidePanel choice={side} />
      </DeferredPanel>
    </>
  );
}
