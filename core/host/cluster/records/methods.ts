import type { ClusterContext } from "../context.ts";

/** Topics, records and consumer groups. */
export interface RecordMethods {}

export function recordMethods(_context: ClusterContext): RecordMethods {
  return {};
}
