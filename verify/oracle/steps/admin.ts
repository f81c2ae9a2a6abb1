/** The steps that create, change and delete topics, and move their replicas and leaders. */
import type { Struct } from "../protocol/codec.ts";
import { send, settle } from "./steps.ts";
import type { SendOptions, Step, Steps } from "./steps.ts";
import { listOffsets, metadata, TIMEOUT_MS } from "./topics.ts";

export interface AdminOptions extends SendOptions {
  /** Default: the newest version. */
  readonly version?: number;
  /** Further fields of the request, such as `validateOnly`. */
  readonly request?: Struct;
}

export const VALIDATE_ONLY = { request: { validateOnly: true } };
export const [PREFERRED, UNCLEAN] = [0, 1];

export function admin(api: string, newest: number, body: Struct, options: AdminOptions = {}): Step {
  const { version = newest, request, ...rest } = options;
  return send(api, version, { timeoutMs: TIMEOUT_MS, ...body, ...request }, rest);
}

/** A new topic whose replicas the controller places. */
export function counted(name: string, numPartitions = 1, replicationFactor = 1): Struct {
  return { name, numPartitions, replicationFactor };
}

/** A new topic with the given replicas for each partition. */
export function assigned(name: string, ...replicas: number[][]): Struct {
  const assignments = replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }));
  return { ...counted(name, -1, -1), assignments };
}

/** Records only whether each topic's configs are returned, because the list is long. */
export function create(topics: readonly Struct[], options: AdminOptions = {}): Step {
  const shorten = (one: Struct): Struct =>
    one["configs"]?.length > 0 ? { ...one, configs: "returned" } : one;
  const show = (response: Struct): Struct => ({
    ...response,
    topics: response["topics"].map(shorten),
  });
  return admin("CreateTopics", 7, { topics }, { show, ...options });
}

/** Records the number of replicas of each partition, for topics whose placement varies. */
export function shape(name: string): Steps {
  const show = ({ topics: [{ errorCode, partitions }] }: Struct): Struct => ({
    errorCode,
    replicaCounts: partitions.map((one: Struct) => one["replicaNodes"].length),
  });
  return [settle, metadata(name, { show })];
}

/** Records the leader and replicas of each partition. Kafka's leader epochs depend on its steps in a move. */
export function placement(name: string, options: SendOptions = {}): Steps {
  return [settle, metadata(name, { omit: ["leaderEpoch"], ...options })];
}

/** Waits until the broker serves partition 0 as its leader. */
export function ledBy(name: string, broker: number): Step {
  return listOffsets(name, -1, { to: broker, until: { errorCode: "NONE" }, quiet: true });
}

/** Moves partition 0, or cancels its move if `replicas` is null. */
export function reassign(name: string, replicas: number[] | null, options?: AdminOptions): Step {
  const topics = [{ name, partitions: [{ partitionIndex: 0, replicas }] }];
  return admin("AlterPartitionReassignments", 1, { topics }, options);
}

export function reassignments(name: string, partitionIndexes = [0]): Step {
  return admin("ListPartitionReassignments", 0, { topics: [{ name, partitionIndexes }] });
}

export function elect(
  electionType: number,
  partitions: Readonly<Record<string, number[]>>,
  options?: AdminOptions,
): Step {
  const topicPartitions = Object.entries(partitions).map(([topic, partitions]) => ({
    topic,
    partitions,
  }));
  return admin("ElectLeaders", 2, { electionType, topicPartitions }, options);
}

/** Elects the preferred leader of partition 0. The controller's periodic election may come first. */
export function electPreferred(name: string): Step {
  const show = ({ replicaElectionResults: [{ partitionResult }] }: Struct): string =>
    partitionResult[0].errorCode.replace(/^(NONE|ELECTION_NOT_NEEDED)$/, "elected");
  return elect(PREFERRED, { [name]: [0] }, { show });
}
