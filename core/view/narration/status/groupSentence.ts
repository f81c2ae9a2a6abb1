import type { EventView, SentenceView } from "../../model/event.ts";
import type { FollowedGroupView } from "../../model/raft.ts";
import { count, nameNoun, say } from "../richText.ts";
import { nodesOf } from "./sceneWords.ts";
import type { Scene, Sentences } from "./sentence.ts";
import { sentenceView } from "./sentence.ts";
import { ruleBroken } from "./stateSentence.ts";

/** The status sentence while a partition's Raft group is followed. */
export function groupSentence(
  whole: Scene,
  { partition, group, isManual }: FollowedGroupView,
  events: readonly EventView[],
  lastActionId: number,
  stateSentence: (scene: Scene) => Sentences,
): SentenceView {
  if (group === null && whole.safety.violation === null) {
    return {
      eventId: 0,
      what: say`${partition} has no Raft group at this time.`,
      why: say`Go to another time, or follow the metadata group.`,
    };
  }
  // A record waits for its entry and not for an ISR.
  const scene = { ...whole, partitions: {}, requests: [] };
  // Time barely passes in Manual mode, so news ends with the next action.
  const isOver = isManual || scene.quorum !== null;
  const recent = isOver ? events.filter(({ id }) => id >= lastActionId) : events;
  // An election matters more than a message that was lost on the side.
  const news =
    isManual && recent.some(({ drama }) => drama) ? recent.filter(({ drama }) => drama) : recent;
  return sentenceView(
    scene,
    news,
    () =>
      ruleBroken(scene) ??
      awaitingMetadata(scene) ??
      (isManual ? manualElection(scene) : null) ??
      stateSentence(scene),
  );
}

function awaitingMetadata(scene: Scene): Sentences | null {
  const node = nodesOf(scene).find(({ awaitsMetadata }) => awaitsMetadata);
  if (node === undefined) return null;
  return {
    what: say`${nameNoun(node.name)} is waiting for metadata.`,
    why: say`It opens its Raft group once it has caught up with the cluster's controller.`,
  };
}

function manualElection(scene: Scene): Sentences | null {
  if (scene.summary.leader !== null) return null;
  const [candidate] = nodesOf(scene)
    .filter(({ role }) => role === "candidate" || role === "preCandidate")
    .sort((a, b) => b.term - a.term);
  if (candidate === undefined) {
    if (nodesOf(scene).some(({ role }) => role === "leader")) return null;
    return {
      what: say`There is no Raft leader.`,
      why: say`Timers are stopped. Time out a node to start an election.`,
    };
  }
  const { name, role, votes, votesNeeded } = candidate;
  const word = role === "candidate" ? "vote" : "pre-vote";
  const granted = Object.values(votes).filter((vote) => vote === "granted").length;
  return {
    what: say`${nameNoun(name)} has received ${count(granted, word, `${word}s`)} and needs ${votesNeeded}.`,
    why: say`A vote counts once its response is delivered.`,
    subject: `campaign:${name}`,
  };
}
