/** Names a message by what it is, because its ID changes whenever earlier traffic does. */
import {
  atLeast,
  boolean,
  custom,
  integer,
  optional,
  recordError,
  text,
  validationError,
} from "../../base/field.ts";
import type { Field, FieldsOf } from "../../base/field.ts";
import type { Flight } from "./network.ts";
import { payloadName } from "./payloadName.ts";

/** Selects one of the messages that are in flight. */
export interface MessageSelector {
  /** The sender, such as "n1" or "c1". */
  readonly from: string;
  /** The receiver. */
  readonly to: string;
  /** Such as "MsgApp", "fetch" or "fetchResponse". */
  readonly type: string;
  /** Selects among the held messages instead of the others. Default false. */
  readonly isHeld?: boolean;
  /** The number of newer messages that also match. Default 0. */
  readonly position?: number;
}

const endpoint = text((name) => /^[nc]\d{1,9}$/.test(name), "a node or a client");

const SELECTOR_FIELDS: FieldsOf<MessageSelector> = {
  from: endpoint,
  to: endpoint,
  type: text((name) => /^\w{1,64}$/.test(name), "a message type"),
  isHeld: optional(boolean),
  position: optional(atLeast(0)),
};

const MESSAGE_ID = integer(1, 2 ** 40);

/** The field with which an action names its message. */
export const messageField = custom(
  (value) =>
    validationError(MESSAGE_ID, value, "") === null ||
    recordError(SELECTOR_FIELDS, value, "", "") === null,
  'a message ID, or a selector such as {"from":"n1","to":"n2","type":"MsgApp"}',
) as Field<number | MessageSelector>;

/** For example "MsgApp", "fetch" or "fetchResponse". */
export function messageType({ payload }: Flight): string {
  return payloadName(payload, "Response");
}

/** False for a message that only waits behind a held one on its connection. */
export const isHeld = (flight: Flight): boolean => flight.heldAtUs !== null && !flight.isWaiting;

/** The messages among which the selector's position counts, newest first. */
export function matchingFlights(selector: MessageSelector, flights: Iterable<Flight>): Flight[] {
  const { from, to, type, isHeld: wantsHeld = false } = selector;
  return [...flights]
    .filter((flight) => flight.from.name === from && flight.to.name === to)
    .filter((flight) => messageType(flight) === type && isHeld(flight) === wantsHeld)
    .reverse();
}

/** Returns 0, which is no message's ID, if a selector matches none. */
export function messageId(message: number | MessageSelector, inFlight: Iterable<Flight>): number {
  if (typeof message === "number") return message;
  return matchingFlights(message, inFlight)[message.position ?? 0]?.id ?? 0;
}

/** Replaces the ID in a new action with a selector, so that a stored run survives a change of the protocol. */
export function withSelector<A extends object>(action: A, inFlight: ReadonlySet<Flight>): A {
  if (!("message" in action)) return action;
  const flight = [...inFlight].find(({ id }) => id === action.message);
  return flight === undefined ? action : { ...action, message: selectorOf(flight, inFlight) };
}

function selectorOf(flight: Flight, inFlight: Iterable<Flight>): MessageSelector {
  const { from, to } = flight;
  const held = isHeld(flight) ? { isHeld: true } : {};
  const selector = { from: from.name, to: to.name, type: messageType(flight), ...held };
  const position = matchingFlights(selector, inFlight).indexOf(flight);
  return position === 0 ? selector : { ...selector, position };
}

/** Such as "MsgApp from n1 to n2". */
export const selectorText = ({ from, to, type }: MessageSelector): string =>
  `${type} from ${from} to ${to}`;

/** The form in scenario files: "n1>n2:MsgApp", or with all fields "n1>n2:MsgApp:held:1". */
export function formatSelector(selector: MessageSelector): string {
  const { from, to, type, position = 0 } = selector;
  return `${from}>${to}:${type}${selector.isHeld ? ":held" : ""}${position > 0 ? `:${position}` : ""}`;
}

/** Null if the text is not in the form of `formatSelector`. */
export function parseSelector(word: string): MessageSelector | null {
  const [, from, to, type, held, position] =
    /^(\w+)>(\w+):(\w+)(:held)?(?::(\d+))?$/.exec(word) ?? [];
  if (from === undefined || to === undefined || type === undefined) return null;
  return {
    from,
    to,
    type,
    ...(held !== undefined && { isHeld: true }),
    ...(position !== undefined && { position: Number(position) }),
  };
}
