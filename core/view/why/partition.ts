import type { MetadataCommand } from "../../metadata/command.ts";
import type { Entry } from "../../raft/message.ts";
import type { CausedEvent, Delivery } from "../../sim/index.ts";
import { newestMetadata, NO_METADATA } from "../cluster/appliedMetadata.ts";
import { partitionName } from "../cluster/eventContext.ts";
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
} from "../narration/richText.ts";
import { say, seconds, termNoun } from "../narration/richText.ts";
import type { TopicPartition } from "../narration/richText.ts";
import {
  because,
  duration,
  FORGOTTEN,
  forgotten,
  Ladder,
  paragraph,
  plainAnswer,
} from "./answer.ts";
import type { Answer } from "./answer.ts";
import { drawElection, skewedClock } from "./election.ts";
import { drawCommit } from "./entry.ts";
import type { Blame, Fault } from "./faults.ts";
import { isKind, isRaft, raftMessage } from "./past.ts";
import type { EventOf, Past } from "./past.ts";
import { blameSince, drawFault, drawSilence, findSilence } from "./silence.ts";
import type { Expectation } from "./silence.ts";

type Applied = EventOf<"commandApplied">;

interface Changes {
  readonly isrChanged: { readonly from: readonly number[]; readonly to: readonly number[] };
  readonly partitionLeaderChanged: Readonly<Record<"from" | "to" | "leaderEpoch", number>>;
}

/** A change of a partition, on the first node that applied its command. */
interface Change<Kind extends keyof Changes> {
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

export const isAbout = (one: TopicPartition, other: TopicPartition): boolean =>
  one.topic === other.topic && one.partition === other.partition;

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
    drawFault(
      ladder,
      { fault: down, message: null },
      say`${nodeNoun(leader)} was the partition leader.`,
    );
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
  if (isr !== undefined && !isOffline && group === 0 && isr.length < minIsr) {
    const ladder = new Ladder(past);
    const answer = belowMinIsr(ladder, past, partition);
    return ladder.finish("belowMinIsr", `Why is ${name} below min ISR?`, answer);
  }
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
  const inTitle = `Why is ${nodeName(node)} in the ISR of ${name}?`;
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
  const ladder = new Ladder(past);
  const { applied, change } = last;
  const now = say`The ISR became ${nodeSet(change.to)}.`;
  if (!change.to.includes(node)) {
    const answer = paragraph(
      drawLeave(ladder, past, partition, last, node),
      say`That left ${nodeList(change.to)}.`,
    );
    return ladder.finish("outOfIsr", `Why did ${nodeName(node)} leave the ISR of ${name}?`, answer);
  }
  const proposal = isrProposal(past, partition, last);
  drawCommit(ladder, past, applied.event.index, now);
  if (proposal === null) {
    const answer = say`${n} has been in sync since ${entryNoun(applied.event.index)}: ${commandText(applied.event.command)}. It stays in the ISR until it lags or its broker is fenced.`;
    return ladder.finish("inIsr", inTitle, answer);
  }
  const leader = nodeNoun(proposal.node);
  ladder.event(
    proposal,
    say`${leader} proposed the ISR ${nodeSet(change.to)}.`,
    say`${n}'s fetch had reached the high watermark.`,
  );
  ladder.message(proposal.turn.message);
  const answer = say`${n} caught up with the partition leader ${leader} at ${seconds(proposal.atUs)}, so ${leader} added it to the ISR.`;
  return ladder.finish("inIsr", inTitle, answer);
}

/** Draws and describes why a partition's ISR is smaller than min.insync.replicas. */
export function belowMinIsr(ladder: Ladder, past: Past, partition: Partition): RichText {
  const { replicas, minIsr, isrChanges } = partition;
  const isr: readonly number[] = isrChanges.at(-1)?.change.to ?? [];
  if (isr.length === 0) return FORGOTTEN;
  const rule = say`Only ${nodeList(isr)} ${isr.length === 1 ? "is" : "are"} in sync, but min.insync.replicas is ${minIsr}.`;
  const causes = replicas
    .filter((node) => !isr.includes(node))
    .slice(0, 3)
    .map((node) => drawAbsence(ladder, past, partition, node));
  return paragraph(rule, ...causes);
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
  if (blame !== null)
    drawFault(ladder, { ...blame, message: null }, say`${nodeNoun(node)} was in the ISR.`);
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

interface Cause {
  readonly text: RichText;
  /** A short sentence for a step. */
  readonly reason: RichText;
  readonly blame: Blame | null;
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
  if (command.kind === "setPartitionLeader") {
    const reason = say`An unclean election made ${nodeNoun(command.leader)} the only in-sync replica.`;
    return { text: reason, reason, blame: null };
  }
  const proposal = isrProposal(now, partition, left);
  if (proposal === null) {
    const isKept = command.kind !== "updateIsr" || now.keeps("control");
    const reason = isKept
      ? say`${atStart(entryNoun(index))} removed it: ${commandText(command)}.`
      : FORGOTTEN;
    return { text: reason, reason, blame: null };
  }
  const past = now.before(proposal);
  const proposer = nodeNoun(proposal.node);
  const what = say`${proposer} proposed the ISR ${nodeSet(change.to)} in ${entryNoun(index)}.`;
  const fence = fenceOf(past, proposal.node, node);
  if (fence !== null && past.role(proposal.node)?.event.to === "leader") {
    const { text, blame } = drawFence(
      ladder,
      past,
      fence,
      node,
      say`${n} was in the ISR of ${partitionNoun(partition)}.`,
    );
    ladder.event(proposal, what, say`A fenced broker cannot stay in an ISR.`);
    return {
      text: paragraph(text, say`A fenced broker cannot stay in an ISR.`),
      reason: say`Its broker session had expired.`,
      blame,
    };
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
  const role = say`${n} was in the ISR of ${partitionNoun(partition)}.`;
  if (isSilent) drawSilence(ladder, past, expected, { ...silence, blame }, role);
  else if (blame !== null) drawFault(ladder, blame, role);
  const limit = `replica.lag.time.max.ms=${Math.round(lagUs / 1_000)}`;
  ladder.event(proposal, what, say`${n} exceeded ${limit}.`, { kind: "timeout" });
  drawNewController(ladder, now.before(applied), blame?.fault.event.atUs ?? silence.fromUs, index);
  const lag = isSilent ? say`No fetch arrived from ${n}` : say`${n} could not keep up`;
  const text = say`${lag}${because(blame)}. After ${duration(lagUs)}, the partition leader ${proposer} removed it from the ISR.`;
  return { text, reason: say`It exceeded ${limit}.`, blame };
}

/** The fetches with which a follower confirms records to its leader. */
export function fetches(follower: number, leader: number): Expectation {
  return {
    from: follower,
    to: leader,
    noun: "fetch",
    matches: ({ flight: { payload } }) =>
      payload.kind === "request" && payload.request.api === "fetch",
    prompts: ({ flight: { payload } }) =>
      payload.kind === "response" && payload.response.api === "fetch",
    stalls: ["down", "paused", "fullDisk"],
  };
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

/** The proposal that a change of the ISR came from; null if another command changed it. */
function isrProposal(
  past: Past,
  partition: Partition,
  { applied, change }: Change<"isrChanged">,
): EventOf<"isrProposed"> | null {
  const { index, command } = applied.event;
  const entry = past.before(applied).last("entryProposed", ({ event }) => event.index === index);
  if (command.kind !== "updateIsr" || entry === null) return null;
  const forwarded = forwardedProposal(past, entry);
  const matches = ({ event, node, turn }: EventOf<"isrProposed">): boolean =>
    isAbout(event, partition) &&
    event.isr.join() === change.to.join() &&
    (forwarded === undefined
      ? node === entry.node && turn.id <= entry.turn.id
      : node === forwarded.flight.from.id && turn.id <= forwarded.sentIn.id);
  return past.last("isrProposed", matches);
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

/** The command that fenced a broker, if it is still fenced as far as `observer` knows. */
function fenceOf(past: Past, observer: number, broker: number): Applied | null {
  const isAboutBroker = (command: MetadataCommand): boolean =>
    (command.kind === "fenceBroker" || command.kind === "unfenceBroker") && command.node === broker;
  const last = past.last(
    "commandApplied",
    ({ node, event }) =>
      node === observer && event.noOpReason === null && isAboutBroker(event.command),
  );
  return last?.event.command.kind === "fenceBroker" ? last : null;
}

/** Draws and describes why the controller fenced a broker. */
function drawFence(
  ladder: Ladder,
  now: Past,
  fence: Applied,
  node: number,
  role: RichText,
): Omit<Cause, "reason"> {
  const { index } = fence.event;
  const entry = now.last("entryProposed", (one) => one.event.index === index && one.id < fence.id);
  const ended = now.last(
    "brokerSessionEnded",
    (one) => one.event.broker === node && one.node === entry?.node && one.id < entry.id,
  );
  drawCommit(ladder, now, index, say`It fenced ${nodeNoun(node)}.`, true);
  if (ended === null)
    return {
      text: say`The controller fenced ${nodeNoun(node)} in ${entryNoun(index)}.`,
      blame: null,
    };
  const { text, blame } = drawSessionEnd(ladder, now, ended, role);
  return { text: say`${text} and fenced it.`, blame };
}

/** Explains why the controller ended a broker's session. */
export function explainSessionEnd(past: Past, ended: EventOf<"brokerSessionEnded">): Answer {
  const ladder = new Ladder(past);
  const { text } = drawSessionEnd(ladder, past, ended, say`Its heartbeats stopped arriving.`);
  return ladder.finish(
    "fenced",
    `Why did ${nodeName(ended.event.broker)}'s session expire?`,
    say`${text}.`,
  );
}

/** The returned text has no final period. */
function drawSessionEnd(
  ladder: Ladder,
  now: Past,
  ended: EventOf<"brokerSessionEnded">,
  role: RichText,
): Omit<Cause, "reason"> {
  const past = now.before(ended);
  const { broker } = ended.event;
  const [n, controller] = [nodeNoun(broker), nodeNoun(ended.node)];
  const expected: Expectation = {
    from: broker,
    to: ended.node,
    noun: "heartbeat",
    matches: ({ flight: { payload } }) =>
      payload.kind === "request" && payload.request.api === "brokerHeartbeat",
    // A broker sends its heartbeats to the Raft leader that it has heard from.
    prompts: isRaft(0, "MsgHeartbeat", "MsgApp"),
    stalls: ["down", "paused", "fullDisk"],
  };
  const elected = past.role(ended.node);
  const silence = findSilence(past, expected, elected?.atUs ?? 0);
  const blame = silence.blame ?? skewedClock(past, ended.node, broker);
  drawSilence(ladder, past, expected, { ...silence, blame }, role);
  if (silence.heard === null && elected !== null) {
    drawElection(ladder, elected, say`A new controller gives every broker a full session timeout.`);
  }
  const timeout = `broker.session.timeout.ms=${Math.round(past.world.options.brokerSessionTimeoutUs / 1_000)}`;
  ladder.event(
    ended,
    say`${n}'s broker session expired.`,
    say`${controller} got no heartbeat from it within ${timeout}.`,
    { kind: "timeout" },
  );
  const text = say`No heartbeat arrived from ${n}${silence.blame === null ? " in time" : ""}${because(blame)}. At ${seconds(ended.atUs)}, the controller ${controller} ended its session`;
  return { text, blame };
}

/** Adds the election of the leader that appended an entry, if it happened after `sinceUs`. */
function drawNewController(ladder: Ladder, past: Past, sinceUs: number, index: number): void {
  const term = past.last("entryProposed", ({ event }) => event.index === index)?.event.term;
  const elected = past.leadership(({ event }) => event.term === term)?.elected;
  if (elected === undefined || elected.atUs <= sinceUs) return;
  drawElection(ladder, elected, say`No ISR can change without a Raft leader.`);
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
  if (to === 0)
    return ladder.finish("offline", `Why does ${partition.name} have no leader?`, answer);
  const isCurrent = led.applied === partition.leaderChanges.at(-1)?.applied;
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
  const plain = say`${atStart(entryNoun(index))} changed the leader: ${commandText(command)}.`;
  if (command.kind !== "setPartitionLeader") return plain;
  const entry = past.last("entryProposed", ({ event }) => event.index === index);
  const earlierId =
    partition.leaderChanges.findLast((one) => one.applied.id < applied.id)?.applied.id ?? 0;
  const proposal = past.last(
    "leaderProposed",
    ({ event, node, id }) =>
      isAbout(event, partition) &&
      event.leader === to &&
      node === entry?.node &&
      id < entry.id &&
      id > earlierId,
  );
  if (proposal === null) {
    const restart = past.last("processStarted", (one) => one.node === to && one.id > earlierId);
    const crash = restart && past.faults.onNode(to, ["down"], restart.atUs - 1);
    if (from !== to || restart === null || crash === null) return plain;
    drawFault(ladder, { fault: crash, message: null }, say`${n} was the partition leader.`);
    ladder.event(
      restart,
      say`${n} restarted.`,
      say`No other broker had replaced it as the leader.`,
    );
    return say`${n} went down${because({ fault: crash })}. It restarted before it was replaced, and resumed its leadership in a new epoch.`;
  }

  const choice =
    proposal.event.cause === "preferred"
      ? say`${n} is the preferred replica and is in sync, so leadership returned to it.`
      : to === 0
        ? say`No other member of the ISR was available, and any other replica could lack acknowledged records.`
        : command.unclean
          ? say`No member of the ISR was available, so an unclean election chose ${n}.`
          : say`${n} was the first available member of the ISR.`;
  const what =
    to === 0
      ? say`The controller found no successor.`
      : say`The controller chose ${n} as the leader.`;
  ladder.event(proposal, what, choice, { tone: command.unclean || to === 0 ? "warn" : "plain" });
  const fence =
    proposal.event.cause === "leaderLost"
      ? fenceOf(past.before(proposal), proposal.node, from)
      : null;
  if (fence === null) return paragraph(from === 0 && say`The partition had no leader.`, choice);
  const role = say`${nodeNoun(from)} was the leader of ${partitionNoun(partition)}.`;
  return paragraph(drawFence(ladder, past, fence, from, role).text, choice);
}

/** A partition's Raft group emits no events, so its election is read from its messages. */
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
  drawFault(ladder, blame, say`${nodeNoun(from)} was the partition leader.`);
  return paragraph(say`No heartbeat arrived from ${nodeNoun(from)}${because(blame)}.`, won);
}
