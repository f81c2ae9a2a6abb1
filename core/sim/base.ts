/** The part of the simulator that is in the page's first download. The package does not export it. */
export { fitsBaseWorld } from "../machines/options/checkOptions.ts";
export { BaseObserver } from "../scenario/baseObserver.ts";
export { BaseWorld } from "../world/baseWorld.ts";
export { KAFKA_TIMEOUTS, LAB_OPTIONS, pageOptions } from "../machines/options/presets.ts";
