import { DEFAULT_BROKER_CONFIG, KAFKA_DEFAULTS } from "./config.ts";
import type { BrokerConfig } from "./config.ts";
import { SHIPPED_TUNING } from "./shippedTuning.ts";

/**
 * The configuration of `chronik broker`, and the starting point for any broker with real clients. Unlike
 * `DEFAULT_BROKER_CONFIG`, it applies retention, bounds its memory, creates topics on first use and follows
 * Kafka 4's rules. Add `addressOf`, `random` and the compression codecs (`NATIVE_CODECS` from `/native`).
 */
export const PRODUCTION_BROKER_CONFIG: Omit<BrokerConfig, "id" | "peers" | "random"> = {
  ...DEFAULT_BROKER_CONFIG,
  ...SHIPPED_TUNING,
  ...KAFKA_DEFAULTS,
};
