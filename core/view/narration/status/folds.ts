import { NO_NODE } from "../../../base/index.ts";
import type { MetadataCommand } from "../../../metadata/command.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import { isInternal } from "../../cluster/partitionView.ts";
import type { RichText } from "../../model/text.ts";
import { nodeList, nodeNoun, partitionList, partitionNoun, say, spelled } from "../richText.ts";
import type { Noun } from "../richText.ts";

/** A change to one partition, replica or node, which shares a line with the same change to others. */
export interface Fold {
  /** Equal for the changes that share a line. */
  readonly key: string;
  /** A change replaces the earlier one with the same subject, unless its event changes a state. */
  readonly subject?: string;
  readonly partition?: Noun;
  readonly node?: number;
  /** The sentence for all changes of the line, or null if the event's own sentence says it all. */
  readonly sentence: (line: readonly Fold[]) => RichText | null;
}

/** The changes that a command makes. `context` must not include the command yet. */
export function foldsOf(command: MetadataCommand, context: EventContext): readonly Fold[] {
  const omitsInternal = [...context.partitions.keys()].some(isInternal);
  const fold = (partition: Noun, predicate: string, one: RichText | null = null): Fold => ({
    key: predicate,
    partition,
    sentence: (line) => {
      const all = line.map((each) => each.partition!);
      return all.length === 1 ? one : say`${partitionList(all, omitsInternal)} ${predicate}.`;
    },
  });
  switch (command.kind) {
    case "completeReassignment":
      return [fold(partitionNoun(command), "have moved")];
    case "registerBroker":
      return [nodeFold("registered", command.node, () => "registered with the controller")];
    case "unfenceBroker":
      return [
        nodeFold(
          "unfenced",
          command.node,
          (count) => `${count > 1 ? "are" : "is"} no longer fenced`,
        ),
      ];
    case "updateIsr": {
      const before: readonly number[] = context.metadataOf(command)?.isr ?? [];
      const after: readonly number[] = command.isr;
      return [...before, ...after]
        .filter((node) => before.includes(node) !== after.includes(node))
        .map((node) => isrFold(partitionNoun(command), node, after.includes(node), omitsInternal));
    }
    case "setPartitionLeader":
    case "reportPartitionLeader": {
      const [partition, leader] = [partitionNoun(command), nodeNoun(command.leader)];
      const before = context.metadataOf(command)?.leader ?? NO_NODE;
      if (command.leader === NO_NODE) return [fold(partition, "are offline")];
      if ("unclean" in command && command.unclean)
        return [fold(partition, "have leaders from outside the ISR")];
      if (before === command.leader)
        return [
          fold(partition, "have their leaders back", say`${leader} leads ${partition} again.`),
        ];
      return before === NO_NODE
        ? [fold(partition, "are online", say`${partition} is online, led by ${leader}.`)]
        : [fold(partition, "have new leaders", say`${partition} has a new leader: ${leader}.`)];
    }
    default:
      return [];
  }
}

function isrFold(partition: Noun, node: number, hasJoined: boolean, omitsInternal: boolean): Fold {
  const verb = hasJoined ? "joined" : "left";
  const sentence = (line: readonly Fold[]): RichText => {
    const nodes = nodesIn(line);
    const { size } = new Set(line.map((one) => one.partition!.text));
    if (size === 1) return say`${nodeList(nodes)} ${verb} the ISR of ${partition}.`;
    const isUneven = line.length < nodes.length * size;
    const isrs = omitsInternal ? "ISRs of your topics" : "ISRs";
    return say`${nodeList(nodes)} ${verb} ${spelled(size)} ${isrs}${isUneven ? " in total" : ""}.`;
  };
  return { key: verb, subject: `isr:${partition.text}:${node}`, partition, node, sentence };
}

/** Something that a node has done, which `predicate` words for a number of nodes. */
export const nodeFold = (
  key: string,
  node: number,
  predicate: (count: number) => string,
): Fold => ({
  key,
  subject: `${key}:${node}`,
  node,
  sentence: (line) => say`${nodeList(nodesIn(line))} ${predicate(line.length)}.`,
});

const nodesIn = (line: readonly Fold[]): number[] =>
  [...new Set(line.map(({ node }) => node!))].sort((a, b) => a - b);
