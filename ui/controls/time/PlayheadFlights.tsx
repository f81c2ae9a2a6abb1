import { flightLabel } from "@chronik/core/view";
import type { FlightView } from "@chronik/core/view";
import { useRef } from "react";
import { isScrubbing } from "../../shared/isScrubbing.ts";
import { fractionAt } from "../../shared/geometry/laneFlight.ts";
import type { LaneRows } from "../../shared/geometry/laneRows.ts";
import { MessageGlyph } from "../../shared/glyph/MessageGlyph.tsx";
import { useMotion } from "../../shared/hooks/useMotion.ts";
import type { PageState } from "../../page.ts";
import { useTrack } from "../../shared/track.ts";
import { useList } from "../../shared/hooks/useList.ts";
import { drawnFlights } from "./drawnFlights.ts";

/** More glyphs would overlap. */
const SHOWN_MAX = 6;
const NONE: readonly FlightView[] = [];

/** Glyphs on the playhead for the messages in flight, except routine ones. */
export function PlayheadFlights({ rows }: { rows: LaneRows }) {
  const flights = useList(flightsOnPlayhead);
  return flights.map((flight) => <PlayheadFlight key={flight.id} flight={flight} rows={rows} />);
}

function flightsOnPlayhead(state: PageState): readonly FlightView[] {
  const { world } = state;
  // Each glyph needs its own layer, which is too expensive while scrubbing.
  if (world === null || isScrubbing(state)) return NONE;
  const found: FlightView[] = [];
  // Messages are in send order; show the newest.
  const flights = drawnFlights(world, state.selectedNode);
  for (let at = flights.length - 1; at >= 0 && found.length < SHOWN_MAX; at--) {
    const flight = flights[at]!;
    const isRoutine = flight.kind === "heartbeat" || flight.kind === "fetch";
    const isInFlight = flight.heldAtUs !== null || flight.arrivesAtUs > world.nowUs;
    if (!isRoutine && flight.lostAtUs === null && isInFlight) found.push(flight);
  }
  return found;
}

function PlayheadFlight({ flight, rows }: { flight: FlightView; rows: LaneRows }) {
  const { from, to } = flight;
  const transforms = [rows.y(from), rows.y(to)].map((y) => `translate(0, ${y}px) scale(0.75)`);
  const glyph = useRef<SVGSVGElement>(null);
  const moveTo = useTrack(glyph, transforms);
  useMotion((nowUs) => moveTo(fractionAt(flight, flight.heldAtUs ?? nowUs)));
  return (
    <svg ref={glyph} className="traveler" width="1" height="1" data-ref={`message:${flight.id}`}>
      <title>{flightLabel(flight)}</title>
      <MessageGlyph
        kind={flight.kind}
        answer={flight.answer}
        refused={flight.refused}
        held={flight.heldAtUs !== null}
      />
    </svg>
  );
}
