import { flightLabel } from "@chronik/core/view";
import type { FlightView } from "@chronik/core/view";
import type { PageState } from "../../page.ts";
import { does, firstReason, forAction, withoutKey } from "./command.ts";
import type { Command } from "./command.ts";

export const DELAYS_US = [100_000, 1_000_000];

/** Commands for a message in flight. With a null `flight`, all of them are disabled. */
export function messageCommands(
  flight: FlightView | null,
  state: PageState,
  label: string = flight === null ? "a message" : flightLabel(flight),
): readonly Command[] {
  const message = flight?.id ?? 0;
  const isHeld = flight?.heldAtUs != null;
  const gone = reasonGone(flight, state.world?.nowUs ?? 0);
  const withClient = flight !== null && (isClient(flight.from) || isClient(flight.to));
  const cannotHold = gone ?? firstReason([flight?.isWaiting === true, WAITING]);
  const base = { words: "message flight", section: "message", disabledReason: gone };
  const commands: readonly Command[] = [
    {
      ...base,
      id: `hold:${message}`,
      ...forAction({ kind: isHeld ? "releaseMessage" : "holdMessage", message }, label),
      key: "H",
      disabledReason: cannotHold,
    },
    {
      ...base,
      id: `drop:${message}`,
      ...forAction({ kind: "dropMessage", message }, label),
      words: "message lose",
      key: "D",
    },
    ...DELAYS_US.map((byUs): Command => ({
      ...base,
      id: `delay:${message}:${byUs}`,
      ...forAction({ kind: "delayMessage", message, byUs }, label),
      disabledReason: cannotHold,
    })),
    {
      ...base,
      id: `duplicate:${message}`,
      ...forAction({ kind: "duplicateMessage", message }, label),
      words: "message copy twice",
      key: "U",
      disabledReason:
        gone ?? firstReason([withClient, "Client connections never duplicate a message."]),
    },
    ...(flight === null || state.realBrokers != null
      ? []
      : [
          {
            ...base,
            id: `deliver:${message}`,
            ...forAction({ kind: "deliverMessage", message }, label),
            disabledReason:
              gone ?? firstReason([withClient, "Client connections keep their order."]),
          },

          readCommand(flight),
        ]),
    {
      ...base,
      id: `bytes:${message}`,
      name: `Show bytes of ${label}`,
      short: "Show bytes",
      words: "inspect wire frame",
      section: "view",
      disabledReason: firstReason(
        [flight === null, NO_MESSAGE],
        [!withClient, "Bytes are recorded only for client requests and responses."],
      ),
      does: does({ kind: "inspect", what: { kind: "flight", id: message } }),
    },
  ];
  const isPointedAt =
    flight === null || state.brush === `message:${message}` || brushedFlight(state) === flight;
  return isPointedAt ? commands : commands.map(withoutKey);
}

export const readCommand = (flight: FlightView): Command => ({
  id: `fields:${flight.id}`,
  name: `Show fields of ${flightLabel(flight)}`,
  short: "Show fields",
  words: "message read rules",
  section: "view",
  disabledReason: null,
  does: does({ kind: "select", selection: { kind: "message", message: flight.id } }),
});

const WAITING = "The message is queued behind an earlier one on its connection.";
const NO_MESSAGE = "Hover over a message or focus it first.";

function reasonGone(flight: FlightView | null, nowUs: number): string | null {
  if (flight === null) return NO_MESSAGE;
  if (flight.lostAtUs !== null && flight.lostAtUs <= nowUs) return "The message is already lost.";
  return flight.heldAtUs === null && flight.arrivesAtUs <= nowUs
    ? "The message has already arrived."
    : null;
}

const isClient = (name: string): boolean => name.startsWith("c");

/** The hovered or focused message, or else the selected one. */
export function brushedFlight({ brush, selection, world }: PageState): FlightView | null {
  const id =
    /^message:(\d+)$/.exec(brush ?? "")?.[1] ??
    (selection?.kind === "message" ? selection.message : undefined);
  if (id === undefined) return null;
  return world?.flights.find((flight) => flight.id === Number(id)) ?? null;
}
