import { majorityOf } from "../../metadata/majority.ts";

/** A Raft group's members, as node ids. */
export interface Configuration {
  readonly voters: readonly number[];
  readonly learners: readonly number[];
  /** The old voters of a joint configuration; absent in any other. */
  readonly votersOutgoing?: readonly number[];
}

export const JOINT_RULE =
  "A joint configuration needs a majority of the old voters and a majority of the new voters.";

export function isMajority(
  { voters, votersOutgoing = voters }: Configuration,
  nodes: readonly number[],
): boolean {
  return [voters, votersOutgoing].every(
    (set) => set.filter((node) => nodes.includes(node)).length >= majorityOf(set.length),
  );
}

/** Completes "It needs …", as in "3 of 5 votes". */
export const majorityText = ({ voters, votersOutgoing }: Configuration, unit = ""): string =>
  votersOutgoing === undefined
    ? `${majorityOf(voters.length)} of ${voters.length} ${unit}`.trim()
    : "majorities of the old and the new voters";
