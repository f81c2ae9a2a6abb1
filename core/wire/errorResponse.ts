import { unreachable } from "../base/assert.ts";
import { NO_BYTES } from "../base/bytes.ts";
import { offset } from "../base/ids.ts";
import type { ClientRequest, ClientResponse } from "./apis.ts";
import type { DescribedConsumerGroup } from "./apis/groups/consumerGroupDescribe.ts";
import type { JoinGroupResponse } from "./apis/groups/joinGroup.ts";
import type { OffsetFetchGroup } from "./apis/groups/offsetFetch.ts";
import type { SyncGroupResponse } from "./apis/groups/syncGroup.ts";
import { OPERATIONS_NOT_ASKED } from "./apis/metadata.ts";
import { ErrorCode } from "./errorCode.ts";
import { NO_TOPIC_ID } from "./schema.ts";

/** The only errors that Kafka reports for a whole Fetch request (KIP-227). */
const FETCH_SESSION_ERRORS: readonly ErrorCode[] = [
  ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
  ErrorCode.INVALID_FETCH_SESSION_EPOCH,
  ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR,
];
const NO_OFFSET = offset(-1);

/**
 * Builds the response that fails a whole request, with the error in every field that clients read it from
 * (Kafka: AbstractRequest.getErrorResponse).
 */
export function errorResponse(
  request: ClientRequest,
  errorCode: ErrorCode,
  errorMessage: string | null = null,
): ClientResponse {
  const error = { errorCode, errorMessage };
  const each = <Fields extends object>(
    partitions: readonly { readonly topic: string; readonly partition: number }[] | null,
    fields: Fields,
  ) =>
    (partitions ?? []).map(({ topic, partition }) => ({ topic, partition, errorCode, ...fields }));
  const eachById = <Fields extends object>(
    partitions: OffsetFetchGroup["partitions"],
    fields: Fields,
  ) =>
    (partitions ?? []).map(({ topic, topicId = NO_TOPIC_ID, partition }) => {
      return { topic, topicId, partition, errorCode, ...fields };
    });
  const { api } = request;
  switch (api) {
    case "produce": {
      const nothing = { baseOffset: -1, logStartOffset: -1, errorMessage, currentLeader: null };
      return { api, partitions: eachById(request.partitions, nothing), nodeEndpoints: [] };
    }
    case "fetch":
      return {
        api,
        errorCode: FETCH_SESSION_ERRORS.includes(errorCode) ? errorCode : ErrorCode.NONE,
        partitions: request.partitions.map(({ topic, topicId, partition }) => ({
          topic,
          topicId,
          partition,
          errorCode,
          highWatermark: NO_OFFSET,
          lastStableOffset: NO_OFFSET,
          logStartOffset: NO_OFFSET,
          divergingEpoch: null,
          records: NO_BYTES,
          currentLeader: null,
        })),
        nodeEndpoints: [],
      };
    case "listOffsets": {
      const nothing = { timestampMs: -1, offset: -1, leaderEpoch: -1 } as const;
      return { api, partitions: each(request.partitions, nothing) };
    }
    case "offsetForLeaderEpoch":
      return {
        api,
        partitions: each(request.partitions, { leaderEpoch: -1, endOffset: -1 } as const),
      };
    case "deleteRecords":
      return { api, partitions: each(request.partitions, { lowWatermark: -1 }) };
    case "offsetCommit":
    case "txnOffsetCommit":
      return { api, partitions: eachById(request.partitions, {}) };
    case "addPartitionsToTxn": {
      const transactions = (request.transactions ?? []).map(({ transactionalId, partitions }) => {
        return { transactionalId, partitions: each(partitions, {}) };
      });
      return { api, partitions: each(request.partitions, {}), transactions };
    }
    case "writeTxnMarkers": {
      const markers = request.markers.map(({ producerId, partitions }) => {
        return { producerId, partitions: each(partitions, {}) };
      });
      return { api, markers };
    }
    case "consumerGroupHeartbeat":
      return {
        api,
        ...error,
        memberId: null,
        memberEpoch: 0,
        heartbeatIntervalMs: 0,
        assignment: null,
      };
    case "consumerGroupDescribe":
      return {
        api,
        groups: request.groups.map((id) => undescribedGroup(id, errorCode, errorMessage)),
      };
    case "offsetDelete":
      return { api, errorCode, partitions: each(request.partitions, {}) };
    case "alterPartitionReassignments":
      return { api, ...error, partitions: each(request.partitions, { errorMessage }) };
    case "electLeaders":
      return { api, errorCode, partitions: each(request.partitions, { errorMessage }) };
    case "listPartitionReassignments":
      return { api, ...error, partitions: [] };
    case "metadata": {
      const nothing = { errorCode, isInternal: false, partitions: [] };
      const topics = (request.topics ?? []).map((topic) => ({ ...topic, ...nothing }));
      return { api, brokers: [], clusterId: null, controllerId: -1, topics };
    }
    case "createTopics": {
      const nothing = { topicId: NO_TOPIC_ID, partitionCount: -1, replicationFactor: -1 };
      return { api, topics: request.topics.map(({ topic }) => ({ topic, ...error, ...nothing })) };
    }
    case "createPartitions":
      return { api, topics: request.topics.map(({ topic }) => ({ topic, ...error })) };
    case "deleteTopics":
      return { api, topics: request.topics.map((topic) => ({ ...topic, ...error })) };
    case "describeConfigs":
    case "alterConfigs":
    case "incrementalAlterConfigs": {
      const results = request.resources.map(({ resourceType, resourceName }) => {
        return { resourceType, resourceName, ...error, configs: [] };
      });
      return api === "describeConfigs" ? { api, results } : { api, responses: results };
    }
    case "findCoordinator": {
      const nobody = { nodeId: -1, host: "", port: -1 } as const;
      return { api, coordinators: request.keys.map((key) => ({ key, ...nobody, ...error })) };
    }
    case "joinGroup":
      return joinGroupError(request.memberId, errorCode);
    case "syncGroup":
      return syncGroupError(errorCode);
    case "heartbeat":
    case "addOffsetsToTxn":
    case "endTxn":
      return { api, errorCode };
    case "leaveGroup":
      return { api, errorCode, members: [] };
    case "offsetFetch": {
      const nothing = { committedOffset: -1, committedLeaderEpoch: -1, metadata: "" };
      const groups = request.groups.map(({ groupId, partitions }) => {
        return { groupId, errorCode, partitions: eachById(partitions, nothing) };
      });
      return { api, groups };
    }
    case "describeGroups": {
      const nothing = {
        errorCode,
        groupState: "",
        protocolType: "",
        protocolData: "",
        members: [],
      };
      return { api, groups: request.groups.map((groupId) => ({ groupId, ...nothing })) };
    }
    case "deleteGroups":
      return { api, groups: request.groups.map((groupId) => ({ groupId, errorCode })) };
    case "listGroups":
      return { api, errorCode, groups: [] };
    case "initProducerId":
      return { api, errorCode, producerId: -1, producerEpoch: -1 };
    case "apiVersions":
      return { api, errorCode, apiKeys: [] };
    case "describeCluster": {
      const { endpointType } = request;
      return { api, ...error, endpointType, clusterId: "", controllerId: -1, brokers: [] };
    }
    case "describeLogDirs": {
      const nothing = { logDir: "", partitions: [], totalBytes: -1, usableBytes: -1 };
      return { api, errorCode, results: [{ errorCode, ...nothing }] };
    }
    case "alterReplicaLogDirs":
      return { api, partitions: request.dirs.flatMap(({ partitions }) => each(partitions, {})) };
    case "describeQuorum": {
      const nothing = { errorMessage, leaderId: 0, leaderEpoch: 0, highWatermark: 0 };
      const partitions = each(request.partitions, { ...nothing, currentVoters: [], observers: [] });
      const { emptyTopics } = request;
      return {
        api,
        errorCode: ErrorCode.NONE,
        errorMessage: null,
        partitions,
        emptyTopics,
        nodes: [],
      };
    }
    case "describeProducers":
      return { api, partitions: each(request.partitions, { errorMessage, activeProducers: [] }) };
    case "describeTopicPartitions": {
      const nothing = { errorCode, topicId: NO_TOPIC_ID, isInternal: false, partitions: [] };
      return {
        api,
        topics: request.topics.map(({ topic }) => ({ topic, ...nothing })),
        nextCursor: null,
      };
    }
    case "listConfigResources":
      return { api, errorCode, configResources: [] };
    case "updateFeatures":
    case "describeUserScramCredentials":
      return { api, ...error, results: [] };
    case "listTransactions":
      return { api, errorCode, unknownStateFilters: [] };
    case "describeTransactions":
      return {
        api,
        transactionStates: request.transactionalIds.map((transactionalId) => ({
          transactionalId,
          errorCode,
        })),
      };
    case "unregisterBroker":
    case "describeAcls":
      return { api, ...error };
    case "createAcls":
      return { api, results: request.creations.map(() => error) };
    case "deleteAcls":
      return { api, results: request.filters.map(() => error) };
    default:
      return unreachable(request);
  }
}

export function joinGroupError(memberId: string, errorCode: ErrorCode): JoinGroupResponse {
  return {
    api: "joinGroup",
    errorCode,
    generationId: -1,
    protocolType: null,
    protocolName: null,
    leader: "",
    skipAssignment: false,
    memberId,
    members: [],
  };
}

export function syncGroupError(errorCode: ErrorCode): SyncGroupResponse {
  const nothing = { protocolType: null, protocolName: null, assignment: NO_BYTES };
  return { api: "syncGroup", errorCode, ...nothing };
}

/** A group in a ConsumerGroupDescribe response that has only an error. */
export function undescribedGroup(
  groupId: string,
  errorCode: ErrorCode,
  errorMessage: string | null,
): DescribedConsumerGroup {
  return {
    groupId,
    errorCode,
    errorMessage,
    groupState: "",
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: "",
    members: [],
    authorizedOperations: OPERATIONS_NOT_ASKED,
  };
}
