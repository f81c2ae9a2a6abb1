import type { FlightView } from "@chronik/core/view";
import { useRef } from "react";
import type { ReactNode } from "react";
import { useShallow } from "zustand/react/shallow";
import { flightProgress } from "../marks/flightProgress.ts";
import { messageHue } from "../marks/hues.ts";
import { useMotion, useReducedMotion } from "../../shared/hooks/useMotion.ts";
import type { PageState } from "../../page.ts";
import { useView } from "../../pageContext.ts";
import { Fitting, Label } from "../marks/Label.tsx";
import { routed } from "../marks/paint.ts";
import { useSceneBox } from "../sceneBox.ts";
import type { LogParts } from "./LogGuides.tsx";
import { messageTexts, shownMessages } from "./messages.ts";

/** Messages travel between the rows, in a separate lane for each follower or voter. */
export function LogMessages({ picture: { rows }, layout }: LogParts): ReactNode {
  const flights = useView(useShallow(movingMessages));
  const { width } = useSceneBox();
  const left = layout.columns[0]?.x ?? 0;
  const laneWidth = Math.min(190, (width - left) / Math.max(1, rows.length - 1));
  const usedLanes = new Set<number>();
  return flights.map((flight) => {
    const [from = -1, to = -1] = [flight.from, flight.to].map((name) =>
      rows.findIndex((row) => row.name === name),
    );
    if (from < 0 || to < 0) return null;
    const [peer, origin] = flight.answer ? [from, to] : [to, from];
    const lane = peer - (peer > origin ? 1 : 0);
    // Rival candidates share the lanes.
    if (usedLanes.has(lane)) return null;
    usedLanes.add(lane);
    const yOf = (at: number): number => (layout.rowYs[at] ?? 0) + layout.cellHeight / 2;
    return (
      <Message
        key={flight.id}
        flight={flight}
        x={left + (lane + 0.5) * laneWidth}
        fromY={yOf(from)}
        toY={yOf(to)}
        widthMax={laneWidth - 4}
      />
    );
  });
}

/** A question or a result is a still picture, in which messages would only cover entries. */
function movingMessages({ world, lesson, route, playback }: PageState): FlightView[] {
  if (route.screen === "nodeRun" && !playback.inPast) return [];
  const isStill =
    lesson?.phase === "predict" || lesson?.phase === "result" || lesson?.exercise?.isDone;
  return world === null || isStill ? [] : shownMessages(world.flights, world.nowUs);
}

interface MessageProps {
  readonly flight: FlightView;
  readonly x: number;
  readonly fromY: number;
  readonly toY: number;
  readonly widthMax: number;
}

/** A layer of its own, because moving an element within the drawing makes the browser revisit all of it. */
function Message({ flight, x, fromY, toY, widthMax }: MessageProps): ReactNode {
  const { small } = useSceneBox();
  const layer = useRef<SVGSVGElement>(null);
  const isStill = useReducedMotion();
  const distance = toY - fromY;
  useMotion((nowUs) => {
    const fraction = isStill ? 0.5 : (flightProgress(flight, nowUs, Infinity)?.fraction ?? 1);
    const y = fromY + distance * fraction;
    layer.current?.style.setProperty(
      "transform",
      `translate(${Math.round(x)}px, ${Math.round(y)}px)`,
    );
  });
  const tip = distance > 0 ? -6 : 6;
  const look = flight.refused
    ? "is-rejected"
    : flight.answer || flight.kind === "heartbeat"
      ? "is-hollow"
      : "";
  return (
    <svg
      ref={layer}
      className={`log-message ${look}`}
      style={{ color: `var(--message-${messageHue(flight.kind)})` }}
      aria-hidden="true"
      data-moving
      {...routed(flight.id, [x, fromY], [x, toY])}
    >
      {/* Without motion, only an arrow can show where the message is going. */}
      {!isStill || flight.kind === "heartbeat" ? null : (
        <path
          className="mark-stroke"
          strokeWidth={1.5}
          d={`M0 ${-distance / 2}v${distance}m-6 ${tip}l6 ${-tip}l6 ${tip}`}
        />
      )}
      <Label x={0} y={0} anchor="middle" width={widthMax} size={small} look="pill" isStrong>
        <Fitting texts={[...messageTexts(flight), ""]} />
      </Label>
    </svg>
  );
}
