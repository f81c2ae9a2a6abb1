/** How far a message has traveled, and whether it was lost at that point. */
export interface FlightProgress {
  /** From 0 at the sender to 1 at the receiver. */
  readonly fraction: number;
  readonly lost: boolean;
}

/** Where on its way a message waits for its delivery in Manual mode. */
export const INBOX_FRACTION = 0.65;

interface Flight {
  readonly sentAtUs: number;
  readonly arrivesAtUs: number;
  readonly lostAtUs: number | null;
  /** When the hold started; null if the message is not held. */
  readonly heldAtUs: number | null;
  /** The time and position from which the message last started moving. A release or a delay changes both. */
  readonly movesFromUs: number;
  readonly movesFromFraction: number;
}

/**
 * Messages move at constant speed. A lost message stops and shows a cross for `crossUs` of simulated time,
 * and a held message stays in place. Returns null before sending and after arrival.
 */
export function flightProgress(
  flight: Flight,
  nowUs: number,
  crossUs: number,
): FlightProgress | null {
  const { sentAtUs, lostAtUs, heldAtUs } = flight;
  if (nowUs < sentAtUs) return null;
  if (lostAtUs !== null && nowUs >= lostAtUs) {
    return nowUs < lostAtUs + crossUs
      ? { fraction: traveledFraction(flight, lostAtUs), lost: true }
      : null;
  }
  if (heldAtUs !== null)
    return { fraction: traveledFraction(flight, Math.min(nowUs, heldAtUs)), lost: false };
  return nowUs < flight.arrivesAtUs
    ? { fraction: traveledFraction(flight, nowUs), lost: false }
    : null;
}

function traveledFraction(
  { movesFromUs, movesFromFraction, arrivesAtUs }: Flight,
  atUs: number,
): number {
  const share = spanProgress(movesFromUs, arrivesAtUs, atUs);
  return movesFromFraction + (1 - movesFromFraction) * share;
}

/** The elapsed fraction of a time span, from 0 to 1. */
export function spanProgress(startedAtUs: number, endsAtUs: number, nowUs: number): number {
  if (endsAtUs <= startedAtUs) return 1;
  return Math.min(1, Math.max(0, (nowUs - startedAtUs) / (endsAtUs - startedAtUs)));
}
