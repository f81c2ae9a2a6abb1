import type { FlightView, WorldView } from "@chronik/core/view";

/** With more messages in the view, their lines would merge into a solid band. */
const READABLE_MAX = 600;

export const isTooDense = ({ flights }: Pick<WorldView, "flights">): boolean =>
  flights.length > READABLE_MAX;

/** Under heavy traffic, only the selected node's messages are drawn, without its fetches and heartbeats. */
export function drawnFlights(
  world: Pick<WorldView, "flights">,
  selectedNode: string,
): readonly FlightView[] {
  if (!isTooDense(world)) return world.flights;
  return world.flights.filter(
    ({ kind, from, to, heldAtUs }) =>
      heldAtUs !== null ||
      (kind !== "fetch" && kind !== "heartbeat" && (from === selectedNode || to === selectedNode)),
  );
}
