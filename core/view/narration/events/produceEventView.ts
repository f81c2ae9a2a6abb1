import type { NodeId } from "../../../base/index.ts";
import type { BrokerEvent } from "../../../broker/event.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";
import type { RichText } from "../../model/text.ts";
import { nodeList, nodeNoun, nodeSet, partitionNoun, reportedOnDisk, say } from "../richText.ts";
import type { TopicPartition } from "../richText.ts";

type Of<Kind extends BrokerEvent["kind"]> = Extract<BrokerEvent, { kind: Kind }>;

export function produceWaiting(
  node: NodeId,
  event: Of<"produceWaiting">,
  context: EventContext,
): EventDraft {
  if (event.acks === 1) {
    return draft(
      1,
      "plain",
      say`${nodeNoun(node)} waits for its own disk before responding.`,
      say`acks=1: only the partition leader must have the record for ${partitionNoun(event)} on disk.`,
    );
  }
  const followers = isrOf(event, context).filter((member) => member !== node);
  // Low importance, because the status sentence names the replicas that are still behind.
  return draft(
    1,
    "plain",
    followers.length === 0
      ? say`${nodeNoun(node)} waits for its own disk before responding.`
      : say`${nodeNoun(node)} waits for ${nodeList(followers)} before responding.`,
    say`acks=all: every in-sync replica must have offset ${event.lastOffset} of ${partitionNoun(
      event,
    )} on disk.`,
  );
}

export function produceAnswered(
  node: NodeId,
  event: Of<"produceAnswered">,
  context: EventContext,
): EventDraft | null {
  const { acks, waitedFor, baseOffset } = event;
  const n = nodeNoun(node);
  if (event.errorCode !== 0) {
    if (acks !== 0) return null;
    const why = say`${n} rejected it, and with acks=0 the producer is not notified.`;
    return draft(2, "bad", say`A record for ${partitionNoun(event)} is lost.`, why);
  }
  // The request was forwarded, and the leader's response was already described.
  if (waitedFor === "leader") return null;
  const loss = context.ledger?.lossIn(event);
  if (loss !== undefined) {
    return draft(
      2,
      "bad",
      say`${n} accepted offset ${baseOffset} of ${partitionNoun(event)}, which is lost.`,
      say`${nodeNoun(loss.leader)} is now the partition leader, but ${n} does not know that.`,
    );
  }
  if (acks === 0) {
    return draft(
      2,
      "plain",
      say`${n} accepted a record for ${partitionNoun(event)} without responding.`,
      say`acks=0: the producer does not wait for a disk and is not notified of a loss.`,
    );
  }
  const what =
    partitionNoun(event).text === context.followed
      ? say`${n} committed the record and acknowledged it.`
      : say`${n} acknowledged offset ${baseOffset} of ${partitionNoun(event)}.`;
  return draft(2, "ok", what, acknowledgedBecause(node, event, context));
}

const KAFKA_DIFFERS = "Apache Kafka would not wait for an fsync.";

function acknowledgedBecause(
  node: NodeId,
  event: Of<"produceAnswered">,
  context: EventContext,
): RichText {
  if (event.waitedFor === "group") return say`A majority of its Raft group has it on disk.`;
  const holders = event.acks === 1 ? [node] : isrOf(event, context);
  const liars = context.liars(holders);
  if (event.acks === 1) {
    return liars.length > 0
      ? reportedOnDisk(say`acks=1: ${nodeNoun(node)} says that it is`, liars)
      : say`acks=1: the partition leader, ${nodeNoun(node)}, has it on disk. ${KAFKA_DIFFERS}`;
  }
  return liars.length > 0
    ? reportedOnDisk(say`acks=all: every in-sync replica says that it is`, liars)
    : say`acks=all: the ISR, ${nodeSet(holders)}, has it on disk. ${KAFKA_DIFFERS}`;
}

export const isrOf = (place: TopicPartition, context: EventContext): readonly number[] =>
  context.metadataOf(place)?.isr ?? [];
