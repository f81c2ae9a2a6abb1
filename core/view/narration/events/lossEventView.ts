import type { NodeId } from "../../../base/index.ts";
import type { BrokerEvent } from "../../../broker/event.ts";
import type { Acceptance } from "../../../world/appendedBatch.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";
import type { RichText } from "../../model/text.ts";
import { atStart, count, nodeNoun, offsetRange, partitionNoun, say } from "../richText.ts";

type Of<Kind extends BrokerEvent["kind"]> = Extract<BrokerEvent, { kind: Kind }>;

/** Returns null unless the new leader is missing records that a previous leader accepted. */
export function leaderChanged(
  node: NodeId,
  event: Of<"partitionLeaderChanged">,
  context: EventContext,
): EventDraft | null {
  const loss = context.ledger?.lossIn(event);
  if (loss === undefined) return null;
  const [from, { to, acceptance }] = [Math.min(event.logEndOffset, loss.from), loss];
  const isOne = from === to;
  const range = atStart({ text: offsetRange(from, to), ref: null });
  return draft(
    2,
    "bad",
    say`${range} of ${partitionNoun(event)} ${isOne ? "is" : "are"} lost.`,
    say`The new partition leader, ${nodeNoun(node)}, does not have ${isOne ? "it" : "them"}; ${waitedFor(acceptance)}.`,
  );
}

function waitedFor({ acks, node }: Acceptance): RichText {
  if (acks === 0) return say`acks=0 did not wait for any disk`;
  if (acks === 1) return say`acks=1 waited only for ${nodeNoun(node)}'s disk`;
  return say`acks=all had promised durability`;
}

export function replicaTruncated(
  node: NodeId,
  event: Of<"replicaTruncated">,
  context: EventContext,
): EventDraft {
  const { toOffset, fromOffset, committedCount, restartsAt } = event;
  if (restartsAt !== undefined)
    return draft(
      2,
      "plain",
      say`${nodeNoun(node)} starts its log of ${partitionNoun(event)} again, at offset ${restartsAt}.`,
      say`The partition leader has deleted the earlier records.`,
    );
  const isLost = context.ledger?.lossIn(event) !== undefined;
  const them = fromOffset - toOffset === 1 ? "it" : "them";
  return draft(
    2,
    isLost || committedCount > 0 ? "bad" : "warn",
    say`${nodeNoun(node)} truncated ${offsetRange(toOffset, fromOffset - 1)} of ${partitionNoun(event)}.`,
    committedCount > 0
      ? say`The partition leader came from outside the ISR: ${count(committedCount, "committed record is", "committed records are")} lost.`
      : say`The partition leader does not have ${them}${isLost ? say`, so data that ${nodeNoun(node)} accepted is lost` : ""}.`,
  );
}
