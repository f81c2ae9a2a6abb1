import { entryFacts } from "../narration/commandText.ts";
import { readReason } from "../narration/events/raftEventView.ts";
import { nodeNoun, type RichText, say, seconds } from "../narration/richText.ts";
import { type Answer, Ladder, paragraph } from "./answer.ts";
import { drawQuorum } from "./cluster.ts";
import { commitOf, committedEntry, gapCause, type Proposal } from "./entry.ts";
import type { EventOf, Past } from "./past.ts";

/** Explains the result of a read of the metadata, or why it has none. */
export function explainRead(now: Past, one: EventOf<"readProgressed">): Answer {
  const { node } = one;
  const { read } = one.event;
  const [ladder, past, n] = [new Ladder(now), now.before(one), nodeNoun(node)];
  const { state, topics = [], appliedIndex = 0 } = read;
  if (state !== "served") {
    const hasFailed = state === "failed";
    const rule = say`A leader must hear from a majority before it confirms a read.`;
    ladder.event(
      one,
      say`The read on ${n} ${hasFailed ? "failed" : "began to wait"}.`,
      hasFailed ? readReason(read) : rule,
      { tone: "warn" },
    );
    const title = hasFailed
      ? `Why did the read on ${n.text} fail?`
      : `Why did the read on ${n.text} have to wait?`;
    return ladder.finish(
      "read",
      title,
      paragraph(
        rule,
        hasFailed && readReason(read),
        say`At ${seconds(one.atUs)}: ${drawQuorum(ladder, past, node)}`,
      ),
    );
  }
  const value = topics.length === 0 ? "no topics" : topics.join(", ");
  ladder.event(one, say`${n} returned ${value}.`, say`It reads the state that it has applied.`, {
    kind: "response",
  });
  const clock = read.leaseLeftUs === undefined ? null : past.faultOn(node, "slowClock");
  const mode =
    read.index !== undefined && read.leaseLeftUs === undefined
      ? say`ReadIndex waits for every write that was committed before the read.`
      : readReason(read);
  const write = past.last("entryProposed", ({ event }) => event.command?.kind === "createTopic");
  return ladder.finish(
    "read",
    `Why did the read on ${n.text} return ${value}?`,
    paragraph(
      mode,
      clock && ladder.blamed(say`That clock was slow`, clock),
      write === null
        ? past.keeps("control") && say`No request to create a topic had reached a leader's log yet.`
        : drawWrite(ladder, past, write, node, appliedIndex),
    ),
  );
}

/** Draws and describes how far the creation of a topic had come when a node served a read. */
function drawWrite(
  ladder: Ladder,
  past: Past,
  write: Proposal,
  node: number,
  appliedIndex: number,
): RichText {
  const { index, command } = write.event;
  const name = `“${entryFacts({ type: "EntryNormal" }, command).label}”`;
  const commit = commitOf(past, index);
  ladder.event(
    write,
    say`${nodeNoun(write.node)} appended ${name}.`,
    say`A write takes effect when it is committed.`,
  );
  if (commit === null || committedEntry(past, index) !== write)
    return say`The write ${name} had not been committed.`;
  const committed = say`${nodeNoun(commit.node)} committed ${name}`;
  ladder.event(commit, say`${committed}.`, say`A majority had it.`);
  const n = nodeNoun(node);
  return say`${committed} at ${seconds(commit.atUs)}, ${appliedIndex >= index ? say`and ${n} had applied it.` : say`but ${ladder.blamed(say`${n} had not applied it`, gapCause(past, write, node))}`}`;
}
