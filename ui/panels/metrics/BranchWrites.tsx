import type { ReactNode } from "react";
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
}: {
  readonly branches: readonly WrittenBranch[];
}): ReactNode {
  const range = rangeOf(branches.map(({ world }) => world));
  const pictures = branches.map(({ world }) =>
    writesPicture(world, range, LANE_COUNT / branches.length),
  );
  const slowestUs = Math.max(...pictures.map(slowestIn));
  const laneEm = LANE_EM + 0.4 + (slowestUs > 0 ? TIMES_EM : 0);
  return (
    <LanesBox>
      {({ text: em }) =>
        branches.map(({ title, world, name }, at) =>
          pictures[at]!.lanes.length === 0 ? null : (
            <WritesLanes
              key={at}
              picture={pictures[at]!}
              title={title}
              pitch={laneEm * em}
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
