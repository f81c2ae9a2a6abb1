import { decodeCompressedBatch, decompress } from "../../wire/codecs.ts";
import type { BrokerConfig } from "../config.ts";
import { SHIPPED_TUNING } from "../productionConfig.ts";

/** The tuning of `chronik broker`, with portable decompression. */
export const SHIPPED_BROKER_CONFIG = {
  ...SHIPPED_TUNING,
  decodeBatch: decodeCompressedBatch,
  decompress,
} as const satisfies Partial<BrokerConfig>;
