import { index, leaderEpoch, nodeId, offset, partitionEpoch } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { partitionFixture, topicFixture } from "../../broker/testing/fixtures.ts";
import { storedBatch } from "../../broker/replicas/storedBatch.ts";
import { EMPTY_METADATA, partitionKey } from "../../metadata/clusterMetadata.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../metadata/clusterMetadata.ts";
import type { OtherOptions } from "../../metadata/otherOptionChanges.ts";
import {
  encodeRecordBatch,
  ErrorCode,
  readBatchHeader,
  rewriteBatchOffsets,
} from "../../wire/index.ts";
import type {
  BatchProbe,
  BrokerProbe,
  GroupProbe,
  LedProbe,
  MachineProbe,
  ReplicaProbe,
} from "../brokerProbe.ts";
import { BrokerRules } from "../brokerRules.ts";

export const KEY = partitionKey("orders", 0);

/** A record's value and leader epoch. */
export type StubRecord = readonly [value: number, epoch: number];

/** Overrides for a partition's metadata. By default, n1 is the leader. */
export interface StubPartition {
  readonly isr?: readonly number[];
  readonly eligible?: readonly number[];
  readonly leader?: number;
  readonly epoch?: number;
  readonly partitionEpoch?: number;
  readonly group?: number;
  readonly unclean?: boolean;
  readonly topicId?: string;
  readonly logStartOffset?: number;
  readonly options?: OtherOptions;
}

interface Idempotent {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
}

/** A single-record batch as a producer sends it. */
export function sentBatch(value: number, idempotent?: Idempotent): Uint8Array {
  return encodeRecordBatch({
    baseOffset: 0,
    leaderEpoch: -1,
    firstTimestampMs: 0,
    ...idempotent,
    records: [{ key: null, value: Uint8Array.of(value) }],
  });
}

/** A single-record batch as a replica stores it. */
export function heldBatch(at: number, [value, epoch]: StubRecord, from?: Idempotent): BatchProbe {
  const bytes = rewriteBatchOffsets(sentBatch(value, from), offset(at), leaderEpoch(epoch));
  return storedBatch(readBatchHeader(bytes)!, bytes);
}

function metadataWith(stub: StubPartition): ClusterMetadata {
  const { isr = [1, 2, 3], leader = isr[0] ?? 0, epoch = 1, group = 0, unclean = false } = stub;
  const partition: PartitionMetadata = partitionFixture({
    replicas: [1, 2, 3].map(nodeId),
    leader: nodeId(leader),
    leaderEpoch: leaderEpoch(epoch),
    isr: isr.map(nodeId),
    partitionEpoch: partitionEpoch(stub.partitionEpoch ?? epoch),
    group,
    ...(stub.eligible && { eligible: stub.eligible.map(nodeId) }),
    ...(stub.logStartOffset !== undefined && { logStartOffset: offset(stub.logStartOffset) }),
  });
  const name = stub.topicId === undefined ? {} : { topicId: stub.topicId };
  const topic = topicFixture(name, { uncleanLeaderElection: unclean });
  return {
    ...EMPTY_METADATA,
    topics: new Map([["orders", { ...topic, otherOptions: stub.options ?? {} }]]),
    partitions: new Map([[KEY, partition]]),
  };
}

/** A broker with one replica whose state the test sets directly, whether valid or not. */
export class StubBroker implements BrokerProbe, MachineProbe {
  readonly id: NodeId;
  readonly generation = 0;
  readonly config = { logRetentionCheckIntervalMs: 1_000 };
  diskLosses = 0;
  wallOffsetMs = 0;
  readonly raft = null;
  readonly storage = null;
  metadata: ClusterMetadata = EMPTY_METADATA;
  appliedIndex = index(0);
  readonly replicas = new Map<string, ReplicaProbe>();
  readonly led = new Map<string, LedProbe>();
  readonly groups = new Map<string, GroupProbe>();
  readonly raftPartitions = { groups: this.groups };
  readonly log = {
    topicId: topicFixture().topicId,
    batches: [] as BatchProbe[],
    get logEndOffset() {
      return offset((this.batches.at(-1)?.lastOffset ?? -1) + 1);
    },
    logStartOffset: offset(0),
    highWatermark: offset(0),
    bytesBetween(from: number, end: number): number {
      return this.batches
        .filter(({ lastOffset }) => lastOffset >= from && lastOffset < end)
        .reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    },
  };

  constructor(id: number) {
    this.id = nodeId(id);
    this.replicas.set(KEY, this.log);
  }

  wallClockMs(nowUs: number): number {
    return nowUs / 1_000 + this.wallOffsetMs;
  }

  holds(records: readonly StubRecord[], highWatermark: number): void {
    this.log.batches = records.map((record, at) => heldBatch(at, record));
    this.log.highWatermark = offset(highWatermark);
  }

  applies(at: number, partition: StubPartition): void {
    this.metadata = metadataWith(partition);
    this.appliedIndex = index(at);
  }

  /** Makes this broker the serving leader in the epoch of its metadata. */
  leads(): void {
    const partition = this.metadata.partitions.get(KEY)!;
    const { leaderEpoch: epoch } = partition;
    this.led.set(KEY, { leaderEpoch: epoch, isHighWatermarkKnown: true });
  }
}

/** Stub brokers n1, n2 and n3 with their checkers. Each step returns the violation message, or null. */
export class StubCluster {
  readonly rules = new BrokerRules();
  readonly n1 = new StubBroker(1);
  readonly n2 = new StubBroker(2);
  readonly n3 = new StubBroker(3);
  readonly all = [this.n1, this.n2, this.n3];
  nowUs = 0;

  /** Starts all brokers with the given partition metadata and records, committed up to `highWatermark`. */
  begin(partition: StubPartition, records: readonly StubRecord[] = [], highWatermark = 0): void {
    for (const broker of this.all) {
      broker.applies(1, partition);
      broker.holds(records, highWatermark);
      if (broker.id === (partition.leader ?? partition.isr?.[0] ?? 1)) broker.leads();
      this.start(broker);
    }
  }

  start(broker: StubBroker): string | null {
    return this.rules.started(broker, broker, this.nowUs)?.text ?? null;
  }

  /** Returns a violation as "Invariant: message", or null. */
  step({ id }: StubBroker): string | null {
    const breach = this.rules.stepped(id, this.nowUs);
    return breach === null ? null : `${breach.rule.name}: ${breach.text}`;
  }

  /** Reports a successful produce response from this broker. */
  acknowledge(
    { id }: StubBroker,
    baseOffset: number,
    records: Uint8Array,
    topicId?: string,
  ): string | null {
    const at = { ...(topicId ? { topic: "", topicId } : { topic: "orders" }), partition: 0 };
    const breach = this.rules.acknowledged(
      id,
      {
        api: "produce",
        transactionalId: null,
        acks: -1,
        timeoutMs: 1,
        partitions: [{ ...at, records }],
      },
      {
        api: "produce",
        partitions: [
          {
            ...at,
            errorCode: ErrorCode.NONE,
            baseOffset,
            logStartOffset: 0,
            errorMessage: null,
            currentLeader: null,
          },
        ],
        nodeEndpoints: [],
      },
    );
    return breach?.text ?? null;
  }
}
