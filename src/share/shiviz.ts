import { flightLabel } from "@chronik/core/view";
import { plainText } from "@chronik/core/view/parts";
import { hasArrivedBy } from "./perfetto.ts";
import type { Recording } from "./recording.ts";

/**
 * The regular expression that ShiViz parses the log with. It is written as the first line, as in GoVector's
 * logs.
 */
const PARSER = String.raw`(?<host>\S*) (?<clock>{.*})\n(?<event>.*)`;

/** Orders steps with the same timestamp: receive (0), state change (1), send (2). */
type Phase = 0 | 1 | 2;

interface Step {
  readonly atUs: number;
  readonly phase: Phase;
  readonly host: string;
  readonly text: string;
  /** The ID of the message sent or received in this step. */
  readonly message: number | null;
}

/**
 * Formats a recording as a vector clock log for ShiViz. Every step increments its host's clock, and messages
 * carry the sender's clock. Cluster-wide events are omitted, as are heartbeats, which would drown out
 * everything else.
 */
export function shivizLog(recording: Recording): string {
  const clocks = new Map<string, Map<string, number>>();
  const sent = new Map<number, ReadonlyMap<string, number>>();
  const lines = [PARSER, ""];
  for (const { atUs, phase, host, text, message } of stepsOf(recording)) {
    const clock = clocks.get(host) ?? new Map<string, number>();
    clocks.set(host, clock);
    clock.set(host, (clock.get(host) ?? 0) + 1);
    if (message !== null && phase === 0) {
      for (const [other, count] of sent.get(message) ?? []) {
        clock.set(other, Math.max(count, clock.get(other) ?? 0));
      }
    }
    if (message !== null && phase === 2) sent.set(message, new Map(clock));
    lines.push(`${host} ${JSON.stringify(Object.fromEntries(clock))}`);
    lines.push(`${(atUs / 1_000_000).toFixed(6)} s ${text}`);
  }
  return `${lines.join("\n")}\n`;
}

function stepsOf({ events, flights, toUs }: Recording): readonly Step[] {
  const steps: Step[] = [];
  for (const { node, atUs, what } of events) {
    if (node !== "")
      steps.push({ atUs, phase: 1, host: node, text: plainText(what), message: null });
  }
  for (const flight of flights) {
    if (flight.kind === "heartbeat") continue;
    const { id, from, to, sentAtUs, arrivesAtUs, lostAtUs } = flight;
    const label = flightLabel(flight);
    const fate = lostAtUs === null ? "" : ", which is lost";
    const step = { message: id };
    steps.push({ ...step, atUs: sentAtUs, phase: 2, host: from, text: `sends ${label}${fate}` });
    if (!hasArrivedBy(flight, toUs)) continue;
    steps.push({ ...step, atUs: arrivesAtUs, phase: 0, host: to, text: `receives ${label}` });
  }
  // The sort is stable, so ties keep their original order.
  return steps.sort((a, b) => a.atUs - b.atUs || a.phase - b.phase);
}
