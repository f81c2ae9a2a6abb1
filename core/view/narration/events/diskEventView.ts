import type { NodeId } from "../../../base/ids.ts";
import type { WorldEvent } from "../../../world/worldEvent.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";
import {
  asSentence,
  count,
  entryNoun,
  firstSentenceOf,
  nodeList,
  nodeNoun,
  nodeSet,
  say,
  seconds,
} from "../richText.ts";
import type { EventContext } from "../../cluster/eventContext.ts";

type Event = WorldEvent["event"];
type Of<Kind> = Extract<Event, { kind: Kind }>;

/** Describes disk, segment, snapshot and membership events. */
export function diskEventView(
  node: NodeId,
  event: Event,
  context: EventContext,
): EventDraft | null {
  const n = nodeNoun(node);
  switch (event.kind) {
    case "bitFlipped":
      return draft(
        2,
        "bad",
        say`A bit flipped on ${n}'s disk.`,
        say`Byte ${event.byte} of ${shortName(event.file)} changed. A node checks its log only when it starts.`,
      );
    case "writeTorn":
      return draft(
        2,
        "bad",
        say`${n}'s last write is torn.`,
        say`Only ${bytes(event.keptBytes)} reached the disk; the other ${event.lostBytes} did not.`,
      );
    case "syncFailed":
      return draft(
        2,
        "bad",
        say`An fsync failed on ${n}.`,
        say`The unsynced data is lost, and a successful retry would not bring it back.`,
      );
    case "syncLied":
      return draft(
        2,
        "bad",
        say`${n}'s disk lied about an fsync.`,
        say`It reported success without persisting anything, and ${n} cannot tell.`,
      );
    case "diskWiped":
      return draft(
        2,
        "warn",
        say`${n}'s disk was wiped.`,
        say`The cluster removed the node; it restarts with an empty disk and asks to rejoin.`,
      );
    case "diskReplaced":
      return event.backupAtUs === null
        ? draft(
            2,
            "bad",
            say`${context.lastActor} powered off ${n} and wiped its disk.`,
            say`Its votes and everything it acknowledged are gone, and no broker knows yet.`,
          )
        : draft(
            2,
            "bad",
            say`${context.lastActor} powered off ${n} and restored its backup from ${seconds(event.backupAtUs)}.`,
            say`Everything it wrote since then is gone, and no broker knows yet.`,
          );
    case "outOfService":
      // The first event reports the cause. Later ones only update what the broker is waiting for.
      return context.node(node).running
        ? draft(2, "warn", say`${n} is out of service.`, say`${firstSentenceOf(event.reason)}`)
        : draft(1, "plain", say`${n} is still out of service.`, say`${event.reason}`);
    case "damageFound":
      return draft(
        2,
        "bad",
        say`${n} found corruption in its log.`,
        say`${asSentence(event.sentence)}`,
      );
    case "diskFull":
      return draft(
        2,
        "warn",
        say`${n}'s disk is full.`,
        say`It rejects new records and retries the write until space is available.`,
      );
    case "diskSpaceReturned":
      return draft(
        2,
        "ok",
        say`${n} is writing again.`,
        say`Its disk has free space, and the queued writes go first.`,
      );
    default:
      return logFileEvent(node, event, context) ?? memberEvent(node, event, context);
  }
}

/** Describes segment and snapshot events. */
function logFileEvent(node: NodeId, event: Event, context: EventContext): EventDraft | null {
  const n = nodeNoun(node);
  switch (event.kind) {
    case "segmentStarted":
      return draft(
        1,
        "plain",
        say`${n} started log segment ${event.segment}.`,
        say`The previous segment is closed because it is full or no longer needed.`,
      );
    case "segmentsRemoved":
      return draft(
        1,
        "plain",
        say`${n} removed ${segments(event)} of its log.`,
        say`A snapshot covers their contents, so they are no longer needed.`,
      );
    case "snapshotTaken":
      return draft(
        context.isSnapshotRequested(node) ? 2 : 1,
        "ok",
        say`${n} took a snapshot up to ${entryNoun(event.index)}.`,
        say`The snapshot (${bytes(event.sizeBytes)}) is durable, so the entries it covers can be discarded.`,
      );
    case "snapshotSent":
      return draft(
        1,
        "plain",
        say`${n} sent ${nodeNoun(event.to)} a snapshot up to ${entryNoun(event.index)}.`,
        say`The entries that ${nodeNoun(event.to)} needs are no longer in ${n}'s log.`,
      );
    case "snapshotSendFailed":
      return draft(
        1,
        "warn",
        say`A snapshot from ${n} did not reach ${nodeNoun(event.to)}.`,
        say`A leader resends a snapshot once its follower responds.`,
      );
    case "snapshotInstalled":
      return draft(
        2,
        "ok",
        say`${n} installed a snapshot from ${nodeNoun(event.from)}, up to ${entryNoun(event.index)}.`,
        say`The snapshot replaces its log, which had fallen too far behind.`,
      );
    default:
      return null;
  }
}

/** Describes each membership change once, when the leader applies it. */
function memberEvent(node: NodeId, event: Event, context: EventContext): EventDraft | null {
  if (event.kind === "joinAsked") {
    if (context.node(node).hasAskedToJoin) return null;
    return draft(
      1,
      "plain",
      say`${nodeNoun(node)} asked to join the cluster.`,
      say`Its disk is new, so it must catch up before it can ${context.isObserver(node) ? "hold partitions" : "vote"}.`,
    );
  }
  if (event.kind !== "membershipChanged" || context.node(node).role !== "leader") return null;
  return membershipChanged(node, event, context);
}

function membershipChanged(
  node: NodeId,
  event: Of<"membershipChanged">,
  context: EventContext,
): EventDraft | null {
  const { voters, learners, votersOutgoing } = event;
  if (votersOutgoing !== undefined)
    return draft(
      2,
      "ok",
      say`${nodeNoun(node)} entered the joint configuration.`,
      say`It needs a majority of ${nodeSet(votersOutgoing)} and a majority of ${nodeSet(voters)}.`,
    );
  if (context.members.votersOutgoing !== undefined)
    return draft(
      2,
      "ok",
      say`The ${voters.length === 1 ? "only voter is" : "voters are"} now ${nodeList(voters)}.`,
      say`${nodeNoun(node)} left the joint configuration, so it needs only their majority.`,
    );
  const promoted = voters.filter((voter) => !context.members.voters.includes(voter));
  if (promoted.length > 0) {
    return draft(
      2,
      "ok",
      say`${nodeList(promoted)} is a voter ${promoted.some((voter) => context.everVoted.has(voter)) ? "again" : "now"}.`,
      say`It has all committed entries and now counts toward the majority.`,
    );
  }
  const added = learners.find((learner) => !context.members.learners.includes(learner));
  if (added !== undefined && context.isObserver(added))
    return draft(
      2,
      "ok",
      say`${nodeNoun(added)} is an observer.`,
      say`It receives every entry, but has no vote.`,
    );
  if (added !== undefined) {
    const waiting = learners.filter((learner) => !context.isObserver(learner));
    return draft(
      2,
      "ok",
      say`${nodeList(waiting)} ${waiting.length === 1 ? "is a learner" : "are learners"}.`,
      say`${waiting.length === 1 ? "It" : "Each"} receives every entry, but has no vote.`,
    );
  }
  const members: readonly number[] = [...voters, ...learners];
  const left = context.members.voters.filter((voter) => !members.includes(voter));
  const gone = context.members.learners.filter((learner) => !members.includes(learner));
  if (gone.length > 0)
    return draft(
      2,
      "plain",
      say`${nodeList(gone)} has left; the voters are ${nodeSet(voters)}.`,
      say`${context.isObserver(gone[0]!) ? "An observer" : "A learner"} has no vote, so the majority stays the same.`,
    );
  if (left.length === 0) return null;
  return draft(
    2,
    "warn",
    say`${nodeList(left)} is no longer a voter.`,
    say`The remaining ${voters.length === 1 ? "voter is" : "voters are"} ${nodeList(voters)}.`,
  );
}

/** Strips the zero padding from a file name. */
const shortName = (file: string): string => file.replace(/0+(?=\d)/, "");

const bytes = (number: number): string => count(number, "byte", "bytes");

function segments({ from, to }: Of<"segmentsRemoved">): string {
  return from === to ? `segment ${from}` : `segments ${from} to ${to}`;
}
