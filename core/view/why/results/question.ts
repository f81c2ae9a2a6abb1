import type { CausedEvent } from "../../../sim/index.ts";
import { nodeName, partitionNoun } from "../../narration/richText.ts";

/** The question about an event that records its own cause. Null for one that is never the headline. */
export function questionOf({ node, event }: CausedEvent): string | null {
  const n = nodeName(node);
  switch (event.kind) {
    case "clientMuted":
      return `Why did ${n} stop reading from ${event.clientId || "a client"}?`;
    case "clientDropped":
      return `Why did ${n} close a connection?`;
    case "groupRebalanceBegan":
    case "groupAssigned":
    case "groupEpochBumped":
      return `Why did group ${event.groupId} start a rebalance?`;
    case "replicaTruncated":
      return `Why did ${n} start its log of ${event.topic}-${event.partition} again?`;
    case "groupEmptied":
      return `Why did group ${event.groupId} become empty?`;
    case "offsetsReset":
    case "offsetResetFailed":
      return `What happened to the offsets of group ${event.group}?`;
    case "pollDeadlineMissed":
      return `Why did c${event.client} miss its poll deadline?`;
    case "commitFailed":
      return `Why did c${event.client}'s commit fail?`;
    case "poisonRead":
      return `Why could c${event.client} not process a record?`;
    case "positionReset":
      return `Why did c${event.client} move to offset ${event.toOffset}?`;
    case "consumerFailed":
      return `Why did c${event.client} fail?`;
    case "groupConverted":
      return `What happened to group ${event.groupId}?`;
    case "transactionChanged":
      if (event.state === "Empty") return `Why did ${event.transactionalId} get a new epoch?`;
      return `Why is transaction ${event.transactionalId} ${
        event.state === "Ongoing"
          ? "open"
          : event.state.endsWith("Commit")
            ? "committed"
            : "aborted"
      }?`;
    case "recordsExpired":
      return `Why did the records in ${partitionNoun(event).text} expire?`;
    case "snapshotTaken":
      return `Why did ${n} take a snapshot?`;
    case "diskSpaceReturned":
      return `Why could ${n} write again?`;
    case "bitFlipped":
      return `What happened to ${n}'s disk?`;
    case "messagePassedCut":
      return "Why did the message pass the cut?";
    default:
      return null;
  }
}
