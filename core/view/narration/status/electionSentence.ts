import { nameNoun, say, seconds, termNoun } from "../richText.ts";
import { isActive, nodesOf, termOf, votersOf } from "./sceneWords.ts";
import type { Scene, Sentences } from "./sentence.ts";
import type { NodeView } from "../../model/node.ts";

export function withoutLeader(scene: Scene): Sentences | null {
  if (scene.summary.leader !== null) return null;
  const active = nodesOf(scene).filter(isActive);
  const candidate = active.find(({ role }) => role === "candidate" || role === "preCandidate");
  const what = leaderless(scene, active);
  if (candidate !== undefined) {
    const votes = Object.values(candidate.votes).filter((vote) => vote === "granted").length;
    const word = candidate.role === "candidate" ? "votes" : "pre-votes";
    return {
      what,
      why: say`${nameNoun(candidate.name)} has ${votes} of ${votersOf(scene).length} ${word} and needs ${candidate.votesNeeded}.`,
    };
  }
  const first = nextTimer(active);
  if (first?.timer == null) return { what, why: say`No election timer is running.` };
  return {
    what,
    why: say`${nameNoun(first.name)}'s election timer expires next, at ${seconds(first.timer.expiresAtUs)}.`,
  };
}

/** A leader from an older term may still be running. */
function leaderless({ summary: { term }, raft }: Scene, active: readonly NodeView[]) {
  if (term === 0 && raft?.followed) return say`${active.length} nodes start with empty logs.`;
  if (term === 0) {
    return active.length === 1
      ? say`${nameNoun(active[0]!.name)} starts with an empty disk.`
      : say`${active.length} nodes start with empty disks.`;
  }
  const old = active.find(({ role }) => role === "leader");
  return old === undefined
    ? say`There is no Raft leader.`
    : say`There is no Raft leader in ${termNoun(term)}; ${nameNoun(old.name)} still acts as leader in ${termOf(old)}.`;
}

/** Returns the node whose election timer expires first. */
export function nextTimer(nodes: readonly NodeView[]): NodeView | null {
  let first: NodeView | null = null;
  for (const node of nodes) {
    if (node.timer === null) continue;
    if (first?.timer == null || node.timer.expiresAtUs < first.timer.expiresAtUs) first = node;
  }
  return first;
}
