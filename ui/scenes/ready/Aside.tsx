import type { LogRowView } from "@chronik/core/view";
import { Fragment } from "react";
import type { ReactNode } from "react";
import { Arrow } from "../marks/Arrow.tsx";
import { Fitting, Label, Line } from "../marks/Label.tsx";
import { useSceneBox } from "../sceneBox.ts";
import type { AsideLine } from "./asideLines.ts";
import { bottomOf, centerOf } from "./readyLayout.ts";
import type { ReadyLayout, Rect } from "./readyLayout.ts";
import type { ReadyPicture } from "./readyPicture.ts";

interface AsideProps {
  readonly lines: readonly AsideLine[];
  readonly rect: Rect | null;
}

/** Events in order, as cards that end level with the disk. Earlier ones are dropped if they do not fit. */
export function Aside({ lines, rect }: AsideProps): ReactNode {
  const { small, text, large } = useSceneBox();
  if (rect === null || lines.length === 0) return null;
  return (
    <Label
      x={centerOf(rect)[0]}
      y={bottomOf(rect)}
      anchor="middle"
      edge="bottom"
      width={rect.width}
      size={rect.height >= 16 * small ? text : small}
      wraps
    >
      {lines.slice(rect.height >= 13 * small ? 0 : -1).map(({ title, detail, tone }, at) => (
        <Fragment key={title}>
          {at === 0 ? null : <Line tone="quiet">↓</Line>}
          <div className={`ready-event is-${tone}`}>
            <Line size={large} tone={tone} isStrong>
              {title}
            </Line>
            {detail}
          </div>
        </Fragment>
      ))}
    </Label>
  );
}

interface EntryNamesProps {
  readonly picture: ReadyPicture;
  readonly log: LogRowView;
  readonly layout: ReadyLayout;
}

/** The commands in the entries that the Ready has persisted, beside their way to the disk. */
export function EntryNames({ picture: { parts }, log, layout }: EntryNamesProps): ReactNode {
  const { small } = useSceneBox();
  if (!layout.isWide || parts.entries.progress !== "done" || parts.hardState.chips.length > 0)
    return null;
  const { staged } = layout.parts.hardState;
  const marks = parts.entries.chips.flatMap(({ mark }) => mark.split(" "));
  const cells = log.cells.filter(({ index }) => marks.includes(`entry:${index}`)).slice(-2);
  const [x, y] = centerOf(staged);
  return (
    <Label x={x} y={y} anchor="middle" width={staged.width + small} size={small} tone="quiet">
      {cells.map(({ index, label, command }) => (
        <Line key={index}>
          <Fitting texts={[`${index}: ${label ?? command}`, ""]} />
        </Line>
      ))}
    </Label>
  );
}

interface DenialReasonProps {
  readonly term: number;
  readonly layout: ReadyLayout;
}

/** Leads from the vote on disk to the denial that it causes. */
export function DenialReason({ term, layout }: DenialReasonProps): ReactNode {
  const { small } = useSceneBox();
  const { disk, barrier, parts } = layout;
  const { staged } = parts.persistedMessages;
  const x = centerOf(parts.hardState.card)[0];
  const y = bottomOf(barrier) - staged.height / 2;
  return (
    <g className="mark-appears">
      <path className="mark-stroke mark-ink" strokeWidth={2} d={`M${x} ${disk.y - 2}V${y}`} />
      <Arrow from={[x, y]} to={[staged.x - 3, y]} tone="ink" />
      <Label x={(disk.x + x - small) / 2} y={y + small / 2} anchor="middle" isStrong>
        <Line>Already voted</Line>
        <Line>in term {term}</Line>
      </Label>
    </g>
  );
}
