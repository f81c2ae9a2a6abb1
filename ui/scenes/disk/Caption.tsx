import type { ReactNode } from "react";
import { Bracket } from "../marks/Bracket.tsx";
import { Fitting, Label, Span } from "../marks/Label.tsx";
import { useSceneBox } from "../sceneBox.ts";
import type { DiskLayout } from "./diskLayout.ts";
import type { DiskRow } from "./diskRow.ts";

interface CaptionProps extends Pick<DiskRow, "wipe" | "verdict"> {
  /** The top of the row below. */
  readonly y: number;
  readonly layout: DiskLayout;
  /** "Earlier" or "Now", if the scene shows both. */
  readonly when: string | null;
}

const WIPES = {
  kill: ["kill -9", [" wipes the process"]],
  power: ["Power failure", [" wipes the process and the page cache", " wipes both"]],
} as const;

const SIGNS = { ok: "M-6 0l4 4.5 8-9", bad: "M-5-5l10 10m0-10l-10 10", warn: "M0-6v7m0 5v.1" };

/** The line above a row: a bracket over what the failure wiped, and the outcome on the right. */
export function Caption({ wipe, verdict, y, layout, when }: CaptionProps): ReactNode {
  const { small, text, large } = useSceneBox();
  const { memory, cache, disk, isRoomy } = layout;
  const left = (memory ?? cache).x;
  const right = disk.x + disk.width;
  const last = wipe === "power" ? cache : memory;
  const lineY = y - small * (isRoomy ? 2.4 : 1.45);
  const [titleSize, verdictSize] = isRoomy ? [large * 1.18, large] : [text, text];
  const [title, rest] = wipe === null ? (["", []] as const) : WIPES[wipe];
  const prefix = when === null ? [] : [title === "" ? when : `${when}: `, ""];
  return (
    <g>
      <Label x={left} y={lineY} width={right - left} tone="bad" className="disk-caption">
        <span>
          <Span tone="quiet">
            <Fitting texts={prefix} after={rest.length} />
          </Span>
          <Span size={titleSize} isStrong>
            {title}
          </Span>
          {memory === null ? null : <Fitting texts={[...rest, ""]} />}
        </span>
        {verdict === null ? null : (
          <Span size={verdictSize} tone={verdict.tone} isStrong>
            <svg viewBox="-8 -8 16 16" aria-hidden="true">
              <path className="mark-stroke w25" d={SIGNS[verdict.tone]} />
            </svg>
            {verdict.text}
          </Span>
        )}
      </Label>
      {wipe === null || last === null ? null : (
        <g className="mark-appears">
          <Bracket
            side="top"
            at={y - small * (isRoomy ? 1.15 : 0.6)}
            from={left}
            to={last.x + last.width}
            tone="bad"
            tip={isRoomy ? 7 : 4}
            mark="wiped"
          />
        </g>
      )}
    </g>
  );
}
