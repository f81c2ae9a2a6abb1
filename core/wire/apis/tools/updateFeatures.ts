import type { Api } from "../../api.ts";
import type { ErrorCode } from "../../errorCode.ts";
import { bool, int16, int32, int8, list, message, nullable, since } from "../../schema.ts";
import { string, struct, until, withDefault } from "../../schema.ts";

/** Changes the levels of features (KIP-584). This broker accepts only an update that changes nothing. */
export interface UpdateFeaturesRequest {
  readonly api: "updateFeatures";
  readonly featureUpdates: readonly {
    readonly feature: string;
    readonly maxVersionLevel: number;
    /** 1 for an upgrade, 2 for a safe downgrade, 3 for an unsafe one. */
    readonly upgradeType: number;
  }[];
}
/** One invalid update fails the whole request with INVALID_UPDATE_VERSION. */
export interface UpdateFeaturesResponse {
  readonly api: "updateFeatures";
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
  /** The features of a successful update. */
  readonly results: readonly { readonly feature: string }[];
}

export const updateFeatures: Api<UpdateFeaturesRequest, UpdateFeaturesResponse> = {
  key: 57,
  minVersion: 0,
  maxVersion: 2,
  flexibleSince: 0,
  request: message({
    _timeoutMs: withDefault(60_000, int32),
    featureUpdates: list(
      struct({
        feature: string,
        maxVersionLevel: int16,
        _allowDowngrade: until(0, bool),
        upgradeType: since(1, withDefault(1, int8)),
      }),
    ),
    _validateOnly: since(1, bool),
  }),
  response: message({
    _throttleTimeMs: int32,
    errorCode: int16,
    errorMessage: nullable(string),
    results: until(
      1,
      list(struct({ feature: string, _errorCode: int16, _errorMessage: nullable(string) })),
    ),
  }),
};
