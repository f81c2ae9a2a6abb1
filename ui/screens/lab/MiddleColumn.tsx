import type { CSSProperties, ReactNode } from "react";
import { LogPanel } from "../../log/LogPanel.tsx";
import { useView } from "../../pageContext.ts";
import { DeferredPanel } from "./DeferredPanel.tsx";
import { LabStage } from "./LabStage.tsx";
import { useStagedScene } from "./stageChoice.ts";

interface MiddleColumnProps {
  readonly withLeader: boolean;
  /** Shown below the status line. */
  readonly children?: ReactNode;
}

/** The cluster above its metadata log. Any other scene needs the whole column. */
export function MiddleColumn({ withLeader, children }: MiddleColumnProps) {
  const hasLog = useStagedScene() === "cluster";
  const rowCount = useView((state) => state.world?.nodeNames.length ?? 3);
  return (
    <main className="middle-column" style={{ "--log-rows": rowCount } as CSSProperties}>
      <LabStage>{children}</LabStage>
      {hasLog ? (
        <DeferredPanel name="log">
          <LogPanel withLeader={withLeader} />
        </DeferredPanel>
      ) : null}
    </main>
  );
}
