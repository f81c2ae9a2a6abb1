import { clientsOf } from "../../../actions/actions.ts";
import type { Action, CausedEvent, RequestRecord } from "../../../sim/index.ts";
import { clientName } from "../../cluster/eventContext.ts";
import { GROUP_REASONS } from "../../narration/events/groupEventView.ts";
import { nodeName, nodeNoun, partitionNoun, say } from "../../narration/richText.ts";
import { deed } from "../action.ts";
import { type Answer, answer, type Finding, opening, shown, stated, tell } from "../answer.ts";
import {
  because,
  clientOfMember,
  missedDeadline,
  ownDeparture,
  poisonCrash,
} from "../consumers/member.ts";
import type { Maybe } from "../diagram.ts";
import { type EventOf, isKind, type Past } from "../past.ts";

type Taken = EventOf<"actionTaken">;
type Change = EventOf<"transactionChanged">;
export type Trigger = EventOf<"groupRebalanceBegan" | "groupEpochBumped">;

/** The changes of a group's membership, oldest first. */
export const triggersOf = (past: Past, groupId: string): Trigger[] =>
  (past.events("groupRebalanceBegan", "groupEpochBumped") as Trigger[]).filter(
    ({ event }) => event.groupId === groupId,
  );

/** The change of membership behind a group's state as of an event. */
export const triggerOf = (past: Past, eventId: number, groupId: string): Trigger | null =>
  triggersOf(past, groupId).findLast(({ id }) => id <= eventId) ?? null;

/** The event that decided a transaction's outcome; null if the change is from before that. */
export function decisionOf(past: Past, { id, event }: Change): Change | null {
  if (event.state === "Empty" || event.state === "Ongoing") return null;
  const decisions = past.all(
    "transactionChanged",
    (one) => one.id <= id && one.event.transactionalId === event.transactionalId,
  );
  const sinceId = decisions.findLast((one) => one.event.state === "Ongoing")?.id ?? 0;
  return decisions.find((one) => one.id > sinceId && one.event.state.startsWith("Prepare")) ?? null;
}

/** The action that started a client, as of another action on that client. */
function startOf(past: Past, { id, event: { action } }: Taken): Action | undefined {
  const isStart = (one: Action): boolean =>
    one.kind.startsWith("start") &&
    "client" in one &&
    "client" in action &&
    one.client === action.client;
  return past.last("actionTaken", (one) => one.id <= id && isStart(one.event.action))?.event.action;
}

const clientOf = (past: Past, { event }: Trigger): string => clientOfMember(past, event.memberId);

const isCrash = (action: Action): boolean => action.kind === "stopClient" && action.crash;

const CAUSES: Readonly<Record<string, (action: Action) => boolean>> = {
  memberJoined: ({ kind }) =>
    kind === "startConsumer" || kind === "startProcessor" || kind === "restartClient",
  memberLeft: (one) => (one.kind === "stopClient" && !one.crash) || one.kind === "restartClient",
  sessionEnded: (one) => isCrash(one) || one.kind === "expireMember",
  requested: ({ kind }) => kind === "rebalance",
  init: ({ kind }) => kind === "startTransactionalProducer",
  fence: ({ kind }) => kind === "startTransactionalProducer",
  add: ({ kind }) => kind === "produceInTransaction" || kind === "sendOffsetsToTransaction",
  end: (one) =>
    one.kind === "commitTransaction" ||
    one.kind === "abortTransaction" ||
    (one.kind === "stopClient" && !one.crash),
  timeout: isCrash,
};

/** Whether an action is on the client, or the group, that a change is about. */
function concerns(past: Past, taken: Taken, change: Trigger | Change): boolean {
  const [{ action }, { event }] = [taken.event, change];
  if (event.kind === "transactionChanged")
    return Reflect.get(startOf(past, taken) ?? {}, "transactionalId") === event.transactionalId;
  if ("client" in action) {
    const member = clientOf(past, change as Trigger);
    return clientsOf(action).some((client) => clientName(client) === member);
  }
  return "group" in action && action.group === event.groupId;
}

/** The user's action that led to a change of a group or a transaction, or null. */
export function clientAction(past: Past, change: Trigger | Change): Taken | null {
  const causeOf = ({ event }: Trigger | Change): string =>
    event.kind === "transactionChanged" ? event.cause : event.reason;
  const { event } = change;
  const taken = past
    .before(change)
    .last(
      "actionTaken",
      (one) => CAUSES[causeOf(change)]?.(one.event.action) === true && concerns(past, one, change),
    );
  const subjectOf = (one: Trigger | Change): string =>
    isKind(one, "transactionChanged") ? one.event.transactionalId : clientOf(past, one);
  // An action leads to only one such change.
  const isSpent = (past.before(change).events(event.kind) as (Trigger | Change)[]).some(
    (one) =>
      one.id > (taken?.id ?? 0) &&
      causeOf(one) === causeOf(change) &&
      subjectOf(one) === subjectOf(change),
  );
  return isSpent ? null : taken;
}

const done = (past: Past, taken: Taken | null, { node }: CausedEvent): Maybe<Finding> =>
  taken && deed(past, taken, nodeName(node));

/** Why a group began to rebalance. */
export function rebalanceCause(past: Past, trigger: Trigger): Finding {
  const why = say`${nodeNoun(trigger.node)} coordinates the group.`;
  const reason = stated(trigger, tell`${GROUP_REASONS[trigger.event.reason]}`, why);
  const taken = clientAction(past, trigger);
  const [before, client] = [past.before(trigger), clientOf(past, trigger)];
  const changes = triggersOf(before, trigger.event.groupId).filter(
    (one) => clientOf(past, one) === client,
  );
  const earlier = changes.at(-1);
  const joinedId = changes.findLast(({ event }) => event.reason === "memberJoined")?.id ?? 0;
  const own = ownDeparture(before, client, Math.max(joinedId, taken?.id ?? 0));
  if (own !== null)
    return trigger.event.reason === "memberJoined"
      ? tell`${reason} again after ${own}`
      : because(reason, own);
  if (taken === null && earlier?.event.reason === "sessionEnded")
    return shown(tell`${rebalanceCause(past, earlier)}, and it joined again`, reason);
  return because(reason, done(past, taken, trigger));
}

/** Why a transaction, or its producer's epoch, changed. */
export function transactionCause(past: Past, change: Change): Maybe<Finding> {
  const decided = decisionOf(past, change) ?? change;
  const [cause, n] = [done(past, clientAction(past, decided), decided), nodeNoun(decided.node)];
  const what = (clause: Finding): Finding =>
    stated(decided, clause, say`${n} coordinates the transaction.`);
  switch (decided.event.cause) {
    case "timeout":
      return because(what(tell`The transaction stayed open for longer than its timeout`), cause);
    case "fence":
      return because(what(tell`A new producer took over its id and fenced the old one`), cause);
    case "end":
      return tell`${cause ? opening(cause) : "Its producer ended it"}, and ${what(tell`${n} replicated that decision`)}`;
    default:
      return cause && opening(cause);
  }
}

/** Explains a coordinator's wait for the client of a group or a transaction. Null unless one has crashed since `last`. */
export function explainCrashedClient(past: Past, last: Trigger | Change): Answer | null {
  const { event } = last;
  const changes: readonly (Trigger | Change)[] =
    event.kind === "transactionChanged" ? [last] : triggersOf(past, event.groupId);
  // A client that starts again joins as a new member, while its group still waits for the old one.
  const settled = past
    .events("groupGenerationFormed", "groupEmptied", "groupRebalanceBegan", "groupEpochBumped")
    .findLast(
      ({ event: one }) =>
        Reflect.get(one, "groupId") === Reflect.get(event, "groupId") &&
        Reflect.get(one, "reason") !== "memberJoined",
    );
  const sinceId =
    event.kind === "transactionChanged" ? last.id : Math.min(last.id, settled?.id ?? 0);
  const crash = past.last(
    "actionTaken",
    (one) =>
      one.id > sinceId &&
      isCrash(one.event.action) &&
      (changes.some((change) => concerns(past, one, change)) ||
        ("groupId" in event && Reflect.get(startOf(past, one) ?? {}, "group") === event.groupId)),
  );
  const poison = past.last(
    "poisonRead",
    (one) =>
      one.id > (crash?.id ?? sinceId) &&
      one.event.handling === "crash" &&
      "groupId" in event &&
      one.event.group === event.groupId,
  );
  const crashed = poison?.event ?? crash?.event.action;
  if (crashed === undefined || !("client" in crashed))
    return "groupId" in event ? explainUnheardDeparture(past, event.groupId, sinceId) : null;
  const client = clientName(crashed.client);
  return answer("waiting", `Why does the coordinator wait for ${client}?`, [
    because(
      tell`${client} has gone silent`,
      poison ? poisonCrash(poison) : deed(past, crash!, client),
    ),
    tell`A coordinator learns of a crash only from a timeout`,
  ]);
}

/** A member that misses its deadline stays listed if it is static, or if its request to leave is lost. */
function explainUnheardDeparture(past: Past, groupId: string, sinceId: number): Answer | null {
  const missed = past.last(
    "pollDeadlineMissed",
    (one) => one.id > sinceId && one.event.group === groupId,
  );
  if (missed === null) return null;
  const { client, isStatic } = missed.event;
  return answer("waiting", `Why does the coordinator wait for ${clientName(client)}?`, [
    missedDeadline(past, client, missed.atUs),
    isStatic
      ? tell`A static member does not leave its group, and keeps its partitions until its session expires`
      : tell`The coordinator has not removed it, and a member keeps its partitions until then`,
  ]);
}

/** The latest request to end a transaction that its coordinator still considers open, or null. */
export function unfinishedEnd(past: Past, { atUs, event }: Change): RequestRecord | null {
  const request = past.world.history.requests.findLast(
    ({ facts, sentAtUs }) =>
      facts.kind === "transaction" &&
      facts.api === "endTxn" &&
      facts.transactionalId === event.transactionalId &&
      sentAtUs <= past.atUs,
  );
  return request && (request.endedAtUs ?? Infinity) >= atUs && event.state === "Ongoing"
    ? request
    : null;
}

/** Explains why consumers with read_committed wait for a transaction in a partition. Null unless it is open there. */
export function explainBlock(past: Past, partition: string, last: Change): Answer | null {
  const id = last.event.transactionalId;
  const changes = past.all("transactionChanged", ({ event }) => event.transactionalId === id);
  const joined = changes
    .slice(changes.findLastIndex(({ event }) => event.state !== "Ongoing") + 1)
    .find(({ event }) => event.partitions.some((one) => partitionNoun(one).text === partition));
  if (joined === undefined) return null;
  const isOwn = (one: Taken): boolean => concerns(past, one, last);
  const beganId = past
    .before(joined)
    .last("actionTaken", (one) => one.event.action.kind === "beginTransaction" && isOwn(one))?.id;
  const sent = past.first(
    "actionTaken",
    (one) =>
      one.id > (beganId ?? 0) &&
      one.event.action.kind === "produceInTransaction" &&
      partitionNoun(one.event.action).text === partition &&
      isOwn(one),
  );
  const crash = past.last(
    "actionTaken",
    (one) => one.id > (sent ?? joined).id && isCrash(one.event.action) && isOwn(one),
  );
  const open = stated(
    joined,
    tell`Transaction ${id} has a record in ${partition}`,
    say`${nodeNoun(joined.node)} coordinates the transaction.`,
  );
  const cause = crash
    ? because(tell`${open} and stays open until its timeout`, done(past, crash, joined))
    : tell`${open}, and its producer has neither committed nor aborted it`;
  return answer(
    "waiting",
    `Why does transaction ${id} block consumers of ${partition}?`,
    [
      cause,
      tell`A consumer with read_committed reads in order, so it gets nothing from that record on until the transaction ends`,
    ],
    done(past, sent, joined),
  );
}
