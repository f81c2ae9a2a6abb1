import type { Api } from "../api.ts";
import type { ErrorCode } from "../errorCode.ts";
import { bool, int16, int32, int8, list, message, nullable, since, string } from "../schema.ts";
import { struct, until, withDefault } from "../schema.ts";

/** The types of resources that have configs (Kafka: ConfigResource.Type). */
export const ConfigResourceType = {
  TOPIC: 2,
  BROKER: 4,
  BROKER_LOGGER: 8,
  CLIENT_METRICS: 16,
  GROUP: 32,
} as const;

/** The source of a config value (Kafka: ConfigEntry.ConfigSource). */
export const ConfigSource = {
  TOPIC: 1,
  DYNAMIC_BROKER: 2,
  DYNAMIC_DEFAULT_BROKER: 3,
  STATIC_BROKER: 4,
  DEFAULT: 5,
  BROKER_LOGGER: 6,
  GROUP: 8,
} as const;
export type ConfigSource = (typeof ConfigSource)[keyof typeof ConfigSource];

/** The data type of a config (KIP-569). */
export const ConfigType = { BOOLEAN: 1, STRING: 2, INT: 3, LONG: 5, DOUBLE: 6, LIST: 7 } as const;
export type ConfigType = (typeof ConfigType)[keyof typeof ConfigType];

/** Reads the configs of resources such as topics and brokers. `resourceType` is a `ConfigResourceType`. */
export interface DescribeConfigsRequest {
  readonly api: "describeConfigs";
  readonly resources: readonly {
    readonly resourceType: number;
    readonly resourceName: string;
    /** Null requests all configs. */
    readonly configurationKeys: readonly string[] | null;
  }[];
  readonly includeSynonyms: boolean;
  readonly includeDocumentation: boolean;
}
/** One result per requested resource; there is no top-level error. */
export interface DescribeConfigsResponse {
  readonly api: "describeConfigs";
  readonly results: readonly DescribeConfigsResult[];
}
/** The configs of one resource, or the error that kept them from being read. */
export interface DescribeConfigsResult {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
  readonly resourceType: number;
  readonly resourceName: string;
  readonly configs: readonly DescribedConfig[];
}
/** A config's effective value, and where that value comes from. */
export interface DescribedConfig {
  /** Kafka's name for the config, such as "retention.ms". */
  readonly name: string;
  /** The effective value as text, whatever its type; null if there is none. */
  readonly value: string | null;
  /** True if the config cannot be changed while the broker runs. */
  readonly readOnly: boolean;
  /** Only in version 0, which has no `configSource`. */
  readonly isDefault: boolean;
  /** The level at which the effective value is set; -1 in version 0. */
  readonly configSource: ConfigSource | -1;
  /** The values at every level, in order of precedence. Empty unless `includeSynonyms` was set. */
  readonly synonyms: readonly {
    readonly name: string;
    readonly value: string | null;
    readonly source: ConfigSource;
  }[];
  /** How to parse `value`; 0 if the version has no such field. */
  readonly configType: ConfigType | 0;
  /** Null unless `includeDocumentation` was set. */
  readonly documentation: string | null;
}

export const describeConfigs: Api<DescribeConfigsRequest, DescribeConfigsResponse> = {
  key: 32,
  minVersion: 0,
  maxVersion: 4,
  flexibleSince: 4,
  request: message({
    resources: list(
      struct({
        resourceType: int8,
        resourceName: string,
        configurationKeys: nullable(list(string)),
      }),
    ),
    includeSynonyms: since(1, bool),
    includeDocumentation: since(3, bool),
  }),
  response: message({
    _throttleTimeMs: int32,
    results: list(
      struct({
        errorCode: int16,
        errorMessage: nullable(string),
        resourceType: int8,
        resourceName: string,
        configs: list(
          struct({
            name: string,
            value: nullable(string),
            readOnly: bool,
            isDefault: until(0, bool),
            configSource: since(1, withDefault(-1, int8)),
            _isSensitive: bool,
            synonyms: since(
              1,
              list(struct({ name: string, value: nullable(string), source: int8 })),
            ),
            configType: since(3, int8),
            documentation: since(3, nullable(string)),
          }),
        ),
      }),
    ),
  }),
};
