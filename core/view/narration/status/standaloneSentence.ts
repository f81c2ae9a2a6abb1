import { nameNoun, say } from "../richText.ts";
import { isActive, nodesOf } from "./sceneWords.ts";
import type { Scene, Sentences } from "./sentence.ts";

/** Describes a standalone node. Returns null in a cluster. */
export function standaloneSentence(scene: Scene): Sentences | null {
  const [node] = nodesOf(scene);
  if (node?.membership !== "standalone") return null;
  const n = nameNoun(node.name);
  if (isActive(node)) {
    return {
      what: say`${n} runs alone, without Raft.`,
      why: say`There is no election or quorum: a write is committed once it is on its disk.`,
      subject: `role:${node.name}`,
      rank: "routine",
    };
  }
  return {
    what: node.isDamaged
      ? say`${n}'s log is corrupted, and there is no other replica.`
      : say`${n} is ${node.isPaused ? "paused" : "down"}, and no other node can take over.`,
    why: say`It runs without Raft, so its disk holds the only copy of the data.`,
    subject: `role:${node.name}`,
  };
}
