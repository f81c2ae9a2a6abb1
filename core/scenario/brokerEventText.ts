import { nodeName } from "../base/format.ts";
import type { NodeId } from "../base/ids.ts";
import { NO_NODE } from "../base/ids.ts";
import type { BrokerEvent } from "../broker/event.ts";
import { partitionKey } from "../metadata/clusterMetadata.ts";
import { errorName } from "../wire/index.ts";
import type { WorldEvent } from "../world/worldEvent.ts";
import { names } from "./eventText.ts";
import { formatRange } from "./logText.ts";
import { messageText } from "./messageText.ts";

type EventOf<Kind extends BrokerEvent["kind"]> = Extract<BrokerEvent, { kind: Kind }>;

/**
 * Describes an event about messages, partitions or groups. The `events` directive prints these only if `only`
 * names their kind.
 */
export function brokerEventText({ event }: WorldEvent): string | null {
  switch (event.kind) {
    case "messageLost":
      return `${messageText(event.flight)}: ${LOSSES[event.reason]}`;
    case "readProgressed":
      return readText(event.read);
    case "brokerSessionEnded":
      return `expires ${nodeName(event.broker)}'s session`;
    case "leaderProposed":
      return proposedLeaderText(event);
    case "partitionLeaderChanged":
      return `${keyOf(event)}: ${leaderText(event.to)} in epoch ${event.leaderEpoch}${beforeText(event.from)}`;
    case "isrProposed":
      return `${keyOf(event)}: proposes the ISR ${names(event.isr)}: ${event.reason}`;
    case "isrChanged":
      return `${keyOf(event)}: the ISR is ${names(event.to)}`;
    case "commandApplied":
      return event.noOpReason === null
        ? `applies ${event.command.kind}`
        : `applies ${event.command.kind} as a no-op: ${event.noOpReason}`;
    case "recordsAppended": {
      const { baseOffset, lastOffset, asLeader } = event;
      return `${keyOf(event)}: appends offset ${formatRange(baseOffset, lastOffset)} as ${roleText(asLeader)}`;
    }
    case "highWatermarkAdvanced":
      return `${keyOf(event)}: high watermark ${event.from} -> ${event.to} as ${roleText(event.asLeader)}`;
    case "batchesFlushed":
      return `${keyOf(event)}: flushes offset ${formatRange(event.fromOffset, event.toOffset - 1)} to ${event.file}`;
    case "replicaRemoved":
      return `${keyOf(event)}: removes its replica`;
    case "recordsExpired":
      return `${keyOf(event)}: records up to offset ${event.toOffset - 1} expire (${event.option})`;
    case "logStartMoved":
      return `${keyOf(event)}: log start offset ${event.from} -> ${event.to}`;
    case "segmentsDeleted":
      return `${keyOf(event)}: deletes its segments up to offset ${event.toOffset - 1}`;
    case "segmentsCompacted":
      return `${keyOf(event)}: compacts offsets ${formatRange(event.fromOffset, event.toOffset - 1)} from ${event.recordsBefore} to ${event.recordsAfter} records`;
    case "produceDecided":
      return `${keyOf(event)}: completes a produce request: ${errorName(event.errorCode)}`;
    case "duplicateFound": {
      const { producerId, baseOffset } = event;
      return `${keyOf(event)}: detects a duplicate of producer ${producerId}'s batch at offset ${baseOffset}`;
    }
    case "fetchRefused":
      return `${keyOf(event)}: rejects a consumer's fetch: ${errorName(event.errorCode)}`;
    case "readReplicaPreferred":
      return `${keyOf(event)}: redirects a consumer to ${nodeName(event.replica)} in its rack`;
    case "produceForwarded":
      return `${keyOf(event)}: forwards a produce request to ${nodeName(event.to)}`;
    case "groupRebalanceBegan":
      return `${event.groupId}: starts a rebalance: ${event.reason}`;
    case "groupGenerationFormed":
      return `${event.groupId}: generation ${event.generation} has ${event.memberIds.length} ${event.memberIds.length === 1 ? "member" : "members"}`;
    case "groupAssigned":
      return `${event.groupId}: generation ${event.generation} has its assignment`;
    case "transactionChanged":
      return `${event.transactionalId}: ${event.state} in epoch ${event.producerEpoch}`;
    case "groupEpochBumped":
      return `${event.groupId}: group epoch ${event.groupEpoch}: ${event.reason}`;
    case "memberReconciled":
      return `${event.groupId}: a member in epoch ${event.memberEpoch} has [${event.assigned.join(" ")}] and revokes [${event.revoking.join(" ")}]`;
    case "groupConverted":
      return `${event.groupId}: switches to the ${event.to} protocol`;
    case "groupEmptied":
      return `${event.groupId}: the group is empty`;
    default:
      return null;
  }
}

function readText(read: EventOf<"readProgressed">["read"]): string {
  const { mode, state, confirmedBy, index, leaseLeftUs, topics, failure } = read;
  const parts = [
    `${mode} read: ${state}`,
    confirmedBy.length > 0 && `confirmed by ${names(confirmedBy)}`,
    leaseLeftUs !== undefined && "within the lease",
    index !== undefined && `read index ${index}`,
    topics !== undefined && `topics ${topics.join(" ") || "none"}`,
    failure,
  ];
  return parts.filter(Boolean).join(", ");
}

const LOSSES = {
  cut: "lost in a network partition",
  loss: "lost on a lossy link",
  nodeDown: "lost because the receiver is down",
  dropped: "dropped",
} as const;

function proposedLeaderText(event: EventOf<"leaderProposed">): string | null {
  const { leader, unclean, cause } = event;
  // Stored transcripts list only the elections that the controller starts itself.
  if (cause !== "leaderLost" && cause !== "eligible" && cause !== "preferred") return null;
  const what = leader === NO_NODE ? "proposes no leader" : `proposes ${nodeName(leader)} as leader`;
  const why =
    cause === "preferred"
      ? ", the preferred replica"
      : cause === "eligible"
        ? ", an eligible replica"
        : "";
  return `${keyOf(event)}: ${what}${why}${unclean ? ", from outside the ISR" : ""}`;
}

const keyOf = (event: { readonly topic: string; readonly partition: number }): string =>
  partitionKey(event.topic, event.partition);

const leaderText = (leader: NodeId): string =>
  leader === NO_NODE ? "there is no leader" : `${nodeName(leader)} is the leader`;

const beforeText = (leader: NodeId): string =>
  leader === NO_NODE ? "" : `, replacing ${nodeName(leader)}`;

const roleText = (asLeader: boolean): string => (asLeader ? "leader" : "follower");
