import type { CutView, FlightView } from "@chronik/core/view";
import { useMemo } from "react";
import type { ComponentType } from "react";
import { isScrubbing } from "../shared/isScrubbing.ts";
import { cutDistance, isDrawnAround } from "../shared/geometry/cutCrossing.ts";
import { flightBundles } from "../shared/geometry/flightBundles.ts";
import { linkLane } from "../shared/geometry/linkLane.ts";
import type { LinkLane } from "../shared/geometry/linkLane.ts";
import type { Point, RingLayout } from "../shared/geometry/ringLayout.ts";
import { ArrivalCounts } from "./ArrivalCounts.tsx";
import { FlightDots } from "./FlightDots.tsx";
import { LinkPulses } from "./LinkPulses.tsx";
import { usePage, useView } from "../pageContext.ts";
import { useList } from "../shared/hooks/useList.ts";
import { clientPlace, NO_CLIENTS } from "./clientPlaces.ts";
import { FlightGlyph, involvesClient } from "./FlightGlyph.tsx";

const NO_CUTS: readonly CutView[] = [];
const NO_FLIGHTS: readonly FlightView[] = [];
/** More glyphs would overlap. The space-time diagram still shows every message. */
const GLYPHS_MAX = 150;
/** More captions would overlap. */
const CAPTIONS_MAX = 6;
/** With more messages in flight, routine ones become dots, as replica fetches always are. */
const LETTERS_MAX = 40;
/** The limit while scrubbing, when every frame has different messages. */
const DRAGGED_LETTERS_MAX = 8;
/** How long a lost message's cross stays visible, in wall-clock time. */
const CROSS_WALL_US = 600_000;

interface FlightsProps {
  readonly ring: RingLayout;
  readonly names: readonly string[];
  readonly isAnimated: boolean;
  /** Shows a subset of the messages as words instead of letters. */
  readonly wording?: FlightWording;
}

export interface FlightWording {
  readonly Words: ComponentType<{ readonly flight: FlightView }>;
  readonly shown: (flights: readonly FlightView[]) => readonly FlightView[];
}

/** The messages in flight between the nodes. */
export function Flights({ ring, names, isAnimated, wording }: FlightsProps) {
  const { store } = usePage();
  const flights = useView((state) => state.world?.flights ?? NO_FLIGHTS);
  const brushed = useView((state) => state.brush);
  const still = useView((state) => state.playback.mode === "paused");
  const dragged = useView(isScrubbing);
  const crossUs = useView((state) => state.playback.speed) * CROSS_WALL_US;
  // Select only the names, because a running client's other fields change on every frame.
  const clients = useList(({ world }) => (world?.clients ?? NO_CLIENTS).map(({ name }) => name));
  const cuts = useView((state) => state.world?.cuts ?? NO_CUTS);
  const lanes = useMemo(() => lanesOf(ring, names, clients, cuts), [ring, names, clients, cuts]);
  const nowUs = store.getState().world?.nowUs ?? 0;
  const shown = (wording?.shown(flights) ?? flights).filter(
    (flight) => goneAtUs(flight, crossUs) > nowUs,
  );
  const picture = { className: "flights", width: ring.width, height: ring.height };
  if (!isAnimated) {
    return (
      <svg {...picture}>
        <ArrivalCounts flights={shown} ring={ring} names={names} />
      </svg>
    );
  }
  const isPulse = (flight: FlightView): boolean =>
    ring.crowded && isRoutine(flight) && !involvesClient(flight);
  const single = shown.filter((flight) => !isPulse(flight));
  const isBusy = single.length > (dragged ? DRAGGED_LETTERS_MAX : LETTERS_MAX);
  const hasDots = isBusy && !still;
  const isDot = (flight: FlightView): boolean => hasDots && isOrdinary(flight) && !isRare(flight);
  const glyphs = hasDots ? single.filter((flight) => !isDot(flight)) : single;
  const captioned = glyphs.filter((flight) => flight.caption !== "").length <= CAPTIONS_MAX;
  return (
    <svg {...picture}>
      {ring.crowded ? <LinkPulses flights={shown.filter(isPulse)} lanes={lanes} /> : null}
      {hasDots ? <FlightDots flights={single.filter(isDot)} lanes={lanes} /> : null}
      {flightBundles(glyphs, GLYPHS_MAX).map(({ flight, count }) => (
        <FlightGlyph
          key={flight.id}
          flight={flight}
          count={count}
          lane={lanes(flight.from, flight.to)}
          isLeft={isOnLeft(lanes(flight.from, flight.to), ring)}
          quiet={count === 1 && (involvesClient(flight) ? isBusy : flight.kind === "fetch")}
          caption={captioned && !involvesClient(flight) ? flight.caption : ""}
          lit={brushed === `message:${flight.id}`}
          still={still}
          crossUs={crossUs}
          Words={wording?.Words ?? null}
        />
      ))}
    </svg>
  );
}

const isOnLeft = ({ from, to }: LinkLane, { center }: RingLayout): boolean =>
  from.x + to.x < 2 * center.x - 20;

/** Heartbeats and fetches are constantly in flight between brokers. */
function isRoutine(flight: FlightView): boolean {
  return isOrdinary(flight) && (flight.kind === "heartbeat" || flight.kind === "fetch");
}

/** Votes and snapshots are rare, so they keep their glyphs under heavy traffic. */
function isRare({ kind }: FlightView): boolean {
  return kind === "vote" || kind === "preVote" || kind === "snapshot";
}

/** Not lost, held or duplicated. */
function isOrdinary({ lostAtUs, heldAtUs, isDuplicate }: FlightView): boolean {
  return lostAtUs === null && heldAtUs === null && !isDuplicate;
}

function goneAtUs({ arrivesAtUs, lostAtUs, heldAtUs }: FlightView, crossUs: number): number {
  if (lostAtUs !== null) return lostAtUs + crossUs;
  return heldAtUs === null ? arrivesAtUs : Infinity;
}

/** Returns a cached lookup of each direction's lane, so that a message keeps its lane while in flight. */
function lanesOf(
  ring: RingLayout,
  names: readonly string[],
  clients: readonly string[],
  cuts: readonly CutView[],
): (from: string, to: string) => LinkLane {
  const known = new Map<string, Map<string, LinkLane>>();
  const endpointOf = (name: string): { readonly point: Point; readonly gap: number } => {
    const place = ring.places[names.indexOf(name)];
    return place === undefined
      ? { point: clientPlace(name, clients, ring), gap: 20 }
      : { point: place, gap: ring.outlineRadius + 10 };
  };
  return (from, to) => {
    const found = known.get(from)?.get(to);
    if (found !== undefined) return found;
    const start = endpointOf(from);
    const end = endpointOf(to);
    const cut = cuts.find(({ nodes }) => nodes.includes(from) !== nodes.includes(to));
    const lane = {
      ...linkLane(start.point, end.point, start.gap, end.gap),
      ...(cut === undefined || !names.includes(from) || !names.includes(to)
        ? {}
        : { halfAt: crossingOf(start.point, end.point, cut.nodes, from, names, ring) }),
    };
    known.set(from, (known.get(from) ?? new Map<string, LinkLane>()).set(to, lane));
    return lane;
  };
}

/**
 * Messages are lost at their halfway point, so that point is drawn where the partition line crosses the link.
 */
function crossingOf(
  from: Point,
  to: Point,
  cutOff: readonly string[],
  sender: string,
  names: readonly string[],
  ring: RingLayout,
): number {
  const aroundCutOff = isDrawnAround(cutOff.length, names.length - cutOff.length);
  const isAroundSender = cutOff.includes(sender) === aroundCutOff;
  const gap = ring.outlineRadius + 10;
  const length = Math.hypot(to.x - from.x, to.y - from.y) - 2 * gap;
  if (length <= 0) return 0.5;
  const share = (cutDistance(from, to, ring.outlineRadius) - gap) / length;
  return isAroundSender ? share : 1 - share;
}
