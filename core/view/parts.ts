/** The parts of this layer that only the page uses. This entry point is not published. */
export { isRecord } from "../base/field.ts";
export { groupBy } from "../base/maps.ts";
export { plainText } from "../base/richText.ts";
export { majorityOf } from "../metadata/majority.ts";
export { partitionOfKey } from "../wire/partitioner.ts";
export { flightView } from "./cluster/flightView.ts";
export { historyView } from "./cluster/historyView.ts";
export { cutViews, linkViews } from "./cluster/nodeView.ts";
export { runMark } from "./cluster/runMark.ts";
export { isSplitVote } from "./narration/majority.ts";
export { mismatchText } from "./cluster/flightView.ts";
export { appliesRetention } from "../actions/clientActions.ts";
export { perClient } from "../actions/programActions.ts";
export { POISON_VALUE, tuningOf } from "../clients/consumer/tuning.ts";
export { RETENTION_DEFAULT_MS, RETENTION_MIN_MS, retentionConfigs } from "../clients/retention.ts";
export { KAFKA_TIMEOUTS, LAB_OPTIONS, pageOptions } from "../machines/options/presets.ts";
export { CLIENTS_MAX } from "../machines/options/runOptions.ts";
