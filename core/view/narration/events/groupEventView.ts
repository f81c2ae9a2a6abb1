import type { NodeId } from "../../../base/index.ts";
import type { EpochReason, RebalanceReason } from "../../../broker/groups/groupEvent.ts";
import { errorName } from "../../../wire/index.ts";
import type { ErrorCode } from "../../../wire/index.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import { errorReason } from "../errorReason.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";
import { count, joined, nodeNoun, partitionNoun, say } from "../richText.ts";
import type { WorldEvent } from "../../../sim/index.ts";

/** Describes consumer group events. Returns null for routine and unrelated events. */
export function groupEventView(
  node: NodeId,
  event: WorldEvent["event"],
  context: EventContext,
): EventDraft | null {
  switch (event.kind) {
    case "groupRebalanceBegan":
      return draft(
        2,
        "plain",
        say`Group ${event.groupId} is rebalancing.`,
        say`${GROUP_REASONS[event.reason]}; the coordinator, ${nodeNoun(node)}, waits for all members to rejoin.`,
      );
    case "groupGenerationFormed":
      return draft(
        1,
        "plain",
        say`Group ${event.groupId} is in generation ${event.generation}.`,
        say`${count(event.memberIds.length, "member has", "members have")} joined; the group leader, ${event.leader}, assigns the partitions.`,
      );
    case "groupAssigned":
      return draft(
        2,
        "ok",
        say`Group ${event.groupId} has rebalanced.`,
        say`The assignment for generation ${event.generation} is replicated and sent to the members.`,
      );
    case "groupEpochBumped":
      return draft(
        2,
        "plain",
        say`Group ${event.groupId} has a new assignment, in epoch ${event.groupEpoch}.`,
        say`${GROUP_REASONS[event.reason]}; the coordinator, ${nodeNoun(node)}, moves only the partitions that must change owner.`,
      );
    case "memberReconciled":
      return event.revoking.length === 0
        ? null
        : draft(
            1,
            "plain",
            say`A member of group ${event.groupId} must give up ${count(event.revoking.length, "partition", "partitions")}.`,
            say`It keeps ${event.assigned.length}; the next owner waits for its confirmation.`,
          );
    case "groupConverted":
      return draft(
        2,
        "plain",
        say`Group ${event.groupId} now uses the ${event.to} protocol.`,
        say`Its members keep running.`,
      );
    case "groupEmptied":
      return draft(
        1,
        "plain",
        say`Group ${event.groupId} is now empty.`,
        say`Its committed offsets are kept.`,
      );
    case "groupsLoaded":
      return event.groupCount === 0
        ? null
        : draft(
            1,
            "plain",
            say`${nodeNoun(node)} now coordinates ${count(event.groupCount, "group", "groups")}.`,
            say`It is the partition leader of ${partitionNoun({ topic: "__consumer_offsets", partition: event.partition })} and has loaded the committed offsets.`,
          );
    case "offsetsCommitted":
      // Like individual records, commits are too frequent to list while a continuous producer is running.
      return event.errorCode === 0 && context.producers.size > 0 ? null : committed(node, event);
    case "offsetsReset":
      return draft(
        2,
        "ok",
        say`Group ${event.group!} is reset to the ${event.to} offsets of ${event.topic}.`,
        say`The coordinator has replicated the new offsets; the group's next consumers start there.`,
      );
    case "offsetResetFailed":
      return draft(
        2,
        "warn",
        say`The reset of group ${event.group!} failed.`,
        say`${resetFailure(event.errorCode)}`,
      );
    // `groupsLoaded` already covers `groupsUnloaded`.
    default:
      return null;
  }
}

function resetFailure(errorCode: ErrorCode | null): string {
  if (errorCode === null) return "A broker did not respond, so the outcome is unknown.";
  const name = errorName(errorCode);
  const reason = name === "UNKNOWN_MEMBER_ID" ? "the group was not empty" : errorReason(name);
  return `The last error was ${name}: ${reason}.`;
}

const OFFSETS_MAX = 3;

function committed(
  node: NodeId,
  { groupId, offsets, errorCode }: Extract<WorldEvent["event"], { kind: "offsetsCommitted" }>,
): EventDraft | null {
  if (offsets.length === 0) return null;
  const others = offsets.length - OFFSETS_MAX;
  const what = joined([
    ...offsets
      .slice(0, OFFSETS_MAX)
      .map((one) => say`offset ${one.committedOffset} of ${partitionNoun(one)}`),
    ...(others > 0 ? [say`${count(others, "more offset", "more offsets")}`] : []),
  ]);
  return errorCode === 0
    ? draft(
        1,
        "plain",
        say`Group ${groupId} committed ${what}.`,
        say`The coordinator, ${nodeNoun(node)}, has replicated the commit; after a rebalance, the group resumes there.`,
      )
    : draft(
        1,
        "warn",
        say`Group ${groupId} could not commit ${what}.`,
        say`The coordinator, ${nodeNoun(node)}, responded with ${errorName(errorCode)}.`,
      );
}

export const GROUP_REASONS: Readonly<Record<EpochReason | RebalanceReason, string>> = {
  memberJoined: "A consumer joined",
  memberRejoined: "A consumer rejoined",
  memberLeft: "A consumer left",
  sessionEnded: "A consumer's session expired",
  assignmentNotFetched: "A consumer did not fetch its assignment",
  assignmentNotStored: "The assignment could not be replicated",
  memberFenced: "A consumer missed its rebalance timeout",
  subscriptionChanged: "A subscription changed",
  topicsChanged: "A subscribed topic changed",
  requested: "A rebalance was requested",
};
