import type { FlightView } from "@chronik/core/view";

/** Whether a message belongs to the group. Kafka's own traffic and heartbeat responses would hide the rest. */
export function isOfGroup(flight: FlightView, group: number | undefined): boolean {
  const { kind, answer, term } = flight;
  if (flight.group !== group || term === 0) return false;
  return kind === "heartbeat"
    ? !answer
    : kind !== "fetch" && kind !== "produce" && kind !== "client";
}

/** The name of a request; "" for a response, which is drawn as a hollow arrowhead. */
export function requestName({ kind, answer, lastIndex }: FlightView): string {
  if (answer) return "";
  if (kind === "vote") return "RequestVote";
  if (kind === "preVote") return "PreVote";
  if (kind === "snapshot") return "InstallSnapshot";
  return lastIndex === undefined ? "heartbeat" : "AppendEntries";
}

/**
 * The messages that carry their name: one at a time, so that names never pile up. Delivered messages still
 * count, so that a message is named for its whole flight or not at all.
 */
export function namedFlights(flights: readonly FlightView[]): ReadonlySet<number> {
  const named = new Set<number>();
  let busyUntilUs = 0;
  for (const flight of flights) {
    if (flight.sentAtUs < busyUntilUs || requestName(flight) === "") continue;
    named.add(flight.id);
    busyUntilUs = flight.arrivesAtUs;
  }
  return named;
}
