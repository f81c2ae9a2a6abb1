import type { NodeId } from "../base/ids.ts";
import { listItems } from "./otherOptions.ts";

/** The replicas of a topic that a replication throttle applies to. */
export type ThrottledReplicas =
  | "all"
  | readonly { readonly partition: number; readonly node: NodeId }[];

/**
 * Parses `leader.replication.throttled.replicas` or `follower.replication.throttled.replicas`: "*", or a list of
 * PARTITION:BROKER. Returns null for any other text, which earlier releases may have stored.
 */
export function parseThrottledReplicas(text: string): ThrottledReplicas | null {
  const items = listItems(text).filter((item) => item !== "");
  if (items.join() === "*") return "all";
  if (!items.every((item) => /^\d+:\d+$/.test(item))) return null;
  return items.map((item) => {
    const [partition, node] = item.split(":");
    return { partition: Number(partition), node: Number(node) as NodeId };
  });
}
