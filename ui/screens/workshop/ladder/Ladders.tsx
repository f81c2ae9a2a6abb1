import type { Comparison, Ladder, ScheduleRow } from "@chronik/core/workshop";
import { useState } from "react";
import type { CSSProperties, ReactNode } from "react";
import { sceneBox, SceneBoxContext } from "../../../scenes/sceneBox.ts";
import { Icon } from "../../../shared/glyph/Icon.tsx";
import { useSize } from "../../../shared/hooks/useSize.ts";
import { runFrame } from "./LadderDrawing.tsx";
import { Legend } from "./Legend.tsx";
import { SIDE_PADDING, Schedule } from "./Schedule.tsx";
import { useStepper } from "./useStepper.ts";
import type { Stepper } from "./useStepper.ts";
import "./ladder.css";

interface LaddersProps {
  readonly comparison: Comparison;
  /** The name of the edited code, such as "Your code". */
  readonly label: string;
  /** Shown beside the step controls. */
  readonly footer?: ReactNode;
}

/** Below this width there is one ladder, which forks where the runs differ. */
const FORKED_WIDTH = 640;
const STRETCHES = [1.6, 1.45, 1.3, 1.2, 1.1];
/** The headings, the legend and the controls. */
const SURROUNDINGS_HEIGHT = 168;
/** Two diagrams side by side need the smallest text. */
const BOX = { ...sceneBox(0, 0), small: 11, text: 11 };

/** A counterexample: the edited code and the reference, with their common schedule between them. */
export function Ladders({ comparison, label, footer }: LaddersProps): ReactNode {
  const { rows, edited, reference, steps } = comparison;
  const [ref, { width }] = useSize<HTMLDivElement>({ width: 920, height: 0 });
  const [section, { height }] = useSize<HTMLElement>({ width: 0, height: 0 });
  const stepper = useStepper(rows.length);
  const [isScrolled, setScrolled] = useState(false);
  const isForked = width < FORKED_WIDTH;
  const scheduleWidth = Math.round(Math.max(184, Math.min(232, width * 0.26)));
  const ladderWidth = Math.floor(isForked ? width / 2 : (width - scheduleWidth) / 2 - SIDE_PADDING);
  const heading = (ladder: Ladder, name: string): ReactNode => (
    <Heading ladder={ladder} name={name} lanes={comparison.lanes} width={ladderWidth} />
  );
  const headings = [heading(edited, label), heading(reference, "Reference")] as const;
  const length =
    steps === 0 ? "No faults needed" : `A run of ${steps} step${steps === 1 ? "" : "s"}`;
  const style = {
    "--ladder-width": `${ladderWidth}px`,
    "--ladder-side": `${isForked ? 0 : SIDE_PADDING}px`,
  };
  return (
    <section
      ref={section}
      className={`ladders${isForked ? " is-forked" : ""}`}
      style={style as CSSProperties}
      aria-label="Counterexample"
    >
      <div
        className="ladder-scroll"
        ref={ref}
        tabIndex={isForked ? undefined : 0}
        role="group"
        aria-label="Both runs"
        onScroll={({ currentTarget }) => setScrolled(currentTarget.scrollTop > 8)}
      >
        {isForked ? (
          <>
            <h3 className="ladder-length">{length}</h3>
            {comparison.forkRow === 0 ? null : (
              <div className="ladder-head">
                <p className="ladder-about quiet small">Same in both runs</p>
                <LaneNames lanes={comparison.lanes} width={ladderWidth} />
              </div>
            )}
          </>
        ) : (
          <div className={isScrolled ? "ladder-head is-over-rows" : "ladder-head"}>
            {headings[0]}
            <div className="ladder-about">
              <h3>One schedule for both</h3>
              <p className="quiet small">{isScrolled ? "↑ Scroll up for earlier steps" : length}</p>
            </div>
            {headings[1]}
          </div>
        )}
        <SceneBoxContext value={BOX}>
          <Schedule
            comparison={comparison}
            width={width}
            ladderWidth={ladderWidth}
            stretch={isForked ? 1.25 : stretchFor(rows, height)}
            current={stepper.row}
            forkHeadings={isForked ? headings : null}
          />
        </SceneBoxContext>
        <Story name={label} ladder={edited} rows={rows} />
        <Story name="Reference" ladder={reference} rows={rows} />
      </div>
      <Legend comparison={comparison} />
      <div className="ladder-controls">
        <Controls stepper={stepper} comparison={comparison} />
        <div className="ladder-footer">{footer}</div>
      </div>
    </section>
  );
}

/** Spreads a short run over the available height, which makes its arrows steeper and easier to tell apart. */
function stretchFor(rows: readonly ScheduleRow[], height: number): number {
  const heightAt = (stretch: number): number =>
    rows.reduce((sum, row) => {
      const text =
        11 + 18 * Math.ceil(row.title.length / 26) + 16 * Math.ceil(row.detail.length / 30);
      return sum + Math.max(text, row.height * stretch);
    }, 0);
  return STRETCHES.find((stretch) => heightAt(stretch) <= height - SURROUNDINGS_HEIGHT) ?? 1;
}

interface LanesProps {
  readonly lanes: readonly string[];
  readonly width: number;
}

function Heading({
  ladder,
  name,
  ...lanes
}: LanesProps & { ladder: Ladder; name: string }): ReactNode {
  return (
    <div className="ladder-heading">
      <p>
        <b className={ladder.isViolated ? "tone-bad" : "tone-ok"}>
          <Icon name={ladder.isViolated ? "bad" : "check"} />
          {name}
        </b>{" "}
        <span className="quiet">{ladder.outcome}</span>
      </p>
      <LaneNames {...lanes} />
    </div>
  );
}

function LaneNames({ lanes, width }: LanesProps): ReactNode {
  const { pointOf } = runFrame(lanes.length, width);
  return (
    <svg className="ladder-names" width={width} height={22} aria-hidden="true">
      {lanes.map((name, lane) => (
        <text key={lane} className="t-s middle" x={pointOf({ lane, at: 0 })[0]} y={10}>
          {name}
        </text>
      ))}
    </svg>
  );
}

/** The text alternative of a ladder. */
function Story({
  name,
  ladder,
  rows,
}: {
  name: string;
  ladder: Ladder;
  rows: readonly ScheduleRow[];
}): ReactNode {
  return (
    <ol className="hidden-text" aria-label={`${name}: ${ladder.outcome}`}>
      {rows.map(({ kind, step, title }, at) => (
        <li key={at}>
          {[
            `${kind === "action" ? `Step ${step}, ` : ""}${title}.`,
            ladder.remarks[at],
            ladder.story[at],
          ]
            .filter(Boolean)
            .join(" ")}
        </li>
      ))}
    </ol>
  );
}

function Controls({
  stepper,
  comparison,
}: {
  stepper: Stepper;
  comparison: Comparison;
}): ReactNode {
  const { row, isPlaying, move, togglePlay } = stepper;
  const { rows, steps } = comparison;
  const { step, title, detail } = rows[row]!;
  return (
    <div className="ladder-steps" role="group" aria-label="Playback">
      <button
        type="button"
        className="button icon-only"
        aria-label="Previous step"
        aria-keyshortcuts="ArrowLeft"
        aria-disabled={row === 0}
        onClick={() => move(-1)}
      >
        <Icon name="previous" />
      </button>
      <button
        type="button"
        className="button ladder-play"
        aria-keyshortcuts="Space"
        onClick={togglePlay}
      >
        <Icon name={isPlaying ? "pause" : "play"} />
        {isPlaying ? "Pause" : "Play both"}
      </button>
      <button
        type="button"
        className="button icon-only"
        aria-label="Next step"
        aria-keyshortcuts="ArrowRight"
        aria-disabled={row === rows.length - 1}
        onClick={() => move(1)}
      >
        <Icon name="next" />
      </button>
      <p aria-live="polite" aria-atomic="true">
        {steps === 0 ? null : `Step ${step} of ${steps}`}
        <span className="hidden-text">{` ${title}. ${detail}`}</span>
      </p>
    </div>
  );
}
