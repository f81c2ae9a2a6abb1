import { useMemo } from "react";
import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { useDetails } from "../../shared/hooks/useDetails.ts";
import { useSampledWorld } from "../../shared/hooks/useSampledWorld.ts";
import { defaultTopic } from "../defaultPartition.ts";
import { EmptyScene } from "../marks/EmptyScene.tsx";
import type { SceneProps } from "../scene.ts";
import { SceneBoxContext, useSceneBox } from "../sceneBox.ts";
import { GroupHead } from "./GroupHead.tsx";
import { glanceLayout, groupLayout } from "./groupLayout.ts";
import { groupsPicture } from "./groupPicture.ts";
import type { GroupPicture } from "./groupPicture.ts";
import type { TimeRange } from "./Lanes.tsx";
import { OffsetLanes } from "./OffsetLanes.tsx";
import type { GroupSpec } from "./spec.ts";

/** During playback, the lines are redrawn at this interval of real time. */
const REDRAW_US = 125_000;
/** The least width of a group beside another. */
const COLUMN_EM = 28;
const GAP_EM = 0.9;

interface GroupSceneProps extends Pick<SceneProps<GroupSpec>, "spec" | "before"> {
  /** Draws only the worst partition, for the board, whose row has the group's name and totals. */
  readonly isGlance?: boolean;
}

/** The groups share one time axis, so that they can be compared. */
export function GroupScene({ spec, before, isGlance = false }: GroupSceneProps): ReactNode {
  const box = useSceneBox();
  const { text: em } = box;
  const topic = useView((state) => spec.topic ?? defaultTopic(state));
  const world = useSampledWorld(REDRAW_US);
  const focus = spec.group === undefined ? { topic: topic ?? "" } : { group: spec.group };
  const picture = world && groupsPicture(world, focus, before?.nowUs ?? null);
  useDetails("lanes", picture?.wantedLanes.join(" ") || null);
  const { groups = [], hasRecords = false } = picture ?? {};
  const columnCount = hasRecords && groups.length > 1 && box.width >= 2 * COLUMN_EM * em ? 2 : 1;
  const rowCount = Math.max(1, Math.ceil(groups.length / columnCount));
  const width = (box.width - (columnCount - 1) * GAP_EM * em) / columnCount;
  const height = (box.height - (rowCount - 1) * GAP_EM * em) / rowCount;
  const cell = useMemo(() => ({ ...box, width, height }), [box, width, height]);
  if (picture === null || groups.length === 0)
    return <EmptyScene words={`No consumer group reads ${topic ?? "a topic"} yet.`} />;
  return (
    <div className="scene-footed group-scene" style={{ gap: GAP_EM * em }}>
      <SceneBoxContext value={cell}>
        {groups.map((group, at) => (
          <Group
            key={group.name}
            group={group}
            range={picture.range}
            isGlance={isGlance}
            hasAxis={at >= groups.length - columnCount}
          />
        ))}
      </SceneBoxContext>
    </div>
  );
}

interface GroupProps {
  readonly group: GroupPicture;
  readonly range: TimeRange;
  readonly hasAxis: boolean;
  readonly isGlance: boolean;
}

/** A group's totals and members, above its partitions. */
function Group({ group, range, hasAxis, isGlance }: GroupProps): ReactNode {
  const box = useSceneBox();
  const { name, title, status, totals, members, events } = group;
  const { head, ...lanes } = (isGlance ? glanceLayout : groupLayout)(group, box);
  return (
    <div role="group" aria-label={`Group ${name}`} style={{ width: box.width }}>
      {head && <GroupHead {...{ title, status, totals, members }} layout={head} />}
      {lanes.lanes.length === 0 ? null : (
        <OffsetLanes {...lanes} {...{ range, events, hasAxis }} followsPlayhead />
      )}
    </div>
  );
}
