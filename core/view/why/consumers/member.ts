/** Why a member of a consumer group crashed, stopped or left. */
import { clientsOf, perClient } from "../../../actions/actions.ts";
import type { ConsumerEvent } from "../../../clients/consumer/consumerEvent.ts";
import type { AssignmentChange } from "../../../clients/history.ts";
import type { Action, CausedEvent } from "../../../sim/index.ts";
import { clientName } from "../../cluster/eventContext.ts";
import { consumerEventView } from "../../narration/events/consumerEventView.ts";
import { clientNoun, count, duration, partitionNoun } from "../../narration/richText.ts";
import type { TopicPartition } from "../../narration/richText.ts";
import { deed } from "../action.ts";
import { type Finding, shown, tell } from "../answer.ts";
import { type Marks, type Maybe, step } from "../diagram.ts";
import { type EventOf, isKind, type Past } from "../past.ts";

export const because = (clause: Finding, cause: Maybe<Finding>): Finding =>
  cause ? tell`${clause}, because ${cause}` : clause;

/** A member id starts with its instance id or its client's name, and changes when the client joins again. */
export function clientOfMember(past: Past, memberId: string): string {
  const external = past.world.ledger.consumption.externalMembers.all;
  const action = past
    .all("actionTaken", ({ event }) => "instanceId" in event.action)
    .flatMap(({ event }) => perClient(event.action))
    .findLast((one) => "instanceId" in one && memberId.startsWith(`${one.instanceId}-`));
  if (action !== undefined && "client" in action) return clientName(action.client);
  return external.find((one) => one.memberId === memberId)?.name ?? memberId.split("-")[0]!;
}

/** A consumer's event as a step on its own lane. */
export function consumerStep(one: Maybe<CausedEvent>): Marks {
  const view = one && consumerEventView(one.event);
  if (!view) return null;
  const lane = clientName((one.event as ConsumerEvent).client);
  return step(one, view.what, view.why, { lane, tone: view.tone });
}

/** The last matching action on a client up to a time. */
export const actionOn = (
  past: Past,
  client: number,
  untilUs: number,
  matches: (action: Action) => boolean,
): EventOf<"actionTaken"> | null =>
  past.last(
    "actionTaken",
    ({ atUs, event: { action } }) =>
      atUs <= untilUs && clientsOf(action).includes(client) && matches(action),
  );

/** That action as a clause. */
export function deedOn(...query: Parameters<typeof actionOn>): Finding | null {
  const [[past, client], taken] = [query, actionOn(...query)];
  return taken && deed(past, taken, clientName(client));
}

export const setsWork = (action: Action): boolean =>
  action.kind === "startConsumer" || "workMs" in action;

export const poisonCrash = (one: EventOf<"poisonRead">): Finding =>
  shown(
    tell`the poison record at offset ${one.event.offset} of ${partitionNoun(one.event)} crashed ${clientNoun(one.event.client)}`,
    consumerStep(one),
  );

/** The crash of a client at a time, as a clause such as "you crashed c3". */
export function crashOf(past: Past, client: number, atUs: number): Finding {
  const isOwn = (one: CausedEvent): boolean => {
    const about = one.event.kind === "actionTaken" ? one.event.action : one.event;
    return one.atUs === atUs && clientsOf(about).includes(client);
  };
  const poison = past.last("poisonRead", isOwn);
  const taken = past.last(
    "actionTaken",
    (one) => one.event.action.kind === "stopClient" && isOwn(one),
  );
  if (poison !== null) return poisonCrash(poison);
  return taken === null
    ? tell`${clientNoun(client)} crashed`
    : deed(past, taken, clientName(client));
}

/** Why a poll took longer than its interval. */
export function slowPoll(past: Past, missed: EventOf<"pollDeadlineMissed">): Finding {
  const { client, recordCount, workMs, intervalMs } = missed.event;
  const limit = duration(intervalMs * 1_000);
  const work = `${count(recordCount, "record", "records")} at ${workMs} ms each`;
  const clause =
    recordCount * workMs >= intervalMs
      ? tell`${work} ${recordCount === 1 ? "takes" : "take"} ${duration(recordCount * workMs * 1_000)}, and max.poll.interval.ms is ${limit}`
      : tell`its poll lasted longer than max.poll.interval.ms, which is ${limit}`;
  return shown(clause, deedOn(past, client, missed.atUs, setsWork), consumerStep(missed));
}

/** A client's last missed deadline up to a time, as a clause with its cause. */
export function missedDeadline(past: Past, client: number, untilUs: number): Finding {
  const missed = past.last(
    "pollDeadlineMissed",
    ({ atUs, event }) => atUs <= untilUs && event.client === client,
  );
  return because(
    tell`${clientNoun(client)} missed its poll deadline`,
    missed && slowPoll(past, missed),
  );
}

/** The missed deadline or poison record with which a client has left its group after an event, as a clause. */
export function ownDeparture(past: Past, client: string, sinceId: number): Finding | null {
  const one = past
    .events("pollDeadlineMissed", "poisonRead")
    .findLast(
      ({ id, event }) => id > sinceId && clientName((event as ConsumerEvent).client) === client,
    );
  if (one === undefined) return null;
  if (isKind(one, "poisonRead")) return one.event.handling === "crash" ? poisonCrash(one) : null;
  const missed = one as EventOf<"pollDeadlineMissed">;
  return shown(tell`${client} missed its poll deadline`, slowPoll(past, missed));
}

/** Why a partition is not being read. */
export function withoutReader(
  past: Past,
  place: TopicPartition,
  lastLoss: AssignmentChange | null,
): Finding {
  const unread = tell`${partitionNoun(place)} has no reader`;
  if (lastLoss === null) return unread;
  const { client, atUs, cause } = lastLoss;
  if (cause === "crashed") return because(unread, crashOf(past, client, atUs));
  if (cause === "left") return tell`${unread} since ${missedDeadline(past, client, atUs)}`;
  if (cause !== "stopped") return tell`${unread} while the group rebalances`;
  const failed = past.last(
    "consumerFailed",
    (one) => one.atUs === atUs && one.event.client === client,
  );
  return because(
    unread,
    failed
      ? shown(tell`${clientNoun(client)} has failed`, consumerStep(failed))
      : deedOn(past, client, atUs, ({ kind }) => kind === "stopClient" || kind === "restartClient"),
  );
}
