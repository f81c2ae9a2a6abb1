import { memo } from "react";
import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { useSize } from "../../shared/hooks/useSize.ts";
import { GroupScene } from "../group/GroupScene.tsx";
import { SceneFrame } from "../SceneFrame.tsx";
import { WritesScene } from "../writes/WritesScene.tsx";

/** Fits three lanes of writes, or one of offsets. */
const HEIGHT_MIN = 150;

/** A group's offsets or else the writes over time, in the height that the rows of a folded board leave. */
export const BoardLanes = memo(function BoardLanes({
  group,
}: {
  readonly group: string | null;
}): ReactNode {
  const [ref, { height }] = useSize<HTMLDivElement>({ width: 0, height: 0 });
  const isSimulated = useView(({ realBrokers }) => realBrokers == null);
  return (
    <div className="board-lanes" ref={ref}>
      {isSimulated && height >= HEIGHT_MIN ? (
        <SceneFrame kind={group === null ? "writes" : "group"}>
          {group === null ? (
            <WritesScene />
          ) : (
            <GroupScene spec={{ kind: "group", group }} before={null} isGlance />
          )}
        </SceneFrame>
      ) : null}
    </div>
  );
});
