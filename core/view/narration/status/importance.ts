import type { MetadataCommand } from "../../../metadata/command.ts";
import type { Action } from "../../../actions/actions.ts";
import type { WorldEvent } from "../../../world/worldEvent.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import { isInternal } from "../../cluster/partitionView.ts";
import type { EventView } from "../../model/event.ts";

/** How much an event matters to the user, least first. */
export const RANKS = [
  // A state that is no news.
  "routine",
  // A change to an internal topic, which is no result.
  "internal",
  // A success whose change has a more telling result, or the failure of an earlier action's request.
  "response",
  // An event on the way to a result.
  "passing",
  // The user's record on its way to an acknowledgment.
  "record",
  // The links of the chain that an action starts, from its first to its last.
  "start",
  "repair",
  "campaign",
  "raftLeader",
  "broker",
  "replicas",
  "service",
  // The outcome of what the user asked for.
  // A request that has failed or is still open matters less than a change that it has made.
  "request",
  "outcome",
  // A consumer's trouble, which the rebalance that follows it must not hide.
  "consumer",
  "duplicate",
  // A state in which something is still under way.
  "pending",
  // Harm that lasts: a state, and a loss.
  "harm",
  "disaster",
] as const;

export type Rank = (typeof RANKS)[number];

/** Whether an event of this rank stays news until the next action. */
export const isResult = (rank: Rank): boolean =>
  rank !== "internal" && rank !== "passing" && rank !== "campaign";

/** The user's last action and transactions. */
export interface Asked {
  /** The last action. */
  readonly action: Action | null;
  /** Whether that action is a fault, so that any request is from before it. */
  readonly isFault: boolean;
  /** The transactional ids whose transactions the user begins and ends. */
  readonly transactionalIds: ReadonlySet<string>;
}

const REQUESTS: readonly (Action["kind"] | undefined)[] = [
  "produce",
  "resend",
  "consume",
  "createTopic",
  "setRetention",
  "deleteTopic",
  "admin",
  "repair",
  "removeNode",
];

const GROUP_ACTIONS: readonly (Action["kind"] | undefined)[] = [
  "startConsumer",
  "startProcessor",
  "stopClient",
  "restartClient",
  "rebalance",
  "expireMember",
];

export function rankOf(
  { event }: WorldEvent,
  view: EventView,
  asked: Asked,
  context: EventContext,
): Rank {
  if (view.drama === "loss" || view.drama === "violation") return "disaster";
  // A request that a fault has interrupted is one of the things that the fault affects.
  const served = asked.isFault ? "service" : "outcome";
  switch (event.kind) {
    case "commandApplied":
      return event.noOpReason === null ? commandRank(event.command, context) : "passing";
    case "requestEnded":
      if (view.tone === "bad") return "duplicate";
      if (view.tone !== "ok") return REQUESTS.includes(asked.action?.kind) ? "request" : "response";
      return view.importance === 1 ? "response" : served;
    case "transactionChanged":
      if (!asked.transactionalIds.has(event.transactionalId) && view.tone !== "warn") break;
      return event.state === "Empty" || event.cause === "load" ? "replicas" : "outcome";
    case "groupAssigned":
    case "groupEpochBumped":
    case "groupEmptied":
      return GROUP_ACTIONS.includes(asked.action?.kind) ? "outcome" : "replicas";
    case "roleChanged":
      // The node that the user has timed out has given up.
      if (asked.action?.kind === "timeOut" && event.from !== "leader" && event.to === "follower")
        return "start";
      break;
    default:
  }
  if (view.importance === 1) return "passing";
  switch (event.kind) {
    // A duplicate is acknowledged like a new record, which would hide it.
    case "duplicateFound":
      // A running producer's retries are routine, unless the user has provoked them.
      return context.producers.size === 0 || asked.action?.kind === "injectFault"
        ? "duplicate"
        : "repair";
    case "produceAnswered":
      // The last records of a producer that stops are still its traffic.
      return asked.action?.kind === "stopClient" ? "passing" : served;
    case "readProgressed":
      return event.read.state === "confirming" ? "passing" : served;
    case "pollDeadlineMissed":
    case "poisonRead":
    case "positionReset":
    case "consumerFailed":
      return "consumer";
    case "commitFailed":
    case "offsetsReset":
    case "offsetResetFailed":
    case "membershipChanged":
    case "damageFound":
    case "snapshotTaken":
      return "outcome";
    case "roleChanged":
      if (event.to === "candidate") return "campaign";
      return event.to === "leader" ? "raftLeader" : event.from === "leader" ? "start" : "passing";
    case "replicaTruncated":
      return isInternal(event.topic) ? "internal" : "repair";
    case "logTruncated":
    case "snapshotInstalled":
      return "repair";
    case "brokerSessionEnded":
      return "broker";
    case "recovered":
    case "groupOpened":
    case "writeTorn":
    case "syncFailed":
    case "syncLied":
      return "start";
    default:
      return "passing";
  }
}

function commandRank(command: MetadataCommand, context: EventContext): Rank {
  if ("topic" in command && isInternal(command.topic)) return "internal";
  switch (command.kind) {
    case "createTopic":
    case "deleteTopic":
    case "createPartitions":
    case "alterTopic":
    case "deleteRecords":
    case "reassignPartition":
    case "completeReassignment":
    case "removeNode":
      return "outcome";
    case "setPartitionLeader": {
      // A leader that only starts a new epoch changes nothing for its clients.
      const cause = context.partitionOf(command)?.leaderProposals.get(command.leader)?.cause;
      return cause === "isrChangeLost" ? "passing" : "service";
    }
    case "reportPartitionLeader":
      return command.lagging === undefined ? "service" : "passing";
    case "registerBroker":
    case "unfenceBroker":
      // A node that runs alone is its own controller.
      return context.members.voters.length > 1 || context.hasObservers ? "broker" : "passing";
    case "updateIsr":
      return "replicas";
    default:
      return "passing";
  }
}
