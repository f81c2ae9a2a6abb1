import type { NodeId } from "../../../base/ids.ts";
import type { BrokerEvent, RoleCause } from "../../../broker/event.ts";
import { proposedCommand } from "../../cluster/commands.ts";
import { reasonFor, voteText } from "../../decisions/decisions.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";
import { commandText, entryWord } from "../commandText.ts";
import {
  atStart,
  count,
  entryNoun,
  nodeList,
  nodeNoun,
  reportedOnDisk,
  say,
  termNoun,
} from "../richText.ts";
import { isMajority, isSplitVote, majorityText, voterWord } from "../majority.ts";
import type { Noun } from "../richText.ts";
import type { EventContext, NodeContext } from "../../cluster/eventContext.ts";
import type { RichText } from "../../model/text.ts";
import type { MetadataRead, ReadFailure } from "../../../broker/consensus/metadataRead.ts";
import type { WorldEvent } from "../../../world/worldEvent.ts";

type RoleChanged = Extract<BrokerEvent, { kind: "roleChanged" }>;

/** Describes election, vote and log replication events. */
export function raftEventView(
  node: NodeId,
  event: BrokerEvent,
  context: EventContext,
): EventDraft | null {
  const n = nodeNoun(node);
  switch (event.kind) {
    case "roleChanged":
      return roleChanged(node, event, context);
    case "termRaised":
      // A candidate's new term is described with its campaign.
      if (event.decision?.kind !== "higherTermReceived") return null;
      return draft(1, "plain", say`${n} moved to ${termNoun(event.to)}.`, reasonFor(event));
    case "raftDeclined":
      return event.decision?.kind === "commitWithheld"
        ? draft(
            1,
            "warn",
            say`${n} withheld the commit of ${entryNoun(event.decision.index)}.`,
            reasonFor(event),
          )
        : draft(
            context.isManual ? 2 : 1,
            "plain",
            say`An append failed ${n}'s consistency check.`,
            reasonFor(event),
          );
    case "leaderLearned":
      if (event.leader === node) return null;
      return draft(
        1,
        "plain",
        say`${n} follows ${nodeNoun(event.leader)}.`,
        say`It heard from the Raft leader of ${termNoun(event.term)}.`,
      );
    case "voteGranted":
    case "voteRefused":
      return event.candidate === node
        ? null
        : draft(1, "plain", voteText(node, event), reasonFor(event));
    case "entryProposed":
      return draft(
        1,
        "plain",
        say`${n} proposed ${entryNoun(event.index)} (${entryWord({ type: event.entryType, data: event.data }, proposedCommand(event))}).`,
        proposal(event),
      );
    case "logTruncated":
      return draft(
        2,
        "warn",
        say`${n} truncated ${entryRange(event.fromIndex, event.toIndex)} from its log.`,
        reasonFor(event),
      );
    case "committed":
      // Followers learn the commit index later.
      if (context.node(node).role !== "leader") return null;
      return committed(event, context);
    default:
      return null;
  }
}

function proposal(event: Extract<BrokerEvent, { kind: "entryProposed" }>): RichText {
  const { entryType, term } = event;
  const command = proposedCommand(event);
  if (entryType !== "EntryNormal")
    return say`The membership changes once the entry is committed and applied.`;
  return command === null
    ? say`A new Raft leader starts ${termNoun(term)} by appending an empty entry.`
    : say`Command: ${commandText(command)}.`;
}

function roleChanged(node: NodeId, event: RoleChanged, context: EventContext): EventDraft | null {
  if (event.from === "leader") return steppedDown(node, event);
  if (event.from === event.to) return campaignedAgain(node, event, context);
  const failed = event.from === "candidate" && event.to !== "leader";
  if (failed && event.cause !== "leaderFound") return electionFailed(node, event, context);
  if (event.to === "leader") return elected(node, event, context);
  if (event.to === "candidate") return becameCandidate(node, event, context);
  // A node that cannot reach a majority campaigns repeatedly without affecting the others.
  const cannotWin = context.effectiveLeader() !== null && !context.reachesMajority(node);
  if (event.to === "preCandidate") {
    return draft(
      cannotWin ? 1 : 2,
      "plain",
      say`${nodeNoun(node)} started a pre-vote.`,
      say`${timerExpired(event.cause, context.node(node))}; a pre-vote does not increase the term.`,
    );
  }
  // If another node has already won, that node's election is the more important event.
  const isImportant = !cannotWin && context.campaigners.includes(node);
  return draft(
    isImportant ? 2 : 1,
    "plain",
    say`${nodeNoun(node)} abandoned its campaign.`,
    abandonReason(node, event, context),
  );
}

function campaignedAgain(node: NodeId, event: RoleChanged, context: EventContext): EventDraft {
  const n = nodeNoun(node);
  const series = `campaign:${node}`;
  const cause = timerExpired(event.cause, context.node(node));
  if (event.to === "preCandidate") {
    return {
      ...draft(
        context.isManual ? 2 : 1,
        "plain",
        say`${n} started another pre-vote.`,
        say`${cause} before it had a majority.`,
      ),
      series,
    };
  }
  const lostTerm = context.node(node).roleTerm;
  const winner = context.leaders.get(lostTerm);
  const reason =
    winner === undefined
      ? electionFailedReason(node, lostTerm, event, context)
      : say`${nodeNoun(winner)} won that term.`;
  const why = say`${cause} in ${termNoun(lostTerm)}. ${reason}`;
  return {
    ...draft(2, "plain", say`${n} is a candidate again, in ${termNoun(event.term)}.`, why),
    series,
  };
}

function elected(node: NodeId, event: RoleChanged, context: EventContext): EventDraft {
  const voters = context.voters(node, event.term, true);
  const { campaignCause } = context.node(node);
  const first = context.campaigners[0] === node;
  const timer = `${timerExpired(campaignCause, context.node(node))}${first && campaignCause === "electionTimeout" ? " first" : ""}`;
  return draft(
    2,
    "ok",
    say`${nodeNoun(node)} is the Raft leader in ${termNoun(event.term)}${campaignCause === "askedToTakeOver" ? ", after a handover" : ""}.`,
    // The cause of the election is unknown for real brokers that the page only observes.
    campaignCause === null
      ? say`A majority voted for it.`
      : voters.length === 0
        ? say`${timer}, and its own vote is a majority.`
        : say`${timer}, and ${nodeList(voters)} voted for it.`,
  );
}

function becameCandidate(node: NodeId, event: RoleChanged, context: EventContext): EventDraft {
  const needed = majorityText(context.configurationOf(node), "votes");
  return draft(
    2,
    "plain",
    say`${nodeNoun(node)} is a candidate in ${termNoun(event.term)}.`,
    event.cause === "preVoteWon"
      ? say`It won the pre-vote and needs ${needed}.`
      : say`${timerExpired(event.cause, context.node(node))}; it needs ${needed}.`,
  );
}

/** The event carries the new term; the failed election was in an earlier term. */
function electionFailed(node: NodeId, event: RoleChanged, context: EventContext): EventDraft {
  const lostTerm = context.node(node).roleTerm;
  const winner = context
    .rivals(node, lostTerm)
    .find((rival) =>
      isMajority(context.configurationOf(rival), [rival, ...context.voters(rival, lostTerm, true)]),
    );
  const what = say`${nodeNoun(node)} was not elected in ${termNoun(lostTerm)}.`;
  // If another node won, that node's election is the more important event.
  return winner === undefined
    ? draft(2, "warn", what, electionFailedReason(node, lostTerm, event, context))
    : draft(1, "plain", what, say`A majority voted for ${nodeNoun(winner)}.`);
}

function electionFailedReason(
  node: NodeId,
  lostTerm: number,
  event: RoleChanged,
  context: EventContext,
): RichText {
  const refused = context.voters(node, lostTerm, false);
  // A candidate that cannot reach a majority loses with or without rivals.
  if (context.reachesMajority(node) && isSplitVote(context.camps(node, lostTerm)))
    return say`The vote was split: other votes went to ${nodeList(context.rivals(node, lostTerm))}.`;
  if (refused.length > 0) return say`${nodeList(refused)} did not grant its vote request.`;
  if (event.cause === "higherTerm") return say`It learned of the newer ${termNoun(event.term)}.`;
  return say`Too few votes arrived in time; it needs ${majorityText(context.configurationOf(node))}.`;
}

function steppedDown(node: NodeId, event: RoleChanged): EventDraft {
  const why =
    event.cause === "quorumLost"
      ? say`It did not hear from a majority within an election timeout.`
      : event.cause === "electionLost"
        ? say`It is no longer a voter.`
        : say`It learned of the newer ${termNoun(event.term)}.`;
  return draft(2, "warn", say`${nodeNoun(node)} stepped down as Raft leader.`, why);
}

function abandonReason(node: NodeId, event: RoleChanged, context: EventContext): RichText {
  switch (event.cause) {
    case "leaderFound":
      return say`It heard from the Raft leader of ${termNoun(event.term)}.`;
    case "higherTerm":
      return say`It learned of the newer ${termNoun(event.term)}.`;
    default:
      return say`Too few nodes would vote for it; it needs ${majorityText(context.configurationOf(node))}.`;
  }
}

function timerExpired(cause: RoleCause | null, { timedOutBy }: NodeContext): string {
  if (cause === "askedToTakeOver") return "The leader asked it to take over";
  if (cause !== "askedToTimeOut") return "Its election timer expired";
  return timedOutBy === undefined ? "It campaigned immediately" : `${timedOutBy} timed it out`;
}

function committed(
  event: Extract<BrokerEvent, { kind: "committed" }>,
  context: EventContext,
): EventDraft {
  const { from, to } = event;
  // `from` is the old commit index and `to` is the new one.
  const first = from + 1;
  const them = first === to ? "it" : "them";
  const liars = context.liars(context.members.voters);
  const what =
    first === to
      ? say`${atStart(entryNoun(to))} is committed.`
      : say`Entries ${first} to ${atEnd(to)} are committed.`;
  return draft(
    context.isManual ? 2 : 1,
    "ok",
    what,
    liars.length === 0
      ? context.members.votersOutgoing
        ? say`Majorities of the old and the new voters have ${them} on disk.`
        : reasonFor(event)
      : reportedOnDisk(
          say`${majorityText(context.members, `${voterWord(context.hasObservers)}s`)} say that they have ${them}`,
          liars,
        ),
  );
}

const atEnd = (index: number): Noun => ({ ...entryNoun(index), text: String(index) });

function entryRange(from: number, to: number): RichText {
  if (from === to) return [entryNoun(from)];
  return say`${count(to - from + 1, "entry", "entries")}, ${from} to ${atEnd(to)},`;
}

/** Describes reads of the metadata. */
export function raftControlEventView({ node, event }: WorldEvent): EventDraft | null {
  return event.kind === "readProgressed" ? readProgressed(node, event.read) : null;
}

const FAILURES: Readonly<Record<ReadFailure, string>> = {
  noLeader: "It knows no leader that could confirm the read.",
  leaderChanged: "The leader changed before a majority confirmed the read.",
  timedOut: "It did not complete within two election timeouts.",
};

function readProgressed(node: number, read: MetadataRead): EventDraft | null {
  const n = nodeNoun(node);
  const { state, confirmedBy, topics = [], record, failure } = read;
  if (failure !== undefined) return draft(2, "warn", say`A read on ${n} failed.`, readReason(read));
  if (state === "served") {
    const found = record ? `record ${record.key ?? record.value}` : "no record";
    const value = record === undefined ? topics.join(", ") || "no topics" : found;
    return draft(2, "plain", say`A read on ${n} returned ${value}.`, readReason(read));
  }
  if (state !== "confirming" || confirmedBy.length > 1) return null;
  return draft(
    2,
    "plain",
    say`${n} started a ReadIndex read.`,
    say`The leader must first hear from a majority that it is still the leader.`,
  );
}

/** The reason for a failed read, or the guarantee of a served one. */
export function readReason({ index, leaseLeftUs, confirmedBy, failure }: MetadataRead): RichText {
  if (failure !== undefined) return say`${FAILURES[failure]}`;
  if (index === undefined) return say`A local read asks no other node, so it may be stale.`;
  if (leaseLeftUs !== undefined)
    return say`By its own clock, its lease was still valid, so it asked no other node.`;
  return confirmedBy.length === 0
    ? say`It had applied ${entryNoun(index)}, the read index that the leader confirmed.`
    : say`${nodeList(confirmedBy)} confirmed its leadership, and it had applied ${entryNoun(index)}.`;
}
