import type { PartitionChange } from "../../../metadata/index.ts";
import { isInternal } from "../../cluster/partitionView.ts";
import { nodeList, partitionNoun } from "../../narration/richText.ts";
import { type Answer, blamedEach, shown, tell } from "../answer.ts";
import { distinct, hasStep } from "../diagram.ts";
import type { Fault } from "../faults.ts";
import { fenceCause, fenceOf } from "../fence.ts";
import { findPartition, leaveCause } from "../partition.ts";
import type { EventOf, Past } from "../past.ts";

type Applied = EventOf<"commandApplied">;

/** A node that has lost a partition's leadership or its place in an ISR. */
interface Loser {
  readonly node: number;
  readonly applied: Applied;
}

/**
 * One headline sums up the changes of many partitions, and its question is about the first. If other faults are behind
 * the later changes of the same kind, they take the place of the answer's second sentence.
 */
export function withSiblings(now: Past, first: Applied, found: Answer): Answer {
  const { kind } = first.event.command;
  if (found.fact !== (kind === "updateIsr" ? "outOfIsr" : "partitionLeader")) return found;
  const endId = now.first("actionTaken", ({ id }) => id > first.id)?.id ?? Infinity;
  const isSibling = ({ id, event }: Applied): boolean =>
    first.id < id && id < endId && event.command.kind === kind;
  const losers = now
    .all("commandApplied", isSibling)
    .flatMap((applied) =>
      applied.event.changes.flatMap(losersOf).map((node) => ({ node, applied })),
    );
  const others = distinct(losers, ({ node }) => node)
    .map((loser) => ({ ...loser, fault: faultOf(now, loser) }))
    .filter(({ fault }) => fault && !hasStep(found.reasons[0], fault.event));
  if (others.length === 0) return found;
  const what = kind === "updateIsr" ? "left an ISR" : "lost the lead of a partition";
  const more = blamedEach(
    others,
    ({ fault }) => fault,
    (some) => tell`${nodeList(some.map(({ node }) => node))} also ${what}`,
  );
  // The diagram stays about the first change.
  return { ...found, reasons: [shown(found.reasons[0], found.reasons[1]), { ...more, marks: [] }] };
}

function losersOf({ before, after }: PartitionChange): readonly number[] {
  if (before === null || after === null || isInternal(after.topic)) return [];
  const left = before.isr.filter((node) => !after.isr.includes(node));
  return before.leaderEpoch === after.leaderEpoch ? left : [before.leader, ...left];
}

function faultOf(now: Past, { node, applied }: Loser): Fault | null | undefined {
  const { command, index } = applied.event;
  const past = now.before(applied);
  if (command.kind !== "updateIsr") {
    const fence = fenceOf(past, applied.node, node);
    return fence && fenceCause(past, fence, node).fault;
  }
  const partition = findPartition(now, partitionNoun(command).text);
  const left = partition?.isrChanges.find((one) => one.applied.event.index === index);
  return left && leaveCause(now, partition!, left, node)[0].fault;
}
