import { nodeName } from "../../base/format.ts";
import { NO_NODE } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import type { Broker, ReplicaLog } from "../../broker/index.ts";
import { nodeOfMember } from "../../broker/consensus/memberId.ts";
import {
  isMember,
  isReassigning,
  memberIds,
  partitionKey,
  targetOf,
} from "../../metadata/index.ts";
import { electableOf } from "../../metadata/eligible.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../metadata/index.ts";
import { hasQuorum } from "../../metadata/majority.ts";
import type { RawNode } from "../../raft/index.ts";
import { describeConfState } from "../../raft/describe.ts";
import type { ActionWorld } from "../../actions/action.ts";
import type { Breach, ViolationSite } from "../checker.ts";
import { isQuorum } from "../raft/quorum.ts";
import type { Core } from "./core.ts";
import {
  ENTRIES_APPLIED,
  LEADER_ELECTED,
  LOGS_BOUNDED,
  PARTITIONS_RECOVER,
  READS_SERVED,
  STABLE_OFFSET_ADVANCES,
  WRITES_ACKNOWLEDGED,
} from "../rules.ts";
import { throttledRate } from "../../metadata/throttleLimits.ts";
import { minIsrOf } from "../../metadata/minIsr.ts";
import { replicationTimeoutUs } from "../../broker/timeouts.ts";
import { isEnding } from "../../broker/transactions/transitions.ts";

/** Work that the cluster owes. Its text stays the same for as long as there is no progress. */
export interface PendingGoal extends Breach {
  /** True if chance alone can delay the work for many timeouts, as split votes do. */
  readonly isSlow?: boolean;
  /** How long the cluster may wait before it starts the work. */
  readonly graceUs?: number;
}

interface Member {
  readonly raft: RawNode;
  readonly state: {
    readonly appliedIndex: number;
    readonly log?: Pick<ReplicaLog, "incoming">;
    readonly copy?: { readonly backoffUs: number } | null;
  };
}

/** More WAL segments than this mean that snapshots do not release them. */
const SEGMENTS_MAX = 10;
/** A WAL segment is created, written, and synced in its directory. */
const WRITES_PER_SEGMENT = 3;
/** A snapshot file is created, written, renamed and synced in its directory, and each step may wait for the WAL. */
const WRITES_PER_SNAPSHOT = 8;
/** A piece is read, sent, written and acknowledged. */
const HOPS_PER_PIECE = 3;

/** Names the Raft group of a partition, or the metadata group. */
export const groupName = (partition: string | undefined): string => partition ?? "the metadata log";

/** The work that the connected majority of brokers has yet to do. */
export class PendingGoals {
  readonly all: PendingGoal[] = [];
  /** The term of each Raft group whose members all follow one leader, by partition. */
  readonly terms = new Map<string | undefined, number>();
  /** The controller; null until the metadata log has a leader. */
  readonly controller: Broker | null;
  readonly #core: readonly Broker[];
  readonly #slow: Core["slow"];
  readonly #slowHopUs: number;
  readonly #hopUs: number;
  /** The metadata does not show this, because it lists a replaced disk before that disk votes. */
  #hasGroupWithoutQuorum = false;

  constructor({ brokers: core, slow, slowHopUs, hopUs }: Core, world: ActionWorld) {
    this.#hopUs = hopUs;
    this.#slowHopUs = slowHopUs;
    this.#core = core;
    this.#slow = slow;
    const members = core.flatMap((state) =>
      state.raft === null ? [] : { raft: state.raft, state },
    );
    const leader = members.length === 0 ? null : this.#addGroup(members);
    this.controller = core.find(({ raft }) => raft === leader) ?? null;
    if (this.controller === null) return;
    const { metadata } = this.controller;
    for (const broker of core) this.#addSnapshots(broker);
    for (const { node, state, broker } of world.processes) {
      // A copy may wait until all other brokers can confirm it.
      const isConfirmable = core.length === world.processes.length - 1;
      const isOut =
        state === "running" &&
        (isConfirmable ? broker!.diskProblem : broker!.outOfService) !== null;
      if (
        isOut &&
        isMember(metadata, node) &&
        metadata.nodes.get(node)!.generation === broker!.generation
      )
        this.#add(`${nodeName(node)} has been out of service with a healthy disk`, {
          nodes: [node],
        });
    }
    for (const broker of core) this.#addBroker(broker, metadata, world.controls.heldLearners);
    for (const { topic, replicationFactor, assignment } of metadata.topics.values()) {
      const key = partitionKey(topic, 0);
      const isPossible = assignment === null && memberIds(metadata).length >= replicationFactor;
      if (isPossible && !metadata.partitions.has(key))
        this.#add(`${key} has had no replicas`, { partition: key });
    }
    for (const [key, partition] of metadata.partitions) {
      const replicas = core.filter(
        ({ id, generation }) =>
          partition.replicas.includes(id) &&
          isMember(metadata, id) &&
          metadata.nodes.get(id)!.generation === generation &&
          // A throttle may pause a copy for any time.
          (partition.isr.includes(id) ||
            throttledRate(metadata, partition, partition.leader, id) === Infinity),
      );
      if (partition.group === 0) this.#addIsrPartition(key, partition, replicas);
      else this.#addRaftPartition(key, partition, replicas);
    }
  }

  /** Whether every partition can commit records, as the end of a transaction may require. */
  get isWritable(): boolean {
    if (this.controller === null || this.all.some(({ rule }) => rule === LEADER_ELECTED))
      return false;
    if (this.#hasGroupWithoutQuorum) return false;
    const { metadata } = this.controller;
    const { partitions, topics } = metadata;
    const isUp = (node: NodeId): boolean => this.#core.some(({ id }) => id === node);
    return [...partitions.values()].every((partition) => {
      const { topic, leader, replicas, group } = partition;
      if (!isUp(leader)) return false;
      if (group > 0)
        return hasQuorum(metadata, partition, (node) => isUp(node) && !this.#slow.has(node));
      return replicas.filter(isUp).length >= minIsrOf(topics.get(topic)!, partition);
    });
  }

  /** Returns the group's leader, if it has one. */
  #addGroup(members: readonly Member[], partition?: string): RawNode | null {
    const name = groupName(partition);
    const listed = new Set<NodeId>();
    for (const { raft } of members) for (const id of raft.status().confState.voters) listed.add(id);
    const leaders = members.filter(({ raft }) => raft.role === "leader").map(({ raft }) => raft);
    const leader = leaders.toSorted((a, b) => b.term - a.term)[0];
    if (leader === undefined) {
      const voters = members.filter(({ raft }) => listed.has(raft.id));
      const term = Math.max(...(voters.length > 0 ? voters : members).map(({ raft }) => raft.term));
      const text = `No node has become leader of ${name}`;
      this.all.push({
        rule: LEADER_ELECTED,
        text: `${text} or started a term after ${term}`,
        partition,
        term,
      });
      this.all.push({ rule: LEADER_ELECTED, text, partition, isSlow: true });
      return null;
    }
    const { progress, leadTransferee } = leader.status();
    if (leadTransferee !== NO_NODE) {
      const text = `${nodeName(nodeOfMember(leader.id))} has been transferring its leadership of ${name}, and dropping proposals,`;
      this.all.push({ rule: ENTRIES_APPLIED, text, nodes: [nodeOfMember(leader.id)], partition });
    }
    const { metadata } = this.#core.find(({ id }) => id === nodeOfMember(leader.id))!;
    let isStable = true;
    for (const { raft, state } of members) {
      const node = nodeOfMember(raft.id);
      if (
        !progress.some(({ id }) => id === raft.id) ||
        metadata.nodes.get(node)?.state === "removed"
      )
        continue;
      const who = `${nodeName(nodeOfMember(leader.id))}, the leader of ${name} in term ${leader.term}`;
      if (raft.lead !== leader.id || raft.term !== leader.term) {
        isStable = false;
        const text = `${nodeName(node)} has not followed ${who},`;
        const nodes = [node, nodeOfMember(leader.id)];
        this.all.push({ rule: LEADER_ELECTED, text, nodes, partition, term: leader.term });
      } else if (state.appliedIndex < leader.lastIndex) {
        const at = state.appliedIndex + 1;
        const verb = raft === leader && leader.commit < at ? "committed" : "applied";
        const text = `${nodeName(node)} has not ${verb} entry ${at} of ${name} in term ${leader.term}`;
        const site = {
          nodes: [node],
          partition,
          position: partition === undefined ? at : undefined,
        };
        const goal = {
          rule: ENTRIES_APPLIED,
          text,
          ...site,
          graceUs: this.#rollingUs(node) + this.#copyingUs(state),
        };
        this.all[raft === leader ? "unshift" : "push"](goal);
      }
    }
    if (isStable) this.terms.set(partition, leader.term);
    return leader;
  }

  /** With small segments, one Ready may fill several, and a slow broker must write each of them in turn. */
  #rollingUs(node: NodeId): number {
    if (!this.#slow.has(node)) return 0;
    const rolledCount = (this.#core.find(({ id }) => id === node)?.wal?.segments.length ?? 1) - 1;
    return rolledCount * WRITES_PER_SEGMENT * this.#slowHopUs;
  }

  /** A copy applies nothing until it ends. Each record may be a piece of its own, and a failed attempt backs off. */
  #copyingUs({ log, copy }: Member["state"]): number {
    const { firstOffset = 0, logEndOffset = 0 } = log?.incoming ?? {};
    return (logEndOffset - firstOffset) * HOPS_PER_PIECE * this.#hopUs + (copy?.backoffUs ?? 0);
  }

  #addSnapshots(broker: Broker): void {
    const { id, config, appliedIndex, lastSnapshot, raft, replicas, wal, raftPartitions } = broker;
    if (config.snapshotEntries === 0) return;
    const at = lastSnapshot?.index ?? 0;
    // The groups take turns, in which each may save a snapshot of its own and one from its leader.
    const aheadCount = this.#slow.has(id) ? 2 * (raftPartitions?.groups.size ?? 0) : 0;
    const add = (text: string, position?: number): void =>
      void this.all.push({
        rule: LOGS_BOUNDED,
        text: `${nodeName(id)} ${text}`,
        nodes: [id],
        position,
        graceUs: aheadCount * WRITES_PER_SNAPSHOT * this.#slowHopUs,
      });
    const due = at + config.snapshotEntries;
    if (appliedIndex > due) add(`has not taken the snapshot that was due at entry ${due}`, due);
    if (raft !== null && at - raft.firstIndex > config.snapshotTrailingEntries)
      add(`has kept entry ${raft.firstIndex}, which its snapshot covers,`, raft.firstIndex);
    // Partitions keep WAL segments until they are flushed.
    if (replicas.size === 0 && appliedIndex > at && wal!.segments.length > SEGMENTS_MAX)
      add(`has kept more than ${SEGMENTS_MAX} WAL segments`);
  }

  #addBroker(
    { id, generation, config }: Broker,
    { nodes }: ClusterMetadata,
    held: ReadonlySet<NodeId>,
  ): void {
    const known = nodes.get(id);
    const add = (text: string): void => this.#add(`${nodeName(id)} ${text}`, { nodes: [id] });
    if (known === undefined) {
      if (config.peers.includes(id)) add(`has not been added to the metadata`);
    } else if (known.generation !== generation || held.has(id)) {
      // The node runs on a removed disk, or must remain a learner.
    } else if (known.state !== "member") {
      if (generation > 0 || known.state === "joining") add(`has not become a member`);
    } else if (known.isFenced || known.brokerEpoch === 0) {
      add(`has been running, but ${known.isFenced ? "fenced" : "unregistered"},`);
    }
  }

  #addIsrPartition(key: string, partition: PartitionMetadata, replicas: readonly Broker[]): void {
    const { isr, leaderEpoch } = partition;
    const candidate = replicas.find(({ id }) => electableOf(partition).includes(id));
    if (candidate === undefined) return;
    const leader = replicas.find(({ id }) => id === partition.leader);
    const led = leader?.led.get(key);
    if (leader === undefined || led?.leaderEpoch !== leaderEpoch) {
      const live = `${nodeName(candidate.id)} is up and ${isr.includes(candidate.id) ? "in its ISR" : "eligible"}`;
      return this.#add(
        `Although ${live}, ${key} has had no working leader in epoch ${leaderEpoch}`,
        { nodes: [candidate.id], partition: key },
      );
    }
    const { logEndOffset, highWatermark } = led.log;
    const add = (id: NodeId, text: string): void =>
      this.#add(`${nodeName(id)}${text}`, { nodes: [id], partition: key });
    for (const id of isr) {
      if (!replicas.some((replica) => replica.id === id))
        add(id, ` has been unreachable, but in the ISR of ${key},`);
    }
    for (const { id, replicas: logs } of replicas) {
      const { logEndOffset: end = 0, highWatermark: known = 0 } = logs.get(key) ?? {};
      if (end !== logEndOffset)
        add(id, `'s log of ${key} has ended at ${end}, unlike its leader's,`);
      else if (!isr.includes(id)) add(id, ` has not rejoined the ISR of ${key}`);
      else if (known < highWatermark)
        add(id, `'s high watermark of ${key} has stayed at ${known}, below its leader's,`);
    }
    const topic = leader.metadata.topics.get(partition.topic);
    if (highWatermark < logEndOffset && isr.length >= (topic ? minIsrOf(topic, partition) : 0))
      this.#add(`Offset ${highWatermark} of ${key} has not been committed`, {
        partition: key,
        position: highWatermark,
      });
  }

  #addRaftPartition(key: string, partition: PartitionMetadata, replicas: readonly Broker[]): void {
    const members: Member[] = [];
    for (const { id, raftPartitions } of replicas) {
      const member = raftPartitions?.groups.get(key);
      if (member?.group === partition.group) members.push(member);
      else
        return this.#add(`${nodeName(id)} has not started its replica of ${key}`, {
          nodes: [id],
          partition: key,
        });
    }
    const configs = members
      .map(({ raft }) => raft.status().confState)
      .filter(({ voters }) => voters.length > 0);
    const isTimely = (id: NodeId): boolean =>
      members.some(({ raft }) => raft.id === id) && !this.#slow.has(nodeOfMember(id));
    const isAvailable = (node: NodeId): boolean =>
      replicas.some(({ id }) => id === node) && !this.#slow.has(node);
    // A move leaves an original replica that is behind as a learner, outside the ISR.
    const isAvailableVoter = (node: NodeId): boolean =>
      isAvailable(node) && partition.isr.includes(node);
    // Once a move is complete, a majority of the new replicas must do without the old ones.
    const { nodes } = this.controller!.metadata;
    const hasMoved =
      partition.founders !== undefined &&
      partition.replicas.every((node) => nodes.get(node)!.generation === 0) &&
      hasQuorum(this.controller!.metadata, partition, isAvailableVoter);
    const canElect = configs.length > 0 && configs.every((config) => isQuorum(config, isTimely));
    if (!hasMoved && !canElect) {
      this.#hasGroupWithoutQuorum = true;
      return;
    }
    const leader = this.#addGroup(members, key);
    if (leader === null) return;
    if (partition.leader !== nodeOfMember(leader.id))
      this.#add(`The metadata has not named the leader of ${key} in term ${leader.term}`, {
        partition: key,
      });
    const { transferee } = partition;
    if (transferee !== undefined && isAvailable(transferee))
      this.#add(`${nodeName(transferee)} has not taken over ${key}`, { partition: key });
    if (transferee !== undefined || isReassigning(partition)) this.terms.delete(key);
    if (isReassigning(partition)) {
      const step = `${describeConfState(leader.status().confState)} in epoch ${partition.partitionEpoch}`;
      const isCopying = members.some(({ state }) => state.appliedIndex < leader.lastIndex);
      if (!isCopying && targetOf(partition).every(isAvailable))
        this.#add(`The reassignment of ${key} has stayed at ${step}`, { partition: key });
      return;
    }
    for (const { raft } of members) {
      if (!leader.status().confState.voters.includes(raft.id))
        this.#add(
          `${nodeName(nodeOfMember(raft.id))} has not become a voter of ${key} in term ${leader.term}`,
          { nodes: [nodeOfMember(raft.id)], partition: key },
        );
    }
  }

  #add(text: string, site: ViolationSite): void {
    this.all.push({ rule: PARTITIONS_RECOVER, text, ...site });
  }
}

const TRANSACTIONS_END = { ...STABLE_OFFSET_ADVANCES, isLiveness: true };

/** The work that the coordinators owe while every partition can commit records. */
export function coordinatorPendingGoals({ brokers }: Core, world: ActionWorld): PendingGoal[] {
  const ending = brokers.flatMap(({ transactions }) => transactions.filter(isEnding));
  const goals = ending.map(({ transactionalId, producerEpoch, startedAtMs, state }) => ({
    rule: TRANSACTIONS_END,
    text: `The transaction that "${transactionalId}" started at ${startedAtMs} ms has stayed in ${state} with epoch ${producerEpoch}`,
  }));
  return [...goals, ...waitingClients(world)];
}

/** Only a client that waits as long as a coordinator may take is sure to get a response. */
function waitingClients({ options, clients }: ActionWorld): PendingGoal[] {
  const { clientRequestTimeoutUs, groupSessionTimeoutMs, groupInitialRebalanceDelayMs } = options;
  if (clientRequestTimeoutUs < replicationTimeoutUs(options)) return [];
  return clients.probes.flatMap((probe): PendingGoal | [] => {
    if (probe.kind === "consumer" && probe.group !== null && probe.state !== "failed") {
      if (probe.state !== "finding" && probe.state !== "joining") return [];
      // A rebalance waits for members that have crashed, and for those that work on a long poll.
      const rebalanceUs =
        (Math.max(groupSessionTimeoutMs, clients.longestMemberTimeoutMs) +
          groupInitialRebalanceDelayMs) *
        1_000;
      const text = `c${probe.client} has had no assignment from the group "${probe.group}"`;
      return { rule: READS_SERVED, text, graceUs: clientRequestTimeoutUs + rebalanceUs };
    }
    if (probe.kind !== "producer" || probe.state !== "running" || probe.producerId >= 0) return [];
    if (probe.transactional === undefined) return [];
    const text = `c${probe.client} has had no producer ID`;
    return { rule: WRITES_ACKNOWLEDGED, text, graceUs: clientRequestTimeoutUs };
  });
}
