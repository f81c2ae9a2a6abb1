import type { MetadataReadView, NodeView } from "@chronik/core/view";
import type { PageState } from "../page.ts";
import { firstReason, forAction } from "./command.ts";
import type { Command, Submenu } from "./command.ts";
import { notActive, notVoting } from "./processCommands.ts";

const READ_MODES: readonly MetadataReadView["mode"][] = ["local", "readIndex", "lease"];

/** Reads of the topic list from a node's replica of the metadata. */
export function readCommands(node: NodeView): readonly Command[] {
  const { name, id } = node;
  const submenu: Submenu = { name: `Read topics on ${name}`, short: "Read topics", picks: "any" };
  return READ_MODES.map((mode) => ({
    id: `readMetadata:${mode}:${name}`,
    ...forAction({ kind: "readMetadata", node: id, mode }),
    words: "metadata stale linearizable raft",
    section: "member",
    submenu,
    refusal: firstReason(notVoting(node), ...notActive(node)),
  }));
}

/** Empty unless the node is waiting for its promotion. */
export function promoteCommands({ name, id }: NodeView, { world }: PageState): readonly Command[] {
  if (!world?.raft.heldLearners.includes(name)) return [];
  return [
    {
      id: `promote:${name}`,
      ...forAction({ kind: "promote", node: id }),
      words: "learner voter member",
      section: "member",
      refusal: null,
    },
  ];
}
