import { leaderEpoch, NO_NODE, nodeId, partitionEpoch } from "../../../base/ids.ts";
import type { Index, NodeId } from "../../../base/ids.ts";
import type { BrokerConfig } from "../../../broker/config.ts";
import type { PartitionsContext } from "../../../broker/context.ts";
import { Outbox } from "../../../broker/outbox.ts";
import { Partitions } from "../../../broker/replicas/partitions.ts";
import { ReplicaLog } from "../../../broker/replicas/replicaLog.ts";
import { DEFAULT_TOPIC_CONFIG, EMPTY_METADATA, isSameTopic } from "../../../metadata/index.ts";
import type { MetadataCommand, PartitionMetadata } from "../../../metadata/index.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";

export const SELF = nodeId(1);
export const PEERS = [nodeId(2), nodeId(3)] as const;
/** Each has one partition. The first is the busiest. */
export const TOPICS = ["a", "b", "c"] as const;

/** The replicas of a broker that has just started, without a network, a disk or Raft. */
export class ScratchBroker {
  readonly context: PartitionsContext;
  readonly chance: Chance;
  readonly config: BrokerConfig;
  readonly replicas = new Map<string, ReplicaLog>();
  readonly brokerEpoch = 1;
  readonly wal = {
    isOnReserve: false,
    lastSequence: 0,
    append: (): number => ++this.wal.lastSequence,
    requestSync: (): void => {},
  };
  /** The proposals since they were last checked. */
  readonly commands: MetadataCommand[] = [];
  metadata = EMPTY_METADATA;
  appliedIndex = 0;
  /** The last entry that an earlier incarnation may have applied. */
  readonly recoveredIndex: Index;
  readonly canVote: boolean;
  hasController = true;
  /** Wins most elections, so that partitions often share their leader. */
  readonly #favorite: NodeId;
  /** One in this many changes of a partition is an election, or removes a given replica or the topic. */
  readonly #odds: { readonly election: number; readonly removal: number };

  constructor(config: BrokerConfig, favorite: NodeId, recoveredIndex: number, chance: Chance) {
    this.chance = chance;
    this.config = config;
    this.recoveredIndex = recoveredIndex as Index;
    this.canVote = recoveredIndex === 0 || !this.oneIn(8);
    this.#favorite = favorite;
    this.#odds = { election: pick(chance, [1, 2, 6]), removal: pick(chance, [2, 4, 16]) };
    const [clock, out] = [{ nowUs: 1_000_000 }, new Outbox(false, 0)];
    const [logs, canVote] = [this.replicas, (): boolean => this.canVote];
    const partitions = new Partitions(SELF, logs, this.recoveredIndex, canVote, clock, out, 0);
    partitions.hasFollowerReads = true;
    for (const [at, topic] of recoveredIndex > 0 ? TOPICS.entries() : [])
      logs.set(`${topic}-0`, new ReplicaLog(topic, 0, `${this.oneIn(4) ? 0 : at + 1}`));
    const propose = (command: MetadataCommand): boolean =>
      this.hasController && this.commands.push(command) > 0;
    const stubs: object = { wal: this.wal, state: this, metadataLog: { propose } };
    this.context = { ...stubs, config, clock, out, partitions } as PartitionsContext;
    for (const node of PEERS) this.#register(node);
  }

  oneIn(odds: number): boolean {
    return this.chance.below(odds) === 0;
  }

  /** Applies one random entry, or a snapshot that may cover several. */
  changeMetadata(isSnapshot: boolean): void {
    const before = this.metadata;
    for (let left = isSnapshot ? pick(this.chance, [1, 1, 2, 4]) : 1; left > 0; left--)
      this.#commit();
    const { metadata } = this;
    const { partitions } = this.context;
    const index = this.appliedIndex as Index;
    for (const old of before.partitions.values())
      if (!isSameTopic(before, metadata, old.topic)) partitions.removed(old);
    for (const [key, known] of metadata.partitions) {
      if (known === before.partitions.get(key)) continue;
      partitions.changed(known, metadata.topics.get(known.topic)!, isSnapshot ? null : index);
    }
    partitions.applied(metadata, index);
    for (const topic of metadata.topics.values())
      if (topic !== before.topics.get(topic.topic)) partitions.configured(topic);
  }

  #commit(): void {
    const topicId = `${++this.appliedIndex}`;
    if (this.oneIn(6)) this.#register(pick(this.chance, [SELF, SELF, ...PEERS]));
    const [topics, partitions] = [new Map(this.metadata.topics), new Map(this.metadata.partitions)];
    const topic = TOPICS.find((one) => !topics.has(one)) ?? pick(this.chance, ["a", ...TOPICS]);
    const key = `${topic}-0`;
    const known = partitions.get(key);
    const shape = { topic, topicId, partitionCount: 1, replicationFactor: 3, assignment: null };
    const config = { ...DEFAULT_TOPIC_CONFIG, minInsyncReplicas: pick(this.chance, [1, 1, 1, 2]) };
    if (known === undefined) topics.set(topic, { ...shape, config });
    if (known && this.oneIn(5)) topics.set(topic, { ...topics.get(topic)!, config });
    else if (known && this.oneIn(this.#odds.removal + 1)) {
      topics.delete(topic);
      partitions.delete(key);
    } else partitions.set(key, this.#next(topic, known));
    this.metadata = { ...this.metadata, topics, partitions };
  }

  #register(node: NodeId): void {
    const identity = { node, address: "", generation: 0, incarnation: 0, state: "member" } as const;
    const session = { brokerEpoch: this.appliedIndex + 1, isFenced: this.oneIn(6) };
    const nodes = new Map(this.metadata.nodes).set(node, { ...identity, ...session });
    this.metadata = { ...this.metadata, nodes };
  }

  /** Within a leader epoch, only a replica that the leader has proposed can join the ISR. */
  #next(topic: string, known: PartitionMetadata | undefined): PartitionMetadata {
    const isElection = known === undefined || this.oneIn(this.#odds.election);
    const winner = this.oneIn(4) ? pick(this.chance, [NO_NODE, SELF, ...PEERS]) : this.#favorite;
    const leader = isElection ? winner : known.leader;
    const led = isElection ? undefined : this.context.partitions.led.get(`${topic}-0`);
    const isInSync = (id: NodeId): boolean => led?.isInMaximalIsr(id) !== false && !this.oneIn(3);
    const { removal } = this.#odds;
    const replicas = [SELF, ...PEERS].filter((id) => id === leader || !this.oneIn(removal));
    const isr = replicas.filter((id) => id === leader || isInSync(id));
    const epochs = {
      leaderEpoch: leaderEpoch((known?.leaderEpoch ?? -1) + Number(isElection)),
      partitionEpoch: partitionEpoch(this.appliedIndex),
    };
    const fixed = { topic, partition: 0, group: 0, addingReplicas: [], removingReplicas: [] };
    return { ...fixed, ...epochs, leader, replicas, isr };
  }
}
