/**
 * The cluster metadata, a replicated state machine that is a pure function of the committed commands. Start
 * with {@link applyCommand}.
 *
 * @module
 */

export { leaderEpoch, nodeId, offset, partitionEpoch } from "../base/ids.ts";
export type { LeaderEpoch, NodeId, Offset, PartitionEpoch } from "../base/ids.ts";
export { applyCommand, withTopicId } from "./applyCommand.ts";
export { assignReplicas } from "./assignReplicas.ts";
export type { AssignmentOptions } from "./assignReplicas.ts";
export {
  aliveIds,
  EMPTY_METADATA,
  inSyncOf,
  isAlive,
  isElectingFirstLeader,
  isInternalTopic,
  isMajorityAlive,
  isMember,
  isReassigning,
  isSameTopic,
  isTopicName,
  memberIds,
  NO_TOPIC_ID,
  originOf,
  partitionKey,
  replicationFactorOf,
  servedPartitionCount,
  targetOf,
  topicOfId,
} from "./clusterMetadata.ts";
export type {
  ClusterMetadata,
  Founder,
  NodeMetadata,
  PartitionKey,
  PartitionMetadata,
  TopicMetadata,
} from "./clusterMetadata.ts";
export { canCommit, hasQuorum } from "./majority.ts";
export { decodeCommand, encodeCommand } from "./codec.ts";
export type { CommandDecoded } from "./codec.ts";
export type {
  AddNode,
  AdmitNode,
  AdvertiseListeners,
  AllocateProducerIds,
  AlterConfigs,
  AlterTopic,
  AssignPartition,
  CompleteReassignment,
  CreatePartitions,
  CreateTopic,
  DeleteRecords,
  DeleteTopic,
  DiskShortage,
  FenceBroker,
  GroupHash,
  MetadataCommand,
  PrepareVoters,
  RaiseMetadataVersion,
  ReportDiskShortage,
  ReassignPartition,
  RegisterBroker,
  RemoveNode,
  ReportPartitionLeader,
  SetPartitionLeader,
  UnfenceBroker,
  TransferLeadership,
  UpdateIsr,
} from "./command.ts";
export type { CommandApplied } from "./commandApplied.ts";
export type { PartitionChange } from "./published.ts";
export { metadataFingerprint, metadataHash } from "./metadataHash.ts";
export { METADATA_VERSION, metadataVersionOf } from "./metadataVersion.ts";
export { minIsrOf } from "./minIsr.ts";
export type { OtherOptionChanges, OtherOptions } from "./otherOptionChanges.ts";
export { OTHER_OPTIONS, readOtherOption } from "./otherOptions.ts";
export type { OtherOption } from "./otherOptions.ts";
export { diffPartitions, partitionChanges } from "./published.ts";
export { isReassigned, keepsMinIsr, replicasDuringMove } from "./reassignment.ts";
export { decodeMetadata, encodeMetadata } from "./snapshot.ts";
export type { MetadataDecoded } from "./snapshot.ts";
export { configOf, DEFAULT_TOPIC_CONFIG, TOPIC_OPTIONS } from "./topicOptions.ts";
export type {
  AlterableConfig,
  OptionValue,
  ReplicationMode,
  TopicConfig,
  TopicOption,
} from "./topicOptions.ts";
export type { Row, ValueOf } from "./topicOptions.ts";
export type { PartitionTarget, SeenEpochs } from "./command.ts";
export type {
  BooleanOption,
  ChoiceOption,
  IntegerOption,
  OptionOf,
  OptionRow,
} from "./topicOptions.ts";
