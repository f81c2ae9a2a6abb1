import type { PartitionView } from "@chronik/core/view";

interface MemberRole {
  readonly title: string;
  readonly tags: readonly ("voter" | "learner" | "old" | "new")[];
}

/** A node's role in a moving Raft group; null if it is not a member of one. */
export function memberRole(move: PartitionView["move"], node: string): MemberRole | null {
  const { voters = [], oldVoters = [], learners = [] } = move?.members ?? {};
  const [isOld, isNew] = [oldVoters.includes(node), voters.includes(node)];
  if (isOld && isNew) return { title: "Old + new voter", tags: ["old", "new"] };
  if (isOld) return { title: "Old voter", tags: ["old"] };
  if (isNew && oldVoters.length > 0) return { title: "New voter", tags: ["new"] };
  if (isNew) return { title: "Voter", tags: ["voter"] };
  return learners.includes(node) ? { title: "Learner", tags: ["learner"] } : null;
}
