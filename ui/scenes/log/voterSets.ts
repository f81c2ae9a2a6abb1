import { majorityOf } from "@chronik/core/view/parts";
import { entryAt, leaderLog } from "./facts.ts";
import type { LogInput } from "./facts.ts";

/** One half of a joint configuration. */
export interface VoterSet {
  readonly name: "old" | "new";
  readonly voters: readonly string[];
  /** The thing that is counted, such as "entry 5" or "votes for n4". */
  readonly subject: string;
  readonly counted: readonly string[];
  /** Null while the count would give away an answer, or if there is nothing to count. */
  readonly hasMajority: boolean | null;
}

/** Counts a candidate's votes, or else the replicas of the leader's last entry, if that node uses the configuration. */
export function voterSets({ world, isAnswerHidden }: LogInput): VoterSet[] {
  const { joint } = world.raft;
  if (joint === undefined) return [];
  const campaigner = joint.appliedBy.find(
    (name) =>
      world.nodes[name]?.role === "candidate" && world.nodes[name].term === world.summary.term,
  );
  const leader = world.nodes[joint.appliedBy.find((name) => name === world.summary.leader) ?? ""];
  const candidate = leader?.term === world.summary.term ? undefined : world.nodes[campaigner ?? ""];
  const entry = leader && leaderLog(world)?.cells.at(-1);
  const counts = (voter: string): boolean => {
    if (candidate !== undefined) return candidate.votes[voter] === "granted";
    const own = entry && entryAt(world.logs[voter], entry.index);
    return own !== undefined && own.term === entry?.term && own.state !== "memory";
  };
  const subject = candidate ? `votes for ${candidate.name}` : entry ? `entry ${entry.index}` : "";
  return (["old", "new"] as const).map((name) => {
    const voters = joint[name];
    const counted = voters.filter(counts);
    const hasMajority =
      isAnswerHidden || subject === "" ? null : counted.length >= majorityOf(voters.length);
    return { name, voters, subject, counted, hasMajority };
  });
}
