import { flightLabel } from "@chronik/core/view";
import type { FlightView } from "@chronik/core/view";
import { memo } from "react";
import { piecesOf } from "../../shared/geometry/crowd.ts";
import {
  flightCrowd,
  flightPath,
  freshFlights,
  laneFlightLine,
  linePath,
  settledFlights,
} from "../../shared/geometry/laneFlight.ts";
import type { LaneRows } from "../../shared/geometry/laneRows.ts";
import { pieceAt } from "../../shared/geometry/laneScale.ts";
import type { LaneScale } from "../../shared/geometry/laneScale.ts";
import { messageHue } from "../../shared/glyph/hues.ts";
import { isScrubbing } from "../../shared/isScrubbing.ts";
import { useView } from "../../pageContext.ts";
import { useList } from "../../shared/hooks/useList.ts";
import { drawnFlights } from "./drawnFlights.ts";

const NO_FLIGHTS: readonly FlightView[] = [];
/** A longer window leaves no room for arrowheads; a line's slope shows its direction. */
const TIPS_BELOW_US = 1_500_000;
/** Lines beyond this limit are merged into a texture. */
const SETTLED_MAX = 112;
const FRESH_MAX = 48;
/** More lines for undelivered messages would hide everything else. */
const SCHEDULED_MAX = 48;
/** Dashes are the most expensive part of drawing a line. */
const DASHED_MAX = 16;

interface LaneFlightsProps {
  readonly rows: LaneRows;
  readonly scale: LaneScale;
}

/** Delivered and lost messages, as lines from sender to receiver. */
export function SettledFlights({ rows, scale }: LaneFlightsProps) {
  const flights = useList(({ world, selectedNode }) =>
    world === null
      ? NO_FLIGHTS
      : settledFlights(drawnFlights(world, selectedNode), world.nowUs, scale.windowUs),
  );
  return <Lines flights={flights} singleMax={SETTLED_MAX} rows={rows} scale={scale} />;
}

/** Messages in flight. Their lines extend to their scheduled arrival. */
export function FreshFlights({ rows, scale }: LaneFlightsProps) {
  const flights = useList(({ world, selectedNode }) =>
    world === null
      ? NO_FLIGHTS
      : freshFlights(drawnFlights(world, selectedNode), world.nowUs, scale.windowUs),
  );
  return <Lines flights={flights} singleMax={FRESH_MAX} rows={rows} scale={scale} />;
}

interface LinesProps extends LaneFlightsProps {
  readonly flights: readonly FlightView[];
  readonly singleMax: number;
}

const Lines = memo(function Lines({ flights, singleMax, rows, scale }: LinesProps) {
  // While scrubbing, all lines share one path.
  if (useView(isScrubbing)) {
    return <Piece path={flights.map((flight) => flightPath(flight, rows, scale)).join("")} />;
  }
  const { single, folded } = flightCrowd(flights, singleMax);
  return (
    <>
      <Folded flights={folded} rows={rows} scale={scale} />
      {single.map((flight) => (
        <Flight key={flight.id} flight={flight} rows={rows} scale={scale} />
      ))}
    </>
  );
});

/** The remaining parts of messages in flight, to the right of the playhead. */
export function ScheduledFlights({ rows, scale }: LaneFlightsProps) {
  const scheduled = useList((state) =>
    state.world === null || isScrubbing(state)
      ? NO_FLIGHTS
      : scheduledOf(drawnFlights(state.world, state.selectedNode), state.world.nowUs),
  );
  const dash = scheduled.length <= DASHED_MAX ? "w125 dash-fine" : "thin faint";
  const tip = scale.windowUs < TIPS_BELOW_US ? { markerEnd: "url(#open-line)" } : {};
  return scheduled.map((flight) => (
    <path
      key={flight.id}
      className={`stroke-line none ${dash}`}
      d={linePath(laneFlightLine(flight, rows, scale).points)}
      {...tip}
    />
  ));
}

function scheduledOf(flights: readonly FlightView[], nowUs: number): readonly FlightView[] {
  const ahead = flights.filter(
    ({ sentAtUs, lostAtUs, heldAtUs, arrivesAtUs }) =>
      sentAtUs <= nowUs && lostAtUs === null && heldAtUs === null && arrivesAtUs > nowUs,
  );
  return flightCrowd(ahead, SCHEDULED_MAX).single;
}

interface FlightProps extends LaneFlightsProps {
  readonly flight: FlightView;
}

const Flight = memo(function Flight({ flight, rows, scale }: FlightProps) {
  const { points, end } = laneFlightLine(flight, rows, scale);
  const hue = messageHue(flight.kind);
  const tip = `url(#${flight.answer ? "open" : "tip"}-${hue})`;
  const hasTip = scale.windowUs < TIPS_BELOW_US && end === "arrives" && flight.kind !== "fetch";
  const stop = points[end === "held" ? points.length - 2 : points.length - 1]!;
  const named = { "data-ref": `message:${flight.id}` };
  return (
    <>
      <path
        {...named}
        className={`stroke-${hue} none ${dashOf(flight)}`}
        d={linePath(points)}
        {...(hasTip ? { markerEnd: tip } : {})}
      >
        <title>{flightLabel(flight)}</title>
      </path>
      {end === "lost" ? (
        <path
          {...named}
          className="stroke-bad w2 none round"
          d={`M${stop.x - 3} ${stop.y - 3}l6 6m0-6-6 6`}
        />
      ) : null}
      {end === "held" ? (
        <path {...named} className="stroke-ink w25 none" d={`M${stop.x} ${stop.y - 6}v12`} />
      ) : null}
    </>
  );
});

/** Routine messages are thin and dotted. */
function dashOf(flight: FlightView): string {
  switch (flight.kind) {
    case "heartbeat":
      return "w125 dash-fine";
    case "fetch":
      return "thin dash-fine faint";
    case "vote":
    case "preVote":
      return "w125 dash";
    case "append":
    case "snapshot":
    case "produce":
    case "client":
      return flight.isDuplicate ? "w15 dash" : "w15";
  }
}

interface FoldedProps extends LaneFlightsProps {
  readonly flights: readonly FlightView[];
}

/** Draws many messages as a few merged paths that rarely change. */
function Folded({ flights, rows, scale }: FoldedProps) {
  const pieces = piecesOf(flights, ({ sentAtUs }) => pieceAt(sentAtUs, scale));
  return [...pieces].map(([key, piece]) => (
    <Piece key={key} path={piece.map((flight) => flightPath(flight, rows, scale)).join("")} />
  ));
}

const Piece = memo(function Piece({ path }: { path: string }) {
  return <path className="stroke-line thin none faint" d={path} />;
});
