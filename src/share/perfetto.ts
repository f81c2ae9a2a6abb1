import { flightLabel } from "@chronik/core/view";
import type { FlightView } from "@chronik/core/view";
import { plainText } from "@chronik/core/view/parts";
import type { Recording } from "./recording.ts";

/**
 * Formats a recording as a JSON trace for ui.perfetto.dev. Each node or client is a process, with threads for
 * its role, disk and events, and for its messages to and from each other host. Arrows connect sends to
 * receives. Times are simulated microseconds.
 */
export function perfettoTrace(recording: Recording): string {
  const tracks = new Tracks(recording.hosts);
  const events = [
    ...recording.roleSpans.map(({ node, fromUs, toUs, what }) =>
      tracks.slice(node, "role", what, Math.max(fromUs, recording.fromUs), toUs),
    ),
    ...recording.writes.map(({ node, label, startedAtUs, endsAtUs, bytes, sync, lost }) =>
      tracks.slice(node, "disk", label, startedAtUs, endsAtUs, { bytes, sync, lost }),
    ),
    ...recording.events.map(({ node, atUs, what, why }) =>
      tracks.instant(node, plainText(what), atUs, { why: plainText(why) }),
    ),
    ...recording.flights.flatMap((flight) => flightSlices(flight, recording.toUs, tracks)),
  ];
  // One event per line keeps the file readable.
  const lines = [...tracks.names(), ...events].map((event) => JSON.stringify(event));
  return `{"displayTimeUnit":"ms","traceEvents":[\n${lines.join(",\n")}\n]}\n`;
}

/** The send and the receive, as 1 µs slices so that they never overlap. */
function flightSlices(flight: FlightView, endUs: number, tracks: Tracks): TraceEvent[] {
  const { id, from, to, term, sentAtUs, arrivesAtUs, lostAtUs } = flight;
  const label = flightLabel(flight);
  const fate = lostAtUs === null ? {} : { lostAtUs };
  const sent = tracks.slice(from, `to ${to}`, label, sentAtUs, sentAtUs + 1, { term, ...fate });
  const hasArrived = hasArrivedBy(flight, endUs);
  if (!hasArrived) return [sent];
  const got = tracks.slice(to, `from ${from}`, label, arrivesAtUs, arrivesAtUs + 1, { term });
  const bind_id = String(id);
  return [
    { ...sent, bind_id, flow_out: true },
    { ...got, bind_id, flow_in: true },
  ];
}

export function hasArrivedBy(flight: FlightView, atUs: number): boolean {
  return flight.lostAtUs === null && flight.heldAtUs === null && flight.arrivesAtUs <= atUs;
}

/** The subset of the Trace Event Format that is used here. */
interface TraceEvent {
  readonly ph: "M" | "X" | "i";
  readonly name: string;
  readonly pid: number;
  readonly tid: number;
  readonly ts?: number;
  readonly dur?: number;
  /** The scope of an instant event: thread or global. */
  readonly s?: "t" | "g";
  readonly bind_id?: string;
  readonly flow_out?: true;
  readonly flow_in?: true;
  readonly args?: Readonly<Record<string, string | number | boolean>>;
}

/** Numbers processes and threads in display order. */
class Tracks {
  readonly #hosts: readonly string[];
  readonly #threads = new Map<string, Map<string, number>>();

  constructor(hosts: readonly string[]) {
    this.#hosts = hosts;
    for (const host of hosts) {
      const isNode = host.startsWith("n");
      const others = hosts.filter((other) => other !== host && (isNode || other.startsWith("n")));
      const names = [
        ...(isNode ? ["role", "disk", "events"] : []),
        ...others.flatMap((other) => [`to ${other}`, `from ${other}`]),
      ];
      this.#threads.set(host, new Map(names.map((name, at) => [name, at + 1])));
    }
  }

  slice(
    host: string,
    thread: string,
    name: string,
    fromUs: number,
    toUs: number,
    args: TraceEvent["args"] = {},
  ): TraceEvent {
    const [pid, tid] = this.#idOf(host, thread);
    return { ph: "X", name, pid, tid, ts: fromUs, dur: toUs - fromUs, args };
  }

  /** An empty `host` makes it a cluster-wide event. */
  instant(host: string, name: string, atUs: number, args: TraceEvent["args"] = {}): TraceEvent {
    const [pid, tid] = host === "" ? [0, 0] : this.#idOf(host, "events");
    return { ph: "i", name, pid, tid, ts: atUs, s: host === "" ? "g" : "t", args };
  }

  names(): TraceEvent[] {
    const cluster = named("process_name", 0, 0, "cluster");
    return [cluster, ...this.#hosts.flatMap((host, at) => this.#namesOf(host, at + 1))];
  }

  #namesOf(host: string, pid: number): TraceEvent[] {
    const threads = [...(this.#threads.get(host) ?? [])];
    return [
      named("process_name", pid, 0, host),
      { ph: "M", name: "process_sort_index", pid, tid: 0, args: { sort_index: pid } },
      ...threads.flatMap(([name, tid]) => [
        named("thread_name", pid, tid, name),
        { ph: "M", name: "thread_sort_index", pid, tid, args: { sort_index: tid } } as const,
      ]),
    ];
  }

  #idOf(host: string, thread: string): readonly [number, number] {
    const pid = this.#hosts.indexOf(host) + 1;
    return [pid, this.#threads.get(host)?.get(thread) ?? 0];
  }
}

function named(kind: string, pid: number, tid: number, name: string): TraceEvent {
  return { ph: "M", name: kind, pid, tid, args: { name } };
}
