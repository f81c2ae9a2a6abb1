import type { CausedEvent } from "../../sim/index.ts";
import { requestOf } from "../cluster/requests/lastRequests.ts";
import type { ExplainedKind } from "../narration/events/eventSubject.ts";
import { partitionNoun, seconds } from "../narration/richText.ts";
import type { Answer } from "./answer.ts";
import { explainCampaign, explainDefeat } from "./campaign.ts";
import { explainWaiting } from "./cluster.ts";
import { explainDiskEvent, explainViolation } from "./disk.ts";
import { explainElection, explainStepDown, explainVote } from "./election.ts";
import { explainCommit, explainEntry } from "./entry.ts";
import { explainFence, explainSessionEnd } from "./fence.ts";
import { explainLostOffsets } from "./loss.ts";
import { explainMessageLoss } from "./message.ts";
import { explainMembership, explainNewTerm } from "./node.ts";
import { explainIsrChange, explainLeaderChange, findPartition } from "./partition.ts";
import type { EventOf, Past, RoleChange } from "./past.ts";
import { explainRead } from "./read.ts";
import {
  explainFollowedCommit,
  explainMismatch,
  explainSnapshot,
  explainTruncation,
} from "./repair.ts";
import { explainDuplicate, explainRequest, explainResponse } from "./request.ts";

type Answers = {
  readonly [Kind in ExplainedKind]: (now: Past, one: EventOf<Kind>) => Answer | null;
};

/** Each answer is about the event's own sentence, in the light of everything that has happened by `now`. */
const ANSWERS: Answers = {
  actionTaken: explainAftermath,
  powerLost: explainAftermath,
  processKilled: explainAftermath,
  diskReplaced: explainAftermath,
  recovered: explainAftermath,
  groupOpened: explainAftermath,
  roleChanged: explainRoleChange,
  termRaised: explainNewTerm,
  voteGranted: explainVote,
  voteRefused: explainVote,
  raftDeclined: (now, one) => {
    const { decision } = one.event;
    if (decision?.kind !== "commitWithheld") return explainMismatch(now, one);
    const then = explainEntry(now.through(one.turn), decision.index, decision.entryTerm);
    return (
      then && {
        ...then,
        title: `Why is entry ${decision.index} not committed at ${seconds(one.atUs)}?`,
      }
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
  outOfService: explainDiskEvent,
  brokerSessionEnded: explainSessionEnd,
  commandApplied: explainCommand,
  partitionLeaderChanged: explainLostOffsets,
  replicaTruncated: explainLostOffsets,
  produceDecided: explainResponse,
  produceAnswered: explainResponse,
  duplicateFound: explainResponse,
  requestEnded: (now, { event }) => {
    const request = requestOf(now.world.history.requests, event.request);
    const isOk = request?.outcome.kind === "answered" && request.outcome.errorCode === 0;
    return (
      request && ((isOk ? explainDuplicate(now, request) : null) ?? explainRequest(now, request))
    );
  },
};

export const isExplainedKind = (kind: string): kind is ExplainedKind =>
  Object.hasOwn(ANSWERS, kind);

/** Explains an event or, if it has no answer of its own, the request that it is a part of. Null if there is neither. */
export function explainEvent(now: Past, one: CausedEvent): Answer | null {
  const { event, turn } = one;
  if (isExplainedKind(event.kind)) return ANSWERS[event.kind](now, one as never);
  const payload = turn.message?.flight.payload;
  const request = now.world.history.requests.findLast(({ id, frames }) =>
    event.kind === "requestSent"
      ? id === event.request
      : payload?.kind === "clientFrame" && frames?.request === payload.frame,
  );
  return request === undefined ? null : explainRequest(now, request);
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

function explainCommand(now: Past, one: EventOf<"commandApplied">): Answer | null {
  const { index, command } = one.event;
  if (command.kind === "fenceBroker") return explainFence(now, one, command.node);
  const partition =
    "partition" in command
      ? findPartition(now.through(one.turn), partitionNoun(command).text)
      : null;
  const isOwn = ({ applied }: { readonly applied: EventOf<"commandApplied"> }): boolean =>
    applied.event.index === index;
  const [led, resized] = [partition?.leaderChanges.find(isOwn), partition?.isrChanges.find(isOwn)];
  if (partition && led)
    return explainLeaderChange(now, findPartition(now, partition.name) ?? partition, led);
  if (!partition || !resized) return explainEntry(now, index);
  const { from, to } = resized.change;
  return explainIsrChange(
    now,
    partition,
    resized,
    [...from, ...to].filter((node) => from.includes(node) !== to.includes(node)),
  );
}
