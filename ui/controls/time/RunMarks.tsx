import type { RunMarkView } from "@chronik/core/view";
import { memo, useLayoutEffect, useRef } from "react";
import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { plainMarks } from "./plainMarks.ts";
import { placeLabels, placeMarks } from "./runScale.ts";
import type { RunScale } from "./runScale.ts";

/** No track has room for more labels than this. */
const LABELS_MAX = 40;

interface RunMarksProps {
  readonly scale: RunScale;
  /** Most important first. */
  readonly marks: readonly RunMarkView[];
}

/** A tick for each mark, with a label if there is room for it. */
export function RunMarks({ scale, marks }: RunMarksProps): ReactNode {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const labels = [...(box.current?.querySelectorAll("span") ?? [])];
    const xs = marks.map(({ atUs }) => scale(atUs));
    // An observer runs after the browser has laid out the labels, and again when their font arrives.
    const observer = new ResizeObserver(() => {
      const sizes = labels.map(({ offsetWidth }, at) => ({ x: xs[at]!, width: offsetWidth }));
      placeLabels(sizes, scale(Infinity)).forEach((left, at) => {
        labels[at]!.toggleAttribute("data-crowded", left === null);
        labels[at]!.style.translate = `${Math.round((left ?? 0) - xs[at]!)}px`;
      });
    });
    for (const label of labels) observer.observe(label);
    return () => observer.disconnect();
  }, [scale, marks]);
  return (
    <div ref={box} aria-hidden="true">
      {marks.map(({ atUs, label, tone }, at) => (
        <div
          key={at}
          className={`run-mark ${tone}`}
          style={{ left: Math.round(scale(atUs)) }}
          title={label}
        >
          {at < LABELS_MAX ? <span>{label}</span> : null}
        </div>
      ))}
    </div>
  );
}

/** The elections, faults and recoveries of the current branch. The newest are labeled first. */
export const BranchMarks = memo(function BranchMarks({ scale }: { scale: RunScale }): ReactNode {
  const { name, others, marks } = useView((state) => state.branch);
  // A test's clients care about partition leaders, not about the metadata leader.
  const isReport = useView(({ route }) => route.screen === "report");
  const forkedAtUs = Math.max(...others.map((other) => other.forkedAtUs));
  const shown = plainMarks(marks)
    .filter(({ kind }) => !isReport || kind !== "election")
    .map((mark) =>
      mark.atUs === forkedAtUs ? { ...mark, label: `${name}: ${mark.label}` } : mark,
    );
  return <RunMarks scale={scale} marks={placeMarks(shown, scale).toReversed()} />;
});
