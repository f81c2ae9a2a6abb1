import type { WorldEvent } from "../../world/worldEvent.ts";
import type { EventView } from "../model/event.ts";
import { nameNoun, say } from "./richText.ts";
import { withoutLeader } from "./status/electionSentence.ts";
import { leaderTerm } from "./status/sceneWords.ts";
import type { Scene, Sentences } from "./status/sentence.ts";
import { ruleBroken } from "./status/harmSentence.ts";

/**
 * Most explanations are inferred from what correct code does: a node that voted must have found the candidate's
 * log up to date. "facts" leaves them out, along with all predictions, for code that may be wrong.
 */
export type Narration = "explained" | "facts";

/** The events whose second sentence only repeats the event's own data. */
const REPORTED: ReadonlySet<WorldEvent["event"]["kind"]> = new Set([
  "ruleBroken",
  "entryProposed",
  "leaderLearned",
  "recordsAppended",
  "recovered",
  "stopped",
  "damageFound",
  "writeTorn",
  "clientDropped",
]);

export function factualEvent(view: EventView, { event }: WorldEvent): EventView {
  return REPORTED.has(event.kind) ? view : { ...view, why: [] };
}

export function factualSentence(scene: Scene): Sentences {
  const { leader, commit, lastIndex } = scene.summary;
  return (
    ruleBroken(scene) ??
    withoutLeader(scene) ?? {
      what: say`${nameNoun(leader ?? "")} is the Raft leader in ${leaderTerm(scene)}.`,
      why: say`The last index is ${lastIndex}, and the commit index is ${commit}.`,
      subject: "leader",
      rank: "routine",
    }
  );
}
