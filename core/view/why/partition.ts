import type { Entry } from "../../raft/message.ts";
import type { CausedEvent, Delivery } from "../../sim/index.ts";
import { newestMetadata, NO_METADATA } from "../cluster/appliedMetadata.ts";
import { partitionName } from "../cluster/eventContext.ts";
import { leaderReason } from "../decisions/leaderReason.ts";
import type { RichText } from "../model/text.ts";
import { commandText } from "../narration/commandText.ts";
import {
  atStart,
  entryNoun,
  nodeList,
  nodeName,
  nodeNoun,
  nodeSet,
  partitionNoun,
  plainText,
  say,
  seconds,
  termNoun,
  type TopicPartition,
} from "../narration/richText.ts";
import { isSameList } from "../reuse.ts";
import {
  type Answer,
  because,
  duration,
  forgotten,
  FORGOTTEN,
  Ladder,
  paragraph,
  plainAnswer,
} from "./answer.ts";
import { committedEntry, drawCommit } from "./entry.ts";
import type { Fault } from "./faults.ts";
import { drawFence, fenceOf, type Fencing } from "./fence.ts";
import { fetches, isAbout } from "./fetch.ts";
import { type EventOf, isKind, isRaft, type Past, raftMessage } from "./past.ts";
import { blameSince, drawSilence, type Expectation, findSilence, skewedClock } from "./silence.ts";

type Applied = EventOf<"commandApplied">;

interface Changes {
  readonly isrChanged: { readonly from: readonly number[]; readonly to: readonly number[] };
  readonly partitionLeaderChanged: Readonly<Record<"from" | "to" | "leaderEpoch", number>>;
}

/** A change of a partition, on the first node that applied its command. */
export interface Change<Kind extends keyof Changes> {
  readonly applied: Applied;
  readonly change: Changes[Kind];
}

/** A partition's committed state, and the changes that led to it. */
export interface Partition extends TopicPartition {
  readonly name: string;
  readonly replicas: readonly number[];
  readonly minIsr: number;
  /** The partition's Raft group, or 0 if it has an ISR. */
  readonly group: number;
  /** Oldest first. Empty if all of them have been forgotten. */
  readonly isrChanges: readonly Change<"isrChanged">[];
  readonly leaderChanges: readonly Change<"partitionLeaderChanged">[];
}

/** Returns null if the partition does not exist at that time. */
export function findPartition(past: Past, name: string): Partition | null {
  const cut = name.lastIndexOf("-");
  const place = { topic: name.slice(0, cut), partition: Number(name.slice(cut + 1)) };
  if (partitionName(place.topic, place.partition) !== name) return null;
  const { metadata } = newestMetadata(past.world.processes, NO_METADATA);
  // Commands that were dropped from the history are inferred from the current state.
  const current = metadata.partitions.get(name);
  let replicas = past.keeps("control") ? undefined : current?.replicas;
  let minIsr = metadata.topics.get(place.topic)?.config.minInsyncReplicas ?? 1;
  let isrChanges: Change<"isrChanged">[] = [];
  let leaderChanges: Change<"partitionLeaderChanged">[] = [];
  let target = replicas;
  let isRaftMode = (current?.group ?? 0) > 0;
  let applied: Applied | null = null;
  let appliedIndex = 0;
  for (const one of past.events("commandApplied", "isrChanged", "partitionLeaderChanged")) {
    if (isKind(one, "commandApplied")) {
      const { index, command, noOpReason } = one.event;
      applied = index > appliedIndex && noOpReason === null ? one : null;
      appliedIndex = Math.max(appliedIndex, index);
      if (applied === null || !("topic" in command) || command.topic !== place.topic) continue;
      if (command.kind === "createTopic") {
        minIsr = command.config.minInsyncReplicas;
        isRaftMode = command.config.replicationMode === "raft";
      }
      if (command.kind === "alterTopic") minIsr = command.minInsyncReplicas ?? minIsr;
      if (command.kind === "deleteTopic")
        [replicas, isrChanges, leaderChanges] = [undefined, [], []];
      if (!("partition" in command) || command.partition !== place.partition) continue;
      if ("replicas" in command) {
        target = command.replicas;
        replicas = [...new Set([...(replicas ?? []), ...target])];
      }
      if (command.kind === "completeReassignment") replicas = target;
    } else if (applied?.turn === one.turn && applied.node === one.node) {
      if (isKind(one, "isrChanged") && isAbout(one.event, place))
        isrChanges.push({ applied, change: one.event });
      if (isKind(one, "partitionLeaderChanged") && isAbout(one.event, place))
        leaderChanges.push({ applied, change: one.event });
    }
  }
  if (replicas === undefined) return null;
  // The group of a deleted partition is unknown, and -1 matches no message.
  const group = isRaftMode ? current?.group || -1 : 0;
  return {
    ...place,
    name,
    replicas,
    minIsr: Math.min(minIsr, replicas.length),
    group,
    isrChanges,
    leaderChanges,
  };
}

/** Explains the most notable part of a partition's state. */
export function explainPartition(past: Past, partition: Partition): Answer {
  const { name, replicas, minIsr, group, isrChanges, leaderChanges } = partition;
  const [led, isr] = [leaderChanges.at(-1), isrChanges.at(-1)?.change.to];
  const leader = led?.change.to ?? 0;
  const down = past.faults.onNode(leader, ["down"], past.atUs);
  if (down !== null) {
    const ladder = new Ladder(past);
    ladder.blame(down, say`${nodeNoun(leader)} was the partition leader.`);
    const next =
      group === 0
        ? say`The controller replaces a leader only after its broker session has expired, which takes ${duration(past.world.options.brokerSessionTimeoutUs)} and needs a Raft leader.`
        : say`The partition's Raft group must elect another one, and report it to the controller.`;
    const cause = say`Its leader ${nodeNoun(leader)} is down${because({ fault: down })}.`;
    return ladder.finish(
      "offline",
      `Why does ${name} have no running leader?`,
      paragraph(cause, next),
    );
  }
  const missing = replicas.filter((node) => group === 0 && isr?.includes(node) === false);
  const isOffline = led !== undefined && leader === 0;
  if (isr !== undefined && !isOffline && group === 0 && isr.length < minIsr)
    return explainIsr(past, partition);
  const left = isrChanges.findLast(({ change }) =>
    missing.some((node) => change.from.includes(node)),
  );
  const [leaver] = missing.filter((node) => left?.change.from.includes(node));
  const isNewer = left !== undefined && left.applied.id > (led?.applied.id ?? 0);
  if (leaver !== undefined && isNewer && !isOffline) return explainReplica(past, partition, leaver);
  return led === undefined
    ? forgotten(`Why does ${name} have this leader?`)
    : explainLeaderChange(past, partition, led);
}

/** Explains why a replica is in the ISR, or why it left. */
export function explainReplica(past: Past, partition: Partition, node: number): Answer {
  const { name, group, isrChanges, leaderChanges } = partition;
  const [n, led] = [nodeNoun(node), leaderChanges.at(-1)];
  if (led?.change.to === node) return explainLeaderChange(past, partition, led);
  if (group !== 0) {
    const answer = say`${partitionNoun(partition)} is replicated by its own Raft group, which needs a majority instead of an ISR. ${n} is one of its replicas.`;
    return plainAnswer("follower", `Why is ${nodeName(node)} a follower of ${name}?`, answer);
  }
  const last = isrChanges.findLast(
    ({ change }) => change.from.includes(node) !== change.to.includes(node),
  );
  if (last === undefined && !past.keeps("control"))
    return forgotten(`Why does ${name} have this ISR?`);
  if (last === undefined) {
    const answer = say`${n} has never been in the ISR. A replica joins once it has caught up with the partition leader.`;
    return plainAnswer("outOfIsr", `Why is ${nodeName(node)} not in the ISR of ${name}?`, answer);
  }
  return explainIsrChange(past, partition, last, [node]);
}

/** Explains why these replicas left or joined the ISR in one change. */
export function explainIsrChange(
  past: Past,
  partition: Partition,
  last: Change<"isrChanged">,
  nodes: readonly number[],
): Answer {
  const { applied, change } = last;
  const [ladder, n] = [new Ladder(past), nodeList(nodes)];
  const title = (verb: string): string =>
    `Why did ${plainText(n)} ${verb} the ISR of ${partition.name}?`;
  if (nodes.some((node) => !change.to.includes(node))) {
    const causes = nodes.map((node) => drawLeave(ladder, past, partition, last, node));
    return ladder.finish(
      "outOfIsr",
      title("leave"),
      paragraph(...causes, say`That left ${nodeList(change.to)}.`),
    );
  }
  const proposal = proposalFor(past, applied);
  drawCommit(ladder, past, applied.event.index, say`The ISR became ${nodeSet(change.to)}.`);
  if (!isKind(proposal, "isrProposed")) {
    const answer = say`${n} has been in sync since ${entryNoun(applied.event.index)}: ${commandText(applied.event.command)}. It stays in the ISR until it lags or its broker is fenced.`;
    return ladder.finish(
      "inIsr",
      `Why is ${plainText(n)} in the ISR of ${partition.name}?`,
      answer,
    );
  }
  const leader = nodeNoun(proposal.node);
  ladder.event(
    proposal,
    say`${leader} proposed the ISR ${nodeSet(change.to)}.`,
    say`${n}'s fetch had reached the high watermark.`,
  );
  ladder.message(proposal.turn.message);
  return ladder.finish(
    "inIsr",
    title("join"),
    say`${n}'s fetch at ${seconds(proposal.atUs)} showed that it had caught up, so the partition leader ${leader} added it to the ISR.`,
  );
}

/** Explains why a partition's ISR lacks replicas. */
export function explainIsr(past: Past, partition: Partition): Answer {
  const { name, minIsr, replicas, isrChanges } = partition;
  const size = isrChanges.at(-1)?.change.to.length ?? replicas.length;
  if (size >= replicas.length) return explainPartition(past, partition);
  const ladder = new Ladder(past);
  const answer = drawIsr(ladder, past, partition);
  return size < minIsr
    ? ladder.finish("belowMinIsr", `Why is ${name} below min ISR?`, answer)
    : ladder.finish("outOfIsr", `Why is ${name} under-replicated?`, answer);
}

/** Draws and describes why replicas are missing from a partition's ISR. */
export function drawIsr(ladder: Ladder, past: Past, partition: Partition): RichText {
  const { replicas, minIsr, isrChanges } = partition;
  const isr: readonly number[] = isrChanges.at(-1)?.change.to ?? [];
  if (isr.length === 0) return FORGOTTEN;
  const causes = replicas
    .filter((node) => !isr.includes(node))
    .slice(0, 3)
    .map((node) => drawAbsence(ladder, past, partition, node));
  return paragraph(
    ...causes,
    say`That left ${nodeList(isr)} in sync, ${isr.length < minIsr ? "but" : "and"} min.insync.replicas is ${minIsr}.`,
  );
}

/** Adds a replica's earlier removal from the ISR as its fault and one step with its own question. */
export function drawAbsence(
  ladder: Ladder,
  past: Past,
  partition: Partition,
  node: number,
): RichText {
  const left = partition.isrChanges.findLast(({ change }) => change.from.includes(node));
  if (left === undefined) return say`${nodeNoun(node)} is not in sync.`;
  const { applied, change } = left;
  const { blame, reason } = leaveCause(new Ladder(past), past, partition, left, node);
  const leavers = change.from.filter((one) => !change.to.includes(one));
  ladder.blame(blame?.fault, say`${nodeNoun(node)} was in the ISR.`);
  const question = { ref: `replica:${partition.name}:${nodeName(node)}`, atUs: applied.atUs };
  ladder.event(applied, say`${nodeList(leavers)} left the ISR.`, reason, {
    tone: "warn",
    question,
  });
  return say`${nodeNoun(node)} left the ISR at ${seconds(applied.atUs)}${because(blame)}.`;
}

/** Draws and describes why a replica was removed from the ISR, up to the commit of that change. */
export function drawLeave(
  ladder: Ladder,
  past: Past,
  partition: Partition,
  left: Change<"isrChanged">,
  node: number,
  committed: RichText = say`The ISR became ${nodeSet(left.change.to)}.`,
): RichText {
  const { text } = leaveCause(ladder, past, partition, left, node);
  drawCommit(ladder, past, left.applied.event.index, committed);
  return text;
}

interface Cause extends Fencing {
  /** A short sentence for a step. */
  readonly reason: RichText;
}

function leaveCause(
  ladder: Ladder,
  now: Past,
  partition: Partition,
  left: Change<"isrChanged">,
  node: number,
): Cause {
  const n = nodeNoun(node);
  const { applied, change } = left;
  const { command, index } = applied.event;
  const proposal = proposalFor(now, applied);
  if (!isKind(proposal, "isrProposed") || proposal.event.cause === "requested") {
    const reason = isKind(proposal, "leaderProposed")
      ? leaderReason(proposal.event)
      : proposal !== null
        ? say`An administrator removed ${n} from the ISR.`
        : command.kind === "updateIsr"
          ? FORGOTTEN
          : say`${atStart(entryNoun(index))} removed ${n}: ${commandText(command)}.`;
    return { text: reason, reason, blame: null };
  }
  const past = now.before(proposal);
  const proposer = nodeNoun(proposal.node);
  const what = say`${proposer} proposed the ISR ${nodeSet(change.to)} in ${entryNoun(index)}.`;
  const role = say`${n} was in the ISR of ${partitionNoun(partition)}.`;
  if (proposal.event.cause === "fenced") {
    const { text, blame } = drawFence(ladder, past, fenceOf(past, proposal.node, node), node, role);
    const reason = say`A fenced broker cannot stay in an ISR.`;
    ladder.event(proposal, what, reason);
    return { text: paragraph(text, reason), reason, blame };
  }
  const lagUs = past.world.options.replicaLagTimeMaxUs;
  const expected = fetches(node, proposal.node);
  const leads = past.last(
    "partitionLeaderChanged",
    (one) => one.node === proposal.node && isAbout(one.event, partition),
  );
  const silence = findSilence(past, expected, leads?.atUs ?? 0);
  const isSilent = past.atUs - silence.fromUs > lagUs / 2;
  const slow = slowWrite(past, partition, node, past.atUs - lagUs);
  const blame =
    (isSilent ? silence.blame : blameSince(past, expected, past.atUs - lagUs)) ??
    (slow && { fault: slow, message: null }) ??
    skewedClock(past, proposal.node, proposal.node);
  if (isSilent) drawSilence(ladder, past, expected, { ...silence, blame }, role);
  else ladder.blame(blame, role);
  const limit = `replica.lag.time.max.ms=${Math.round(lagUs / 1_000)}`;
  ladder.event(proposal, what, say`${n} exceeded ${limit}.`, { kind: "timeout" });
  drawNewController(ladder, now.before(applied), blame?.fault.event.atUs ?? silence.fromUs, index);
  const lag = isSilent ? say`No fetch arrived from ${n}` : say`${n} could not keep up`;
  const text = say`${lag}${because(blame)}. After ${duration(lagUs)}, the partition leader ${proposer} removed it from the ISR.`;
  return { text, reason: say`It exceeded ${limit}.`, blame };
}

/** A slow disk is to blame only if the follower has waited for it for most of the period. */
function slowWrite(past: Past, partition: Partition, node: number, fromUs: number): Fault | null {
  const isOwn = (one: CausedEvent & { readonly event: TopicPartition }): boolean =>
    one.node === node && isAbout(one.event, partition);
  const appended = past.last("recordsAppended", isOwn);
  const durable = past.last("recordsDurable", isOwn);
  const isWaiting =
    appended !== null && (durable === null || durable.id < appended.id || durable.atUs > fromUs);
  return isWaiting ? past.faults.onNode(node, ["slowDisk"], fromUs, past.atUs) : null;
}

/** The event in which a broker reported why it proposed a command; null if there is none. */
function proposalFor(now: Past, applied: Applied): CausedEvent | null {
  const { index, command } = applied.event;
  const past = now.before(applied);
  const entry = committedEntry(past, index);
  if (entry === null) return null;
  const forwarded = forwardedProposal(past, entry);
  const isSource = ({ node, turn }: CausedEvent): boolean =>
    node === (forwarded?.flight.from.id ?? entry.node) &&
    turn.id <= (forwarded?.sentIn ?? entry.turn).id;
  if (command.kind === "updateIsr")
    return past.last(
      "isrProposed",
      (one) =>
        isSource(one) && isAbout(one.event, command) && isSameList(one.event.isr, command.isr),
    );
  if (command.kind !== "setPartitionLeader") return null;
  return past.last(
    "leaderProposed",
    (one) => isSource(one) && isAbout(one.event, command) && one.event.leader === command.leader,
  );
}

/** The message that brought an entry's command from another node. The leader does not copy its bytes. */
function forwardedProposal(past: Past, { event }: EventOf<"entryProposed">): Delivery | undefined {
  const entryIn = (one: Delivery | undefined): Entry | undefined =>
    raftMessage(one ?? null, 0, "MsgApp")?.entries.find(
      ({ index, term }) => index === event.index && term === event.term,
    );
  const data = entryIn(past.messagesWithEntries.findLast(entryIn))?.data;
  return (
    data &&
    past.messagesWithEntries.find(
      (one) => raftMessage(one, 0, "MsgProp")?.entries[0]?.data === data,
    )
  );
}

/** Adds the election of the leader that appended an entry, if it happened after `sinceUs`. */
function drawNewController(ladder: Ladder, past: Past, sinceUs: number, index: number): void {
  const elected = past.winner(committedEntry(past, index)?.event.term ?? 0);
  if (elected === null || elected.atUs <= sinceUs) return;
  ladder.election(elected, say`No ISR can change without a Raft leader.`);
}

/** Explains why a partition got this leader, or none. */
export function explainLeaderChange(
  past: Past,
  partition: Partition,
  led: Change<"partitionLeaderChanged">,
): Answer {
  const { to } = led.change;
  const ladder = new Ladder(past);
  const answer = drawLeaderChange(ladder, past, partition, led);
  const isCurrent = led.applied === partition.leaderChanges.at(-1)?.applied;
  if (to === 0)
    return ladder.finish(
      "offline",
      `Why ${isCurrent ? "does" : "did"} ${partition.name} have no leader?`,
      answer,
    );
  const title = `Why ${isCurrent ? "is" : "did"} ${nodeName(to)} ${isCurrent ? "" : "become "}the leader of ${partition.name}?`;
  return ladder.finish("partitionLeader", title, answer);
}

/** Draws and describes the cause of a change of a partition's leader. */
export function drawLeaderChange(
  ladder: Ladder,
  now: Past,
  partition: Partition,
  led: Change<"partitionLeaderChanged">,
): RichText {
  const {
    applied,
    change: { from, to, leaderEpoch },
  } = led;
  const { index, command } = applied.event;
  const [n, past] = [nodeNoun(to), now.before(applied)];
  const outcome =
    to === 0
      ? say`${partitionNoun(partition)} has no leader.`
      : say`${n} leads ${partitionNoun(partition)} in epoch ${leaderEpoch}.`;
  drawCommit(ladder, now, index, outcome);
  if (command.kind === "reportPartitionLeader")
    return drawGroupElection(ladder, past, partition, led);
  if (command.kind === "assignPartition") {
    return say`The controller assigned the new partition to ${nodeList(command.replicas)} in ${entryNoun(index)}, and the first available replica became its leader.`;
  }
  const proposal = proposalFor(now, applied);
  if (!isKind(proposal, "leaderProposed"))
    return command.kind === "setPartitionLeader"
      ? FORGOTTEN
      : say`${nodeNoun(from)} stopped being a replica in ${entryNoun(index)}: ${commandText(command)}.`;
  const { cause, unclean } = proposal.event;
  const reason = leaderReason(proposal.event);
  const what = say`${nodeNoun(proposal.node)} proposed ${to === 0 ? "to take the partition offline" : say`${n} as the partition leader`}.`;
  ladder.event(proposal, what, reason, { tone: unclean || to === 0 ? "warn" : "plain" });
  const role = say`${nodeNoun(from)} was the leader of ${partitionNoun(partition)}.`;
  if (cause === "restarted")
    return say`${n} went down${ladder.blame(past.faults.onNode(to, ["down"], 0, proposal.atUs), role)}. ${reason}`;
  const fence = cause === "leaderLost" ? fenceOf(past.before(proposal), proposal.node, from) : null;
  return paragraph(drawFence(ladder, past, fence, from, role).text, reason);
}

/** Only a followed Raft group emits events, so a partition's election is read from its messages. */
function drawGroupElection(
  ladder: Ladder,
  past: Past,
  { group }: Partition,
  { change }: Change<"partitionLeaderChanged">,
): RichText {
  const { from, to, leaderEpoch: term } = change;
  const n = nodeNoun(to);
  const won = say`${n} won ${termNoun(term)} in the partition's own Raft group, and reported that to the controller.`;
  const isVote = (one: Delivery): boolean => {
    const vote = raftMessage(one, group, "MsgVoteResp");
    return vote?.term === term && !vote.reject;
  };
  const [vote] = past.nodes
    .flatMap((voter) => past.handled(voter, to, isVote))
    .sort((a, b) => a.handledIn.id - b.handledIn.id);
  if (vote === undefined) return won;
  const voter = vote.flight.from.id;
  const [request] = past.handled(
    to,
    voter,
    (one) => raftMessage(one, group, "MsgVote")?.term === term,
  );
  ladder.message(request);
  ladder.arrival(
    vote,
    say`${nodeNoun(voter)} voted for ${n}.`,
    say`The partition's Raft group holds its own elections.`,
  );
  if (from === 0 || from === to || request === undefined) return won;
  const campaign = past.at(request.flight.sentAtUs);
  const expected: Expectation = {
    from,
    to,
    noun: "heartbeat",
    matches: isRaft(group, "MsgHeartbeat", "MsgApp"),
    stalls: ["down", "paused"],
  };
  const { blame } = findSilence(campaign, expected, 0);
  if (blame === null) return won;
  ladder.blame(blame, say`${nodeNoun(from)} was the partition leader.`);
  return paragraph(say`No heartbeat arrived from ${nodeNoun(from)}${because(blame)}.`, won);
}
