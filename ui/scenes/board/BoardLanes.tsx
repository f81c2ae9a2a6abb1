import { memo } from "react";
import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { useSize } from "../../shared/hooks/useSize.ts";
import { SceneFrame } from "../SceneFrame.tsx";
import { WritesScene } from "../writes/WritesScene.tsx";

/** Fits three lanes. */
const HEIGHT_MIN = 150;

/** The writes over time, in the height that the rows of a folded board leave. */
export const BoardLanes = memo(function BoardLanes(): ReactNode {
  const [ref, { height }] = useSize<HTMLDivElement>({ width: 0, height: 0 });
  const isSimulated = useView(({ realBrokers }) => realBrokers == null);
  return (
    <div className="board-lanes" ref={ref}>
      {isSimulated && height >= HEIGHT_MIN ? (
        <SceneFrame kind="writes">
          <WritesScene />
        </SceneFrame>
      ) : null}
    </div>
  );
});
