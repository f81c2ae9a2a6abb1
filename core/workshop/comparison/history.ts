import type { Action } from "../../actions/actions.ts";
import type { Endpoint } from "../../machines/network/endpoint.ts";
import type { Flight } from "../../machines/network/network.ts";
import { payloadName } from "../../machines/network/payloadName.ts";
import type { WorldEvent } from "../../world/worldEvent.ts";
import { flightView } from "../../view/cluster/flightView.ts";
import type { FlightView } from "../../view/model/network.ts";
import { NO_MEMBER, lastOf } from "./member.ts";
import type { Member, Subject } from "./member.ts";
import type { Frame, Playback } from "./record.ts";

/** All clients share one lane. */
export const CLIENT = 0;

/** A playback reduced to one log, with each change linked to the message that caused it. */
export interface History {
  readonly playback: Playback;
  /** In time order. */
  readonly moments: readonly Moment[];
  readonly messages: readonly Message[];
  /** Each node's state at the start and at the end. */
  readonly initial: readonly Member[];
  readonly final: readonly Member[];
}

/** The changes of one node in one frame. */
export interface Moment {
  readonly frame: number;
  readonly node: number;
  /** The action that was applied to this node. */
  readonly action: Action | null;
  readonly before: Member;
  readonly after: Member;
  readonly events: readonly WorldEvent["event"][];
  /** The message that the node handled. */
  readonly cause: Message | null;
  readonly sent: Message[];
  /** Whether a client stopped waiting for a request that an action had targeted. */
  readonly hasTimedOut: boolean;
}

export interface Message {
  readonly flight: Flight;
  readonly view: FlightView;
  readonly to: number;
  readonly sender: Moment;
  /** The moment that led to the message, which precedes `sender` if the node waited for its disk. */
  readonly origin: Moment;
  /** Heartbeats, empty appends and idle fetches. */
  readonly isRoutine: boolean;
  /** The step of the action that dropped, held, delayed or duplicated the message, or null. */
  readonly faultStep: number | null;
  arrival: Moment | null;
  /** The frame in which the message was lost, or null. */
  lossFrame: number | null;
}

/** A frame and a node for which a moment is required, even if nothing changed. */
export type Landmark = Pick<Moment, "frame" | "node">;

export function historyOf(
  playback: Playback,
  subject: Subject,
  landmarks: readonly (Landmark | null)[],
): History {
  const moments: Moment[] = [];
  const messages = new Map<Flight, Message>();
  /** A paused node handles its messages when it resumes. */
  const inboxes = new Map<number, Message[]>();
  const initial = membersOf(playback.frames[0]!, subject);
  let previous = initial;
  for (const [at, frame] of playback.frames.entries()) {
    const members = membersOf(frame, subject);
    for (const flight of frame.arrived) {
      const message = messages.get(flight);
      if (message) inboxes.set(message.to, [...(inboxes.get(message.to) ?? []), message]);
    }
    for (const node of [CLIENT, ...members.map((_, lane) => lane + 1)]) {
      const before = previous[node - 1] ?? NO_MEMBER;
      const after = members[node - 1] ?? NO_MEMBER;
      const inbox = after.condition === "paused" ? [] : (inboxes.get(node) ?? []).splice(0);
      const received = after.condition === "down" ? [] : inbox;
      const events = frame.events.filter((event) => event.node === node && node !== CLIENT);
      const sent = frame.sent.filter(
        (flight) => nodeOf(flight.from) === node && isShown(flight, subject, playback),
      );
      const action = frame.action && actorOf(frame.action) === node ? frame.action : null;
      const isLandmark = landmarks.some((mark) => mark?.frame === at && mark.node === node);
      const isActive = received.length + events.length + sent.length > 0 || before !== after;
      const hasTimedOut = node === CLIENT && subject !== null && timesOut(frame, playback);
      if (!isActive && !hasTimedOut && !isLandmark && action === null) continue;
      const moment: Moment = {
        frame: at,
        node,
        action,
        before,
        after,
        events: events.map(({ event }) => event),
        cause: received.findLast(({ isRoutine }) => !isRoutine) ?? received.at(-1) ?? null,
        sent: [],
        hasTimedOut,
      };
      moments.push(moment);
      for (const message of received) message.arrival = moment;
      for (const flight of sent) {
        const original = flight.isDuplicate
          ? [...messages.values()].find((other) => other.flight === targetOf(frame, playback))
          : undefined;
        const message = original
          ? { ...original, flight, faultStep: frame.step, arrival: null, lossFrame: null }
          : messageOf(flight, moments, playback);
        message.sender.sent.push(message);
        messages.set(flight, message);
      }
    }
    for (const { event } of frame.events) {
      const lost = event.kind === "messageLost" && messages.get(event.flight);
      if (lost) lost.lossFrame = at;
    }
    previous = members;
  }
  return { playback, moments, messages: [...messages.values()], initial, final: previous };
}

/** A node can be down before the partition exists. */
function membersOf({ members }: Frame, subject: Subject): readonly Member[] {
  const absent = ({ condition }: Member): Member => ABSENT[condition];
  return members.get(subject) ?? members.get(null)!.map(absent);
}

const ABSENT: Readonly<Record<Member["condition"], Member>> = {
  up: NO_MEMBER,
  paused: { ...NO_MEMBER, condition: "paused" },
  down: { ...NO_MEMBER, condition: "down" },
  stopped: { ...NO_MEMBER, condition: "stopped" },
};

const nodeOf = ({ kind, id }: Endpoint): number => (kind === "node" ? id : CLIENT);

const targetOf = ({ step }: Frame, { actions }: Playback): Flight | null =>
  actions[step - 1]?.flight ?? null;

/** The node that an action applies to, or null. */
export const actorOf = (action: Action): number | null =>
  "node" in action ? (action.node ?? null) : null;

/** A client closes the connection of a request that has timed out. */
function timesOut({ action, sent, step }: Frame, { actions }: Playback): boolean {
  const isTargeted = (connection: number): boolean =>
    actions
      .slice(0, step)
      .some(
        ({ flight }) =>
          flight?.payload.kind === "clientFrame" && flight.payload.connection === connection,
      );
  return (
    action === null &&
    sent.some(
      ({ from, payload }) =>
        from.kind !== "node" &&
        payload.kind === "connectionClosed" &&
        isTargeted(payload.connection),
    )
  );
}

function isShown(flight: Flight, subject: Subject, { actions }: Playback): boolean {
  const { payload, from, to } = flight;
  if (payload.kind === "raft" && (payload.group === 0) === (subject === null)) return true;
  const isBetweenNodes = from.kind === "node" && to.kind === "node";
  if (isBetweenNodes && actions.some((played) => played.flight?.payload === payload)) return true;
  if (subject === null || payload.kind === "raft") return false;
  return isTransactional(flight) || ["produce", "fetch"].includes(flightView(flight).kind);
}

/** The messages that end a transaction, a leader's request to verify one, and its rejection. */
function isTransactional({ payload }: Flight): boolean {
  const name = payloadName(payload, "");
  if (payload.kind === "request" && payload.request.api === "addPartitionsToTxn")
    return payload.request.transactions?.some(({ verifyOnly }) => verifyOnly) ?? false;
  if (payload.kind === "response" && payload.response.api === "addPartitionsToTxn") {
    const results = payload.response.transactions?.flatMap(({ partitions }) => partitions) ?? [];
    return results.some(({ errorCode }) => errorCode !== 0);
  }
  return name === "endTxn" || (name === "writeTxnMarkers" && payload.kind === "request");
}

/** The last of `moments` is the sender. */
function messageOf(flight: Flight, moments: readonly Moment[], { actions }: Playback): Message {
  const sender = moments.at(-1)!;
  const view = flightView(flight);
  const to = nodeOf(flight.to);
  const isRoutine = !isTransactional(flight) && isRoutineFlight(flight, view);
  const isRaftResponse = flight.payload.kind === "raft" && view.answer;
  const leadsToIt = (moment: Moment): boolean => {
    if (isTransactional(flight)) return true;
    if (!isRaftResponse) return isRoutine || hasChanged(moment) || moment.action !== null;
    const { cause } = moment;
    return cause?.sender.node === to && !cause.view.answer && !isIdle(moment);
  };
  const isIdle = ({ cause }: Moment): boolean =>
    (cause?.view.kind === "heartbeat") !== (view.kind === "heartbeat");
  const origin = moments.findLast((moment) => moment.node === sender.node && leadsToIt(moment));
  const fault = actions.findIndex(
    (played) =>
      played.flight === flight &&
      played.rejection === null &&
      played.action.kind !== "duplicateMessage",
  );
  return {
    flight,
    view,
    to,
    sender,
    origin: origin ?? sender,
    isRoutine,
    faultStep: fault < 0 ? null : fault + 1,
    arrival: null,
    lossFrame: null,
  };
}

function isRoutineFlight({ payload }: Flight, view: FlightView): boolean {
  if (payload.kind === "raft") {
    const { type, entries } = payload.message;
    return view.kind === "heartbeat" || (type === "MsgApp" && entries.length === 0);
  }
  if (view.kind === "produce") return view.refused;
  const response = payload.kind === "response" ? payload.response : null;
  const isDiverging =
    response?.api === "fetch" && response.partitions.some((one) => one.divergingEpoch !== null);
  return view.batch === undefined && !isDiverging;
}

/** Whether the node's role, term, vote or log changed. A completed fsync is not a change. */
export function hasChanged({ before, after }: Moment): boolean {
  return (
    before.role !== after.role ||
    before.term !== after.term ||
    before.vote !== after.vote ||
    before.committed !== after.committed ||
    lastOf(before) !== lastOf(after) ||
    before.terms.at(-1) !== after.terms.at(-1)
  );
}

/** Whether a message reports a vote or an entry that was not on its sender's disk when it was sent. */
export function isEarly({ flight: { payload, isDuplicate }, sender: { after } }: Message): boolean {
  if (payload.kind !== "raft" || payload.group !== 0 || isDuplicate) return false;
  const { type, reject, index, term, to } = payload.message;
  // The node may have moved on in the step in which it sent the message.
  if (reject || term !== after.term) return false;
  if (type === "MsgAppResp") return index > after.synced && index <= lastOf(after);
  return (
    (type === "MsgVote" || (type === "MsgVoteResp" && after.vote === to)) && !after.isVoteSynced
  );
}
