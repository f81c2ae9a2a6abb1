import type { ClusterContext } from "../context.ts";

/** The cluster's clock and its timeouts. */
export interface TimeMethods {}

export function timeMethods(_context: ClusterContext): TimeMethods {
  return {};
}
