/** Explains a missed deadline by the node that is stuck, and by the exchange that it repeats. */
import { formatSeconds } from "../base/format.ts";
import { cached } from "../base/maps.ts";
import { ENTRIES_APPLIED, LEADER_ELECTED, LOGS_BOUNDED } from "../invariants/rules.ts";
import type { Verdict } from "../explore/verdict.ts";
import type { MessageBody } from "../machines/network/network.ts";
import { electionUs } from "../machines/options/runOptions.ts";
import { excerpt } from "./json.ts";
import { isResponse, outcomeOf } from "./messageFields.ts";
import type { Stall } from "./nodeRun.ts";
import { lastIndex, matchIndex } from "./nodeState.ts";
import type { ProgramNode } from "./programNode.ts";
import type { ProgramWorld } from "./programWorld.ts";
import { LEADER_STAYS, REQUESTS_SERVED } from "./progress.ts";
import type { Message } from "./recording.ts";

const REPEATS_MIN = 3;
/** An exchange has stopped if it has not occurred for this many election timeouts. */
const SILENT_TIMEOUTS = 10;

interface RoundTrip {
  readonly atUs: number;
  readonly request: Message;
  response: Message | null;
}

const isRejected = ({ response }: RoundTrip): boolean =>
  response !== null && outcomeOf(response.payload.body) === false;

export function findStall(verdict: Verdict, world: ProgramWorld): { stall?: Stall } {
  const { kind, rule, atUs } = verdict;
  if (kind !== "liveness" || rule === LOGS_BOUNDED.name) return {};
  const suspects = suspectsOf(verdict, world).map(({ name }) => name);
  // A candidate is stuck on the requests that it sends, and any other node on those that it receives.
  const end = rule === LEADER_ELECTED.name ? "from" : "to";
  const weight = ([first]: readonly RoundTrip[]): number => {
    const { request, response } = first!;
    if (isRejected(first!)) return 3;
    return Number(response === null) + Number(request.from.kind === "client");
  };
  const groups = rule === LEADER_STAYS.name ? [] : roundTrips(world).map(withoutUnfinished);
  const [trips] = groups
    .flatMap((group) => [repeatedEnd(group), ...recurringRejections(group)])
    .filter((each) => each.length >= REPEATS_MIN && suspects.includes(each[0]!.request[end].name))
    .filter((each) => atUs - each.at(-1)!.atUs < SILENT_TIMEOUTS * electionUs(world.options))
    .sort((a, b) => weight(b) - weight(a) || b.length - a.length);
  if (trips === undefined) return { stall: lastReceived(suspects[0]!, world) };
  const group = groups.find((each) => each.includes(trips[0]!))!;
  return { stall: repetition(group.slice(group.indexOf(trips[0]!)), trips.length, end) };
}

/** The nodes that owe the missing progress, with the most likely one first. */
function suspectsOf({ rule, nodes }: Verdict, { processes }: ProgramWorld): ProgramNode[] {
  const connected = processes.filter(({ node }) => nodes?.includes(node));
  if (rule === ENTRIES_APPLIED.name) {
    const lowest = Math.min(...connected.map(({ state }) => state.applied ?? 0));
    return connected.filter(({ state }) => (state.applied ?? 0) === lowest);
  }
  const leader = connected.find(({ state }) => state.role === "leader");
  if (rule !== REQUESTS_SERVED.name || leader === undefined) return connected;
  if (leader.state.log === undefined) return [leader, ...connected];
  // The newest entry may still be on its way.
  const behind = connected.filter(
    ({ state }) => matchIndex(state, leader.state) < lastIndex(leader.state) - 1,
  );
  return 2 * (connected.length - behind.length) > processes.length ? [leader] : behind;
}

/** The requests of each type on each link, with their responses. */
function roundTrips({ journal }: ProgramWorld): RoundTrip[][] {
  const groups = new Map<string, RoundTrip[]>();
  const unanswered = new Map<string, RoundTrip>();
  for (const { atUs, cause, sent } of journal) {
    if (cause !== null && !isResponse(cause.payload.body)) {
      const link = `${cause.from.name} ${cause.to.name}`;
      const key = `${link} ${cause.payload.body.type}`;
      const trip = { atUs, request: cause, response: null };
      if (!groups.has(key)) groups.set(key, []);
      groups.get(key)!.push(trip);
      unanswered.set(link, trip);
    }
    const responses = sent.filter(
      ({ to, payload }) => to.kind === "client" || isResponse(payload.body),
    );
    // A response of an unconventional type is recognized by its receiver.
    for (const response of responses.length > 0
      ? responses
      : sent.filter(({ to }) => to === cause?.from)) {
      const trip = unanswered.get(`${response.to.name} ${response.from.name}`);
      const isOutdated =
        response.to.kind === "client" &&
        response.payload.body["in_reply_to"] !== trip?.request.payload.body["msg_id"];
      if (trip !== undefined && !isOutdated) trip.response ??= response;
    }
  }
  return [...groups.values()];
}

/** The run may have ended before the last response. */
const withoutUnfinished = (trips: readonly RoundTrip[]): readonly RoundTrip[] =>
  trips.at(-1)!.response === null && trips.at(-2)?.response ? trips.slice(0, -1) : trips;

/** The leader's commit index does not bear on a rejection. */
const comparedFields = (trip: RoundTrip, body: MessageBody): [string, unknown][] =>
  Object.entries(body).filter(
    ([name, value]) => typeof value !== "object" && !(isRejected(trip) && /commit/i.test(name)),
  );

/** The last round trips that are alike, apart from fields that keep changing, such as counters and times. */
function repeatedEnd(trips: readonly RoundTrip[]): readonly RoundTrip[] {
  const [middle, last] = [trips[trips.length >> 1]!, trips.at(-1)!];
  const differs = (trip: RoundTrip, part: "request" | "response"): boolean => {
    const bodyOf = (each: RoundTrip): MessageBody => each[part]?.payload.body ?? { type: "" };
    return comparedFields(last, bodyOf(last)).some(([name, value]) => {
      const isSteady =
        name === "type" || typeof value === "boolean" || value === bodyOf(middle)[name];
      return isSteady && value !== bodyOf(trip)[name];
    });
  };
  return trips.slice(
    trips.findLastIndex((trip) => differs(trip, "request") || differs(trip, "response")) + 1,
  );
}

/** Each set of alike rejections that still recurs, even with other round trips between them. */
function recurringRejections(trips: readonly RoundTrip[]): RoundTrip[][] {
  const rejected = trips.filter(isRejected);
  const fields = rejected.map((trip) =>
    comparedFields(trip, trip.request.payload.body).map(String),
  );
  const counts = new Map<string, number>();
  for (const field of fields.flat()) counts.set(field, (counts.get(field) ?? 0) + 1);
  const sets = new Map<string, RoundTrip[]>();
  for (const [at, trip] of rejected.entries()) {
    // A value that does not recur is a counter or a time.
    const key = fields[at]!.filter((field) => counts.get(field)! >= REPEATS_MIN)
      .sort()
      .join();
    cached(sets, key, () => []).push(trip);
  }
  return [...sets.values()].filter((set) => {
    const [first, last] = [trips.indexOf(set[0]!), trips.indexOf(set.at(-1)!)];
    const period = (last - first) / set.length;
    return trips.length - 1 - last < REPEATS_MIN * period;
  });
}

/** `count` of the round trips are like the first. */
function repetition(trips: readonly RoundTrip[], count: number, end: "from" | "to"): Stall {
  const { atUs, request, response } = trips[0]!;
  const { from, to, payload } = request;
  const rejections =
    count === trips.length
      ? "each one"
      : `${trips.filter(isRejected).length} of them. The most frequent rejection occurred ${count} times`;
  const reaction =
    response === null
      ? "responded to none in time"
      : isRejected(trips[0]!)
        ? `rejected ${rejections}`
        : `responded to each with ${excerpt(response.payload.body.type)}`;
  return {
    node: request[end].name,
    text: `${request[end].name} is stuck. From ${formatSeconds(atUs)} on, ${to.name} received ${trips.length} ${excerpt(payload.body.type)} requests from ${from.name}, and ${reaction}.`,
    count,
    sinceUs: atUs,
    messages: [request, response].flatMap(quote),
  };
}

function lastReceived(node: string, { journal, nowUs }: ProgramWorld): Stall {
  const step = journal.findLast(({ cause }) => cause?.to.name === node);
  if (!step?.cause)
    return {
      node,
      text: `${node} has never received a message.`,
      count: 0,
      sinceUs: nowUs,
      messages: [],
    };
  const { atUs, cause } = step;
  const text = `The last message that ${node} received was ${excerpt(cause.payload.body.type)} from ${cause.from.name}, at ${formatSeconds(atUs)}.`;
  return { node, text, count: 1, sinceUs: atUs, messages: quote(cause) };
}

const quote = (message: Message | null): Stall["messages"] =>
  message === null
    ? []
    : [
        {
          id: message.id,
          src: message.from.name,
          dest: message.to.name,
          body: message.payload.body,
        },
      ];
