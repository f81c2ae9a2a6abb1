import type { ReactNode } from "react";
import { sidesOf } from "../../scenes/group/OffsetLanes.tsx";
import type { SceneBox } from "../../scenes/sceneBox.ts";
import { LANE_EM, slowestIn, TIMES_EM, WritesLanes } from "../../scenes/writes/WritesLanes.tsx";
import { rangeOf, writesPicture } from "../../scenes/writes/writesPicture.ts";
import type { WrittenWorld } from "../../scenes/writes/writesPicture.ts";
import { LanesBox } from "./LanesBox.tsx";

/** The number of lanes that the panel aims for, in all branches together. */
const LANE_COUNT = 12;

interface WrittenBranch {
  readonly title: string;
  readonly world: WrittenWorld;
  /** Absent for the current branch. */
  readonly name?: string;
}

/** The lanes of each branch, one above the other, over the same times. */
export function BranchWrites({
  branches,
  isAboveOffsets,
}: {
  readonly branches: readonly WrittenBranch[];
  readonly isAboveOffsets: boolean;
}): ReactNode {
  const range = rangeOf(branches.map(({ world }) => world));
  const pictures = branches.map(({ world }) =>
    writesPicture(world, range, LANE_COUNT / branches.length),
  );
  const slowestUs = Math.max(...pictures.map(slowestIn));
  const laneEm = LANE_EM + 0.4 + (slowestUs > 0 ? TIMES_EM : 0);
  return (
    <LanesBox>
      {(box) =>
        branches.map(({ title, world, name }, at) =>
          pictures[at]!.lanes.length === 0 ? null : (
            <WritesLanes
              key={at}
              picture={pictures[at]!}
              title={title}
              pitch={laneEm * box.text}
              sides={isAboveOffsets ? sharedSides(box) : undefined}
              slowestUs={slowestUs}
              atUs={branches.length > 1 ? world.nowUs : undefined}
              branch={name}
            />
          ),
        )
      }
    </LanesBox>
  );
}

/** The axis of the offsets, unless it leaves no room for the names of these lanes. */
function sharedSides(box: SceneBox): readonly [number, number] | undefined {
  const sides = sidesOf(box, true);
  return sides[0] > 5 * box.text ? sides : undefined;
}
