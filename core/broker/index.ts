/**
 * A complete Kafka broker as a state machine without I/O. Step a {@link Broker} with inputs, execute its
 * outputs in order, and report each disk operation when it completes. The same inputs at the same times
 * produce the same outputs.
 *
 * @module
 */

export { index, leaderEpoch, nodeId, offset, term } from "../base/ids.ts";
export type { Index, LeaderEpoch, NodeId, Offset, Term } from "../base/ids.ts";
export { observeBroker } from "./observedBroker.ts";
export type {
  ObservedBroker,
  ObservedEntry,
  ObservedGroup,
  ObservedRaft,
  ObservedReplica,
} from "./observedBroker.ts";
export { Broker } from "./broker.ts";
export { DEFAULT_BROKER_CONFIG } from "./config.ts";
export type { BrokerConfig, BrokerControls } from "./config.ts";
export { ControlledShutdown } from "./controlledShutdown.ts";
export type { Deadline } from "./deadline.ts";
export { PRODUCTION_BROKER_CONFIG } from "./productionConfig.ts";
export { BROKER_PROPERTIES, parseBrokerProperties } from "./apis/configs/brokerProperties.ts";
export type { BrokerPropertiesParsed, BrokerProperty } from "./apis/configs/brokerProperties.ts";
export {
  decodePeerMessage,
  encodePeerMessage,
  encodePeerMessageParts,
  PEER_FORMAT,
} from "./network/peerCodec.ts";
export type { PeerMessageDecoded } from "./network/peerCodec.ts";
export { isPausedByMove } from "./pausedMove.ts";
export type { LastRecord, MetadataRead, ReadFailure, ReadMode } from "./consensus/metadataRead.ts";
export type {
  BrokerEvent,
  LeadershipSourceName,
  LeadershipStep,
  RoleCause,
  VoteRefusal,
} from "./event.ts";
export type { PendingFetch } from "./apis/fetch.ts";
export type { ConsumerTimingConfig } from "./groups/consumerTiming.ts";
export type { EpochReason, RebalanceReason } from "./groups/groupEvent.ts";
export type {
  CommittedOffset,
  GroupState,
  GroupView,
  MemberView,
  OwnedPartition,
} from "./groups/groupView.ts";
export type { DiskMark, DiskStamp, DiskStart } from "./identity/diskMarks.ts";
export { READY_STAGES, READY_STAGE_TITLES } from "./io.ts";
export type {
  BrokerInput,
  BrokerOutput,
  MisdirectedMessage,
  PeerMessage,
  ReadyStage,
} from "./io.ts";
export type { FollowerProgress, LedPartition, ProposedIsr } from "./replicas/ledPartition.ts";
export type { FinishedReady, OpenReady, ReadyWrite } from "./consensus/openReady.ts";
export type { RaftProposal } from "./multiraft/partitionState.ts";
export type { Origin } from "./outbox.ts";
export type { PendingProduce, PendingProducePartition, ProduceWait } from "./apis/produce.ts";
export type { Damage } from "./storage/recover.ts";
export type {
  EpochEnd,
  EpochStart,
  LogRead,
  ReplicaLog,
  TombstoneRemoval,
} from "./replicas/replicaLog.ts";
export type { HeldBatch, StoredBatch } from "./replicas/storedBatch.ts";
export type { SequencedBatch } from "./replicas/sequencedBatch.ts";
export type { AbortedTransaction } from "./replicas/transactionIndex.ts";
export type { Marker } from "../wire/recordBatch.ts";
export type { ReadTicket } from "./segments/segmentReader.ts";
export type { WalStorage } from "./storage/walStorage.ts";
export type { RaftPartitions } from "./multiraft/raftPartitions.ts";
export type { FlushedPart } from "./replicas/flushedPart.ts";
export type { ProducerCheckpoint } from "./replicas/producerCheckpoint.ts";
export type { ProducerStates } from "./replicas/producerStates.ts";
export type { Recovery } from "./storage/recover.ts";
export type { CleaningEvent } from "./cleaning/cleaningEvent.ts";
export type { GroupEvent } from "./groups/groupEvent.ts";
export type { OffsetValue } from "./groups/offsetsRecord.ts";
export type { CleaningWork } from "./cleaning/logCleaning.ts";
export type { TimeSkip } from "./cleaning/timeSkips.ts";
export type { GroupTimeouts } from "./groups/groupTimeouts.ts";
export type { BrokerHost } from "./config.ts";
export type { ResponseMemory } from "./network/responseBudget.ts";
export type {
  Transaction,
  TransactionCause,
  TransactionState,
} from "./transactions/transaction.ts";
export type { TransactionConfig } from "./transactions/transactionConfig.ts";
export type { TransactionEvent } from "./transactions/transactionEvent.ts";
export type { Mismatch } from "./coordinator/shardState.ts";
export type { CompilePattern, Pattern } from "./patterns.ts";
export type { RaftContext } from "./event.ts";
