import type { CSSProperties, ReactNode } from "react";
import { Cell } from "../marks/Cell.tsx";
import { Label } from "../marks/Label.tsx";
import { placed } from "../marks/paint.ts";
import { firstFitting } from "../marks/textWidth.ts";
import { useSceneBox } from "../sceneBox.ts";
import type { PlacedChip } from "./placeChips.ts";

/** Entries and votes are cells, and messages are pills. */
export function ChipMark({ chip }: { readonly chip: PlacedChip }): ReactNode {
  const { texts, note, shortNote = "", color, look, rect } = chip;
  const { small, text: normal, large } = useSceneBox();
  const isCell = color === "ink" || typeof color === "number";
  const mark = chip.mark === "" ? undefined : chip.mark;
  const room = rect.width - (look === "unsynced" || !isCell ? Math.min(18, rect.height / 3) : 5);
  const fitting = (size: number): string => firstFitting(texts, room, size, { isStrong: true });
  const text = fitting(small);
  const sizes = rect.height >= 3.6 * small ? [large, normal] : [normal];
  const size = sizes.find((each) => fitting(each) === text) ?? small;
  if (isCell) {
    return <Cell {...rect} {...{ look, text, note, mark }} hue={color} textSize={size} />;
  }
  const second = rect.height < 2.6 * small ? "" : firstFitting([note, shortNote], room, small);
  const hue = color === "preVote" ? "vote" : color === "heartbeat" ? "append" : color;
  const paint = color === "refusal" ? "var(--status-bad)" : `var(--message-${hue})`;
  const [x, y] = [rect.width / 2, rect.height / 2];
  return (
    <g
      className={`ready-message mark-moves is-${look}${color === "refusal" ? " is-refusal" : ""}`}
      style={{ ...placed(rect.x, rect.y), "--hue": paint } as CSSProperties}
      data-mark={mark}
    >
      <rect className="mark-body" width={rect.width} height={rect.height} rx={Math.min(y, 24)} />
      <Label x={x} y={second === "" ? y : y - small * 0.6} anchor="middle" size={size} isStrong>
        {text}
      </Label>
      {second === "" ? null : (
        <Label x={x} y={y + size * 0.6} anchor="middle" size={small}>
          {second}
        </Label>
      )}
    </g>
  );
}
