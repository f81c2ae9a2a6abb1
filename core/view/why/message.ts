import { NO_NODE } from "../../base/ids.ts";
import { nodeOfMember } from "../../broker/consensus/memberId.ts";
import type { Message } from "../../raft/message.ts";
import type { Delivery } from "../../sim/index.ts";
import { messageNoun, raftFacts } from "../cluster/flightView.ts";
import { rulingsOn } from "../decisions/decisions.ts";
import {
  entryNoun,
  nodeNoun,
  type RichText,
  say,
  seconds,
  termNoun,
} from "../narration/richText.ts";
import { type Answer, FORGOTTEN, Ladder, paragraph, UNRECORDED, untraced } from "./answer.ts";
import { campaignCause } from "./campaign.ts";
import { drawProposal, proposalOf } from "./entry.ts";
import { decisionOn, type EventOf, type Past, raftMessage } from "./past.ts";

/** Explains why a Raft message was sent. Null for any other message. */
export function explainMessage(past: Past, delivery: Delivery): Answer | null {
  const { flight, sentIn } = delivery;
  if (flight.payload.kind !== "raft") return null;
  const ladder = new Ladder(past);
  const cause = drawOrigin(ladder, past.at(flight.sentAtUs), flight.payload.message);
  const hasWaited =
    past.last(
      "readyTaken",
      ({ event }) =>
        event.ready?.persistedMessages.some(
          (one) => one === raftMessage(delivery, past.group, one.type),
        ) === true,
    ) !== null;
  ladder.message(delivery);
  const title = `Why did ${flight.from.name} send this ${messageNoun(flight)} to ${flight.to.name}?`;
  return ladder.finish(
    "message",
    title,
    paragraph(
      flight.isDuplicate && say`It is an injected copy of an earlier message.`,
      cause,
      hasWaited && say`It left at ${seconds(sentIn.atUs)}, after the fsync that it depends on.`,
      past.isLost(delivery) && ladder.blamed(say`The message was lost`, past.blameFor(delivery)),
    ),
  );
}

/** Explains why a message did not arrive. */
export function explainMessageLoss(
  now: Past,
  { event: { flight } }: EventOf<"messageLost">,
): Answer {
  const noun = `${flight.from.name}'s ${messageNoun(flight)} to ${flight.to.name}`;
  const title = `Why was ${noun} lost?`;
  const blame = now.blameFor(now.message(flight.id));
  if (blame === null) return untraced(now, title);
  const ladder = new Ladder(now);
  return ladder.finish(
    "lost",
    title,
    ladder.blamed(say`${noun}, sent at ${seconds(flight.sentAtUs)}, did not arrive`, blame),
  );
}

/** Draws and describes the input that made Raft queue a message. */
function drawOrigin(ladder: Ladder, past: Past, message: Message): RichText {
  const { type, term, entries } = message;
  const node = nodeOfMember(message.from);
  const n = nodeNoun(node);
  if (type === "MsgVote" || type === "MsgPreVote") {
    const start = past.last(
      "roleChanged",
      (one) =>
        one.node === node &&
        one.event.to === (type === "MsgVote" ? "candidate" : "preCandidate") &&
        one.event.term <= term,
    );
    return start === null ? FORGOTTEN : campaignCause(ladder, past, start);
  }
  if (type === "MsgHeartbeat") {
    ladder.election(past.winner(term), say`A leader sends heartbeats for as long as it leads.`);
    return say`As the leader of ${termNoun(term)}, ${n} sends regular heartbeats, which keep its followers from starting an election.`;
  }
  const last = entries.at(-1);
  const proposal = last && type === "MsgApp" ? proposalOf(past, last.index, last.term) : null;
  const prompt = past.promptOf(message);
  const proposed =
    proposal &&
    say`${drawProposal(ladder, proposal)} A leader replicates every entry to its followers.`;
  if (prompt === null || decisionOn(prompt, "votesCounted") || rulingsOn(prompt).length === 0) {
    if (type === "MsgProp")
      return say`Only the leader appends entries, so ${n} forwards its proposal.`;
    return (
      proposed ??
      (type === "MsgApp"
        ? say`The append has no entries, and carries ${n}'s commit index, ${message.commit}.`
        : UNRECORDED)
    );
  }
  const what = say`${n} received ${nodeNoun(prompt.flight.from.id)}'s ${messageNoun(prompt.flight)}`;
  ladder.arrival(
    prompt,
    say`${what}.`,
    say`It queued the ${raftFacts(message).noun ?? "message"}.`,
  );
  return paragraph(
    proposed,
    say`${what} at ${seconds(prompt.handledIn.atUs)}: ${rulingsOn(prompt)}`,
  );
}

/** Explains the order of the fsync and the messages in a node's last Ready that needed one. */
export function explainReady(past: Past, node: number): Answer | null {
  const taken = past.lastOn(node, "readyTaken");
  const ready = taken?.event.ready;
  if (taken === null || ready === undefined) return null;
  const { number, entries, snapshot, hardState, messages, persistedMessages } = ready;
  const [ladder, n] = [new Ladder(past), nodeNoun(node)];
  const [first, last] = [entries[0]?.index, entries.at(-1)?.index];
  const vote =
    hardState === null || hardState.vote === NO_NODE
      ? ""
      : say` and its vote for ${nodeNoun(nodeOfMember(hardState.vote))}`;
  const state =
    snapshot !== null
      ? say`a snapshot`
      : first === undefined
        ? say`${termNoun(hardState?.term ?? 0)}${vote}`
        : first === last
          ? [entryNoun(first)]
          : say`entries ${first} to ${last!}`;
  const mainOf = (all: readonly Message[]): Message | undefined =>
    all.findLast(({ type }) => !type.startsWith("MsgHeartbeat") && type !== "MsgProp");
  const [held, early] = [mainOf(persistedMessages), mainOf(messages)];
  const prompt = past.promptOf(held ?? null);
  if (prompt !== null)
    ladder.arrival(
      prompt,
      say`${n} received ${nodeNoun(prompt.flight.from.id)}'s ${messageNoun(prompt.flight)}.`,
      say`Raft changed its state in memory.`,
    );
  ladder.event(taken, say`${n} took Ready ${number}.`, say`It must persist ${state}.`);
  for (const message of [...messages, ...persistedMessages])
    ladder.message(past.deliveryOf(message));
  const stores = say`Ready ${number} stores ${state}.`;
  if (held === undefined) {
    return early === undefined
      ? ladder.finish(
          "ready",
          `Why does ${n.text}'s Ready ${number} need an fsync?`,
          say`${stores} Raft relies on a node's term, vote and log to survive a power failure.`,
        )
      : ladder.finish(
          "ready",
          `Why may ${n.text} send before its fsync?`,
          say`${stores} A leader's append makes no promise about its own disk, so the followers can write in parallel. ${n} counts itself toward the majority only after its own fsync.`,
        );
  }
  const noun = raftFacts(held).noun ?? "message";
  const sent = past.deliveryOf(held);
  const crash = sent === null ? past.faults.onNode(node, ["down"], taken.atUs, past.atUs) : null;
  const risk = held.reject
    ? "return to an earlier term"
    : held.type === "MsgAppResp"
      ? "lose an entry that the leader has counted"
      : "vote a second time in that term";
  const rule = say`If ${n} sent its ${noun} first and then lost power, it could ${risk}.`;
  const hold = past.faultOn(node, "paused", "fullDisk", "held", "slowDisk");
  const [title, fate] =
    sent !== null
      ? [
          `Why did ${n.text}'s ${noun} wait for the fsync?`,
          say`The ${noun} left at ${seconds(sent.flight.sentAtUs)}, after the fsync.`,
        ]
      : crash !== null
        ? [
            `Why was ${n.text}'s ${noun} never sent?`,
            ladder.blamed(say`The waiting ${noun} was lost`, crash),
          ]
        : [
            `Why does ${n.text}'s ${noun} wait for the fsync?`,
            ladder.blamed(say`The ${noun} is still waiting`, hold),
          ];
  if (sent === null)
    ladder.span("waiting", n.text, taken.atUs, crash?.event.atUs ?? past.atUs, `${noun} waits`);
  return ladder.finish("ready", title, paragraph(stores, rule, fate));
}
