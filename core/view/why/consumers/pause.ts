import type { CausedEvent } from "../../../sim/index.ts";
import type { Lane } from "../../../world/consumption/lane.ts";
import { duration, partitionNoun, say } from "../../narration/richText.ts";
import { type Finding, shown, tell } from "../answer.ts";
import { span, step } from "../diagram.ts";
import type { EventOf, Past } from "../past.ts";
import { type Trigger, triggersOf } from "../results/clients.ts";

/** A shorter pause needs no explanation. */
const LONG_PAUSE_US = 1_000_000;
/** A member that acts later than this after a heartbeat was busy. */
const PROMPT_US = 500_000;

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
    awaited === null ? text : tell`${text}, mostly while the group waited for ${awaited}`,
    span("waiting", next, fromUs, toUs, "no reader"),
  );
}

/** The last thing that the group waited for in the longest part of a pause. */
function awaitedIn(past: Past, groupId: string, pause: Pause): Finding | null {
  const { fromUs, toUs, next } = pause;
  const events = past
    .events("groupRebalanceBegan", "groupEpochBumped", "groupGenerationFormed", "memberReconciled")
    .filter(
      ({ atUs, event }) =>
        atUs > fromUs && atUs <= toUs && Reflect.get(event, "groupId") === groupId,
    )
    .filter(({ event }) => event.kind !== "memberReconciled" || isOf(event.memberId, next));
  const times = [fromUs, ...events.map(({ atUs }) => atUs), toUs];
  const lengths = times.slice(1).map((atUs, at) => atUs - times[at]!);
  const at = lengths.indexOf(Math.max(...lengths));
  const [end, startUs] = [events[at], times[at]!];
  if (end === undefined)
    return events.at(-1)?.event.kind === "memberReconciled"
      ? tell`${next} to finish its poll`
      : null;
  const awaited = awaitedUntil(past, end, startUs, next);
  return (
    awaited && shown(awaited, step(end, say`The group stopped waiting for ${awaited.text}.`, []))
  );
}

const isOf = (memberId: string, client: string): boolean => memberId.startsWith(`${client}-`);

function awaitedUntil(past: Past, end: CausedEvent, startUs: number, next: string): Finding | null {
  const { event } = end;
  if (event.kind === "memberReconciled")
    return tell`${next}'s next heartbeat, which is how a member learns of its assignment`;
  if (event.kind === "groupGenerationFormed")
    return lastJoin(past, end as EventOf<"groupGenerationFormed">, startUs);
  if (event.kind !== "groupRebalanceBegan" && event.kind !== "groupEpochBumped") return null;
  const [client] = event.memberId.split("-");
  if (event.reason === "sessionEnded") return tell`${client!}'s session to expire`;
  return event.reason === "memberJoined" ? tell`${client!} to join` : null;
}

/** A classic group forms its generation once the last member has joined, or a timer ends the wait. */
function lastJoin(past: Past, formed: EventOf<"groupGenerationFormed">, startUs: number): Finding {
  const { groupId, memberIds } = formed.event;
  const join = past.last(
    "requestReceived",
    ({ turn, event }) => turn === formed.turn && event.api === "joinGroup",
  );
  if (join === null) {
    const before = past.before(formed);
    const earlier = before
      .events("groupGenerationFormed", "groupEmptied")
      .findLast(({ event }) => Reflect.get(event, "groupId") === groupId)?.event;
    const missing =
      earlier?.kind === "groupGenerationFormed" &&
      earlier.memberIds.find((id) => !memberIds.includes(id));
    return missing
      ? tell`${missing.split("-")[0]!}, which did not join again`
      : tell`more members, as an empty group does for group.initial.rebalance.delay.ms`;
  }
  const client = join.event.clientId ?? "";
  const heard = past.first(
    "requestReceived",
    ({ atUs, event }) => event.api === "heartbeat" && event.clientId === client && atUs > startUs,
  );
  return heard !== null && heard.atUs < join.atUs - PROMPT_US
    ? tell`${client} to finish its poll`
    : tell`${client}'s next heartbeat, which is how a member learns of a rebalance`;
}
