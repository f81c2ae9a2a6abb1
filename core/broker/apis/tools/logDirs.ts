import { partitionKey } from "../../../metadata/index.ts";
import { byTopic } from "../../../wire/byTopic.ts";
import { ErrorCode } from "../../../wire/index.ts";
import type { RequestOf, ResponseOf } from "../../../wire/index.ts";
import type { PartitionsContext } from "../../context.ts";
import type { ReplicaLog } from "../../replicas/replicaLog.ts";
import { localLogFor } from "./localLog.ts";

/** Stands in for the path of a simulated disk. */
const DEFAULT_LOG_DIR = "/data";
const UNKNOWN_SPACE = { totalBytes: -1, usableBytes: -1 };

/** Describes the broker's only log directory. A replica's size is that of its record batches, including a copy in progress. */
export function describeLogDirsResponse(
  { config: { host }, partitions: { logs } }: PartitionsContext,
  { api, partitions: requested }: RequestOf<"describeLogDirs">,
): ResponseOf<"describeLogDirs"> {
  const keys = new Set(
    requested
      ?.filter(({ partition }) => partition >= 0)
      .map(({ topic, partition }) => partitionKey(topic, partition)) ?? logs.keys(),
  );
  const partitions = [...keys].flatMap((key) => {
    const log = logs.get(key);
    if (log === undefined) return [];
    const { topic, partition, incoming } = log;
    return {
      topic,
      partition,
      sizeBytes: sizeOf(log) + (incoming === null ? 0 : sizeOf(incoming)),
    };
  });
  const errorCode = ErrorCode.NONE;
  const logDir = host?.logDir ?? DEFAULT_LOG_DIR;
  const space = host?.diskSpace() ?? UNKNOWN_SPACE;
  return {
    api,
    errorCode,
    results: [{ errorCode, logDir, partitions: byTopic(partitions), ...space }],
  };
}

function sizeOf(log: ReplicaLog): number {
  return log.bytesBetween(log.firstOffset, log.logEndOffset);
}

/** Nothing can move, but a reassignment plan may name the directory that a replica is in anyway. */
export function alterReplicaLogDirsResponse(
  context: PartitionsContext,
  { api, dirs }: RequestOf<"alterReplicaLogDirs">,
): ResponseOf<"alterReplicaLogDirs"> {
  const logDir = context.config.host?.logDir ?? DEFAULT_LOG_DIR;
  const errorOf = (path: string, topic: string, partition: number): ErrorCode => {
    if (path !== logDir) return ErrorCode.LOG_DIR_NOT_FOUND;
    const log = localLogFor(context, topic, partition);
    if (typeof log !== "number") return ErrorCode.NONE;
    // The reassignment tool retries after this error, until the new replica exists.
    return log === ErrorCode.NOT_LEADER_OR_FOLLOWER ? ErrorCode.REPLICA_NOT_AVAILABLE : log;
  };
  const results = new Map(
    dirs.flatMap(({ path, partitions }) =>
      partitions.map(({ topic, partition }) => {
        const errorCode = errorOf(path, topic, partition);
        return [`${partition} ${topic}`, { topic, partition, errorCode }] as const;
      }),
    ),
  );
  return { api, partitions: byTopic([...results.values()]) };
}
