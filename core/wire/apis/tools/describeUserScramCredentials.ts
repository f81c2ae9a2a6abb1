import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import {
  int16,
  int32,
  int8,
  list,
  message,
  nullable,
  nullAsEmpty,
  string,
  struct,
} from "../../schema.ts";

/** Lists the SCRAM mechanisms with which users can log in (KIP-554). */
export interface DescribeUserScramCredentialsRequest {
  readonly api: "describeUserScramCredentials";
  /** An empty list requests all users. */
  readonly users: readonly { readonly name: string }[];
}
/** One result per user, without salts or keys. */
export interface DescribeUserScramCredentialsResponse {
  readonly api: "describeUserScramCredentials";
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
  readonly results: readonly {
    readonly user: string;
    readonly errorCode: ErrorCode;
    readonly errorMessage: string | null;
    readonly credentialInfos: readonly ScramCredentialInfo[];
  }[];
}
/** The public part of a user's SCRAM credential. */
export interface ScramCredentialInfo {
  /** 1 for SCRAM-SHA-256, 2 for SCRAM-SHA-512. */
  readonly mechanism: number;
  readonly iterations: number;
}

export const describeUserScramCredentials: Api<
  DescribeUserScramCredentialsRequest,
  DescribeUserScramCredentialsResponse
> = {
  key: 50,
  minVersion: 0,
  maxVersion: 0,
  flexibleSince: 0,
  request: message({ users: nullAsEmpty(list(struct({ name: string }))) }),
  response: message({
    _throttleTimeMs: int32,
    errorCode: int16,
    errorMessage: nullable(string),
    results: list(
      struct({
        user: string,
        errorCode: int16,
        errorMessage: nullable(string),
        credentialInfos: list(struct({ mechanism: int8, iterations: int32 })),
      }),
    ),
  }),
};
