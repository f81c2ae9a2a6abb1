import { formatSeconds } from "../base/format.ts";
import {
  assertKnownKeys,
  DirectiveError,
  requiredValueOf,
  valueOf,
} from "./datadriven/arguments.ts";
import type { Directive } from "./datadriven/dataFile.ts";
import type { Flight, Payload } from "../machines/network/network.ts";
import type { World } from "../world/world.ts";
import { payloadName } from "../machines/network/payloadName.ts";

const WITHIN_US = 10_000_000;

/** Runs until `isDone` returns true. @throws DirectiveError with `failure` after ten simulated seconds. */
export function stepUntil(world: World, isDone: () => boolean, failure: string): void {
  const limitUs = world.nowUs + WITHIN_US;
  while (!isDone()) {
    if (world.stepTimestamp() && world.nowUs <= limitUs) continue;
    throw new DirectiveError(`${failure} within 10 s`);
  }
}

/** Runs until a matching message is in flight, and returns the newest match. */
export function runToMessage(world: World, d: Directive): Flight {
  assertKnownKeys(d, new Set(["message", "from", "to"]));
  const name = requiredValueOf(d, "message");
  const [from, to] = [valueOf(d, "from"), valueOf(d, "to")];
  const isMatch = (flight: Flight): boolean =>
    nameOf(flight.payload) === name &&
    (from ?? flight.from.name) === flight.from.name &&
    (to ?? flight.to.name) === flight.to.name;
  stepUntil(world, () => inFlight(world).some(isMatch), `no matching ${name} was sent`);
  return inFlight(world).findLast(isMatch)!;
}

/** One line for each message in flight, oldest first. */
export function messagesText(world: World): string {
  const lines = inFlight(world).map((flight) => `${messageText(flight)}${whenText(flight)}\n`);
  return lines.length === 0 ? "nothing" : lines.join("");
}

/** Formats a message as "#37 from n2 to n1: MsgAppResp". */
export function messageText({ id, from, to, payload, isDuplicate }: Flight): string {
  const again = isDuplicate ? ", duplicate" : "";
  return `#${id} from ${from.name} to ${to.name}: ${nameOf(payload)}${again}`;
}

function whenText({ heldAtUs, isWaiting, arrivesAtUs }: Flight): string {
  if (isWaiting) return ", waiting behind an earlier message";
  if (heldAtUs !== null) return `, held since ${formatSeconds(heldAtUs)}`;
  return `, arrives at ${formatSeconds(arrivesAtUs)}`;
}

function inFlight(world: World): readonly Flight[] {
  return world
    .flights()
    .filter(
      ({ arrivesAtUs, heldAtUs, lostAtUs }) =>
        lostAtUs === null && (heldAtUs !== null || arrivesAtUs > world.nowUs),
    );
}

function nameOf(payload: Payload): string {
  return payloadName(payload, "Answer");
}
