import type { Flight } from "../../machines/network/network.ts";
import type { Delivery } from "../../world/causeLog.ts";
import type { EventContext } from "../cluster/eventContext.ts";
import type { Step } from "../narration/status/step.ts";

/** Manual mode has room for thirty rounds among seven nodes. */
const MESSAGES_MAX = { manual: 200, timed: 40 };
/** While timers run, every frame searches the messages again. */
const SEARCHED_MAX = 2_000;

/** The followed group's messages that are pending or have ended in this step, without routine heartbeats. */
export function exchangeOf(
  messages: readonly Delivery[],
  step: Step,
  { group, isManual, manualSinceUs }: EventContext,
): readonly Flight[] {
  const startId = step.isSetup ? Infinity : step.startId;
  const flights: Flight[] = [];
  for (const { flight, handledIn, lostIn } of isManual ? messages : messages.slice(-SEARCHED_MAX)) {
    const { payload } = flight;
    if ((handledIn?.eventId ?? lostIn?.eventId ?? Infinity) < startId) continue;
    if (payload.kind === "clientFrame" || payload.kind === "serverFrame") {
      if (payload.client === 1 && payload.api === "produce") flights.push(flight);
    } else if (payload.kind === "raft" && payload.group === group) {
      const { type, context } = payload.message;
      // The heartbeats of a ReadIndex carry its context.
      const isRoutine = type.startsWith("MsgHeartbeat") && !context?.length;
      if (!isRoutine || (isManual && flight.arrivesAtUs >= manualSinceUs)) flights.push(flight);
    }
  }
  return flights.slice(-MESSAGES_MAX[isManual ? "manual" : "timed"]);
}
