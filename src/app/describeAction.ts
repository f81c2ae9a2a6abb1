import type { Action } from "@chronik/core/sim";
import { describeAction as describe } from "@chronik/core/sim/actions";
import { flightLabel } from "@chronik/core/view";
import type { FlightView } from "@chronik/core/view";

/** Used to look up the label of the message that an action targets. */
interface MessagesInFlight {
  readonly flights: readonly Pick<FlightView, "id" | "title" | "from" | "to">[];
}

/** The text of the undo toast; null for a read-only action. */
export function describeAction(
  action: Action,
  { flights }: MessagesInFlight,
  isPlain = false,
): string | null {
  const messageName = (message: number): string => {
    const flight = flights.find(({ id }) => id === message);
    return flight === undefined ? "message" : flightLabel(flight);
  };
  return describe(action, messageName, isPlain);
}
