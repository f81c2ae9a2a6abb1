import type { RunMarkView } from "@chronik/core/view";
import { memo, useMemo } from "react";
import { endText, placeLabels, placeMarks } from "../../shared/geometry/runScale.ts";
import type { RunScale } from "../../shared/geometry/runScale.ts";
import { useView } from "../../pageContext.ts";

/** The time bar's level of detail and font size. */
export interface RunStyle {
  /** The possible ends of the axis, in seconds. */
  readonly endsS: readonly number[];
  readonly letterWidth: number;
  readonly marksOf: (marks: readonly RunMarkView[]) => readonly RunMarkView[];
}

interface RunMarksProps {
  readonly scale: RunScale;
  readonly style: RunStyle;
}

/** Ticks for important events, labeled where there is room. */
export const RunMarks = memo(function RunMarks({ scale, style }: RunMarksProps) {
  const all = useView((state) => state.branch.marks);
  const marks = useMemo(() => placeMarks(style.marksOf(all), scale), [all, scale, style]);
  const places = marks.map((mark) => ({ x: scale.x(mark.atUs), text: mark.label }));
  return (
    <g>
      {marks.map((mark, i) => {
        const stroke = mark.tone === "bad" ? "stroke-bad" : "stroke-ink";
        return (
          <path key={i} className={`${stroke} w15 none`} d={`M${scale.x(mark.atUs)} 1v16`}>
            <title>{mark.label}</title>
          </path>
        );
      })}
      {placeLabels(places, scale.width, 32, 40, style.letterWidth).map(({ index, x }) => (
        <text
          key={index}
          className={marks[index]?.tone === "bad" ? "t-bad middle" : "t-m middle"}
          x={x}
          y="23"
        >
          {marks[index]?.label}
        </text>
      ))}
      <text className="t-m" x="0" y="23">
        0 s
      </text>
      <text className="t-m end" x={scale.width} y="23">
        {endText(scale.endUs)}
      </text>
    </g>
  );
});
