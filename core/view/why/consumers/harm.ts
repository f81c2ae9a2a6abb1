/** Why a group processed records twice or never, and why a poison record stops it. */
import type { GroupHistory } from "../../../world/consumption/groupHistory.ts";
import type { Harm, Upset } from "../../../world/consumption/lane.ts";
import type { LogSummary } from "../../../world/consumption/logSummary.ts";
import { clientName } from "../../cluster/eventContext.ts";
import { commitFailure } from "../../narration/events/consumerEventView.ts";
import { clientNoun, offsetRange, partitionNoun, say, seconds } from "../../narration/richText.ts";
import { deed } from "../action.ts";
import { type Answer, answer, type Finding, forgotten, opening } from "../answer.ts";
import { type Reasons, sentenceOf, shown, tell } from "../answer.ts";
import { type Marks, step } from "../diagram.ts";
import { isAbout } from "../fetch.ts";
import type { EventOf, Past } from "../past.ts";
import { rebalanceCause, triggersOf } from "../results/clients.ts";
import {
  clientOfMember,
  consumerStep,
  crashOf,
  missedDeadline,
  poisonCrash,
  withoutReader,
} from "./member.ts";

/** Explains the latest repeat or skip. Null if the group has had none. */
export function explainHarm(past: Past, group: GroupHistory, kind: Harm["kind"]): Answer | null {
  const isRepeat = kind === "repeat";
  const title = `Why did group ${group.name} ${isRepeat ? "process records again" : "skip records"}?`;
  const harm = group.lastHarm(kind, past.atUs);
  if (harm === undefined) return group.hasForgotten(kind) ? forgotten(title) : null;
  const reasons = (isRepeat ? repeatReasons : skipReasons)(past, group.name, harm);
  return answer(
    isRepeat ? "repeated" : "skipped",
    title,
    reasons,
    commitStep(past, group.name, harm),
  );
}

function repeatReasons(past: Past, group: string, harm: Harm): Reasons {
  const { cause, commit, offsets, log, atUs } = harm;
  const [reader, partition] = [clientNoun(harm.client), partitionNoun(log)];
  const resumed =
    harm.successor !== undefined
      ? tell`It finished its poll of ${partition}, although ${clientNoun(harm.successor)} had already processed offset ${offsets[0]}`
      : shown(
          commit === undefined
            ? tell`The group had no commit for ${partition}, so ${reader} repeated the work from offset ${offsets[0]}`
            : tell`The last commit of ${partition} was offset ${commit[1]} at ${seconds(commit[0])}, so ${reader} repeated the work from offset ${offsets[0]}`,
          handoverStep(past, group, harm),
        );
  if (cause === null) return [resumed];
  const c = clientNoun(cause.client);
  const failed = past.first(
    "commitFailed",
    (one) => one.event.client === cause.client && one.atUs >= lastCommitUs(harm, cause),
  );
  const failure =
    failed &&
    failed.atUs <= Math.max(atUs, cause.kind === "left" ? past.atUs : 0) &&
    shown(
      tell`its commit failed with ${commitFailure(failed.event).exception}`,
      consumerStep(failed),
    );
  switch (cause.kind) {
    case "crashed":
      return [
        opening(
          tell`${crashOf(past, cause.client, cause.atUs)} before it had committed its last work`,
        ),
        resumed,
      ];
    case "left": {
      const missed = missedDeadline(past, cause.client, cause.atUs);
      return [failure ? tell`${missed}, so ${failure}` : missed, resumed];
    }
    case "reset":
      return [opening(resetOf(past, group, cause)), resumed];
    case "stopped":
      return [tell`${c} stopped before it had committed its last work`, resumed];
    case "expired":
    case "rebalanced": {
      const trigger = triggersOf(past, group).findLast((one) => one.atUs <= cause.atUs);
      const lost = failure
        ? tell`${c} lost ${partition} after ${failure}`
        : tell`${c} lost ${partition} before it had committed its last work`;
      return [trigger ? tell`${rebalanceCause(past, trigger)}, and ${lost}` : lost, resumed];
    }
    default:
      return [resumed];
  }
}

/** A member that has left fails to commit only afterwards, and any other one before it loses its partitions. */
const lastCommitUs = ({ commit }: Harm, cause: Upset): number =>
  cause.kind === "left" ? cause.atUs : (commit?.[0] ?? 0);

function skipReasons(past: Past, group: string, harm: Harm): Reasons {
  const { cause, commit, offsets, log } = harm;
  const partition = partitionNoun(log);
  const missed = tell`${offsetRange(offsets[0], offsets[1] - 1)} of ${partition}`;
  const early = commit
    ? tell`The group had already committed offset ${commit[1]} at ${seconds(commit[0])}, and a partition's next reader starts at the commit`
    : null;
  if (cause === null) return [tell`The group moved past ${missed}`, early];
  const c = clientNoun(cause.client);
  const isOwn = ({ atUs, event }: EventOf<"positionReset" | "poisonRead">): boolean =>
    atUs <= harm.atUs && event.client === cause.client && isAbout(event, log);
  const reset = past.last("positionReset", isOwn);
  switch (cause.kind) {
    case "crashed":
      return [
        opening(tell`${crashOf(past, cause.client, cause.atUs)} before it had processed ${missed}`),
        early,
      ];
    case "reset":
      return [
        opening(resetOf(past, group, cause)),
        tell`That committed offset ${commit![1]}, which is past ${missed}`,
      ];
    case "givenUp":
      return [
        shown(
          tell`${c} could not process the poison record at ${missed}`,
          consumerStep(past.last("poisonRead", isOwn)),
        ),
        tell`It is set to skip such a record, and keeps no copy of it`,
      ];
    case "noOffset":
      return [
        shown(
          tell`The group had no commit for ${partition}, and auto.offset.reset is latest`,
          consumerStep(reset),
        ),
        tell`${c} therefore started at the end of the log, after ${missed}`,
      ];
    case "deleted": {
      const policy = reset === null ? "" : `=${reset.event.policy}`;
      const from = commit?.[1] === offsets[0] ? ` from the last commit, offset ${offsets[0]},` : "";
      return [
        opening(tell`${deletionOf(past, log, offsets[0])} before the group had read it`),
        shown(
          tell`To avoid an OffsetOutOfRangeException, auto.offset.reset${policy} moved ${c}${from} to offset ${reset?.event.toOffset ?? offsets[1]}`,
          consumerStep(reset),
        ),
      ];
    }
    default:
      return [tell`${c} lost the partition before it had processed ${missed}`, early];
  }
}

/** Explains why a log starts after the position of a group that does not read it. Null if none does. */
export function explainOvertaking(past: Past, { name, current }: GroupHistory): Answer | null {
  const lane = current.find(({ isOvertaken }) => isOvertaken);
  if (lane === undefined) return null;
  const { log, lastLoss, progress } = lane;
  return answer(
    "skipped",
    `Why has ${log.key} deleted records that group ${name} has not processed?`,
    [
      opening(
        tell`${deletionOf(past, log, progress.reached)}, because a log does not wait for its consumers`,
      ),
      withoutReader(past, log, lastLoss),
    ],
  );
}

/** A clause such as "the topic's retention.ms deleted offset 51 of orders-0". */
function deletionOf(past: Past, log: LogSummary, offset: number): Finding {
  const record = tell`offset ${offset} of ${partitionNoun(log)}`;
  const isPast = ({ atUs, event }: EventOf<"logStartMoved">): boolean =>
    atUs >= log.createdAtUs && isAbout(event, log) && event.from <= offset && offset < event.to;
  const moved = past.first("logStartMoved", isPast);
  if (moved === null) return tell`the log lost ${record}`;
  const expired = past.last(
    "recordsExpired",
    ({ event }) => isAbout(event, log) && event.toOffset === moved.event.to,
  );
  const why = say`The log start offset moved to ${moved.event.to}.`;
  const actor =
    expired === null ? "a DeleteRecords request" : `the topic's ${expired.event.option}`;
  const deleted = tell`${actor} deleted ${record}`;
  return shown(deleted, step(moved, sentenceOf(opening(deleted)), why, { tone: "warn" }));
}

function resetOf(past: Past, group: string, { atUs }: Upset): Finding {
  const taken = past.last(
    "actionTaken",
    ({ event: { action } }) =>
      action.kind === "resetOffsets" && action.group === group && action.atUs === atUs,
  );
  return taken === null ? tell`the group's offsets were reset` : deed(past, taken, "c1");
}

function commitStep(past: Past, group: string, { commit, log }: Harm): Marks {
  const one = past.last(
    "offsetsCommitted",
    ({ atUs, event }) => atUs === commit?.[0] && event.groupId === group && event.errorCode === 0,
  );
  const what = say`Group ${group} committed offset ${commit?.[1] ?? 0} of ${partitionNoun(log)}.`;
  return step(one, what, say`A partition's next reader starts at its last commit.`);
}

/** The assignment with which the repeating member got the partition. */
function handoverStep(past: Past, group: string, { atUs, client, log }: Harm): Marks {
  const one = past
    .events("groupAssigned", "memberReconciled")
    .findLast(
      ({ atUs: assignedAtUs, event }) =>
        assignedAtUs <= atUs &&
        "groupId" in event &&
        event.groupId === group &&
        (event.kind !== "memberReconciled" ||
          clientOfMember(past, event.memberId) === clientName(client)),
    );
  const what = say`Group ${group} assigned ${partitionNoun(log)} to ${clientNoun(client)}.`;
  return step(one, what, [], { isFolded: one?.event.kind === "groupAssigned" });
}

/** Explains the poison record that has last crashed a member. Null if none has. */
export function explainPoison(past: Past, { name }: GroupHistory): Answer | null {
  const crashes = past.all(
    "poisonRead",
    ({ event }) => event.group === name && event.handling === "crash",
  );
  const last = crashes.at(-1);
  if (last === undefined) return null;
  const own = crashes.filter(
    ({ event }) => isAbout(event, last.event) && event.offset === last.event.offset,
  );
  return answer(
    "waiting",
    `Why does a poison record crash the consumers of group ${name}?`,
    [
      opening(tell`${poisonCrash(last)} before it could commit past that record`),
      tell`A partition's next reader starts at the last commit, and so reads the same record`,
    ],
    own.slice(-3).map(consumerStep),
    consumerStep(own[0]),
  );
}
