import type { MetadataCommand } from "../../metadata/command.ts";
import { isObserver } from "../../metadata/majority.ts";
import { actionDescription } from "../../actions/actions.ts";
import type { CausedEvent } from "../../sim/index.ts";
import { clientName } from "../cluster/eventContext.ts";
import { requestOf } from "../cluster/requests/lastRequests.ts";
import { reasonFor } from "../decisions/decisions.ts";
import type { EventView } from "../model/event.ts";
import { commitFailure } from "../narration/events/consumerEventView.ts";
import { isIntervention } from "../narration/events/eventSubject.ts";
import { nodeName, nodeNoun, plainText, seconds } from "../narration/richText.ts";
import { actionIn, deed, lastCommand, remedy } from "./action.ts";
import {
  type Answer,
  answer,
  blamed,
  type Finding,
  opening,
  quoted,
  type Reasons,
  tell,
} from "./answer.ts";
import { explainCampaign, explainDefeat } from "./elections/campaign.ts";
import { rebalanceCause, transactionCause, triggerOf } from "./results/clients.ts";
import { withDelay } from "./results/delay.ts";
import { questionOf } from "./results/question.ts";
import { explainWaiting } from "./cluster.ts";
import { missedDeadline, slowPoll } from "./consumers/member.ts";
import { longPause } from "./consumers/pause.ts";
import { explainCommand } from "./metadata/command.ts";
import { arrow, hasStep, type Maybe, step } from "./diagram.ts";
import { crashOrigins, explainDiskEvent, explainViolation } from "./disk.ts";
import { explainElection, explainStepDown, explainVote } from "./elections/election.ts";
import { explainCommit, explainEntry } from "./entry.ts";
import { explainSessionEnd } from "./fence.ts";
import { isAbout } from "./fetch.ts";
import { explainLostOffsets } from "./loss.ts";
import { explainOutOfService, explainRecovery, explainWipe } from "./metadata/member.ts";
import { explainMove } from "./metadata/move.ts";
import { explainMessageLoss } from "./message.ts";
import { explainMembership, explainNewTerm, explainRole } from "./node.ts";
import type { EventOf, Past, RoleChange } from "./past.ts";
import { explainRead } from "./read.ts";
import {
  explainFollowedCommit,
  explainMismatch,
  explainSnapshot,
  explainTruncation,
} from "./repair.ts";
import { explainDuplicate, explainRequest, explainResponse } from "./request.ts";
import { explainShutdown } from "./shutdown.ts";

type Kind = CausedEvent["event"]["kind"];
type Views = readonly EventView[];
type Answers = {
  readonly [One in Kind]: (now: Past, one: EventOf<One>, views: Views) => Answer | null;
};

/**
 * Every kind has a row, because any event can become the headline. Each answer is about the event's own sentence, in the
 * light of everything that has happened by `now`.
 */
const ANSWERS: Answers = {
  actionTaken: (now, one, views) =>
    isIntervention(one.event) ? explainAftermath(now, one) : explainAction(now, one, views),
  powerLost: explainAftermath,
  processKilled: (now, one) => explainShutdown(now, one) ?? explainAftermath(now, one),
  diskReplaced: explainAftermath,
  recovered: explainRecovery,
  groupOpened: explainAftermath,
  roleChanged: explainRoleChange,
  termRaised: explainNewTerm,
  voteGranted: explainVote,
  voteRefused: explainVote,
  raftDeclined: (now, one) => {
    const { decision } = one.event;
    if (decision?.kind !== "commitWithheld") return explainMismatch(now, one);
    const { index, entryTerm } = decision;
    const then = explainEntry(now.through(one.turn), index, entryTerm);
    if (then?.fact !== "committed")
      return (
        then && { ...then, title: `Why is entry ${index} not committed at ${seconds(one.atUs)}?` }
      );
    const name = nodeName(one.node);
    const reasons: Reasons = [
      tell`${reasonFor(one.event)}`,
      tell`An earlier leader had already committed it, but ${nodeNoun(one.node)} did not know that`,
    ];
    return answer(
      "event",
      `Why did ${name} withhold the commit of entry ${index}?`,
      reasons,
      then.marks,
    );
  },
  committed: (now, one) =>
    one.event.decision === undefined ? explainFollowedCommit(now, one) : explainCommit(now, one),
  logTruncated: explainTruncation,
  snapshotSent: explainSnapshot,
  snapshotInstalled: explainSnapshot,
  membershipChanged: explainMembership,
  readProgressed: explainRead,
  messageLost: explainMessageLoss,
  ruleBroken: explainViolation,
  diskFull: explainDiskEvent,
  syncLied: explainDiskEvent,
  syncFailed: explainDiskEvent,
  writeTorn: explainDiskEvent,
  damageFound: explainDiskEvent,
  outOfService: explainOutOfService,
  diskWiped: explainWipe,
  stopped: (now, { node, turn }) => explainRole(now.through(turn), node),
  brokerSessionEnded: explainSessionEnd,
  commandApplied: explainCommand,
  partitionLeaderChanged: explainLostOffsets,
  replicaTruncated: (now, one, views) =>
    one.event.restartsAt === undefined
      ? explainLostOffsets(now, one)
      : explainRecorded(now, one, views),
  produceDecided: explainResponse,
  produceAnswered: explainResponse,
  duplicateFound: explainResponse,
  requestEnded: (now, { event, turn }) => {
    const request = requestOf(now.world.history.requests, event.request);
    const isOk = request?.outcome.kind === "answered" && request.outcome.errorCode === 0;
    const command = request?.facts.kind === "admin" ? request.facts.command : null;
    if (isOk && command?.kind === "reassign") {
      const isOwn = (one: MetadataCommand): boolean =>
        one.kind === "reassignPartition" && isAbout(one, command);
      const start = lastCommand(now.through(turn), isOwn);
      if (start !== null && start.atUs >= request.sentAtUs) return explainMove(now, command, start);
    }
    return (
      request && ((isOk ? explainDuplicate(now, request) : null) ?? explainRequest(now, request))
    );
  },
  diskSpaceReturned: (now, one, views) =>
    explainRecorded(
      now,
      one,
      views,
      remedy(
        now.before(one),
        [one.node],
        now.before(one).lastOn(one.node, "diskFull")?.id ?? Infinity,
      ),
    ),
  snapshotTaken(now, one, views) {
    const past = now.before(one);
    const asked = past.last(
      "actionTaken",
      ({ event: { action } }) => action.kind === "snapshot" && action.node === one.node,
    );
    const isNew = asked !== null && asked.id > (past.lastOn(one.node, "snapshotTaken")?.id ?? 0);
    return explainRecorded(now, one, views, isNew && deed(past, asked, nodeName(one.node)));
  },
  groupAssigned: explainGroup,
  groupRebalanceBegan: explainGroup,
  groupEpochBumped: explainGroup,
  groupEmptied: explainGroup,
  pollDeadlineMissed: (now, one) =>
    answer("event", questionOf(one)!, [
      opening(slowPoll(now, one)),
      tell`Heartbeats continue during the work, so only this deadline reveals an application that is stuck`,
    ]),
  commitFailed(now, one, views) {
    const { client, errorCode } = one.event;
    const last = now.before(one).last("pollDeadlineMissed", ({ event }) => event.client === client);
    const cause = errorCode === null && last !== null && missedDeadline(now, client, one.atUs);
    const found = explainRecorded(now, one, views, cause);
    const { exception } = commitFailure(one.event);
    const rule = tell`Only a member of the group can commit, so Kafka's consumer reports ${exception}`;
    return found && cause ? { ...found, reasons: [found.reasons[0], rule] } : found;
  },
  transactionChanged: (now, one, views) =>
    explainRecorded(now, one, views, transactionCause(now, one)),
  clientMuted(now, one, views) {
    const [n, isDisk] = [nodeNoun(one.node), one.event.waitsFor === "disk"];
    const fault = isDisk && now.before(one).faultOn(one.node, "fullDisk", "slowDisk");
    const cause = isDisk
      ? tell`${n}'s disk could not keep up`
      : tell`The client's earlier requests were still waiting`;
    return explainRecorded(now, one, views, blamed(cause, fault));
  },
  requestSent(now, { event }) {
    const request = requestOf(now.world.history.requests, event.request);
    return request && explainRequest(now, request);
  },
  requestReceived: explainServed,
  requestAnswered: explainServed,
  requestFaultHit: explainServed,
  recordsAppended: explainServed,
  recordsDurable: explainServed,
  partitionEntryReached: explainServed,
  highWatermarkAdvanced: explainServed,
  produceWaiting: explainServed,
  produceForwarded: explainServed,
  fetchRefused: explainServed,
  readReplicaPreferred: explainServed,

  // These events record their own cause.
  bitFlipped: explainRecorded,
  snapshotSendFailed: explainRecorded,
  messagePassedCut: explainRecorded,
  clientDropped: explainRecorded,
  clientUnmuted: explainRecorded,
  recordsExpired: explainRecorded,
  segmentsDeleted: explainRecorded,
  segmentsCompacted: explainRecorded,
  groupGenerationFormed: explainRecorded,
  groupConverted: explainRecorded,
  memberReconciled: explainRecorded,
  offsetsCommitted: explainRecorded,
  groupsLoaded: explainRecorded,
  groupsUnloaded: explainRecorded,
  isrProposed: explainRecorded,
  leaderProposed: explainRecorded,
  isrChanged: explainRecorded,
  eligibleChanged: explainRecorded,
  replicaRemoved: explainRecorded,
  joinAsked: explainRecorded,
  processStarted: explainRecorded,
  started: explainRecorded,
  campaignRepeated: explainRecorded,
  leaderLearned: explainRecorded,
  entryProposed: explainRecorded,
  readyTaken: explainRecorded,
  readyAdvanced: explainRecorded,
  writeStarted: explainRecorded,
  writeCompleted: explainRecorded,
  batchesFlushed: explainRecorded,
  segmentStarted: explainRecorded,
  segmentsRemoved: explainRecorded,
  offsetsReset: explainRecorded,
  offsetResetFailed: explainRecorded,
  operationEnded: explainRecorded,
  poisonRead: explainRecorded,
  positionReset: explainRecorded,
  consumerFailed: explainRecorded,
  consumerRestarted: explainRecorded,
  actionRefused: explainRecorded,
  logStartMoved: explainRecorded,
  markersSent: explainRecorded,
  transactionsLoaded: explainRecorded,
  transactionsUnloaded: explainRecorded,
};

export const isEventKind = (kind: string): kind is Kind => Object.hasOwn(ANSWERS, kind);

/** Null if the cause has not been recorded. `views` are the sentences of the run's latest events. */
export function explainEvent(now: Past, one: CausedEvent, views: Views): Answer | null {
  const found = ANSWERS[one.event.kind](now, one as never, views);
  return found && withDelay(now, one, found);
}

function explainGroup(
  now: Past,
  one: EventOf<"groupAssigned" | "groupRebalanceBegan" | "groupEpochBumped" | "groupEmptied">,
  views: Views,
): Answer | null {
  const trigger = triggerOf(now, one.id, one.event.groupId);
  const found = explainRecorded(now, one, views, trigger && rebalanceCause(now, trigger));
  const view = views.find(({ id }) => id === one.id);
  // The first clause of a trigger's own reason is that cause.
  const rule = view && ownReasons(view)[trigger === one ? 1 : 0];
  if (found === null || trigger === null) return found;
  return { ...found, reasons: [found.reasons[0], longPause(now, trigger) ?? rule] };
}

/** Explains the request that an event is a part of. */
function explainServed(now: Past, one: CausedEvent, views: Views): Answer | null {
  const payload = one.turn.message?.flight.payload;
  const request = now.world.history.requests.findLast(
    ({ frames }) => payload?.kind === "clientFrame" && frames?.request === payload.frame,
  );
  return request === undefined ? explainRecorded(now, one, views) : explainRequest(now, request);
}

/** Gives an event's own reason, with the message or the action that led to it. */
function explainRecorded(
  now: Past,
  one: CausedEvent,
  views: Views,
  cause?: Maybe<Finding>,
): Answer | null {
  const view = views.find(({ id }) => id === one.id);
  if (view === undefined) return null;
  const { event } = one;
  const owner = "client" in event && !one.node ? clientName(event.client) : nodeName(one.node || 1);
  const lane = "flight" in event ? event.flight.to.name : owner;
  const taken = actionIn(now, one.turn);
  const marks = [taken && deed(now, taken, lane), arrow(one.turn.message)];
  const last = step(one, view.what, view.why, { lane, tone: view.tone });
  const own = ownReasons(view);
  return answer(
    "event",
    questionOf(one) ?? plainText(view.what),
    cause ? [opening(cause), own[0]] : own,
    marks,
    last,
  );
}

/** The first two clauses of an event's own reason. */
export function ownReasons({ why }: EventView): Reasons {
  const [first = "", second] = plainText(why).split(/[.;] /);
  return [quoted(first), second !== undefined && quoted(second)];
}

/** Limits the search for an action's effects, because each candidate costs an answer. */
const EFFECTS_MAX = 12;

/** Restates an action, and lists the later events whose own answers lead back to it. */
export function explainAction(now: Past, taken: EventOf<"actionTaken">, views: Views): Answer {
  const { action } = taken.event;
  const effects = views
    .filter(({ id, importance }) => id > taken.id && importance === 2)
    .slice(0, EFFECTS_MAX)
    .flatMap((view) => {
      const one = now.event(view.id);
      const found = one?.node && !isIntervention(one.event) && explainEvent(now, one, views);
      if (!found) return [];
      const marks = [found.reasons, found.marks];
      const { what, why, tone } = view;
      const isEffect = hasStep([marks, crashOrigins(now, marks)], taken);
      return isEffect ? { text: what, marks: step(one, what, why, { tone, isFolded: true }) } : [];
    });
  const node = "from" in action ? action.from : "node" in action ? action.node : null;
  const done = deed(now, taken, typeof node === "number" ? nodeName(node) : "c1");
  const target = { isObserver: isObserver(now.world.options, node ?? now.nodes.length + 1) };
  const [{ note }, effect] = [actionDescription(action, target), effects.at(-1)];
  return answer(
    "event",
    `What followed after ${plainText(done.text)}?`,
    [
      tell`${opening(done)} at ${seconds(taken.atUs)}`,
      effect ? tell`Among its effects: ${effect}` : note !== undefined && quoted(note),
    ],
    effects,
  );
}

/** An action has no cause in the run, so the question is what it leaves the cluster waiting for. */
function explainAftermath(now: Past, { turn }: CausedEvent): Answer {
  return explainWaiting(now.through(turn));
}

function explainRoleChange(now: Past, change: RoleChange): Answer | null {
  const { from, to } = change.event;
  if (to === "leader") return explainElection(now, change);
  if (from === "leader") return explainStepDown(now, change);
  if (to === "candidate" || (to === "preCandidate" && from !== "candidate"))
    return explainCampaign(now, change);
  const start = now.before(change).role(change.node);
  return start && explainDefeat(now, start);
}
