import { drag } from "d3-drag";
import type { D3DragEvent } from "d3-drag";
import { select } from "d3-selection";
import { memo, useEffect, useEffectEvent, useMemo, useRef } from "react";
import type { ReactNode } from "react";
import { usePage, useView } from "../../pageContext.ts";
import { termToken } from "../../scenes/marks/hues.ts";
import { useReadout } from "../../shared/hooks/useMotion.ts";
import { useSize } from "../../shared/hooks/useSize.ts";
import { isPlaying } from "../../shared/isPlaying.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import { axisSpanUs, placeBands, runScale } from "./runScale.ts";
import type { RunScale } from "./runScale.ts";
import { moveSlider } from "./sliderKeys.ts";

const STEP_US = 10_000;
const LEAP_US = 1_000_000;

interface RunTrackProps {
  readonly fromUs?: number;
  readonly minSpanUs: number;
  /** A time that the run is known to reach. The axis includes it from the start, so it need not grow on the way. */
  readonly untilUs?: number;
  /** Whether the simulated part is colored by the terms of the metadata group. */
  readonly showsTerms?: boolean;
  /** Draws the marks. */
  readonly children: (scale: RunScale) => ReactNode;
}

/** The whole run on one line, with a handle that seeks. */
export function RunTrack(props: RunTrackProps): ReactNode {
  const { fromUs = 0, minSpanUs, untilUs = 0, showsTerms = true, children } = props;
  const { dispatch, frames, store } = usePage();
  const spanUs = useView(({ playback, route }) =>
    // A recording cannot grow.
    route.screen === "nodeRun"
      ? Math.max(playback.endUs, minSpanUs)
      : axisSpanUs(Math.max(playback.endUs, untilUs) - fromUs, minSpanUs),
  );
  const [box, { width }] = useSize<HTMLDivElement>({ width: 856, height: 60 });
  const scale = useMemo(() => runScale(fromUs, fromUs + spanUs, width), [fromUs, spanUs, width]);
  const handle = useRef<HTMLDivElement>(null);
  const simulated = useRef<SVGSVGElement>(null);
  const endUs = (): number => store.getState().playback.endUs;
  const seek = (atUs: number): void => dispatch({ kind: "seek", atUs: Math.min(endUs(), atUs) });

  const plays = useView(isPlaying);
  // A live run grows in every frame, so its end is a readout instead of a reason to render.
  useView(({ playback }) => (playback.mode === "live" ? null : playback.endUs));
  useReadout((nowUs) => {
    if (handle.current === null || simulated.current === null) return;
    // During playback, the displayed time is ahead of the worker.
    const filled = scale(Math.max(nowUs, endUs()));
    simulated.current.style.clipPath = `inset(0 ${Math.floor(width - filled)}px 0 0)`;
    handle.current.style.transform = `translateX(${Math.round(scale(nowUs))}px)`;
    handle.current.setAttribute("aria-valuenow", String(Math.round(nowUs / 1000)));
    // A screen reader speaks every new value of the focused slider.
    if (!plays || document.activeElement !== handle.current)
      handle.current.setAttribute("aria-valuetext", formatSeconds(nowUs));
    handle.current.setAttribute("aria-valuemax", String(Math.round(endUs() / 1000)));
  });

  const onDrag = useEffectEvent(({ type, x }: D3DragEvent<HTMLDivElement, unknown, unknown>) => {
    if (type === "end") return dispatch({ kind: "scrubEnd" });
    if (type === "start") dispatch({ kind: "scrubStart" });
    seek(Math.round(scale.invert(x)));
  });
  useEffect(() => {
    if (box.current === null) return;
    const scrub = drag<HTMLDivElement, unknown>()
      .container(box.current)
      .filter(({ button, target }) => !button && target.closest("button, select") === null)
      .touchable(true)
      .on("start drag end", (event) => onDrag(event));
    const track = select(box.current).call(scrub);
    return () => void track.on(".drag", null);
  }, [box]);

  return (
    <div className="run-track" ref={box}>
      {children(scale)}
      <svg ref={simulated} width={width} height="8" aria-hidden="true">
        {showsTerms ? (
          <TermBands scale={scale} />
        ) : (
          <rect className="fill-line" width={width} height="8" />
        )}
      </svg>
      <div
        ref={handle}
        className="run-handle"
        role="slider"
        tabIndex={0}
        aria-label="Time"
        aria-valuemin={0}
        onKeyDown={(event) =>
          moveSlider(
            event,
            { value: frames.nowUs(), max: endUs(), step: STEP_US, leap: LEAP_US },
            seek,
          )
        }
      />
    </div>
  );
}

/** A band in the term's color while a leader has a quorum, and a thin line otherwise. */
const TermBands = memo(function TermBands({ scale }: { scale: RunScale }): ReactNode {
  const bands = useView((state) => state.branch.bands);
  return placeBands(bands, scale).map(({ x, width, band }) =>
    band.leader === null ? (
      <rect key={x} className="fill-line" x={x} y="3" width={width} height="2" />
    ) : (
      <rect key={x} fill={`var(--${termToken(band.term)})`} x={x} width={width} height="8" />
    ),
  );
});
