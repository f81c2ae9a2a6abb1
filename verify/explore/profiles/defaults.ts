import { PRODUCTION_BROKER_CONFIG } from "../../../core/broker/productionConfig.ts";
import type { Profile } from "../../../core/explore/director.ts";
import { ISR } from "../../../core/explore/profiles/isr.ts";
import { MEMBERSHIP } from "../../../core/explore/profiles/membership.ts";
import {
  FAST_TEST_OPTIONS,
  pageOptions,
  TEST_OPTIONS,
} from "../../../core/machines/options/presets.ts";
import { DEFAULT_RUN_OPTIONS, RUN_OPTIONS } from "../../../core/machines/options/runOptions.ts";
import type { RunOptions } from "../../../core/machines/options/runOptions.ts";

/** The options that users run if they set none. */
export const PRODUCT_DEFAULTS = {
  page: pageOptions(DEFAULT_RUN_OPTIONS),
  testCluster: { ...DEFAULT_RUN_OPTIONS, ...FAST_TEST_OPTIONS, ...TEST_OPTIONS },
  broker: {
    ...DEFAULT_RUN_OPTIONS,
    ...Object.fromEntries(
      Object.entries(PRODUCTION_BROKER_CONFIG).filter(([name]) => name in RUN_OPTIONS),
    ),
    topicSegmentBytesMin: TEST_OPTIONS.topicSegmentBytesMin,
    segmentBytes: PRODUCTION_BROKER_CONFIG.segmentBytesMax,
  },
} satisfies Record<string, RunOptions>;

/** Replication and membership changes with exactly those options. The other profiles trade them for speed. */
export const DEFAULTS: Profile = {
  ...ISR,
  options: [Object.values(PRODUCT_DEFAULTS)],
  round: (director) => director.pick([ISR, MEMBERSHIP]).round(director),
  requests: [...ISR.requests, ...MEMBERSHIP.requests],
  faults: [...ISR.faults, ...MEMBERSHIP.faults],
  triggers: { ...ISR.triggers, ...MEMBERSHIP.triggers },
};
