import { memo, useMemo, useRef } from "react";
import type { KeyboardEvent } from "react";
import { laneRows } from "../../shared/geometry/laneRows.ts";
import type { LaneRows } from "../../shared/geometry/laneRows.ts";
import { NodeTag } from "../../shared/glyph/NodeTag.tsx";
import { useMotion, useReadout } from "../../shared/hooks/useMotion.ts";
import { useView } from "../../pageContext.ts";
import { setText } from "../../shared/setText.ts";
import { formatSeconds, spanText } from "../../shared/timeText.ts";
import { useTrack } from "../../shared/track.ts";
import { useSize } from "../../shared/hooks/useSize.ts";
import { isTooDense } from "./drawnFlights.ts";
import { LaneBrush } from "./LaneBrush.tsx";
import { FreshFlights, ScheduledFlights, SettledFlights } from "./LaneFlights.tsx";
import { LaneLines } from "./LaneLines.tsx";
import { LaneTicks } from "./LaneTicks.tsx";
import { PlayheadFlights } from "./PlayheadFlights.tsx";
import { FreshWrites, ScheduledWrites, SettledWrites } from "./LaneWrites.tsx";
import { useLaneAxis } from "./useLaneAxis.ts";
import type { RequestView } from "@chronik/core/view";
import type { PageState } from "../../page.ts";

const NO_NODES: readonly string[] = [];
const LEFT = 56;
const RIGHT = 16;
const FLAG = 58;
/** Sliding layers move within ± this distance, which is more than any axis needs. */
const REACH = 100_000;
const SLIDE = [`translate(${-REACH}px, 0)`, `translate(${REACH}px, 0)`];
/** The zoom keys and their equivalents in wheel pixels. */
const ZOOM_KEYS: Readonly<Record<string, number>> = { "+": -250, "=": -250, "-": 250 };

/** The space-time diagram: one lane per node, with time running to the right. Dragging it scrubs. */
export function Lanes() {
  const names = useView((state) => state.world?.nodeNames ?? NO_NODES);
  const isReal = useView((state) => state.realBrokers != null);
  const soleNode = useView(({ world, selectedNode }) =>
    world !== null && isTooDense(world) ? selectedNode : null,
  );
  const [box, size] = useSize<HTMLDivElement>({ width: 1192, height: 140 });
  const width = Math.max(1, size.width - LEFT - RIGHT);
  const bottom = size.height - 20;
  const { scale, leftUs, zoom, scrub } = useLaneAxis(box, LEFT, width);
  const rows = useMemo(() => laneRows(names, bottom), [names, bottom]);

  const axis = useRef<HTMLDivElement>(null);
  const moveAxis = useTrack(axis, SLIDE);
  const settled = useRef<HTMLDivElement>(null);
  const moveSettled = useTrack(settled, SLIDE);
  const fresh = useRef<HTMLDivElement>(null);
  const moveFresh = useTrack(fresh, SLIDE);
  const future = useRef<HTMLDivElement>(null);
  const moveFuture = useTrack(future, SLIDE);
  const head = useRef<HTMLDivElement>(null);
  const pastClip = useRef<HTMLDivElement>(null);
  const futureClip = useRef<HTMLDivElement>(null);
  const flag = useRef<HTMLSpanElement>(null);
  const clippedAt = useRef(Number.NaN);
  const picture = { width, height: size.height };
  useMotion((nowUs) => {
    const left = leftUs(nowUs);
    const slideX = -scale.x(left);
    const playheadX = Math.round((nowUs - left) * scale.pixelsPerUs * 10) / 10;
    moveAxis(shareOf(slideX));
    moveSettled(shareOf(slideX));
    moveFresh(shareOf(slideX));
    moveFuture(shareOf(slideX - playheadX));
    // During playback the playhead is stationary, so the clips need no update.
    if (clippedAt.current === playheadX) return;
    clippedAt.current = playheadX;
    if (pastClip.current !== null) pastClip.current.style.width = `${playheadX}px`;
    for (const { current } of [futureClip, head]) {
      current?.style.setProperty("transform", `translate(${playheadX}px, 0)`);
    }
  });
  useReadout((nowUs) => setText(flag.current, formatSeconds(nowUs)));
  const onKeyDown = ({ key }: KeyboardEvent): void => {
    const pixels = ZOOM_KEYS[key];
    if (pixels !== undefined) zoom(pixels);
  };
  return (
    <div
      className="lanes"
      ref={box}
      role="group"
      aria-label="Space-time diagram; press plus or minus to zoom"
      tabIndex={0}
      onKeyDown={onKeyDown}
      {...scrub}
    >
      <LaneNames names={names} rows={rows} height={size.height} />
      <div className="lane-window" style={{ left: LEFT, width }}>
        <div ref={axis} className="layer">
          <svg {...picture}>
            <LaneTicks scale={scale} width={width} bottom={bottom} leftUs={leftUs} />
          </svg>
        </div>
        <div ref={pastClip} className="layer clip">
          <div ref={settled} className="layer">
            <svg {...picture} role="img" aria-label="Messages and disk writes by node over time">
              <LaneLines names={names} rows={rows} scale={scale} />
              <SettledFlights rows={rows} scale={scale} />
              <SettledWrites rows={rows} scale={scale} />
            </svg>
          </div>
          <div ref={fresh} className="layer">
            <svg {...picture} role="img" aria-label="Recent messages and disk writes">
              <FreshFlights rows={rows} scale={scale} />
              <FreshWrites rows={rows} scale={scale} />
              <LaneBrush rows={rows} scale={scale} />
            </svg>
          </div>
        </div>
        <div ref={futureClip} className="layer clip">
          <div ref={future} className="layer">
            <svg {...picture} aria-hidden="true">
              <ScheduledFlights rows={rows} scale={scale} />
              <ScheduledWrites rows={rows} scale={scale} />
            </svg>
          </div>
        </div>
        <div className="layer">
          <svg {...picture} aria-hidden="true">
            <LaneClient rows={rows} leftUs={leftUs} />
            {isReal ? null : (
              <text className="t-m end scheduled" x={width} y={bottom - 8}>
                {soleNode === null
                  ? "gray = scheduled"
                  : `only ${soleNode}’s messages, without fetches and heartbeats`}
              </text>
            )}
          </svg>
        </div>
      </div>
      <div ref={head} className="layer head" style={{ left: LEFT }} aria-hidden="true">
        <svg width="1" height={size.height}>
          <path className="stroke-ink w2 none" d={`M0 2V${bottom}`} />
        </svg>
        <PlayheadFlights rows={rows} />
        <span ref={flag} className="flag" style={{ top: bottom, width: FLAG }} />
      </div>
    </div>
  );
}

/** The slide position, from 0 to 1, that puts a layer at `x`. */
function shareOf(x: number): number {
  return 0.5 + x / (2 * REACH);
}

const LaneNames = memo(function LaneNames({ names, rows, height }: LaneNamesProps) {
  return (
    <svg className="lane-names" width={LEFT} height={height} aria-hidden="true">
      <text className="t-s fill-client middle" x={28} y={rows.clientY + 0.5} data-ref="client:c1">
        c1
      </text>
      {names.map((name) => (
        <g key={name} transform="translate(16 0)" data-ref={`node:${name}`}>
          <NodeTag node={name} y={rows.y(name)} height={Math.min(16, rows.pitch)} />
        </g>
      ))}
    </svg>
  );
});

interface LaneNamesProps {
  readonly names: readonly string[];
  readonly rows: LaneRows;
  readonly height: number;
}

interface LaneClientProps {
  readonly rows: LaneRows;
  readonly leftUs: (nowUs: number) => number;
}

/** Shows the pending request once its message has scrolled out of view. */
function LaneClient({ rows, leftUs }: LaneClientProps) {
  const request = useView(waitingRequest);
  return request === null ? null : <Waiting request={request} rows={rows} leftUs={leftUs} />;
}

function waitingRequest({ world }: PageState): RequestView | null {
  return world?.requests.find(({ state }) => state === "waiting") ?? null;
}

function Waiting({ request, rows, leftUs }: LaneClientProps & { request: RequestView }) {
  const group = useRef<SVGGElement>(null);
  const text = useRef<SVGTextElement>(null);
  const { kind, id, sentAtUs } = request;
  const what = kind === "produce" ? "Produce request" : "Request";
  useReadout((nowUs) => {
    group.current?.classList.toggle("hidden-label", leftUs(nowUs) <= sentAtUs);
    const waited = spanText(Math.max(0, nowUs - sentAtUs));
    setText(text.current, `${what} sent at ${formatSeconds(sentAtUs)}, pending for ${waited}`);
  });
  return (
    <g ref={group} data-ref={`request:${id}`}>
      <rect className="fill-panel" x="8" y={rows.clientY - 8} width="304" height="16" />
      <text ref={text} className="t-mi fill-client" x="14" y={rows.clientY} />
    </g>
  );
}
