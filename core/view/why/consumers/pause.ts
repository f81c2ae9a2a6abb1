import type { Delivery } from "../../../sim/index.ts";
import type { ClientApi } from "../../../wire/index.ts";
import type { Lane } from "../../../world/consumption/lane.ts";
import { duration, nodeName, partitionNoun, say } from "../../narration/richText.ts";
import { type Finding, shown, tell } from "../answer.ts";
import { span, step } from "../diagram.ts";
import type { EventOf, Past } from "../past.ts";
import { type Trigger, triggersOf } from "../results/clients.ts";
import { clientOfMember } from "./member.ts";

/** A shorter pause needs no explanation. */
const LONG_PAUSE_US = 1_000_000;
/** A member that acts later than this after a heartbeat was busy. */
const PROMPT_US = 500_000;

type Milestone = Trigger | EventOf<"groupGenerationFormed" | "memberReconciled">;

/** A time in which a partition had no reader. */
interface Pause {
  readonly lane: Lane;
  readonly fromUs: number;
  readonly toUs: number;
  /** The reader that ended it. */
  readonly next: string;
}

/** The longest pause that a rebalance has ended, and what the group waited for. Null if there was no long one. */
export function longPause(past: Past, trigger: Trigger): Finding | null {
  const { groupId } = trigger.event;
  const lanes = past.world.ledger.consumption.groups.get(groupId)?.current ?? [];
  const nextUs = triggersOf(past, groupId).find(({ id }) => id > trigger.id)?.atUs ?? past.atUs;
  const pause = lanes
    .flatMap((lane) =>
      lane.owners.spans.flatMap(({ fromUs, owner }, at, all): Pause[] => {
        const { fromUs: toUs = Infinity, owner: next = null } = all[at + 1] ?? {};
        const isOwn =
          owner === null && fromUs <= nextUs && toUs > trigger.atUs && toUs <= past.atUs;
        return isOwn && next !== null ? [{ lane, fromUs, toUs, next }] : [];
      }),
    )
    .sort((a, b) => b.toUs - b.fromUs - (a.toUs - a.fromUs))[0];
  if (pause === undefined || pause.toUs - pause.fromUs < LONG_PAUSE_US) return null;
  const { lane, fromUs, toUs, next } = pause;
  const awaited = awaitedIn(past, groupId, pause);
  const text = tell`${partitionNoun(lane.log)} had no reader for ${duration(toUs - fromUs)}`;
  return shown(
    awaited === null ? text : tell`${text}, mostly waiting for ${awaited}`,
    span("waiting", next, fromUs, toUs, "no reader"),
  );
}

/** The thing that the group waited for in the longest part of a pause. */
function awaitedIn(past: Past, groupId: string, { fromUs, toUs, next }: Pause): Finding | null {
  const events = (
    past.events(
      "groupRebalanceBegan",
      "groupEpochBumped",
      "groupGenerationFormed",
      "memberReconciled",
    ) as readonly Milestone[]
  ).filter(
    ({ atUs, event }) =>
      atUs > fromUs &&
      atUs <= toUs &&
      event.groupId === groupId &&
      (event.kind !== "memberReconciled" || clientOfMember(past, event.memberId) === next),
  );
  const times = [fromUs, ...events.map(({ atUs }) => atUs), toUs];
  const lengths = times.slice(1).map((atUs, at) => atUs - times[at]!);
  const at = lengths.indexOf(Math.max(...lengths));
  const end = events[at];
  if (end === undefined)
    return events.at(-1)?.event.kind === "memberReconciled"
      ? tell`${next} to finish its poll`
      : null;
  const awaited = awaitedUntil(past, end, times[at]!, next);
  if (awaited === null) return null;
  const [what, rule] = awaited;
  return shown(
    tell`${what}${rule && `, because ${rule}`}`,
    step(end, say`The group had waited ${duration(lengths[at]!)} for ${what}.`, []),
  );
}

/** A thing to wait for, and the rule that makes the group wait, if that is not obvious. */
type Awaited = readonly [what: string, rule: string];

const heartbeatOf = (client: string): Awaited => [
  `${client}'s next heartbeat`,
  "a member learns of a change only from the response",
];

function awaitedUntil(past: Past, end: Milestone, startUs: number, next: string): Awaited | null {
  const { event } = end;
  if (event.kind === "memberReconciled") return heartbeatOf(next);
  if (event.kind === "groupGenerationFormed")
    return lastJoin(past.before(end), end.node, event, startUs);
  const client = clientOfMember(past, event.memberId);
  if (event.reason === "sessionEnded") return [`${client}'s session to expire`, ""];
  return event.reason === "memberJoined" ? [`${client} to join`, ""] : null;
}

/** A classic group forms its generation once its last member has joined again, or a timer ends the wait. */
function lastJoin(
  past: Past,
  node: number,
  { groupId, memberIds }: EventOf<"groupGenerationFormed">["event"],
  startUs: number,
): Awaited | null {
  const earlier = past
    .events("groupGenerationFormed", "groupEmptied")
    .findLast(({ event }) => Reflect.get(event, "groupId") === groupId)?.event;
  if (earlier?.kind !== "groupGenerationFormed")
    return ["more members", "an empty group delays its rebalance"];
  if (!past.keeps("records", startUs)) return null;
  const requestsOf = (memberId: string, api: ClientApi): readonly Delivery[] =>
    past.between(clientOfMember(past, memberId), nodeName(node), ({ flight, handledIn }) => {
      const request = flight.payload.kind === "clientFrame" ? flight.payload.request : null;
      const isOwn = request?.api === api && Reflect.get(request, "memberId") === memberId;
      return isOwn && (handledIn?.atUs ?? 0) > startUs;
    });
  const [join = null] = earlier.memberIds
    .flatMap((id) => requestsOf(id, "joinGroup").map(({ sentIn }) => ({ id, atUs: sentIn.atUs })))
    .filter(({ atUs }) => atUs > past.atUs - PROMPT_US)
    .sort((a, b) => b.atUs - a.atUs);
  if (join === null) {
    const departed = triggersOf(past, groupId).at(-1)?.event.memberId;
    const missing = earlier.memberIds.find((id) => !memberIds.includes(id) && id !== departed);
    if (missing === undefined) return null;
    return [clientOfMember(past, missing), "every member must join again or time out"];
  }
  const [client, [heard]] = [clientOfMember(past, join.id), requestsOf(join.id, "heartbeat")];
  return heard !== undefined && heard.sentIn.atUs < join.atUs - PROMPT_US
    ? [`${client} to finish its poll`, "a member joins again only when it polls"]
    : heartbeatOf(client);
}
