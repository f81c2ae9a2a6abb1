/**
 * The deterministic simulator: brokers, network, disks, clocks, actions and invariants. Create a
 * {@link World} with `createWorld` from `@chronik/core/sim/clients`.
 *
 * @module
 */

export { leaderEpoch, nodeId, offset } from "../base/ids.ts";
export type { LeaderEpoch, NodeId, Offset } from "../base/ids.ts";
export type {
  AdvertiseAction,
  CloseAction,
  ConnectAction,
  SendAction,
  SyncWallClockAction,
} from "../actions/externalClientActions.ts";
export { CauseLog } from "../world/causeLog.ts";
export { Ledger } from "../world/ledger.ts";
export { observeGroups } from "../world/consumption/observedGroups.ts";
export type { CausedEvent, Delivery, HistoryKind, Turn } from "../world/causeLog.ts";
export type {
  ClientProbe,
  ConsumerProbe,
  PollProbe,
  GuestProbe,
  PersonProbe,
  ProducerProbe,
} from "../clients/clientProbe.ts";
export type { Reply } from "../clients/history.ts";
export type { Rule, Violation, ViolationSite, Waiver } from "../invariants/checker.ts";
export type { Loss } from "../invariants/partition/partitionHistory.ts";
export type { DiskWrite } from "../machines/disk/disk.ts";
export { DISK_FAULTS, DISK_FAULT_TABLE, NO_DISK_FAULTS } from "../machines/disk/diskFaults.ts";
export type {
  DiskBackup,
  RestoreMethod,
  DiskCrash,
  DiskFault,
  DiskFaultRow,
  DiskFaults,
  DiskFile,
  DiskLabel,
  DiskProbe,
} from "../machines/disk/diskFaults.ts";
export type { Endpoint } from "../machines/network/endpoint.ts";
export type {
  AcknowledgedRecord,
  AssignmentChange,
  CommittedOffset,
  GroupApi,
  History,
  InputRecord,
  OperationRecord,
  ReadRecord,
  ProcessedRun,
  ReadRun,
  RequestFacts,
  RequestFrames,
  RequestOutcome,
  RecordIdentity,
  RequestRecord,
  Seek,
  SentRecord,
  StaleRead,
  TransactionApi,
  TransactionBatch,
  TransactionRecord,
  UnacknowledgedRecord,
  Unanswered,
} from "../clients/history.ts";
export type {
  Cut,
  LinkChange,
  LinkFault,
  NetworkSettings,
} from "../machines/network/linkFaults.ts";
export type {
  ClientFrame,
  ClientPayload,
  Flight,
  MessageBody,
  Payload,
  ProgramPayload,
} from "../machines/network/network.ts";
export type { NodeClock } from "../machines/node/nodeClock.ts";
export type { Process } from "../machines/node/process.ts";
export { RECENT_US } from "../base/recent.ts";
export { FIRST_RELEASE, RELEASE } from "../run/release.ts";
export {
  CLIENTS_MAX,
  DEFAULT_RUN_OPTIONS,
  NODES_MAX,
  WALL_CLOCK_MAX_MS,
} from "../machines/options/runOptions.ts";
export type { Codecs } from "../run/brokerSettings.ts";
export type { Action, ActionBody, ActionOf } from "../actions/actions.ts";
export type { ActionResult, Run } from "../run/run.ts";
export type { RunOptions } from "../machines/options/runOptions.ts";
export type { Recording } from "../run/run.ts";
export { firstVisit, threeBrokers } from "../run/scenario.ts";
export type { MessageSelector } from "../machines/network/messageSelector.ts";
export { World } from "../world/world.ts";
export type { SteppedWorld } from "../world/hooks.ts";
export type { WorldHooks } from "../world/world.ts";
export type { SimulationEvent, WorldEvent } from "../world/worldEvent.ts";
export type { ActionTable, ActionWorld } from "../actions/action.ts";
export type { ClientSide, ClientWorld, Guests, GuestsWorld } from "../clients/clientSide.ts";
export type { TransactionStep } from "../clients/clientSide.ts";
export type { MaxVersions } from "../clients/versions.ts";
export type { Tables } from "../actions/actions.ts";
export type { AdminAction, ResendAction } from "../actions/clientActions.ts";
export type {
  ActionClients,
  RestartClientAction,
  RestartSettings,
  SetLoadAction,
  SetWorkAction,
  StartConsumerAction,
  StartProducerAction,
  StopClientAction,
} from "../actions/programActions.ts";
export type { ClientEvent } from "../clients/clientSide.ts";
export type { ConsumerEvent, ConsumerFact } from "../clients/consumer/consumerEvent.ts";
export { POISON_VALUE } from "../clients/consumer/tuning.ts";
export type { ConsumerTuning } from "../clients/consumer/tuning.ts";
export type {
  ReadMetadataAction,
  ReadRecordAction,
  SetCheckQuorumAction,
  SetPreVoteAction,
} from "../actions/raftActions.ts";
export type { AddVoterAction, SetVotersAction } from "../actions/voterActions.ts";
export type { RetireTopicAction } from "../actions/retireTopic.ts";
export type { DiskFaultAction, FlipBitAction, RestoreDiskAction } from "../actions/diskActions.ts";
export type {
  CutAction,
  DelayMessageAction,
  HealAction,
  MessageAction,
  SetLinkAction,
  SetNetworkAction,
} from "../actions/networkActions.ts";
export type {
  HoldStageAction,
  MoveWallClockAction,
  NodeAction,
  PowerAction,
  SkewClockAction,
} from "../actions/nodeActions.ts";
export type {
  ConsumeOperation,
  ConsumerSettings,
  CreateTopicOperation,
  ProduceOperation,
  ProcessorSettings,
  OffsetResetSettings,
  ProducerLoad,
  ProducerSettings,
  SetRetentionOperation,
  TransactionalSettings,
} from "../clients/clientSide.ts";
export type { IsolationLevel } from "../clients/isolation.ts";
export type {
  ProduceInTransactionAction,
  SendOffsetsToTransactionAction,
  StartProcessorAction,
  StartTransactionalProducerAction,
  TransactionAction,
} from "../actions/transactionActions.ts";
export type {
  DisconnectAction,
  InjectFaultAction,
  RemoveFaultAction,
} from "../actions/requestFaultActions.ts";
export { OWN_CLIENT_ID } from "../clients/requests/exchange.ts";
export type { ClientConnection, Exchange, ExchangeOutcome } from "../clients/requests/exchange.ts";
export { FAULT_APIS, FAULT_EFFECTS } from "../clients/requests/faultSpec.ts";
export type {
  FaultEffect,
  FaultSpec,
  RequestFault,
  RequestFaultHit,
  RequestMatch,
} from "../clients/requests/faultSpec.ts";
export { describeFault, describeHit } from "../clients/requests/faultText.ts";
export { rejectionsOf } from "../clients/requests/rejections.ts";
export type { Rejection } from "../clients/requests/rejections.ts";
export type { Target } from "../clients/requests/targets.ts";
export type {
  ExpireMemberAction,
  RebalanceAction,
  ResetOffsetsAction,
} from "../actions/groupActions.ts";
export type { RejectClientAction, StartTestAction } from "../actions/reportActions.ts";
export type { AdvanceTimeAction, AgeSessionAction } from "../actions/timeActions.ts";
export type { MemberAction } from "../actions/nodeActions.ts";
export type { Rack } from "../base/racks.ts";
