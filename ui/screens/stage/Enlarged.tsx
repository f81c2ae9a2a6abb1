import type { ReactNode } from "react";
import { isInternal } from "../../controls/command/partitionCommands.ts";
import type { PageState } from "../../page.ts";
import { useView } from "../../pageContext.ts";
import { fitsRecords } from "../../scenes/board/layout.ts";
import { Ring } from "../../scenes/cluster/Ring.tsx";
import { wallScale } from "../../scenes/SceneFrame.tsx";
import { sceneBox, SceneBoxContext } from "../../scenes/sceneBox.ts";
import { useSize } from "../../shared/hooks/useSize.ts";
import { Subject } from "../lab/Subject.tsx";
import { useTab } from "../lab/tools/tabs.ts";
import { Tools } from "../lab/tools/Tools.tsx";

/** The smallest text of the stage, of the Lab's board, and of its panels. */
const TEXT_PX = { stage: 20, board: 11, panel: 13 };

const LAB_BOX = sceneBox(0, 0);
const PANEL_BOX = { ...LAB_BOX, small: TEXT_PX.panel };

const RAFT_PARTS = ["log", "ready"] as const;
const BROKER_PARTS = [...RAFT_PARTS, "partitions"] as const;

/** The board's share of the width beside the ring (see stage.css), and the part of it that nodes and a folded log take. */
const [BOARD_SHARE, LOG_WIDTH] = [5 / 9.4, 106];

/** Whether the metadata group has no leader, or the headline is about its election. */
const isElecting = ({ world, sentence }: PageState): boolean =>
  world?.summary.leader === null || /^(?:election|campaign|role):/.test(sentence?.subject ?? "");

/** The ring beside the board, or one of the Lab's panels. The ring yields to partitions that need its room. */
export function Enlarged({ hasRing }: { readonly hasRing: boolean }): ReactNode {
  const [ref, { width, height }] = useSize<HTMLDivElement>({ width: 0, height: 0 });
  const tab = useTab();
  const isFollowing = useView(({ followed }) => followed !== null);
  const wall = wallScale();
  const scale = wall === null ? 1 : (wall * TEXT_PX.stage) / TEXT_PX[hasRing ? "board" : "panel"];
  const room = (width / scale) * (width > height ? BOARD_SHARE : 1) - LOG_WIDTH;
  const yields = useView((state) => {
    const count = state.world?.partitionNames.filter((name) => !isInternal(name)).length ?? 0;
    return !isFollowing && !fitsRecords(count, room) && !isElecting(state);
  });
  return (
    <div className="scene-view" ref={ref}>
      <div
        className={hasRing ? "stage-enlarged" : "stage-enlarged stage-panel"}
        style={{ width: width / scale, height: height / scale, transform: `scale(${scale})` }}
      >
        {hasRing && !yields ? <Ring /> : null}
        <SceneBoxContext value={hasRing ? LAB_BOX : PANEL_BOX}>
          {tab === null ? (
            <Subject parts={isFollowing ? RAFT_PARTS : BROKER_PARTS} />
          ) : (
            <Tools tab={tab} />
          )}
        </SceneBoxContext>
      </div>
    </div>
  );
}
