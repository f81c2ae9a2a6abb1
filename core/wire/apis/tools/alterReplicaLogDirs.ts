import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { grouped, int16, int32, list, message, string, struct } from "../../schema.ts";

/** Moves replicas between a broker's directories. This broker has only one, and accepts no other path. */
export interface AlterReplicaLogDirsRequest {
  readonly api: "alterReplicaLogDirs";
  readonly dirs: readonly {
    readonly path: string;
    readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
  }[];
}
/** One outcome per partition. An unknown path gets LOG_DIR_NOT_FOUND. */
export interface AlterReplicaLogDirsResponse {
  readonly api: "alterReplicaLogDirs";
  readonly partitions: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly errorCode: ErrorCode;
  }[];
}

export const alterReplicaLogDirs: Api<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse> = {
  key: 34,
  minVersion: 1,
  maxVersion: 2,
  flexibleSince: 2,
  request: message({
    dirs: list(
      struct({ path: string, partitions: grouped({ topic: string }, { partition: int32 }, true) }),
    ),
  }),
  response: message({
    _throttleTimeMs: int32,
    partitions: grouped({ topic: string }, { partition: int32, errorCode: int16 }),
  }),
};
