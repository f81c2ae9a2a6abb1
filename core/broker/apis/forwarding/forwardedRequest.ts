import type { Request, RequestOf } from "../../../wire/index.ts";

const FORWARDED_APIS = [
  "describeQuorum",
  "unregisterBroker",
  "alterPartitionReassignments",
  "createPartitions",
  "createTopics",
  "deleteTopics",
  "electLeaders",
] as const;

/** A request that a broker forwards to the controller on behalf of a client. */
export type ForwardedRequest = RequestOf<(typeof FORWARDED_APIS)[number]>;

export function isForController(request: Request): request is ForwardedRequest {
  return (FORWARDED_APIS as readonly string[]).includes(request.api);
}
