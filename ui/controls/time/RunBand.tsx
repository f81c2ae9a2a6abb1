import type { KeyboardEvent, PointerEvent, ReactNode } from "react";
import { useMemo, useRef } from "react";
import { ENDS_S, LETTER_WIDTH, runAxisEndUs, runScale } from "../../shared/geometry/runScale.ts";
import type { RunScale } from "../../shared/geometry/runScale.ts";
import { RunBranches } from "./RunBranches.tsx";
import { useReadout } from "../../shared/hooks/useMotion.ts";
import { usePage, useView } from "../../pageContext.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import { useSize } from "../../shared/hooks/useSize.ts";
import { RunMarks } from "./RunMarks.tsx";
import type { RunStyle } from "./RunMarks.tsx";
import { TermBands } from "./TermBands.tsx";

const STEP_US = 10_000;
const LEAP_US = 1_000_000;
const PRECISE: RunStyle = { endsS: ENDS_S, letterWidth: LETTER_WIDTH, marksOf: (marks) => marks };

/** The time bar: the whole run on one line, with a draggable handle. */
export function RunBand({ style = PRECISE }: { style?: RunStyle }) {
  // The run grows constantly, but the axis rarely changes.
  const axisEndUs = useView((state) => runAxisEndUs(state.playback.endUs, style.endsS));
  return (
    <RunSlider fromUs={0} axisEndUs={axisEndUs}>
      {(scale) => (
        <>
          <TermBands scale={scale} />
          <RunMarks scale={scale} style={style} />
        </>
      )}
    </RunSlider>
  );
}

interface RunSliderProps {
  readonly fromUs: number;
  readonly axisEndUs: number;
  /** Draws the track behind the handle. */
  readonly children: (scale: RunScale) => ReactNode;
}

/** A slider that seeks within the run. */
export function RunSlider({ fromUs, axisEndUs, children }: RunSliderProps) {
  const { dispatch, frames, store } = usePage();
  const hasBranches = useView((state) => state.branch.others.length > 0);
  const [box, size] = useSize<HTMLDivElement>({ width: 1120, height: 32 });
  const scale = useMemo(
    () => runScale(axisEndUs, size.width, fromUs),
    [axisEndUs, size.width, fromUs],
  );
  const handle = useRef<HTMLDivElement>(null);
  const endUs = (): number => store.getState().playback.endUs;
  useReadout((nowUs) => {
    if (handle.current === null) return;
    handle.current.style.transform = `translateX(${scale.x(nowUs).toFixed(1)}px)`;
    handle.current.setAttribute("aria-valuenow", String(Math.round(nowUs / 1000)));
    handle.current.setAttribute("aria-valuetext", formatSeconds(nowUs));
    handle.current.setAttribute("aria-valuemax", String(Math.round(endUs() / 1000)));
  });

  const seekTo = (clientX: number): void => {
    const left = box.current?.getBoundingClientRect().left ?? 0;
    dispatch({ kind: "seek", atUs: Math.min(endUs(), scale.atUs(clientX - left)) });
  };
  const onPointerDown = (event: PointerEvent): void => {
    if (event.button !== 0) return;
    event.currentTarget.setPointerCapture(event.pointerId);
    dispatch({ kind: "scrubStart" });
    seekTo(event.clientX);
  };
  const onPointerMove = (event: PointerEvent): void => {
    if (event.currentTarget.hasPointerCapture(event.pointerId)) seekTo(event.clientX);
  };
  const onPointerEnd = (event: PointerEvent): void => {
    if (!event.currentTarget.hasPointerCapture(event.pointerId)) return;
    event.currentTarget.releasePointerCapture(event.pointerId);
    dispatch({ kind: "scrubEnd" });
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const atUs = keyTarget(event.key, event.shiftKey, frames.nowUs(), endUs());
    if (atUs === null) return;
    event.preventDefault();
    event.stopPropagation();
    dispatch({ kind: "seek", atUs: Math.max(0, Math.min(endUs(), atUs)) });
  };
  return (
    <div className="run">
      <span className="run-name micro quiet" aria-hidden="true">
        run
      </span>
      <div
        className="run-box"
        ref={box}
        onPointerDown={onPointerDown}
        onPointerMove={onPointerMove}
        onPointerUp={onPointerEnd}
        onPointerCancel={onPointerEnd}
      >
        <svg width={size.width} height={size.height} aria-hidden="true">
          {children(scale)}
        </svg>
        <div
          ref={handle}
          className="run-handle"
          role="slider"
          tabIndex={0}
          aria-label="Time"
          aria-valuemin={0}
          onKeyDown={onKeyDown}
        />
      </div>
      {hasBranches ? <RunBranches scale={scale} /> : null}
    </div>
  );
}

function keyTarget(key: string, far: boolean, nowUs: number, endUs: number): number | null {
  const step = far ? LEAP_US : STEP_US;
  switch (key) {
    case "ArrowLeft":
    case "ArrowDown":
      return nowUs - step;
    case "ArrowRight":
    case "ArrowUp":
      return nowUs + step;
    case "PageDown":
      return nowUs - LEAP_US;
    case "PageUp":
      return nowUs + LEAP_US;
    case "Home":
      return 0;
    case "End":
      return endUs;
    default:
      return null;
  }
}
