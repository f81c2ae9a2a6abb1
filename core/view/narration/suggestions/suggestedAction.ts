import type { ActionBody } from "../../../sim/index.ts";
import { nodeName } from "../richText.ts";
import type { Scene } from "../status/sentence.ts";
import type { PartitionView } from "../../model/partition.ts";
import { SAMPLE_RECORD } from "../../model/record.ts";
import type { SuggestedAction } from "../../model/suggestion.ts";

/** Builds the button for an action. */
export function act(action: ActionBody, label: string): SuggestedAction {
  const { nodes, node = nodes?.[0], ...fields } = action as { node?: number; nodes?: number[] };
  return { ...fields, ...(node && { node: nodeName(node) }), kind: "act", action, label };
}

/** Builds the button that produces a record to a partition via the named node. */
export function sendTo(name: string, partition: PartitionView, { nodes }: Scene): SuggestedAction {
  const node = nodes[name]?.id ?? null;
  const record = { topic: partition.topic, partition: partition.partition, ...SAMPLE_RECORD };
  return act({ kind: "produce", node, ...record }, `Send to ${name}`);
}

/** Builds the button that jumps to just before `us`. */
export const goBack = (us: number): SuggestedAction => ({
  kind: "seek",
  atUs: Math.max(0, us - 10_000),
  label: "Go back 10 ms",
});
