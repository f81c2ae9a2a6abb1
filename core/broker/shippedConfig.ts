import { decodeCompressedBatch, decompress } from "../wire/codecs.ts";
import type { BrokerConfig } from "./config.ts";
import { SHIPPED_TUNING } from "./shippedTuning.ts";

/**
 * The settings that `chronik broker` overrides in `DEFAULT_BROKER_CONFIG`. Half of all chaos runs use them
 * too.
 */
export const SHIPPED_BROKER_CONFIG = {
  ...SHIPPED_TUNING,
  decodeBatch: decodeCompressedBatch,
  decompress,
} as const satisfies Partial<BrokerConfig>;
