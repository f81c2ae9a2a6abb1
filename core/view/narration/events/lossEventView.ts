import type { NodeId } from "../../../base/index.ts";
import type { BrokerEvent } from "../../../broker/event.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";
import type { RichText } from "../../model/text.ts";
import { atStart, count, nodeNoun, offsetRange, partitionNoun, say } from "../richText.ts";

type Of<Kind extends BrokerEvent["kind"]> = Extract<BrokerEvent, { kind: Kind }>;

const STRONGEST_FIRST = [-1, 1, 0];

/** Returns null unless the new leader is missing records that a previous leader accepted. */
export function leaderChanged(
  node: NodeId,
  event: Of<"partitionLeaderChanged">,
  context: EventContext,
): EventDraft | null {
  const lost = context.ledger?.lossIn(event)?.batches;
  if (lost === undefined) return null;
  const [from, to] = [Math.min(event.logEndOffset, lost[0]!.baseOffset), lost.at(-1)!.lastOffset];
  const { acks, node: by } = STRONGEST_FIRST.flatMap(
    (strongest) =>
      lost.findLast(({ acceptance }) => acceptance?.acks === strongest)?.acceptance ?? [],
  )[0]!;
  const isOne = from === to;
  const range = atStart({ text: offsetRange(from, to), ref: null });
  return draft(
    2,
    "bad",
    say`${range} of ${partitionNoun(event)} ${isOne ? "is" : "are"} lost.`,
    say`The new partition leader, ${nodeNoun(node)}, does not have ${isOne ? "it" : "them"}; ${waitedFor(acks, by)}.`,
  );
}

function waitedFor(acks: 0 | 1 | -1, by: number): RichText {
  if (acks === 0) return say`acks=0 did not wait for any disk`;
  if (acks === 1) return say`acks=1 waited only for ${nodeNoun(by)}'s disk`;
  return say`acks=all had promised durability`;
}

export function replicaTruncated(
  node: NodeId,
  event: Of<"replicaTruncated">,
  context: EventContext,
): EventDraft {
  const { toOffset, fromOffset, committedCount } = event;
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
