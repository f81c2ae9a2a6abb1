import type { Index } from "../../base/index.ts";
import type { Message } from "../../raft/message.ts";
import type { CausedEvent, Delivery } from "../../sim/index.ts";
import { proposedCommand } from "../cluster/commands.ts";
import { majorityOf } from "../../metadata/majority.ts";
import { reasonFor } from "../decisions/decisions.ts";
import type { RichText } from "../model/text.ts";
import { entryFacts } from "../narration/commandText.ts";
import {
  atStart,
  entryNoun,
  nodeList,
  nodeName,
  nodeNoun,
  say,
  seconds,
  termNoun,
} from "../narration/richText.ts";
import { type Answer, Ladder, paragraph, plainAnswer, untraced } from "./answer.ts";
import { ballotOf, votersIn } from "./ballot.ts";
import type { Blame, Fault } from "./faults.ts";
import { decisionOn, type EventOf, type Past, raftMessage } from "./past.ts";
import { blameSince, missingConfirmation, responses } from "./silence.ts";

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

export type Proposal = EventOf<"entryProposed">;

/** Explains why an entry is committed, or not. Without a term, it is the committed or else the newest one at that index. */
export function explainEntry(past: Past, index: number, term?: number): Answer | null {
  const title = `Why is entry ${index} committed?`;
  if (past.isStandalone && past.last("commandApplied", (one) => one.event.index >= index)) {
    return plainAnswer(
      "committed",
      title,
      say`The broker runs alone, without Raft, so an entry is committed once it is on its disk.`,
    );
  }
  const founders = past.world.options.emptyRaftLogs
    ? undefined
    : past.first("groupOpened", () => true)?.event.replicas;
  if (past.group > 0 && index <= (founders?.length ?? 0) && (term ?? 1) === 1)
    return plainAnswer(
      "committed",
      title,
      say`It lists one of the group's first members. Every replica starts with these entries, so they need no leader.`,
    );
  const commit = commitOf(past, index);
  const committed = committedEntry(past, index);
  const proposal =
    term !== undefined
      ? proposalOf(past, index, term)
      : commit !== null
        ? committed
        : (proposalIn(past, past.leadership()?.elected.event.term ?? 0, index) ??
          past.last("entryProposed", ({ event }) => event.index === index));
  if (proposal === null || !past.keeps("control", proposal.atUs)) {
    const mayExist =
      (term === undefined && commit !== null) ||
      (!past.keeps("control") &&
        past.last("committed", ({ event }) => event.to >= index) !== null) ||
      !past.keeps("control", past.atUs);
    return mayExist
      ? untraced(past, `What became of entry ${index}?`)
      : explainUnwritten(past, index, term ?? past.leader?.event.term ?? 0);
  }
  const ladder = new Ladder(past);
  return commit !== null && proposal === committed
    ? ladder.finish("committed", title, drawCommitted(ladder, past, proposal, commit))
    : ladder.finish(
        "uncommitted",
        `Why is entry ${index} of term ${proposal.event.term} not committed?`,
        drawUncommitted(ladder, past, proposal),
      );
}

/** An entry has no event until a Ready carries it. Null unless its term's leader has it. */
function explainUnwritten(past: Past, index: number, term: number): Answer | null {
  const elected = past.winner(term);
  const { broker, remains } = past.world.processes[(elected?.node ?? 0) - 1] ?? {};
  const host = broker ?? remains;
  const raft =
    past.group === 0
      ? host?.raft
      : [...(host?.raftPartitions?.groups?.values() ?? [])].find(
          ({ group }) => group === past.group,
        )?.raft;
  if (elected === null || raft?.termAt(index as Index) !== term) return null;
  if (commitOf(past, index) !== null && committedEntry(past, index) === null)
    return untraced(past, `What became of entry ${index}?`);
  const [ladder, n, end] = [new Ladder(past), nodeNoun(elected.node), past.endOf(elected)];
  const stall = (end === null ? past : past.before(end)).faultOn(
    elected.node,
    "held",
    "fullDisk",
    "slowDisk",
  );
  return ladder.finish(
    "uncommitted",
    `Why is entry ${index} of term ${term} not committed?`,
    paragraph(
      say`${n} appended it in memory, and an entry reaches the disk and the followers only with the next Ready.`,
      ladder.blamed(say`${n}'s previous Ready ${end === null ? "is" : "was"} still open`, stall),
      end && say`Then ${ladder.leadershipEnd(elected, end)}.`,
    ),
  );
}

export const proposalOf = (past: Past, index: number, term: number): Proposal | null =>
  past.last("entryProposed", ({ event }) => event.index === index && event.term === term);

/** The entry that a term's leader has at an index. By Log Matching, its log continues that of its last entry's leader. */
export function proposalIn(past: Past, term: number, index: number): Proposal | null {
  const [own, elected] = [proposalOf(past, index, term), past.winner(term)];
  if (own !== null || elected === null) return own;
  const vote = past.last(
    "voteGranted",
    ({ event }) => !event.preVote && event.term === term && event.candidate === elected.node,
  )?.event.decision;
  if (vote?.kind !== "voteCast")
    return proposalIn(
      past,
      past.leadership(({ event }) => event.term < term)?.elected.event.term ?? 0,
      index,
    );
  return index > vote.candidateIndex || vote.candidateTerm >= term
    ? null
    : proposalIn(past, vote.candidateTerm, index);
}

/** The event with which a leader committed an entry. Followers only learn of it later. */
export function commitOf(past: Past, index: number): EventOf<"committed"> | null {
  return past.first("committed", ({ event }) => event.from < index && index <= event.to);
}

/** The entry that was committed at an index, or null. */
export function committedEntry(past: Past, index: number): Proposal | null {
  const commit = commitOf(past, index);
  const decision = commit?.event.decision;
  return decision?.kind === "commitAdvanced" ? proposalIn(past, decision.term, index) : null;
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

function drawCommitted(
  ladder: Ladder,
  now: Past,
  proposal: Proposal,
  commit: EventOf<"committed">,
): RichText {
  const { node: leader } = commit;
  const past = now.before(commit);
  const [n, entry, term] = [
    nodeNoun(leader),
    entryNoun(proposal.event.index),
    Math.max(past.term(leader), proposal.event.term),
  ];
  const isInherited = proposal.event.term < term;
  const proposed = drawProposal(ladder, proposal);
  if (isInherited)
    ladder.election(
      past.role(leader),
      say`It had ${entry}, but could not commit it by counting replicas.`,
    );
  const replication = replicationOf(
    past,
    leader,
    term,
    isInherited ? commit.event.to : proposal.event.index,
  );
  const { index, voters, subject } = replication;
  const confirmed = drawAcks(ladder, past, replication);
  const majority = `a majority (${majorityOf(voters.length)} of ${voters.length})`;
  ladder.event(
    commit,
    say`${n} committed ${entry}.`,
    say`${atStart(entryNoun(index))} was on the disks of ${majority}.`,
    { tone: "ok" },
  );
  const others = voters.filter((voter) => voter !== leader && !confirmed.includes(voter));
  const liars = [leader, ...confirmed].filter((node) => past.faultOn(node, "lyingDisk"));
  return paragraph(
    proposed,
    isInherited &&
      say`A leader counts replicas only for entries of its own term, so ${n} committed it together with ${subject} of ${termNoun(term)}.`,
    confirmed.length === 0
      ? say`Its own disk is ${majority}.`
      : say`${nodeList(confirmed)} confirmed ${isInherited ? "that entry" : "it"}, so ${majority} had reported it on disk.`,
    liars.length > 0 && say`On ${nodeList(liars)}, the fsync lied.`,
    others.length > 0 && say`The commit did not have to wait for ${nodeList(others)}.`,
  );
}

const replicationOf = (past: Past, leader: number, term: number, index: number): Replication => ({
  group: past.group,
  leader,
  term,
  index,
  voters: past.voters(leader),
  subject: [entryNoun(index)],
});

/** Draws and describes why an entry is not committed. */
export function drawUncommitted(ladder: Ladder, past: Past, proposal: Proposal): RichText {
  const { index, term } = proposal.event;
  const { elected = null, end = null } = past.leadership() ?? {};
  const [leader, latest] = [elected?.node ?? proposal.node, elected?.event.term ?? term];
  const n = nodeNoun(leader);
  if (proposalIn(past, latest, index) !== proposal) {
    const isDecided =
      past.last(
        "committed",
        ({ event: { decision } }) =>
          decision?.kind === "commitAdvanced" && decision.term === latest,
      ) !== null;
    return paragraph(
      drawStranded(ladder, past, proposal, latest),
      isDecided &&
        say`${n} has committed an entry of its own term, so this one can never be committed.`,
    );
  }
  const proposed = drawProposal(ladder, proposal);
  if (elected !== null && end !== null) {
    const fate = say`A later leader commits it if it has the entry, and otherwise overwrites it.`;
    return paragraph(
      proposed,
      drawReach(ladder, past, proposal),
      say`It was still uncommitted when ${ladder.leadershipEnd(elected, end)}.`,
      fate,
    );
  }
  const own = past.first(
    "entryProposed",
    ({ event }) => event.term === latest && event.index >= index,
  );
  if (own === proposal)
    return paragraph(
      proposed,
      missingAcks(ladder, past, replicationOf(past, leader, term, index), proposal),
    );
  ladder.election(elected, say`It had ${entryNoun(index)} from an earlier term.`);
  const rule = say`${n} leads ${termNoun(latest)}, and commits an earlier term's entry only together with one of its own, because until then a node with a later last term could win and overwrite it.`;
  return paragraph(
    proposed,
    drawWithheld(ladder, past, proposal),
    rule,
    own && missingAcks(ladder, past, replicationOf(past, leader, latest, own.event.index), own),
  );
}

/** Null unless a later leader has counted the entry on a majority, as in the Raft paper's Figure 8. */
function drawWithheld(ladder: Ladder, past: Past, proposal: Proposal): RichText | null {
  const { index } = proposal.event;
  const withheld = past.last(
    "raftDeclined",
    ({ event: { decision } }) =>
      decision?.kind === "commitWithheld" &&
      decision.index >= index &&
      proposalIn(past, decision.term, index) === proposal,
  );
  if (withheld === null) return null;
  ladder.event(
    withheld,
    say`${nodeNoun(withheld.node)} withheld the commit.`,
    reasonFor(withheld.event),
    { tone: "warn" },
  );
  ladder.message(withheld.turn.message);
  return say`${nodeNoun(withheld.node)} counted it on a majority at ${seconds(withheld.atUs)}, but in a later term, so that did not commit it.`;
}

/** Null unless the leader of a later term has replicated the entry. */
function drawLateCopy(
  ladder: Ladder,
  past: Past,
  { event: { index, term } }: Proposal,
): RichText | null {
  const copy = past.messagesWithEntries.findLast((one) => {
    const append = raftMessage(one, past.group, "MsgApp");
    return (
      append !== null &&
      append.term > term &&
      append.entries.some((entry) => entry.index === index && entry.term === term) &&
      past.isHandled(one) &&
      decisionOn(one, "appendAccepted") !== undefined
    );
  });
  if (copy === undefined || !past.isHandled(copy)) return null;
  const what = say`${nodeNoun(copy.flight.from.id)} copied it to ${nodeNoun(copy.flight.to.id)} only in ${termNoun(raftMessage(copy, past.group, "MsgApp")!.term)}`;
  ladder.arrival(copy, say`${what}.`, say`The entry kept ${termNoun(term)}.`);
  return say`${what}, and a leader does not commit an earlier term's entry by counting replicas, even on a majority.`;
}

/** Draws and describes who appended an entry, why it was not committed, and who won `laterTerm` without it. */
export function drawStranded(
  ladder: Ladder,
  past: Past,
  proposal: Proposal,
  laterTerm: number,
): RichText {
  const { index, term } = proposal.event;
  const elected = past.winner(laterTerm);
  ladder.election(elected, say`Its log did not have ${entryNoun(index)} of ${termNoun(term)}.`);
  const isStale = elected !== null && elected.id < proposal.id;
  const commit = commitOf(past, index);
  const wasCommitted = commit !== null && committedEntry(past, index) === proposal;
  return paragraph(
    drawProposal(ladder, proposal),
    wasCommitted
      ? say`It was committed at ${seconds(commit.atUs)}.`
      : (drawWithheld(ladder, past, proposal) ??
          drawLateCopy(ladder, past, proposal) ??
          drawReach(ladder, past, proposal)),
    elected &&
      (isStale
        ? say`${nodeNoun(elected.node)} had already won ${termNoun(laterTerm)}.`
        : say`${nodeNoun(elected.node)} won ${termNoun(laterTerm)} without that entry.`),
  );
}

/** Draws and describes how far an entry got while its author was the leader. */
function drawReach(ladder: Ladder, now: Past, proposal: Proposal): RichText {
  const {
    node: leader,
    event: { index, term },
  } = proposal;
  const elected = now.winner(term);
  const end = elected && now.endOf(elected);
  const past = end === null ? now : now.before(end);
  const replication = replicationOf(past, leader, term, index);
  const { voters } = replication;
  const missing = voters.filter(
    (voter) => voter !== leader && past.handled(voter, leader, confirms(replication)).length === 0,
  );
  const causeOf = (voter: number): Blame | Fault | null =>
    gapCause(past, proposal, voter) ?? (end && now.faults.crashAt(end));
  return paragraph(
    say`A commit needs ${majorityOf(voters.length)} of ${voters.length} nodes.`,
    ladder.blamedEach(
      missing,
      causeOf,
      (nodes) => say`${nodeNoun(leader)} got no confirmation from ${nodes}`,
    ),
  );
}

/** The fault that kept an entry's author from replicating it to a node. */
export function gapCause(
  past: Past,
  { node: leader, event, atUs }: Proposal,
  node: number,
): Blame | Fault | null {
  const [append] = past.between(
    nodeName(leader),
    nodeName(node),
    (one) => one.flight.sentAtUs >= atUs && carries(past.group, event.index)(one),
  );
  return (
    past.blameFor(append) ??
    past.at(atUs).obstacle(leader, node) ??
    blameSince(past, responses(past.group, node, leader), atUs)
  );
}

export function drawProposal(ladder: Ladder, proposal: Proposal): RichText {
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
    command === null
      ? say`${plain}`
      : say`Command: ${entryFacts({ type: entryType }, command).label ?? ""}.`,
  );
  return what;
}

/** Explains why the newest leader has an entry that an earlier one committed. Null if there is no such pair. */
export function explainSurvival(now: Past, index: number): Answer | null {
  const [commit, elected] = [commitOf(now, index), now.leadership()?.elected];
  const proposal = elected && proposalIn(now, elected.event.term, index);
  const start = elected && now.before(elected).role(elected.node);
  if (!commit || !proposal || !start || commit.id > elected.id) return null;
  const command = proposedCommand(proposal.event);
  const name = command?.kind === "records" ? `record ${command.names[0]}` : `entry ${index}`;
  const [ladder, past, ballot] = [new Ladder(now), now.before(commit), ballotOf(now, start)];
  ladder.event(
    proposal,
    say`${nodeNoun(proposal.node)} appended ${name} to its log.`,
    say`It was the leader.`,
  );
  const replication = {
    ...replicationOf(past, commit.node, past.term(commit.node), index),
    subject: say`${name}`,
  };
  const holders = [commit.node, ...drawAcks(ladder, past, replication)].sort((a, b) => a - b);
  const voters = [elected.node, ...votersIn(ballot, "counted")].sort((a, b) => a - b);
  const shared = holders.filter((node) => voters.includes(node));
  ladder.election(elected, say`${nodeList(voters)} voted for it.`);
  return ladder.finish(
    "committed",
    `Why did ${name} survive?`,
    paragraph(
      say`${nodeList(holders)} stored ${name}, and ${nodeList(voters)} elected ${nodeNoun(elected.node)}.`,
      shared.length > 0 && say`Both majorities include ${nodeList(shared)}.`,
      say`A node votes only for a candidate whose log is at least as up-to-date as its own, so no node without ${name} could win.`,
    ),
  );
}

export const carries =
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
    const why = say`A follower responds only after its disk reports the write.`;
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
    return say`${needs}, and ${ladder.blamed(state, stall)}`;
  }
  const missing = voters.filter((voter) => voter !== leader && !confirmed.includes(voter));
  const unreached = missing.filter(
    (voter) =>
      past.obstacle(leader, voter) !== null &&
      past.handled(
        leader,
        voter,
        (one) => one.flight.sentAtUs >= proposal.atUs && carries(group, index)(one),
      ).length === 0,
  );
  const blocked = ladder.blamedEach(
    unreached,
    (voter) => past.obstacle(leader, voter),
    (nodes) => say`${n} cannot exchange messages with ${nodes}`,
  );
  const states = missing
    .filter((voter) => !unreached.includes(voter))
    .slice(0, DESCRIBED_MAX)
    .map((voter) => {
      const awaited = {
        ...responses(group, voter, leader),
        subject,
        carries: carries(group, index),
        confirms: confirms(replication),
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
  return paragraph(say`${needs}, and ${sofar} confirmed ${subject}.`, blocked, ...states);
}
