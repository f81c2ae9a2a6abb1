import type { Message } from "../../raft/message.ts";
import type { CausedEvent, Delivery } from "../../sim/index.ts";
import { proposedCommand } from "../cluster/commands.ts";
import { majorityOf } from "../cluster/summaryView.ts";
import { reasonFor } from "../decisions/decisions.ts";
import type { RichText } from "../model/text.ts";
import { commandText } from "../narration/commandText.ts";
import {
  atStart,
  entryNoun,
  nodeList,
  nodeNoun,
  say,
  seconds,
  termNoun,
} from "../narration/richText.ts";
import { because, forgotten, Ladder, paragraph, plainAnswer } from "./answer.ts";
import type { Answer } from "./answer.ts";
import { drawElection, drawLeadershipEnd, isStandalone } from "./election.ts";
import { isRaft, raftMessage } from "./past.ts";
import type { EventOf, Past } from "./past.ts";
import { drawFault, missingConfirmation } from "./silence.ts";

/** An entry that the leader of a Raft group replicates. */
export interface Replication {
  /** 0 for the metadata log. */
  readonly group: number;
  readonly leader: number;
  /** The leader's term. */
  readonly term: number;
  readonly index: number;
  readonly voters: readonly number[];
  /** For example "entry 13". */
  readonly subject: RichText;
}

/** Explains why an entry is committed, or not yet. */
export function explainEntry(past: Past, index: number): Answer {
  if (isStandalone(past)) {
    const applied = past.last("commandApplied", (one) => one.event.index >= index);
    const answer = say`The broker runs alone, without Raft, so an entry is committed once it is on its disk.`;
    if (applied !== null)
      return plainAnswer("committed", `Why is entry ${index} committed?`, answer);
  }
  const commit = commitOf(past, index);
  if (commit !== null) return explainCommit(past, commit, index);
  const elected = past.leadership()?.elected;
  const withheld = past.last(
    "raftDeclined",
    ({ event: { decision } }) =>
      decision?.kind === "commitWithheld" &&
      decision.term === elected?.event.term &&
      decision.index >= index,
  );
  if (elected !== undefined && withheld !== null)
    return explainWithheld(past, index, elected, withheld);
  const proposal = past.last("entryProposed", (one) => one.event.index === index);
  if (proposal !== null) return explainUncommitted(past, proposal);
  const isOld =
    past.last("committed", (one) => one.event.to >= index) !== null ||
    !past.keeps("control", past.atUs);
  if (isOld) return forgotten(`Why is entry ${index} committed?`);
  const answer = say`No leader has appended ${entryNoun(index)} as of ${seconds(past.atUs)}.`;
  return plainAnswer("unknown", `There is no entry ${index}.`, answer);
}

/** The event with which a leader committed an entry. Followers only learn of it later. */
export function commitOf(past: Past, index: number): EventOf<"committed"> | null {
  return past.first("committed", ({ event }) => event.from < index && index <= event.to);
}

/** Adds the commit of an entry as one step, with its own question. */
export function drawCommit(
  ladder: Ladder,
  past: Past,
  index: number,
  why: RichText,
  isMinor = false,
): void {
  const commit = commitOf(past, index);
  if (commit === null) return;
  const question = { ref: `entry:${index}`, atUs: commit.atUs };
  ladder.event(commit, say`${atStart(entryNoun(index))} was committed.`, why, {
    question,
    isMinor,
  });
  const ack = commit.turn.message;
  if (ack === null || raftMessage(ack, past.group, "MsgAppResp") === null) return;
  ladder.message(
    past.before(commit).handled(commit.node, ack.flight.from.id, carries(past.group, index)).at(-1),
  );
  ladder.message(ack);
}

function explainCommit(now: Past, commit: EventOf<"committed">, index: number): Answer {
  const title = `Why is entry ${index} committed?`;
  const { node: leader } = commit;
  const past = now.before(commit);
  const role = past.role(leader);
  const proposal = proposalIn(past, leader, index);
  const hasLed = role === null ? !past.keeps("control") : role.event.to === "leader";
  if (proposal === null || !hasLed || !past.keeps("control", proposal.atUs))
    return forgotten(title);
  const ladder = new Ladder(now);
  const entry = entryNoun(index);
  const term = role?.event.term ?? proposal.event.term;
  const isInherited = role !== null && proposal.event.term < term;
  const voters = past.voters(leader);
  const proposed = drawProposal(ladder, proposal);
  if (isInherited)
    drawElection(ladder, role, say`It had ${entry}, but could not commit it by counting replicas.`);
  const counted = isInherited ? commit.event.to : index;
  const subject = [entryNoun(counted)];
  const confirmed = drawAcks(ladder, past, {
    group: past.group,
    leader,
    term,
    index: counted,
    voters,
    subject,
  });
  const majority = `a majority (${majorityOf(voters.length)} of ${voters.length})`;
  const what = say`${nodeNoun(leader)} committed ${entry}.`;
  ladder.event(commit, what, say`${atStart(entryNoun(counted))} was on the disks of ${majority}.`, {
    tone: "ok",
  });
  const copies =
    confirmed.length === 0
      ? say`Its own disk is ${majority}`
      : say`${nodeList(confirmed)} confirmed ${isInherited ? "that entry" : "it"}, so it was on the disks of ${majority}`;
  const inherited =
    isInherited &&
    say`A leader counts replicas only for entries of its own term, so ${nodeNoun(leader)} committed it together with ${subject} of ${termNoun(term)}.`;
  const others = voters.filter((voter) => voter !== leader && !confirmed.includes(voter));
  const rest = others.length > 0 && say`The commit did not have to wait for ${nodeList(others)}.`;
  return ladder.finish("committed", title, paragraph(proposed, inherited, say`${copies}.`, rest));
}

/** The case of the Raft paper's Figure 8. */
function explainWithheld(
  past: Past,
  index: number,
  elected: EventOf<"roleChanged">,
  withheld: EventOf<"raftDeclined">,
): Answer {
  const ladder = new Ladder(past);
  const proposal = proposalIn(past, elected.node, index);
  const proposed = proposal && drawProposal(ladder, proposal);
  const n = nodeNoun(elected.node);
  drawElection(ladder, elected, say`It had ${entryNoun(index)} from an earlier term.`);
  ladder.event(withheld, say`${n} withheld the commit.`, reasonFor(withheld.event), {
    tone: "warn",
  });
  ladder.message(withheld.turn.message);
  const rule = say`A node with a later last term could still be elected and overwrite it, so it commits only when a majority has an entry of ${termNoun(elected.event.term)}.`;
  return ladder.finish(
    "uncommitted",
    `Why is entry ${index} not committed yet?`,
    paragraph(proposed, reasonFor(withheld.event), rule),
  );
}

function explainUncommitted(past: Past, proposal: EventOf<"entryProposed">): Answer {
  const {
    node: leader,
    event: { index, term },
  } = proposal;
  const title = `Why is entry ${index} not committed yet?`;
  if (!past.keeps("control", proposal.atUs)) return forgotten(title);
  const ladder = new Ladder(past);
  const proposed = drawProposal(ladder, proposal);
  const leadership = past.leadership((one) => one.event.term === term);
  if (leadership?.end != null) {
    const ended = drawLeadershipEnd(ladder, past, leadership, leadership.end);
    const fate = say`It had not committed the entry when ${ended}. A later leader commits it if it has the entry, and otherwise overwrites it.`;
    return ladder.finish("uncommitted", title, paragraph(proposed, fate));
  }
  const voters = past.voters(leader);
  const replication = { group: past.group, leader, term, index, voters, subject: say`the entry` };
  const waiting = missingAcks(ladder, past, replication, proposal);
  return ladder.finish("uncommitted", title, paragraph(proposed, waiting));
}

function drawProposal(ladder: Ladder, proposal: EventOf<"entryProposed">): RichText {
  const { index, term, entryType } = proposal.event;
  const command = proposedCommand(proposal.event);
  const what = say`${nodeNoun(proposal.node)} appended ${entryNoun(index)} in ${termNoun(term)}.`;
  const plain =
    entryType === "EntryNormal"
      ? "A new leader starts its term with an empty entry."
      : "It changes the membership.";
  ladder.event(
    proposal,
    what,
    command === null ? say`${plain}` : say`Command: ${commandText(command)}.`,
  );
  return what;
}

/** The proposal of the entry that a node has at this index. Several terms may have proposed one. */
function proposalIn(past: Past, node: number, index: number): EventOf<"entryProposed"> | null {
  const own = past.last("entryProposed", (one) => one.node === node && one.event.index === index);
  const copy = past.messagesWithEntries.findLast(
    (one) =>
      carries(past.group, index)(one) &&
      one.flight.sentAtUs >= (own?.atUs ?? 0) &&
      (one.flight.from.id === node || (one.flight.to.id === node && past.isHandled(one))),
  );
  if (copy === undefined && own !== null) return own;
  const term = raftMessage(copy ?? null, past.group, "MsgApp")?.entries.find(
    (one) => one.index === index,
  )?.term;
  return past.last(
    "entryProposed",
    ({ event }) => event.index === index && event.term === (term ?? event.term),
  );
}

const carries =
  (group: number, index: number) =>
  (one: Delivery): boolean =>
    raftMessage(one, group, "MsgApp")?.entries.some((entry) => entry.index === index) === true;

function confirms({ group, term, index }: Replication): (one: Delivery) => boolean {
  const isAck = (ack: Message | null): boolean =>
    ack?.term === term && !ack.reject && ack.index >= index;
  return (one) => isAck(raftMessage(one, group, "MsgAppResp"));
}

/** Draws the acknowledgments of an entry that have reached its leader, and returns their senders. */
export function drawAcks(ladder: Ladder, past: Past, replication: Replication): readonly number[] {
  const { group, leader, index, voters, subject } = replication;
  return voters.filter((voter) => {
    const [ack] = past.handled(voter, leader, confirms(replication));
    if (ack === undefined) return false;
    const appends = past.handled(leader, voter, carries(group, index));
    ladder.message(appends.findLast((one) => one.handledIn.id <= ack.sentIn.id));
    const why = say`It synced the entry to its disk before it responded.`;
    ladder.arrival(ack, say`${nodeNoun(voter)} confirmed ${subject}.`, why, { isMinor: true });
    return true;
  });
}

/** The number of missing confirmations that an answer describes one by one. */
export const DESCRIBED_MAX = 3;

/** Draws and describes why an entry has not reached a majority. */
export function missingAcks(
  ladder: Ladder,
  past: Past,
  replication: Replication,
  proposal: CausedEvent,
): RichText {
  const { group, leader, index, voters, subject } = replication;
  const { faults, atUs } = past;
  const n = nodeNoun(leader);
  const confirmed = drawAcks(ladder, past, replication);
  const needed = majorityOf(voters.length);
  const needs = say`A commit needs ${needed} of ${voters.length} disks`;
  const hasEnough = confirmed.length + 1 >= needed;
  const kinds =
    group === past.group ? (["paused", "held"] as const) : (["down", "paused"] as const);
  const stall = faults.onNode(leader, hasEnough ? [...kinds, "fullDisk", "slowDisk"] : kinds, atUs);
  if (stall !== null || hasEnough) {
    const state =
      stall === null || hasEnough
        ? say`${n} has not finished its own write`
        : say`${n} cannot make progress`;
    if (stall !== null) drawFault(ladder, { fault: stall, message: null }, say`${state}.`);
    return say`${needs}, and ${state}${because(stall && { fault: stall })}.`;
  }
  const missing = voters.filter((voter) => voter !== leader && !confirmed.includes(voter));
  const states = missing.slice(0, DESCRIBED_MAX).map((voter) => {
    const awaited = {
      from: voter,
      to: leader,
      noun: "ack",
      subject,
      carries: carries(group, index),
      confirms: confirms(replication),
      matches: isRaft(group, "MsgAppResp", "MsgHeartbeatResp"),
      prompts: isRaft(group, "MsgApp", "MsgHeartbeat"),
      stalls:
        group === past.group
          ? (["down", "paused", "held"] as const)
          : (["down", "paused"] as const),
    };
    return missingConfirmation(ladder, past, awaited, proposal.atUs);
  });
  const sofar =
    confirmed.length === 0
      ? say`no follower has`
      : say`only ${nodeList(confirmed)} ${confirmed.length === 1 ? "has" : "have"}`;
  return paragraph(say`${needs}, and ${sofar} confirmed it.`, ...states);
}
