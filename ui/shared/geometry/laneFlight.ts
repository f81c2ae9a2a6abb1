import type { FlightView } from "@chronik/core/view";
import { crowdOf } from "./crowd.ts";
import type { Crowd, Rank } from "./crowd.ts";
import { spanProgress } from "./flightProgress.ts";
import type { LaneRows } from "./laneRows.ts";
import { laneReachUs } from "./laneScale.ts";
import type { LaneScale } from "./laneScale.ts";

export interface LanePoint {
  readonly x: number;
  readonly y: number;
}

/** The vertices of a message's line in the space-time diagram, and how the line ends. */
export interface LaneFlightLine {
  readonly points: readonly LanePoint[];
  readonly end: "arrives" | "lost" | "held";
}

/** How far a message has traveled at a given time, from 0 to 1. */
export function fractionAt(flight: FlightView, atUs: number): number {
  const { movesFromUs, movesFromFraction, arrivesAtUs } = flight;
  return movesFromFraction + (1 - movesFromFraction) * spanProgress(movesFromUs, arrivesAtUs, atUs);
}

/**
 * A message's line from sending to arrival or loss. It bends where a release or delay changed the speed, and
 * is horizontal while the message is held.
 */
export function laneFlightLine(
  flight: FlightView,
  rows: LaneRows,
  scale: LaneScale,
): LaneFlightLine {
  const { sentAtUs, movesFromUs, movesFromFraction, arrivesAtUs, lostAtUs, heldAtUs } = flight;
  const [fromY, toY] = [rows.y(flight.from), rows.y(flight.to)];
  const point = (atUs: number, fraction: number): LanePoint => ({
    x: scale.x(atUs),
    y: fromY + (toY - fromY) * fraction,
  });
  const points = [point(sentAtUs, 0)];
  if (movesFromUs > sentAtUs) points.push(point(movesFromUs, movesFromFraction));
  if (lostAtUs !== null) {
    return { points: [...points, point(lostAtUs, fractionAt(flight, lostAtUs))], end: "lost" };
  }
  if (heldAtUs === null) return { points: [...points, point(arrivesAtUs, 1)], end: "arrives" };
  const fraction = fractionAt(flight, heldAtUs);
  points.push(point(heldAtUs, fraction), point(laneReachUs(scale).toUs, fraction));
  return { points, end: "held" };
}

export function linePath(points: readonly LanePoint[]): string {
  return points
    .map(({ x, y }, i) => `${i === 0 ? "M" : "L"}${x.toFixed(1)} ${y.toFixed(1)}`)
    .join("");
}

interface KnownPaths {
  readonly rows: LaneRows;
  readonly paths: WeakMap<FlightView, string>;
}
const known = new WeakMap<LaneScale, KnownPaths>();

/** A message's line as an SVG path. Paths are cached, because thousands of them are requested repeatedly. */
export function flightPath(flight: FlightView, rows: LaneRows, scale: LaneScale): string {
  let kept = known.get(scale);
  if (kept?.rows !== rows) {
    kept = { rows, paths: new WeakMap() };
    known.set(scale, kept);
  }
  let path = kept.paths.get(flight);
  if (path === undefined) {
    path = linePath(laneFlightLine(flight, rows, scale).points);
    kept.paths.set(flight, path);
  }
  return path;
}

/**
 * The time span of the messages and writes that have ended. Its bounds move in steps, so this large set is
 * rarely redrawn; only the few newer items are redrawn on every frame.
 */
export function settledSpan(nowUs: number, windowUs: number) {
  const stepUs = windowUs / 16;
  const stepBefore = (atUs: number): number => Math.floor(atUs / stepUs) * stepUs;
  return { fromUs: stepBefore(nowUs - windowUs), toUs: stepBefore(nowUs) };
}

/** The messages that ended within the settled span. */
export function settledFlights(
  flights: readonly FlightView[],
  nowUs: number,
  windowUs: number,
): readonly FlightView[] {
  const { fromUs, toUs } = settledSpan(nowUs, windowUs);
  return flights.filter(
    (flight) =>
      flight.heldAtUs === null && flightEndUs(flight) >= fromUs && flightEndUs(flight) < toUs,
  );
}

/** The messages in flight, and those that ended after the settled span. */
export function freshFlights(
  flights: readonly FlightView[],
  nowUs: number,
  windowUs: number,
): readonly FlightView[] {
  const { toUs } = settledSpan(nowUs, windowUs);
  return flights.filter(
    (flight) =>
      flight.sentAtUs <= nowUs && (flight.heldAtUs !== null || flightEndUs(flight) >= toUs),
  );
}

/** Fetches are merged first, then heartbeats and client requests, then the oldest of the rest. */
export function flightCrowd(flights: readonly FlightView[], singleMax: number): Crowd<FlightView> {
  return crowdOf(flights, singleMax, flightRank);
}

function flightEndUs({ lostAtUs, arrivesAtUs }: FlightView): number {
  return lostAtUs ?? arrivesAtUs;
}

function flightRank({ kind, lostAtUs, heldAtUs }: FlightView): Rank {
  if (lostAtUs !== null || heldAtUs !== null) return 0;
  switch (kind) {
    case "vote":
    case "preVote":
    case "append":
    case "snapshot":
      return 0;
    case "heartbeat":
    case "produce":
    case "client":
      return 1;
    case "fetch":
      return 2;
  }
}
