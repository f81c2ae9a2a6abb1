import type { NodeView, WorldView } from "@chronik/core/view";
import { majorityOf } from "@chronik/core/view/parts";
import { greatest } from "d3-array";
import { entryAt, isManual, leaderLog } from "./facts.ts";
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

export const jointOf = (world: WorldView): WorldView["raft"]["joint"] =>
  world.raft.joint ?? changeAtEndOfLog(world);

type Count = Pick<VoterSet, "subject" | "counted">;

/** Counts the candidates' votes, or else the replicas of the leader's entry, if that node takes part in the change. */
export function voterSets(input: LogInput): VoterSet[] {
  const { world, isAnswerHidden } = input;
  const joint = jointOf(world);
  if (joint === undefined) return [];
  const nodes = joint.appliedBy
    .flatMap((name) => world.nodes[name] ?? [])
    .filter(({ term }) => term === world.summary.term);
  const candidates = nodes.filter(({ role }) => role === "candidate");
  const isLed =
    joint.appliedBy.includes(world.summary.leader ?? "") &&
    (candidates.length === 0 || nodes.some(({ role }) => role === "leader"));
  return (["old", "new"] as const).map((name) => {
    const voters = joint[name];
    const { subject, counted } = isLed
      ? replicasIn(voters, input)
      : votesIn(voters, candidates, world);
    const hasMajority =
      isAnswerHidden || subject === "" ? null : counted.length >= majorityOf(voters.length);
    return { name, voters, subject, counted, hasMajority };
  });
}

/** The sets of voters just before and after a joint configuration, while the leader's log ends with one of its two entries. */
function changeAtEndOfLog(world: WorldView): WorldView["raft"]["joint"] {
  const log = leaderLog(world);
  const entry = log?.cells.at(log.cells.at(-1)?.change === "leaveJoint" ? -2 : -1);
  const { promoted, demoted } = entry ?? {};
  if (log === undefined || promoted === undefined || demoted === undefined) return undefined;
  const voters = (added: readonly string[], removed: readonly string[]): string[] =>
    world.nodeNames.filter(
      (name) =>
        added.includes(name) ||
        (world.nodes[name]?.membership === "voter" && !removed.includes(name)),
    );
  return { old: voters(demoted, promoted), new: voters(promoted, demoted), appliedBy: [log.node] };
}

/** Counts the entry that the step has committed, or else the leader's last one. */
function replicasIn(voters: readonly string[], input: LogInput): Count {
  const { world, isAnswerHidden } = input;
  const log = leaderLog(world)!;
  const hasCommitted =
    isManual(input) && !isAnswerHidden && log.commit > (world.log.recent?.afterIndex ?? Infinity);
  const entry = hasCommitted ? entryAt(log, log.commit) : log.cells.at(-1);
  if (entry === undefined) return { subject: "", counted: [] };
  const counted = voters.filter((voter) => {
    const own = entryAt(world.logs[voter], entry.index);
    return own?.term === entry.term && own.state !== "memory";
  });
  return { subject: `entry ${entry.index}`, counted };
}

/** Until one of several candidates has a response, each set counts the votes that it has cast for its favorite. */
function votesIn(
  voters: readonly string[],
  candidates: readonly NodeView[],
  world: WorldView,
): Count {
  const counter =
    candidates.length === 1
      ? candidates[0]
      : candidates.find(({ name, votes }) => Object.keys(votes).some((voter) => voter !== name));
  const counts = (counter ? [counter] : candidates).map(({ name, term, votes }) => ({
    subject: `votes for ${name}`,
    counted: voters.filter((voter) =>
      counter
        ? votes[voter] === "granted"
        : world.nodes[voter]?.votedFor === name && world.nodes[voter].term === term,
    ),
  }));
  return greatest(counts, ({ counted }) => counted.length) ?? { subject: "", counted: [] };
}
