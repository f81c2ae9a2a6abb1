import type { ErrorCode } from "../../wire/errorCode.ts";

/** Why a request about a topic or its configs is invalid. */
export interface TopicRejection {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string;
}
