import type { ClusterContext } from "../context.ts";

/** Faults in single requests, and the requests that clients sent. */
export interface FaultMethods {}

export function faultMethods(_context: ClusterContext): FaultMethods {
  return {};
}
