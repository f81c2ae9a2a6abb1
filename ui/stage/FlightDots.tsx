import type { FlightView } from "@chronik/core/view";
import { useRef } from "react";
import type { RefObject } from "react";
import { flightProgress } from "../shared/geometry/flightProgress.ts";
import { pointAt } from "../shared/geometry/linkLane.ts";
import type { LinkLane } from "../shared/geometry/linkLane.ts";
import { messageHue } from "../shared/glyph/hues.ts";
import { useMotion } from "../shared/hooks/useMotion.ts";

interface FlightDotsProps {
  readonly flights: readonly FlightView[];
  readonly lanes: (from: string, to: string) => LinkLane;
}

/**
 * Draws many messages cheaply during playback, as dots in one path per color and direction. While paused,
 * messages are focusable glyphs instead.
 */
export function FlightDots({ flights, lanes }: FlightDotsProps) {
  const clientFlights = flights.filter(({ kind }) => messageHue(kind) === "client");
  const others = flights.filter(({ kind }) => messageHue(kind) !== "client");
  return (
    <>
      <Dots hue="append" flights={others} lanes={lanes} name="appends and acks" />
      <Dots hue="client" flights={clientFlights} lanes={lanes} name="client messages" />
    </>
  );
}

interface DotsProps extends FlightDotsProps {
  readonly hue: "append" | "client";
  readonly name: string;
}

function Dots({ hue, flights, lanes, name }: DotsProps) {
  const requests = useRef<SVGPathElement>(null);
  const responses = useRef<SVGPathElement>(null);
  const hollow = useRef<SVGPathElement>(null);
  useMotion((nowUs) => {
    let requestPath = "";
    let responsePath = "";
    for (const flight of flights) {
      const progress = flightProgress(flight, nowUs, 0);
      if (progress === null) continue;
      const { x, y } = pointAt(lanes(flight.from, flight.to), progress.fraction);
      const dot = `M${x.toFixed(1)} ${y.toFixed(1)}h.01`;
      if (flight.answer) responsePath += dot;
      else requestPath += dot;
    }
    draw(requests, requestPath);
    draw(responses, responsePath);
    draw(hollow, responsePath);
  });
  return (
    <g className="pulse round" role="img" aria-label={`${flights.length} ${name}`}>
      <path ref={requests} className={`stroke-${hue} none w7`} />
      <path ref={responses} className={`stroke-${hue} none w7`} />
      <path ref={hollow} className="stroke-stage none w4" />
    </g>
  );
}

function draw(path: RefObject<SVGPathElement | null>, d: string): void {
  path.current?.setAttribute("d", d);
}
