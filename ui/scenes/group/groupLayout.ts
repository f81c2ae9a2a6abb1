import type { OffsetLaneView } from "@chronik/core/view";
import { extent } from "d3-array";
import type { SceneBox } from "../sceneBox.ts";
import type { GroupPicture } from "./groupPicture.ts";
import { AXIS_EM, EVENTS_EM, harmOf, PLOT_FRAME_EM, STRIP_EM } from "./OffsetLanes.tsx";
import type { LaneHeights, TitledLane } from "./OffsetLanes.tsx";

/** The place of each part of a group's head, in pixels. */
export interface HeadLayout {
  /** The totals are beside the title, below it, or left to the lanes' titles. */
  readonly totals: "beside" | "below" | "none";
  readonly membersY: number;
  readonly columnCount: number;
  readonly rowCount: number;
  readonly rowHeight: number;
  readonly height: number;
}

interface GroupLayout extends LaneHeights {
  readonly head: HeadLayout | null;
  readonly lanes: readonly TitledLane[];
}

/** In lower lines, the shapes cannot be told apart, so a lane folds to give its room to the others. */
const PLOT_MIN_EM = 6;
const PLOT_MAX_EM = 22;
const STRIP_MAX_EM = 5;
/** The width that a member with a poll prefers, and the least width of any member. */
const WORKER_EM = 19;
const MEMBER_MIN_EM = 3.4;

export function groupLayout(group: GroupPicture, box: SceneBox): GroupLayout {
  const { text: em } = box;
  const head = headLayout(group, box);
  const room = (box.height - head.height) / em - EVENTS_EM - AXIS_EM;
  const count = group.lanes.length;
  if (group.totals.length === 0) {
    const stripHeight = em * Math.max(1.4, Math.min(STRIP_MAX_EM, room / Math.max(1, count)));
    const lanes = group.lanes.map((lane) => ({ ...lane, isFolded: true }));
    return { head, lanes, plotHeight: 0, stripHeight };
  }
  const spare = room - count * STRIP_EM;
  const fitting = Math.floor(spare / (PLOT_MIN_EM + PLOT_FRAME_EM - STRIP_EM));
  const [worst, ...others] = worstFirst(group.lanes);
  // The typical lane comes second, because it shows how bad the worst one is.
  const open = [
    worst,
    ...others.toSorted((one, other) => other.lane.similarCount - one.lane.similarCount),
  ].slice(0, Math.max(1, fitting));
  const plotEm = spare / Math.max(1, open.length) - (PLOT_FRAME_EM - STRIP_EM);
  return {
    head,
    lanes: [
      ...group.lanes.filter((lane) => open.includes(lane)),
      ...group.lanes.flatMap((lane) => (open.includes(lane) ? [] : { ...lane, isFolded: true })),
    ],
    plotHeight: Math.floor(em * Math.max(PLOT_MIN_EM - 1, Math.min(PLOT_MAX_EM, plotEm))),
  };
}

export function glanceLayout({ lanes }: GroupPicture, { height, text: em }: SceneBox): GroupLayout {
  const plotHeight = Math.floor(height - (EVENTS_EM + AXIS_EM + PLOT_FRAME_EM) * em);
  return { head: null, lanes: worstFirst(lanes).slice(0, 1), plotHeight };
}

/** Only a clear difference changes the order, so that the lanes do not take turns. */
function worstFirst(lanes: readonly TitledLane[]): readonly TitledLane[] {
  const [least = 0, most = 0] = extent(lanes, ({ lane }) => lane.lag);
  const isSkewed = most > 3 * least + 30;
  const rank = (lane: OffsetLaneView): number =>
    2 * harmOf(lane) + Number(isSkewed && 2 * lane.lag > most);
  return lanes.toSorted((one, other) => rank(other.lane) - rank(one.lane));
}

function headLayout({ totals, members }: GroupPicture, box: SceneBox): HeadLayout {
  const { text: em } = box;
  const [width, height] = [box.width / em, box.height / em];
  const place = totals.length === 0 || height < 20 ? "none" : width >= 48 ? "beside" : "below";
  const membersY = { none: 1.7, beside: 3.1, below: 4.5 }[place] * em;
  const isWorking = members.some(({ isWorker }) => isWorker);
  const rowsWanted = Math.ceil(members.length / Math.max(1, Math.floor(width / WORKER_EM)));
  const rowCount = isWorking ? Math.min(rowsWanted, Math.max(1, Math.floor(height / 14))) : 1;
  const columnCount = Math.min(
    Math.floor(width / MEMBER_MIN_EM),
    Math.max(isWorking ? 1 : 3, Math.ceil(members.length / rowCount)),
  );
  const rowHeight = (isWorking || height > 20 ? 2.6 : 2.2) * em;
  const total = membersY + rowCount * rowHeight + (height > 20 ? 0.5 : 0.2) * em;
  return { totals: place, membersY, columnCount, rowCount, rowHeight, height: total };
}
