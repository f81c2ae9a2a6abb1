import type { AdminRequest, AdminResponse } from "./admin.ts";
import type { ClientRequest, ClientResponse } from "./apis.ts";
import type {
  BrokerHeartbeatRequest,
  BrokerHeartbeatResponse,
  CopyRecordsRequest,
  CopyRecordsResponse,
  DiskStatusRequest,
  GroupHeartbeatRequest,
  GroupHeartbeatResponse,
  JoinRequest,
  JoinResponse,
} from "./interBroker.ts";

/** Any request to a broker, from a client, another broker or the admin console. */
export type Request =
  | ClientRequest
  | BrokerHeartbeatRequest
  | JoinRequest
  | DiskStatusRequest
  | CopyRecordsRequest
  | GroupHeartbeatRequest
  | AdminRequest;
/** The response to any `Request`: Kafka's, and those that only Chronik's brokers and console exchange. */
export type Response =
  | ClientResponse
  | BrokerHeartbeatResponse
  | JoinResponse
  | CopyRecordsResponse
  | GroupHeartbeatResponse
  | AdminResponse;
