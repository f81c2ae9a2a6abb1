import { NO_NODE } from "../../../base/index.ts";
import type { MetadataCommand } from "../../../metadata/command.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import type { RichText } from "../../model/text.ts";
import { joined, nodeList, nodeNoun, partitionNoun, say, spelled } from "../richText.ts";
import type { Noun } from "../richText.ts";

/** A change to one partition, which shares a line with the same change to other partitions. */
export interface Fold {
  /** Equal for the changes that share a line. */
  readonly key: string;
  readonly partition: Noun;
  /** Replaces the event's own sentence if no other partition has changed. */
  readonly one?: RichText;
  readonly many: (partitions: readonly Noun[]) => RichText;
}

/** `context` must not include the command yet. */
export function foldOf(command: MetadataCommand, context: EventContext): Fold | undefined {
  switch (command.kind) {
    case "completeReassignment":
      return fold(partitionNoun(command), "have moved");
    case "updateIsr": {
      const { nodes, verb } = context.isrChange(command);
      return {
        key: `${nodes.join()} ${verb}`,
        partition: partitionNoun(command),
        many: ({ length }) => say`${nodeList(nodes)} ${verb} ${spelled(length)} ISRs.`,
      };
    }
    case "setPartitionLeader":
    case "reportPartitionLeader": {
      const partition = partitionNoun(command);
      const before = context.partitionOf(command)?.leader ?? NO_NODE;
      if (command.leader === NO_NODE) return fold(partition, "are offline");
      if ("unclean" in command && command.unclean)
        return fold(partition, "have leaders from outside the ISR");
      if (before === NO_NODE || before === command.leader) return fold(partition, "have leaders");
      return {
        ...fold(partition, "have new leaders"),
        one: say`${partition} has a new leader: ${nodeNoun(command.leader)}.`,
      };
    }
    default:
      return undefined;
  }
}

const fold = (partition: Noun, predicate: string): Fold => ({
  key: predicate,
  partition,
  many: (all) =>
    say`${all.length > 2 ? `${all.length} partitions` : joined(all.map((one) => [one]))} ${predicate}.`,
});
