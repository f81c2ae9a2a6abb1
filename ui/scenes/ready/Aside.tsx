import type { LogRowView } from "@chronik/core/view";
import type { ReactNode } from "react";
import { Arrow } from "../marks/Arrow.tsx";
import { firstFitting, wrapped } from "../marks/textWidth.ts";
import { useSceneBox } from "../sceneBox.ts";
import type { AsideLine } from "./asideLines.ts";
import { Lines } from "./Lines.tsx";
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
  if (rect === null) return null;
  const size = rect.height >= 16 * small ? text : small;
  const x = centerOf(rect)[0];
  const gap = 1.5 * size;
  const cards = lines.map(({ title, detail, tone }) => {
    const titles = wrapped(title, rect.width - small, large, { isStrong: true });
    const details = wrapped(detail, rect.width - small, size);
    const [head, body] = [titles.length * 1.25 * large, details.length * 1.25 * size];
    return { title, tone, titles, details, head, body, height: head + body + size };
  });
  return cards.map(({ title, tone, titles, details, head, body, height }, at) => {
    const y = cards.slice(at).reduce((top, card) => top - card.height - gap, bottomOf(rect) + gap);
    if (y < rect.y - small) return null;
    return (
      <g key={title} className="mark-appears">
        <rect className={`ready-event is-${tone}`} {...rect} y={y} height={height} rx={8} />
        <Lines at={[x, y + (size + head) / 2]} lines={titles} size={large} tone={tone} isStrong />
        <Lines at={[x, y + head + (size + body) / 2]} lines={details} size={size} tone="ink" />
        {at < cards.length - 1 ? (
          <Arrow from={[x, y + height + 2]} to={[x, y + height + gap - 3]} />
        ) : null}
      </g>
    );
  });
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
  const lines = log.cells
    .filter(({ index }) => marks.includes(`entry:${index}`))
    .slice(-2)
    .map(({ index, label, command }) =>
      firstFitting([`${index}: ${label ?? command}`], staged.width + small, small),
    );
  return <Lines at={centerOf(staged)} lines={lines} size={small} tone="quiet" />;
}

interface DenialReasonProps {
  readonly term: number;
  readonly layout: ReadyLayout;
}

/** Leads from the vote on disk to the denial that it causes. */
export function DenialReason({ term, layout }: DenialReasonProps): ReactNode {
  const { small, text } = useSceneBox();
  const { disk, barrier, parts } = layout;
  const { staged } = parts.persistedMessages;
  const x = centerOf(parts.hardState.card)[0];
  const y = bottomOf(barrier) - staged.height / 2;
  return (
    <g className="mark-appears">
      <path className="mark-stroke mark-ink" strokeWidth={2} d={`M${x} ${disk.y - 2}V${y}`} />
      <Arrow from={[x, y]} to={[staged.x - 3, y]} tone="ink" />
      <Lines
        at={[(disk.x + x - small) / 2, y + small / 2]}
        lines={["Already voted", `in term ${term}`]}
        size={text}
        tone="ink"
        isStrong
      />
    </g>
  );
}
