import { range } from "d3-array";
import type { ReactNode } from "react";
import { toneClass } from "../marks/paint.ts";
import type { Area } from "../partition/layout.ts";
import { Fitted } from "../partition/parts.tsx";
import type { Phrase } from "../partition/picture.ts";
import { useSceneBox } from "../sceneBox.ts";
import type { PollPicture } from "./memberPicture.ts";

/** Narrower cells merge into a bar. */
const PITCH_MIN = 5;
const DEADLINE_EM = 7.5;

interface PollCellsProps {
  readonly note: Phrase;
  readonly poll: PollPicture | undefined;
  readonly area: Area;
}

/** A cell for each record of a member's poll, below its note. A record that is processed again has two layers. */
export function PollCells({ note, poll, area }: PollCellsProps): ReactNode {
  const { text: em } = useSceneBox();
  const { recordCount = 0, doneCount = 0, repeats = [], deadline } = poll ?? {};
  const pitch = Math.min(0.85 * em, area.width / Math.max(1, recordCount));
  const [noteY, y, height] = [area.y + 0.5 * em, area.y + 1.25 * em, 0.9 * em];
  const cells = (from: number, to: number, top = y, high = height): string => {
    const box = (at: number, width: number): string =>
      `M${(area.x + at * pitch).toFixed(1)} ${top}h${width.toFixed(1)}v${high}h${(-width).toFixed(1)}z`;
    if (to <= from) return "";
    if (pitch < PITCH_MIN) return box(from, (to - from) * pitch);
    return range(from, to)
      .map((at) => box(at, pitch - Math.min(3, pitch / 2)))
      .join("");
  };
  const again = repeats.map(([from, to]) => [from, Math.min(to, doneCount)] as const);
  const edges = [0, ...repeats.flat(), doneCount].map((at) => Math.min(at, doneCount));
  const firsts = range(0, edges.length, 2).map((at) => cells(edges[at]!, edges[at + 1]!));
  const layer = height / 2 - 1.5;
  const lineAt = (deadline?.position ?? Infinity) * pitch - 1.5;
  const hasLine = deadline !== undefined && lineAt <= area.width;
  const isRight = area.width - lineAt >= Math.min(DEADLINE_EM * em, lineAt / 2);
  const noteWidth = !hasLine ? area.width : isRight ? lineAt - 4 : lineAt / 2 - 4;
  return (
    <>
      <Fitted phrase={note} x={area.x} y={noteY} width={noteWidth} isSmall />
      {poll === undefined ? (
        <path
          className="poll-none"
          d={`M${area.x} ${y + height / 2}h${Math.min(area.width, 8 * em)}`}
        />
      ) : null}
      <path className="poll-waiting" d={cells(doneCount, recordCount)} />
      <path className="poll-done" d={firsts.join("")} />
      <path
        className="poll-again"
        d={again
          .map(
            ([from, to]) => cells(from, to, y, layer) + cells(from, to, y + height - layer, layer),
          )
          .join("")}
      />
      {hasLine ? (
        <g className={toneClass(deadline.words.tone)}>
          <path
            className="mark-stroke"
            strokeWidth={2}
            d={`M${area.x + lineAt} ${area.y}V${y + height + 3}`}
          />
          <Fitted
            phrase={deadline.words}
            x={area.x + lineAt + (isRight ? 5 : -5)}
            y={noteY}
            width={(isRight ? area.width - lineAt : lineAt / 2) - 5}
            anchor={isRight ? "start" : "end"}
            isSmall
            isStrong={deadline.words.tone !== "quiet"}
          />
        </g>
      ) : null}
    </>
  );
}
