import { nodeOfMember } from "../../broker/consensus/memberId.ts";
import { messageNoun } from "../cluster/flightView.ts";
import { reasonFor } from "../decisions/decisions.ts";
import {
  entryNoun,
  nodeName,
  nodeNoun,
  type RichText,
  say,
  seconds,
  termNoun,
} from "../narration/richText.ts";
import { type Answer, forgotten, Ladder, paragraph, untraced } from "./answer.ts";
import {
  carries,
  commitOf,
  drawCommit,
  drawProposal,
  drawStranded,
  gapCause,
  type Proposal,
  proposalIn,
  proposalOf,
} from "./entry.ts";
import { decisionOn, type EventOf, type Handled, isRaft, type Past, raftMessage } from "./past.ts";

/** Explains why an append failed a follower's consistency check. */
export function explainMismatch(now: Past, declined: EventOf<"raftDeclined">): Answer {
  const { node, event, turn } = declined;
  const title = `Why did the append fail ${nodeName(node)}'s consistency check?`;
  const append = raftMessage(turn.message, now.group, "MsgApp");
  if (event.decision?.kind !== "appendRejected" || append === null) return untraced(now, title);
  const { index, logTerm, ownTerm } = event.decision;
  const [ladder, past, n] = [new Ladder(now), now.before(declined), nodeNoun(node)];
  ladder.event(declined, say`${n} rejected the append.`, reasonFor(event), { tone: "warn" });
  ladder.message(turn.message);
  const own =
    ownTerm === 0 ? say`${n}'s log was shorter` : say`${n}'s was from ${termNoun(ownTerm)}`;
  const check = say`${nodeNoun(nodeOfMember(append.from))}'s append had to follow ${entryNoun(index)} of ${termNoun(logTerm)}, but ${own}.`;
  const proposal = proposalOf(past, index, ownTerm || logTerm);
  const origin =
    proposal === null
      ? null
      : ownTerm === 0
        ? drawGap(ladder, past, proposal, node)
        : drawStranded(ladder, past, proposal, append.term);
  return ladder.finish("mismatch", title, paragraph(check, origin));
}

/** Draws and describes why a node lacks an entry. */
function drawGap(ladder: Ladder, past: Past, proposal: Proposal, node: number): RichText {
  const { index, term } = proposal.event;
  const n = nodeNoun(node);
  const stored = past.handledWith(
    node,
    (one) => one.kind === "entriesMissing" && one.firstIndex <= index && index <= one.lastIndex,
  );
  const hadUs =
    proposal.node === node
      ? proposal.atUs
      : raftMessage(stored, past.group, "MsgApp")?.entries.some(
            (one) => one.index === index && one.term === term,
          )
        ? stored!.handledIn.atUs
        : null;
  const proposed = drawProposal(ladder, proposal);
  if (hadUs !== null)
    return paragraph(
      proposed,
      ladder.blamed(
        say`${n} had lost that entry again`,
        past.faults.onNode(node, ["down"], hadUs, past.atUs),
      ),
    );
  const cause = gapCause(past, proposal, node);
  const [earlier] = past.between(
    nodeName(proposal.node),
    nodeName(node),
    (one) => !past.isHandled(one) && !past.isLost(one) && carries(past.group, index)(one),
  );
  if (cause !== null || earlier === undefined)
    return paragraph(proposed, ladder.blamed(say`${n} had not stored that entry`, cause));
  ladder.message(earlier);
  return say`${proposed} The append with that entry was still on its way.`;
}

/** Explains why a follower removed entries from its log. */
export function explainTruncation(now: Past, truncated: EventOf<"logTruncated">): Answer {
  const { node, event } = truncated;
  const { fromIndex, toIndex, decision } = event;
  const entries = fromIndex === toIndex ? `entry ${toIndex}` : `entries ${fromIndex} to ${toIndex}`;
  const title = `Why did ${nodeName(node)} truncate ${entries}?`;
  const past = now.before(truncated);
  const delivery = past.handledWith(node, (one) => one === decision);
  const append = raftMessage(delivery, now.group, "MsgApp");
  if (decision?.kind !== "conflictFound" || append === null) return untraced(now, title);
  const [ladder, n] = [new Ladder(now), nodeNoun(node)];
  const proposal = proposalOf(past, decision.index, decision.existingTerm);
  ladder.event(truncated, say`${n} truncated ${entries}.`, reasonFor(event), { tone: "warn" });
  ladder.message(delivery);
  const match = append.index > 0 ? say`matched ${n}'s log at ${entryNoun(append.index)}, and ` : "";
  return ladder.finish(
    "truncated",
    title,
    paragraph(
      proposal && drawStranded(ladder, past, proposal, append.term),
      say`${nodeNoun(nodeOfMember(append.from))}'s append ${match}had ${entryNoun(decision.index)} of ${termNoun(decision.conflictingTerm)}. A follower removes a conflicting entry and all that follow it.`,
    ),
  );
}

/** Explains why a follower was sent a snapshot instead of entries. */
export function explainSnapshot(
  now: Past,
  one: EventOf<"snapshotSent" | "snapshotInstalled">,
): Answer {
  const { event } = one;
  const [leader, node] =
    event.kind === "snapshotSent" ? [one.node, event.to] : [event.from, one.node];
  const [ladder, past, n] = [new Ladder(now), now.before(one), nodeNoun(node)];
  const sent = now.last(
    "snapshotSent",
    (other) => other.id <= one.id && other.node === leader && other.event.to === node,
  );
  const taken = past.last(
    "snapshotTaken",
    (other) => other.node === leader && other.event.index === event.index,
  );
  const proposal = proposalIn(past, past.term(leader), event.index);
  const isNew =
    past.last("joinAsked", (other) => other.node === node && other.id > (proposal?.id ?? 0)) !==
    null;
  const gap = isNew
    ? say`${n} had joined with an empty log.`
    : ladder.blamed(say`${n} had fallen behind`, proposal && gapCause(past, proposal, node));
  if (taken !== null)
    ladder.event(
      taken,
      say`${nodeNoun(leader)} took a snapshot.`,
      say`It covers the log up to ${entryNoun(event.index)}.`,
    );
  if (sent !== null)
    ladder.event(
      sent,
      say`${nodeNoun(leader)} sent its snapshot.`,
      say`Its log no longer had the entries that ${n} needed.`,
    );
  ladder.event(one, say`${n} installed the snapshot.`, say`It replaces the log.`);
  if (sent !== one)
    ladder.message(past.handled(leader, node, isRaft(past.group, "MsgSnap")).at(-1));
  return ladder.finish(
    "progress",
    `Why did ${nodeName(node)} need a snapshot?`,
    say`${gap} ${nodeNoun(leader)} had discarded the entries that ${n} needed next, so it sent its snapshot up to ${entryNoun(event.index)} instead.`,
  );
}

/** Explains the leader's matchIndex, nextIndex and state for a follower. Null if there is no such leader. */
export function explainProgress(past: Past, node: number): Answer | null {
  const elected = past.leader;
  if (elected === null || elected.node === node) return null;
  const [ladder, n, leader] = [new Ladder(past), nodeNoun(node), nodeNoun(elected.node)];
  const own = past
    .handled(node, elected.node, isRaft(past.group, "MsgAppResp"))
    .filter(({ handledIn }) => handledIn.id > elected.turn.id);
  const [ack, rejection] = [
    own.findLast((one) => decisionOn(one, "ackCounted")),
    own.findLast((one) => decisionOn(one, "nextIndexLowered")),
  ];
  const match = decisionOn(ack, "ackCounted")?.match ?? 0;
  const title = `Why is ${n.text}'s matchIndex ${match}?`;
  if (ack === undefined && !past.keeps("control", elected.atUs))
    return forgotten(`Why does ${n.text} have this matchIndex?`);
  const draw = (response: Handled, what: RichText): RichText => {
    const append = past.promptOf(raftMessage(response, past.group, "MsgAppResp"));
    ladder.message(append);
    ladder.arrival(
      response,
      say`${what}.`,
      reasonFor({ decision: decisionOn(append, "appendRejected", "appendAccepted") }),
    );
    return say`${what} at ${seconds(response.handledIn.atUs)}`;
  };
  ladder.election(
    elected,
    say`A new leader sets every matchIndex to 0, and every nextIndex to just after its own log.`,
  );
  const isRejected = rejection !== undefined && rejection.handledIn.id > (ack?.handledIn.id ?? 0);
  const obstacle = past.obstacle(elected.node, node);
  return ladder.finish(
    "progress",
    title,
    paragraph(
      ack === undefined
        ? say`${n} has confirmed no entry since ${leader} was elected.`
        : say`${draw(ack, say`${leader} received ${n}'s confirmation of ${entryNoun(match)}`)}, and none of a later entry.`,
      isRejected &&
        say`${draw(rejection, say`${leader} received a rejection`)}, and lowered nextIndex to ${decisionOn(rejection, "nextIndexLowered")!.next}.`,
      ack === undefined || isRejected
        ? say`Until an append is accepted, a leader sends one at a time (Probe), or a snapshot if it has discarded the entries.`
        : say`Once the logs match, a leader moves nextIndex past each entry that it sends, without waiting for the response (Replicate).`,
      obstacle && ladder.blamed(say`${leader} cannot exchange messages with ${n}`, obstacle),
    ),
  );
}

/** Explains how a follower learned of a commit. */
export function explainFollowedCommit(now: Past, commit: EventOf<"committed">): Answer {
  const { node, event, turn } = commit;
  const [ladder, n, entry] = [new Ladder(now), nodeNoun(node), entryNoun(event.to)];
  const title = `Why did ${n.text} commit ${entry.text} only at ${seconds(commit.atUs)}?`;
  const first = commitOf(now, event.to);
  if (first === null || turn.message === null) return untraced(now, title);
  drawCommit(ladder, now, event.to, say`Only the leader counts the replicas.`);
  ladder.event(
    commit,
    say`${n} learned of the commit.`,
    reasonFor({ decision: decisionOn(turn.message, "commitFollowed") }),
  );
  ladder.message(turn.message);
  return ladder.finish(
    "committed",
    title,
    say`Only the leader knows when a majority has an entry. ${nodeNoun(first.node)} committed ${entry} at ${seconds(first.atUs)}, and ${n} learned the new commit index from a later ${messageNoun(turn.message.flight)}.`,
  );
}
