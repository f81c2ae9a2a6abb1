import { agreedVersion } from "../../base/agreedVersion.ts";
import { required } from "../../base/assert.ts";
import type { NodeId } from "../../base/ids.ts";
import { partitionKeysOf } from "../../metadata/clusterMetadata.ts";
import {
  EMPTY_METADATA,
  isAlive,
  isMember,
  memberIds,
  metadataVersionOf,
  partitionKey,
  replicationFactorOf,
} from "../../metadata/index.ts";
import type {
  AssignPartition,
  ClusterMetadata,
  MetadataCommand,
  NodeMetadata,
  PartitionKey,
  PartitionMetadata,
  TopicMetadata,
} from "../../metadata/index.ts";
import { changedRows, rowsOf } from "../../metadata/table.ts";
import { settledReplicaCount } from "../../metadata/minIsr.ts";
import { ErrorCode } from "../../wire/errorCode.ts";
import {
  mayPropose,
  METADATA_VERSION,
  METADATA_VERSION_MIN,
} from "../../metadata/metadataVersion.ts";
import type { BrokerHeartbeatRequest } from "../../wire/index.ts";
import { PROPOSALS_PER_STEP_MAX, Proposer } from "../consensus/proposer.ts";
import type { BrokerContext } from "../context.ts";
import type { Deadline } from "../deadline.ts";
import { leaderProposed } from "../event.ts";
import type { Origin } from "../outbox.ts";
import { minIsrUpdate } from "../topicDefaults.ts";
import { nextForPartition, preferredLeader } from "./elector.ts";
import { Placement } from "./placement.ts";

/**
 * The maximum number of uncommitted commands that create topics, or partitions. A broker applies all
 * committed commands in one step, so thousands at a time would delay its heartbeats.
 */
export const CREATIONS_IN_FLIGHT_MAX = 250;

/** The broker components that the controller uses. */
export type ControllerContext = Pick<
  BrokerContext,
  "config" | "clock" | "out" | "state" | "metadataLog"
>;

/** A broker's session with this controller. */
interface Session {
  heardAtUs: number;
  /** The incarnation that sent the last heartbeat; -1 before the first one. */
  incarnation: number;
  /** The rack, addresses and disk ID from the broker's last heartbeat. */
  place?: Pick<BrokerHeartbeatRequest, "rack" | "address" | "peerAddress" | "diskId">;
  /** The listeners from the last heartbeat; empty if it had none. */
  listeners?: string;
  hasEnded: boolean;
  /** The metadata version in the last heartbeat, and since when the broker has announced it. */
  announced?: { readonly version: number; readonly sinceUs: number };
}

/**
 * The active controller is the leader of the metadata log. It registers brokers, fences those whose sessions
 * have expired, assigns replicas and elects leaders. It compares the committed metadata with the desired
 * state and proposes the difference, so a new controller picks up where the previous one left off.
 */
export class Controller {
  readonly #context: ControllerContext;
  readonly #proposer: Proposer;
  /** The members of a new cluster: all voters, or the standalone node itself. */
  readonly #initialMembers: readonly NodeId[];
  #isActive = false;
  /** Empty unless this node is the active controller. */
  readonly #sessions = new Map<NodeId, Session>();
  /** Brokers that have reported a lost disk since their last heartbeat; kept across terms. */
  readonly #lostDisks = new Set<NodeId>();
  /** Each broker's epoch when it last reported a lost disk. */
  readonly #lostInEpoch = new Map<NodeId, number | undefined>();
  /** The metadata that `run` last examined. `#isWaiting` is true if that run had something to propose. */
  #seen: ClusterMetadata | null = null;
  #isWaiting = false;
  /** The metadata whose changes have been added to the following three sets. */
  #noted = EMPTY_METADATA;
  /** The topics and the partitions that may need a command. `run` examines no others. */
  readonly #unassigned = new Set<string>();
  readonly #unsettled = new Set<PartitionKey>();
  readonly #minIsrUnchecked = new Set<string>();
  #placement: Placement | undefined;
  /** Topics whose partitions all have replicas assigned. */
  readonly #assigned = new WeakSet<TopicMetadata>();
  /** The number of partitions that the current run may still assign. */
  #assignmentsLeft = 0;
  #preferredLeadersAtUs = 0;
  /** The last metadata in which no preferred leader election was needed. */
  #seenBalanced: ClusterMetadata | null = null;

  constructor(context: ControllerContext) {
    const { config, clock, metadataLog } = context;
    this.#context = context;
    this.#proposer = new Proposer(metadataLog, clock, config.proposalRetryUs);
    this.#initialMembers = config.peers.length === 0 ? [config.id] : config.peers;
  }

  get isActive(): boolean {
    return this.#isActive;
  }

  /**
   * Whether topics can be created: all initial members are registered, so replicas can be assigned
   * to them.
   */
  get isReady(): boolean {
    return this.#isActive && this.#initialMembers.every((id) => this.#metadata.nodes.has(id));
  }

  /** Whether a broker's session is open. The controller itself always counts as alive. */
  isAlive(id: NodeId): boolean {
    return id === this.#context.config.id || this.#sessions.get(id)?.hasEnded === false;
  }

  /** The open sessions of the other brokers. */
  get deadlines(): readonly Deadline[] {
    const { id, brokerSessionTimeoutUs: timeoutUs } = this.#context.config;
    return [...this.#sessions].flatMap(([broker, { heardAtUs, hasEnded }]) =>
      broker === id || hasEnded
        ? []
        : { kind: "brokerSession", broker, atUs: heardAtUs + timeoutUs, timeoutUs },
    );
  }

  /** Proposes the changes that the committed metadata needs. Does nothing if the metadata is unchanged. */
  run(): void {
    this.#updateActive();
    if (!this.#isActive || this.#metadata === this.#seen) return;
    const metadata = this.#metadata;
    this.#seen = metadata;
    this.#isWaiting = false;
    this.#noteChanges(metadata);
    this.#updateMinIsrs(metadata);
    this.#addInitialMembers();
    // This precedes the registration, so that a standalone broker is idle once it is in service.
    this.#raiseMetadataVersion();
    for (const node of metadata.nodes.values()) this.#updateBroker(node);
    this.#placement = new Placement(metadata, this.#placement);
    this.#assignmentsLeft = CREATIONS_IN_FLIGHT_MAX;
    for (const topic of rowsOf(metadata.topics, this.#unassigned)) {
      this.#assignReplicasOf(topic, this.#placement);
      if (this.#assigned.has(topic)) this.#unassigned.delete(topic.topic);
    }
    const next: PartitionKey[] = [];
    for (const key of this.#unsettled) if (next.push(key) === PROPOSALS_PER_STEP_MAX) break;
    for (const partition of rowsOf(metadata.partitions, next)) this.#electLeader(partition);
  }

  /** A partition's next step depends only on the partition, its topic and the nodes. */
  #noteChanges(metadata: ClusterMetadata): void {
    const { nodes, topics, partitions, dynamicConfigs } = this.#noted;
    this.#noted = metadata;
    const examine = (key: PartitionKey): void => {
      const partition = metadata.partitions.get(key);
      if (partition !== undefined && nextForPartition(metadata, partition) !== null)
        this.#unsettled.add(key);
      else this.#unsettled.delete(key);
    };
    for (const [name, , topic] of changedRows(topics, metadata.topics)) {
      if (topic === undefined) this.#unassigned.delete(name);
      else this.#unassigned.add(name);
      this.#minIsrUnchecked.add(name);
      for (const key of partitionKeysOf(topic)) examine(key);
    }
    for (const [key, before, after] of changedRows(partitions, metadata.partitions)) {
      examine(key);
      if (
        after !== undefined &&
        (!before || settledReplicaCount(before) !== settledReplicaCount(after))
      )
        this.#minIsrUnchecked.add(after.topic);
    }
    if (dynamicConfigs !== metadata.dynamicConfigs)
      for (const name of metadata.topics.keys()) this.#minIsrUnchecked.add(name);
    if (nodes !== metadata.nodes) for (const key of metadata.partitions.keys()) examine(key);
  }

  /** Makes inherited minimums follow this broker's setting and the replica counts. */
  #updateMinIsrs(metadata: ClusterMetadata): void {
    const { config, metadataLog } = this.#context;
    // An entry that is not applied yet may give the topic its own value, which an update would overwrite.
    const { isApplied } = metadataLog;
    let proposalsLeft = CREATIONS_IN_FLIGHT_MAX;
    for (const name of this.#minIsrUnchecked) {
      const topic = metadata.topics.get(name);
      const update = topic && minIsrUpdate(metadata, topic, config);
      if (!update) {
        this.#minIsrUnchecked.delete(name);
        continue;
      }
      this.#isWaiting = true;
      if (!isApplied || proposalsLeft-- === 0) return;
      const command = {
        kind: "alterTopic",
        topic: name,
        topicId: topic.topicId,
        ...update,
      } as const;
      this.#propose(`min ISR ${name}`, command, topic);
    }
  }

  tick(): void {
    if (!this.#isActive) return;
    const { clock, config, out } = this.#context;
    for (const [broker, session] of this.#sessions) {
      if (broker === config.id || session.hasEnded) continue;
      if (clock.nowUs - session.heardAtUs <= config.brokerSessionTimeoutUs) continue;
      session.hasEnded = true;
      this.#seen = null;
      out.event({ kind: "brokerSessionEnded", broker });
    }
    // The proposal may have been lost.
    if (this.#isWaiting) this.#seen = null;
    this.#electPreferredLeaders();
  }

  /**
   * Inactive controllers record this too, because a newly elected controller acts before it hears from any
   * broker.
   */
  diskLost(broker: NodeId): void {
    this.#lostDisks.add(broker);
    this.#lostInEpoch.set(broker, this.#metadata.nodes.get(broker)?.brokerEpoch);
  }

  /** Whether a broker has reported a lost disk, and has not registered since. Inactive controllers know this too. */
  hasLostDisk(broker: NodeId): boolean {
    return this.#lostInEpoch.get(broker) === (this.#metadata.nodes.get(broker)?.brokerEpoch ?? -1);
  }

  heartbeat(origin: Origin, { api, ...heartbeat }: BrokerHeartbeatRequest): void {
    const errorCode = this.heartbeatReceived(heartbeat);
    this.#context.out.respond(origin, { api, errorCode });
  }

  /** Handles a heartbeat from any broker, including this one (KIP-631). */
  heartbeatReceived({
    brokerId,
    incarnation,
    wantShutDown = false,
    metadataVersion: version = 1,
    listeners = "",
    ...place
  }: Omit<BrokerHeartbeatRequest, "api">): ErrorCode {
    if (!this.#isActive) return ErrorCode.NOT_CONTROLLER;
    const node = this.#metadata.nodes.get(brokerId);
    if (node?.state === "removed") return ErrorCode.STALE_BROKER_EPOCH;
    const isFenced = node?.isFenced ?? false;
    const session = this.#sessions.get(brokerId) ?? this.#openSession(brokerId, isFenced);
    const known = Math.max(node?.incarnation ?? -1, session.incarnation);
    // The heartbeat is from an earlier incarnation of the broker.
    if (incarnation < known) return ErrorCode.STALE_BROKER_EPOCH;
    if (session.hasEnded !== wantShutDown || incarnation > session.incarnation) this.#seen = null;
    if (this.#lostDisks.delete(brokerId)) this.#seen = null;
    session.heardAtUs = this.#context.clock.nowUs;
    session.incarnation = incarnation;
    session.place = place;
    session.listeners = listeners;
    session.hasEnded = wantShutDown;
    if (session.announced?.version !== version) {
      session.announced = { version, sinceUs: session.heardAtUs };
    }
    if (Math.max(version, METADATA_VERSION_MIN) > metadataVersionOf(this.#metadata))
      this.#raiseMetadataVersion();
    return ErrorCode.NONE;
  }

  /** Whether this release can apply a higher metadata version than the cluster has. */
  isUpgrading(metadata: ClusterMetadata): boolean {
    const isFixed = this.#context.config.metadataVersion !== undefined;
    return !isFixed && metadataVersionOf(metadata) < METADATA_VERSION;
  }

  #raiseMetadataVersion(): void {
    if (!this.isReady) return;
    // A broker whose disk is being replaced rejoins automatically, and still runs its earlier release.
    const brokers = [...this.#metadata.nodes.values()].filter(
      ({ state, isReplacing }) => state !== "removed" || isReplacing === true,
    );
    const agreed = agreedVersion(
      brokers.map(({ node }) => {
        const session = this.#sessions.get(node);
        if (session?.announced === undefined || session.hasEnded) return null;
        const { announced, heardAtUs } = session;
        return { version: announced.version, since: announced.sinceUs, until: heardAtUs };
      }),
    );
    const version = Math.max(agreed ?? 0, METADATA_VERSION_MIN);
    if (version <= metadataVersionOf(this.#metadata)) return;
    this.#proposer.propose("metadata version", { kind: "raiseMetadataVersion", version });
  }

  /**
   * A new controller does not know when each broker last sent a heartbeat, so it gives each a full session
   * timeout.
   */
  #updateActive(): void {
    const { metadataLog, clock, config } = this.#context;
    const isActive = metadataLog.isActiveLeader;
    if (isActive === this.#isActive) return;
    this.#isActive = isActive;
    this.#proposer.forgetAll();
    this.#sessions.clear();
    this.#seen = null;
    this.#seenBalanced = null;
    this.#preferredLeadersAtUs = clock.nowUs + config.preferredLeaderCheckUs;
  }

  #openSession(broker: NodeId, hasEnded: boolean): Session {
    const heardAtUs = this.#context.clock.nowUs;
    const session: Session = { heardAtUs, incarnation: -1, hasEnded };
    this.#sessions.set(broker, session);
    return session;
  }

  #addInitialMembers(): void {
    const { nodes } = this.#metadata;
    const { addressOf } = this.#context.config;
    for (const node of this.#initialMembers) {
      if (nodes.has(node)) continue;
      const address = addressOf(node);
      this.#propose(`member ${node}`, { kind: "addNode", node, address, generation: 0 }, null);
    }
  }

  /**
   * Registers, fences or unfences a broker when its session differs from the committed metadata.
   */
  #updateBroker(nodeMetadata: NodeMetadata): void {
    const { node, brokerEpoch, incarnation, isFenced } = nodeMetadata;
    if (nodeMetadata.state === "removed") {
      // A heartbeat from the removed disk must not register the node after its next admission.
      if ((this.#sessions.get(node)?.incarnation ?? -1) > incarnation) this.#sessions.delete(node);
      return;
    }
    const session = this.#sessions.get(node) ?? this.#openSession(node, isFenced);
    if (!this.#updateListeners(nodeMetadata, session)) return;
    if (session.incarnation > incarnation) {
      const { incarnation: registered, place } = session;
      const command = { kind: "registerBroker", node, incarnation: registered, ...place } as const;
      this.#propose(`broker ${node}.${registered}`, command, nodeMetadata);
    } else if (session.hasEnded && !isFenced) {
      // lesson two-kinds-of-leader
      this.#propose(`fence ${node}`, { kind: "fenceBroker", node, brokerEpoch }, nodeMetadata);
    } else if (isFenced && !session.hasEnded) {
      this.#propose(`unfence ${node}`, { kind: "unfenceBroker", node, brokerEpoch }, nodeMetadata);
    }
  }

  /**
   * Proposes a broker's listeners before its registration, after which it serves clients. Returns false while the
   * registration must wait for the metadata version of a new cluster.
   */
  #updateListeners(nodeMetadata: NodeMetadata, { listeners, incarnation }: Session): boolean {
    if (listeners === undefined || listeners === (nodeMetadata.listeners ?? "")) return true;
    const command = { kind: "advertiseListeners", node: nodeMetadata.node, listeners } as const;
    if (mayPropose(this.#metadata, command)) {
      this.#propose(`listeners ${nodeMetadata.node}.${incarnation}`, command, nodeMetadata);
      return true;
    }
    const holdsVersionBack = ({ node, state, isReplacing, isFenced }: NodeMetadata): boolean => {
      if (state !== "member") return state === "joining" || isReplacing === true;
      const { announced, hasEnded = isFenced } = this.#sessions.get(node) ?? {};
      return hasEnded || (announced?.version ?? METADATA_VERSION) < METADATA_VERSION;
    };
    return [...this.#metadata.nodes.values()].some(holdsVersionBack);
  }

  /** Assigns replicas by load or as specified at topic creation, with one command per partition. */
  #assignReplicasOf(of: TopicMetadata, placement: Placement): void {
    if (this.#assigned.has(of) || this.#assignmentsLeft === 0) return;
    const { topic, partitionCount } = of;
    const metadata = this.#metadata;
    const replicationFactor = replicationFactorOf(metadata, of);
    const members = memberIds(metadata);
    let spread: NodeId[][] | null = null;
    let isComplete = true;
    for (let partition = 0; partition < partitionCount; partition++) {
      const key = partitionKey(topic, partition);
      if (metadata.partitions.has(key)) continue;
      isComplete = false;
      let replicas: readonly NodeId[] = of.assignment?.[partition] ?? [];
      if (replicas.length === 0) {
        // If a member was removed after the topic was created, wait until there are enough members again.
        if (members.length < replicationFactor || !this.#areRacksKnown(members)) return;
        const rackOf = (node: NodeId) => metadata.nodes.get(node)?.rack;
        spread ??= placement.place(topic, members, partitionCount, replicationFactor, rackOf);
        replicas = required(spread[partition], "Every partition must be placed.");
      }
      if (!replicas.every((node) => isMember(metadata, node))) continue;
      placement.add(topic, replicas);
      const inSync = of.config.replicationMode === "isr" && firstIsr(metadata, replicas);
      const command = { kind: "assignPartition", topic, partition, replicas, ...inSync } as const;
      this.#propose(`replicas ${key}`, command, of);
      if (--this.#assignmentsLeft === 0) return;
    }
    if (isComplete) this.#assigned.add(of);
  }

  /** In a rack-aware cluster, racks are known once every live broker has registered. */
  #areRacksKnown(members: readonly NodeId[]): boolean {
    if (this.#context.config.rack === undefined) return true;
    const { nodes } = this.#metadata;
    return members.every((node) => (nodes.get(node)?.brokerEpoch ?? 0) > 0 || !this.isAlive(node));
  }

  #electLeader(current: PartitionMetadata): void {
    const command = nextForPartition(this.#metadata, current);
    if (command === null) return;
    // The fenced followers may have the only remaining records, so they must stay electable.
    if (command.kind === "updateIsr" && this.#lostDisks.has(current.leader)) return;
    const { topic, partition } = current;
    if (!this.#propose(partitionKey(topic, partition), command, current)) return;
    if (command.kind === "setPartitionLeader") {
      const cause = current.eligible?.includes(command.leader) ? "eligible" : "leaderLost";
      this.#context.out.event(leaderProposed(current.leader, command, cause));
    } else if (command.kind === "updateIsr") {
      const { isr } = command;
      const ended = current.isr.filter((id) => !isr.includes(id)).map((id) => `n${id}`);
      const reason = `the broker session expired for ${ended.join(" and ")}`;
      this.#context.out.event({
        kind: "isrProposed",
        topic,
        partition,
        isr,
        reason,
        cause: "fenced",
      });
    }
  }

  /** Periodically moves leadership back to the preferred replicas. */
  #electPreferredLeaders(): void {
    const { clock, config } = this.#context;
    if (config.preferredLeaderCheckUs === 0 || clock.nowUs < this.#preferredLeadersAtUs) return;
    this.#preferredLeadersAtUs = clock.nowUs + config.preferredLeaderCheckUs;
    const metadata = this.#metadata;
    if (metadata === this.#seenBalanced) return;
    let count = 0;
    for (const partition of metadata.partitions.values()) {
      const command = preferredLeader(metadata, partition);
      if (command === null || command.leader === partition.transferee) continue;
      if (++count > PROPOSALS_PER_STEP_MAX) {
        this.#preferredLeadersAtUs = clock.nowUs;
        return;
      }
      const isProposed = this.#propose(
        partitionKey(partition.topic, partition.partition),
        command,
        partition,
      );
      if (isProposed && command.kind === "setPartitionLeader")
        this.#context.out.event(leaderProposed(partition.leader, command, "preferred"));
    }
    if (count === 0) this.#seenBalanced = metadata;
  }

  /** Retries the command until it takes effect, because a proposal can be lost. */
  #propose(purpose: string, command: MetadataCommand, basis: object | null): boolean {
    this.#isWaiting = true;
    return this.#proposer.propose(purpose, command, basis);
  }

  get #metadata(): ClusterMetadata {
    return this.#context.state.metadata;
  }
}

/** As in Kafka, fenced replicas start outside the ISR of a new partition, unless all of them are fenced. */
function firstIsr(
  metadata: ClusterMetadata,
  replicas: readonly NodeId[],
): Pick<AssignPartition, "isr"> {
  const isr = replicas.filter((node) => isAlive(metadata, node));
  return isr.length === 0 || isr.length === replicas.length ? {} : { isr };
}
