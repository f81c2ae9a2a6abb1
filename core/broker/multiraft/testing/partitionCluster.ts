import { assert } from "../../../base/assert.ts";
import { nodeId } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import {
  applyCommand,
  DEFAULT_TOPIC_CONFIG,
  EMPTY_METADATA,
  partitionKey,
} from "../../../metadata/index.ts";
import type { ClusterMetadata, MetadataCommand } from "../../../metadata/index.ts";
import { METADATA_VERSION, withMetadataVersion } from "../../../metadata/metadataVersion.ts";
import type { DiskImage } from "../../../wal/disk.ts";
import type { WalWriter } from "../../../wal/index.ts";
import { DEFAULT_BROKER_CONFIG } from "../../config.ts";
import type { BrokerConfig } from "../../config.ts";
import type { PeerMessage } from "../../io.ts";
import type { ReplicaLog } from "../../replicas/replicaLog.ts";
import type { RaftStore } from "../../storage/raftStore.ts";
import { storedBatches } from "../../testing/storedBatches.ts";
import { TestEnvironment, TICK_US } from "../../testing/testEnvironment.ts";
import type { RaftPartitions } from "../raftPartitions.ts";
import { PartitionNode } from "./partitionNode.ts";

export type RaftMessage = Extract<PeerMessage, { kind: "raft" }>;

/**
 * Nodes that run only the Raft groups of partitions. The test controls the metadata: running nodes see each
 * change immediately, and the others see it when they restart.
 */
export class PartitionCluster extends TestEnvironment<PartitionNode> {
  metadata: ClusterMetadata;
  /** Called for every Raft message; returning false drops the message. */
  arrives: (from: number, to: number, message: RaftMessage) => boolean = () => true;
  protected override pollUs = 5_000;
  readonly #config: Partial<BrokerConfig> & Pick<BrokerConfig, "peers">;

  constructor(nodeCount: number, config: Partial<BrokerConfig> = {}, seed = 1) {
    super(seed);
    const peers = Array.from({ length: nodeCount }, (_, at) => nodeId(at + 1));
    this.#config = { contract: "on", peers, ...config };
    this.metadata = withMetadataVersion(EMPTY_METADATA, config.metadataVersion ?? METADATA_VERSION);
    this.fateOf = (from, to, message) =>
      message.kind !== "raft" || this.arrives(from, to, message) ? "arrives" : "lost";
    for (const node of peers)
      this.apply({ kind: "addNode", node, address: `n${node}:9092`, generation: 0 });
    for (const node of peers) this.start(node);
  }

  partitions(id: number): RaftPartitions {
    return this.#running(id).partitions;
  }

  wal(id: number): WalWriter {
    return this.#running(id).wal;
  }

  store(id: number): RaftStore {
    return this.#running(id).store;
  }

  log(id: number, topic: string, partition = 0): ReplicaLog {
    const log = this.#running(id).logs.get(partitionKey(topic, partition));
    assert(log !== undefined, `node ${id} has a replica of ${topic}-${partition}`);
    return log;
  }

  batchesOf(id: number, topic: string): readonly Uint8Array[] {
    return storedBatches(this.log(id, topic), this.disk(id).image(), Number.POSITIVE_INFINITY);
  }

  /** The node that leads a partition and can serve reads; null if there is none. */
  leaderOf(topic: string, partition = 0): number | null {
    const key = partitionKey(topic, partition);
    let best: { readonly id: number; readonly term: number } | null = null;
    for (const id of this.aliveIds) {
      const group = this.partitions(id).groups.get(key);
      if (group === undefined || !group.isReadable) continue;
      if (best === null || group.raft.term > best.term) best = { id, term: group.raft.term };
    }
    return best === null ? null : best.id;
  }

  /** Changes the metadata of all running nodes. */
  apply(command: MetadataCommand): void {
    const { state, noOpReason, changedPartitions, removedPartitions } = applyCommand(
      this.metadata,
      command,
    );
    if (noOpReason !== null) return;
    this.metadata = state;
    for (const id of this.aliveIds) {
      const node = this.node(id);
      for (const { topic, partition } of removedPartitions)
        node.removed(partitionKey(topic, partition));
      for (const key of changedPartitions) node.changed(key);
      this.collect(id);
    }
  }

  /** Applies a node's proposal after a delay, as the metadata log would. */
  propose(command: MetadataCommand): void {
    this.after(2_000, () => this.apply(command));
  }

  createTopic(topic: string, replicas: readonly (readonly number[])[]): void {
    this.apply({
      kind: "createTopic",
      topic,
      topicId: String(this.metadata.nextGroup).padStart(32, "0"),
      partitionCount: replicas.length,
      replicationFactor: replicas[0]!.length,
      assignment: null,
      config: { ...DEFAULT_TOPIC_CONFIG, replicationMode: "raft" },
    });
    for (const [partition, nodes] of replicas.entries()) {
      this.apply({ kind: "assignPartition", topic, partition, replicas: nodes.map(nodeId) });
    }
  }

  /** Removes a node from the cluster and admits it again with an empty disk. */
  replaceDisk(id: number): boolean {
    const node = nodeId(id);
    const generation = this.generationOf(id) + 1;
    this.apply({ kind: "removeNode", node, generation });
    if (this.metadata.nodes.get(node)!.generation !== generation) return false;
    this.wipe(id, generation);
    const address = `n${id}:9092`;
    this.apply({ kind: "admitNode", node, address, generation });
    this.apply({ kind: "addNode", node, address, generation });
    this.restart(id);
    return true;
  }

  /** Calls a function on a running node and handles the resulting outputs. */
  act<T>(id: number, call: (partitions: RaftPartitions) => T): T {
    const result = call(this.partitions(id));
    this.collect(id);
    return result;
  }

  override runUntil(isTrue: () => boolean, limitUs = 30_000_000): void {
    super.runUntil(isTrue, limitUs);
  }

  protected createNode(id: NodeId, image: DiskImage, generation: number): PartitionNode {
    const own = { id, random: this.random, ...(generation > 0 && { joinGeneration: generation }) };
    return new PartitionNode({ ...DEFAULT_BROKER_CONFIG, ...own, ...this.#config }, image, this);
  }

  protected override firstTickUs(): number {
    return this.random(TICK_US);
  }

  protected override nextLatencyUs(): number {
    return 500 + this.random(1_000);
  }

  #running(id: number): PartitionNode {
    assert(this.isUp(id), `node ${id} is up`);
    return this.node(id);
  }
}
