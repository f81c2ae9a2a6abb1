import { playClassicGroup } from "./classicGroups/classicGroupRun.ts";
import type { ComponentRun } from "./componentRun.ts";
import { playFollower } from "./consensus/followerRun.ts";
import { playLeader } from "./consensus/leaderRun.ts";
import { playReads } from "./consensus/readRun.ts";
import { playConsumerGroup } from "./consumerGroups/consumerGroupRun.ts";
import { playPatterns } from "./consumerGroups/patternRun.ts";
import { playController } from "./controller/controllerRun.ts";
import { playShard } from "./coordinator/shardRun.ts";
import { playRaftNode } from "./raft/nodeRun.ts";
import { playRaftParts } from "./raft/partsRun.ts";
import { playReplicas } from "./replicas/replicaRun.ts";
import { playReplicaRecovery } from "./storage/replicaRecoveryRun.ts";
import { playPartitionSnapshot, playTrailingEntries } from "./storage/snapshotRuns.ts";
import { playTransactionCoordinator } from "./transactions/coordinatorRun.ts";
import { playMarkers } from "./transactions/markerRun.ts";
import { playSnapshotStore } from "./wal/snapshotStoreRun.ts";
import { playWal } from "./wal/walRun.ts";

/** A run's weight grows with the number of states that it can reach, and shrinks with its cost. */
export const COMPONENTS = {
  raftNode: { run: playRaftNode, weight: 20 },
  raftParts: { run: playRaftParts, weight: 1 },
  wal: { run: playWal, weight: 16 },
  snapshotStore: { run: playSnapshotStore, weight: 8 },
  replicaRecovery: { run: playReplicaRecovery, weight: 30 },
  partitionSnapshot: { run: playPartitionSnapshot, weight: 4 },
  trailingEntries: { run: playTrailingEntries, weight: 2 },
  follower: { run: playFollower, weight: 6 },
  leader: { run: playLeader, weight: 8 },
  reads: { run: playReads, weight: 4 },
  replicas: { run: playReplicas, weight: 60 },
  controller: { run: playController, weight: 14 },
  shard: { run: playShard, weight: 1 },
  classicGroup: { run: playClassicGroup, weight: 12 },
  consumerGroup: { run: playConsumerGroup, weight: 10 },
  patterns: { run: playPatterns, weight: 1 },
  transactionCoordinator: { run: playTransactionCoordinator, weight: 8 },
  markers: { run: playMarkers, weight: 6 },
} satisfies Record<string, { readonly run: ComponentRun; readonly weight: number }>;

export type ComponentName = keyof typeof COMPONENTS;
