import { assert } from "../../base/assert.ts";
import { NO_INDEX, NO_TERM } from "../../base/ids.ts";
import type { Index, Term } from "../../base/ids.ts";
import { applyToTables } from "../../metadata/applyCommand.ts";
import { EMPTY_METADATA, isSameTopic } from "../../metadata/clusterMetadata.ts";
import type {
  ClusterMetadata,
  PartitionKey,
  PartitionMetadata,
} from "../../metadata/clusterMetadata.ts";
import type { AllocateProducerIds } from "../../metadata/command.ts";
import { decodeEntryData } from "../../metadata/codec.ts";
import { decodeMetadata, encodeMetadata } from "../../metadata/index.ts";
import { withMetadataVersion } from "../../metadata/metadataVersion.ts";
import { partitionChanges } from "../../metadata/published.ts";
import type { Entry, Snapshot } from "../../raft/message.ts";
import type { Outbox } from "../outbox.ts";
import type { Partitions } from "../replicas/partitions.ts";
import type { ReadValue } from "./metadataRead.ts";

const ROWS_PER_WEIGHT = 1_000;

/** The cluster metadata that this broker has applied so far. */
export class MetadataState {
  #metadata: ClusterMetadata;
  #appliedIndex: Index = NO_INDEX;
  #appliedTerm: Term = NO_TERM;
  readonly #partitions: Partitions;
  /** Called when a block of producer IDs has been allocated to a broker. */
  producerIdsAllocated: ((command: AllocateProducerIds, index: Index) => void) | null = null;
  /** Called when the configs of brokers or groups may have changed. */
  dynamicConfigsChanged: (() => void) | null = null;
  readonly #out: Outbox;
  /** See `BrokerConfig.metadataVersion`. */
  readonly #fixedVersion: number;

  constructor(partitions: Partitions, out: Outbox, fixedVersion = 1) {
    this.#fixedVersion = fixedVersion;
    this.#metadata = withMetadataVersion(EMPTY_METADATA, fixedVersion);
    this.#partitions = partitions;
    this.#out = out;
  }

  get metadata(): ClusterMetadata {
    return this.#metadata;
  }

  get appliedIndex(): Index {
    return this.#appliedIndex;
  }

  /** A snapshot costs its size, so it must be this much rarer for each entry to pay the same share. */
  get snapshotWeight(): number {
    const { topics, partitions } = this.#metadata;
    return 1 + Math.floor((topics.size + partitions.size) / ROWS_PER_WEIGHT);
  }

  readTopics(): ReadValue {
    return { appliedIndex: this.appliedIndex, topics: [...this.metadata.topics.keys()] };
  }

  /** The term of the last applied entry. */
  get appliedTerm(): Term {
    return this.#appliedTerm;
  }

  /** Applies a committed entry to the metadata and updates this broker's partition roles. */
  apply(entry: Entry): void {
    this.skip(entry);
    // A new leader appends an empty entry to commit the entries of earlier terms (Raft paper, section 8).
    if (entry.data.length === 0) return;
    const decoded = decodeEntryData(entry.data);
    if (!decoded.ok) {
      assert(false, `committed entry ${entry.index}: ${decoded.path}: ${decoded.message}`);
    }
    const { command } = decoded;
    const applied = applyToTables(this.#metadata, command);
    const { noOpReason, changedPartitions, removedPartitions } = applied;
    const { index } = entry;
    if (this.#out.wantsEvents) {
      const changes = partitionChanges(this.#metadata, applied.state);
      this.#out.event({ kind: "commandApplied", index, command, noOpReason, changes });
    }
    this.#metadata = applied.state;
    for (const removed of removedPartitions) this.#partitions.removed(removed);
    for (const key of changedPartitions) this.#partitionChanged(key, index);
    this.#partitions.applied(this.#metadata, index);
    if (noOpReason !== null) return;
    if (command.kind === "allocateProducerIds") this.producerIdsAllocated?.(command, index);
    if (command.kind === "alterTopic") this.#configured(command.topic);
    if (command.kind === "alterConfigs") this.dynamicConfigsChanged?.();
  }

  /** Advances past a membership change, which does not change the metadata. */
  skip(entry: Entry): void {
    assert(entry.index === this.#appliedIndex + 1, "committed entries must be applied in order");
    this.#appliedIndex = entry.index;
    this.#appliedTerm = entry.term;
  }

  /** Serializes the metadata for a snapshot, which replaces the log and so omits a version that no entry has set. */
  encode(): Uint8Array {
    const { metadataVersion, ...logged } = this.#metadata;
    return encodeMetadata(metadataVersion === this.#fixedVersion ? logged : this.#metadata);
  }

  /**
   * Restores the metadata from a snapshot.
   *
   * @throws InvariantError if the data cannot be decoded. That is a bug, because its checksum was valid.
   */
  restore({ metadata, data }: Snapshot): void {
    assert(metadata.index > this.#appliedIndex, "a snapshot must be newer than the applied state");
    const decoded = decodeMetadata(data);
    if (!decoded.ok) {
      assert(false, `snapshot ${metadata.index}: ${decoded.path}: ${decoded.message}`);
    }
    const before = this.#metadata;
    this.#metadata = withMetadataVersion(decoded.metadata, this.#fixedVersion);
    this.#appliedIndex = metadata.index;
    this.#appliedTerm = metadata.term;
    if (before.dynamicConfigs ?? decoded.metadata.dynamicConfigs) this.dynamicConfigsChanged?.();
    // In a snapshot, only the topic ID reveals that a topic was deleted and recreated.
    const isKept = (key: PartitionKey, { topic }: PartitionMetadata): boolean =>
      decoded.metadata.partitions.has(key) && isSameTopic(before, decoded.metadata, topic);
    for (const [key, partition] of before.partitions) {
      if (!isKept(key, partition)) this.#partitions.removed(partition);
    }
    for (const [key, partition] of decoded.metadata.partitions) {
      const known = before.partitions.get(key);
      const isSame =
        isKept(key, partition) &&
        known?.leaderEpoch === partition.leaderEpoch &&
        known.partitionEpoch === partition.partitionEpoch;
      if (!isSame) this.#partitionChanged(key, null);
    }
    this.#partitions.applied(this.#metadata, metadata.index);
    for (const topic of decoded.metadata.topics.keys()) this.#configured(topic);
  }

  #configured(topic: string): void {
    const known = this.#metadata.topics.get(topic);
    if (known !== undefined) this.#partitions.configured(known);
  }

  #partitionChanged(key: PartitionKey, index: Index | null): void {
    const partition = this.#metadata.partitions.get(key);
    assert(partition !== undefined, "a changed partition must exist");
    const topic = this.#metadata.topics.get(partition.topic);
    assert(topic !== undefined, "a partition's topic must exist");
    this.#partitions.changed(partition, topic, index);
  }
}
