import type { Broker } from "../broker/index.ts";
import type { ClientProbe } from "../clients/clientProbe.ts";
import type { HistoryLog } from "../clients/historyLog.ts";
import type { BrokerRules } from "../invariants/brokerRules.ts";
import type { PartitionKey } from "../metadata/clusterMetadata.ts";
import type { Flight } from "../machines/network/network.ts";
import { MESSAGE_BYTES, payloadBytes } from "../machines/network/network.ts";
import type { NodeProcess } from "../machines/node/process.ts";
import type { Ledger } from "./ledger.ts";

/** The objects behind one item, as measured in V8. */
const BLOCK_OVERHEAD_BYTES = 200;
const BATCH_BYTES = 100;
const REPLICA_BYTES = 3_000;

interface Traffic {
  readonly nowUs: number;
  readonly clients: readonly ClientProbe[];
  readonly ledger: Ledger;
  flights(): readonly Flight[];
}

/** Estimates a world's memory from its data, so that every JavaScript engine gets the same result. */
export function worldBytes(
  world: Traffic,
  processes: readonly NodeProcess[],
  history: HistoryLog,
  rules: BrokerRules,
): number {
  let bytes = diskBytes(processes) + history.sizeBytes + rules.sizeBytes;
  bytes += world.ledger.sizeBytes + world.ledger.summaryBytes;
  for (const { payload } of world.flights()) bytes += MESSAGE_BYTES + payloadBytes(payload);
  for (const client of world.clients) {
    if (client.kind === "producer") bytes += client.queuedCount * (client.valueBytes ?? 0);
  }
  for (const { queuedBytes, disk } of processes) {
    bytes += queuedBytes;
    for (const { sizeBytes } of disk.recentWrites(world.nowUs)) bytes += sizeBytes;
  }
  return bytes + brokerBytes(processes.flatMap(({ broker }) => broker ?? []));
}

function diskBytes(processes: readonly NodeProcess[]): number {
  let bytes = 0;
  // Disks share most of their blocks.
  for (const block of new Set(processes.flatMap(({ disk }) => disk.blocks)))
    bytes += BLOCK_OVERHEAD_BYTES + block.length;
  return bytes;
}

function brokerBytes(brokers: readonly Broker[]): number {
  let bytes = 0;
  // Replicas share the batches that they have in memory.
  const held = new Map<PartitionKey, number>();
  for (const { replicas, wal } of brokers) {
    bytes += wal?.pendingBytes ?? 0;
    for (const [key, log] of replicas) {
      const { batches, droppedCount, logEndOffset } = log;
      const from = batches[droppedCount]?.baseOffset ?? logEndOffset;
      held.set(key, Math.max(held.get(key) ?? 0, log.bytesBetween(from, logEndOffset)));
      bytes += REPLICA_BYTES + batches.length * BATCH_BYTES;
    }
  }
  for (const heldBytes of held.values()) bytes += heldBytes;
  return bytes;
}
