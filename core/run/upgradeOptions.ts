import { isRecord } from "../base/field.ts";
import { PRODUCTION_LIMITS } from "../broker/productionConfig.ts";

/** The run options that earlier releases stored, and that the simulator no longer has. */
export const RETIRED_OPTIONS: ReadonlySet<string> = new Set([
  "commitInVotes",
  "followAtOnce",
  "indexSegments",
  "minIsrHoldsHighWatermark",
  "partialFetches",
  "recoveryCheckBytes",
  "shippedConfig",
  "silentPowerOff",
  "strictConfigs",
  "syncTogether",
]);

/** Migrates the options of a stored run. They are not validated yet, so anything but an object stays as it is. */
export function upgradeOptions(stored: unknown): unknown {
  if (!isRecord(stored)) return stored;
  const kept = Object.entries(stored).filter(([name]) => !RETIRED_OPTIONS.has(name));
  return {
    ...(stored["shippedConfig"] === true && PRODUCTION_LIMITS),
    ...Object.fromEntries(kept),
  };
}

/** Migrates the payload of a link, or the header of a run file. */
export function upgradeHeader(stored: unknown): unknown {
  if (!isRecord(stored) || !("options" in stored)) return stored;
  return { ...stored, options: upgradeOptions(stored["options"]) };
}
