import type { RecordView } from "./record.ts";

/** A client's request and its outcome. */
export interface RequestView {
  readonly id: number;
  readonly kind: RequestKind;
  /** Shared by a request and its retries. */
  readonly operation?: number;
  /** 1 for the first request of an operation, 2 for its first retry, and so on. */
  readonly attempt?: number;
  /** Set if the scenario sent the request before the user's first action. */
  readonly isSetup?: true;
  readonly client: string;
  readonly to: string;
  readonly target: string;
  readonly acks: "0" | "1" | "all" | null;
  readonly sentAtUs: number;
  readonly answeredAtUs: number | null;
  readonly state: "waiting" | "ok" | "error" | "unanswered";
  /** The Kafka error name, such as "NOT_LEADER_OR_FOLLOWER". */
  readonly errorName: string | null;
  readonly errorCode: number;
  /** The result, such as "offset 41", or a hint for an error, such as "n2 leads orders-1". */
  readonly text: string;
  /** The request and its outcome as the client knows it, such as "n2 deleted topic users." */
  readonly sentence?: string;
  /** The request in the Raft paper's words, such as "Record a to n1". Set only in the paper's scenarios. */
  readonly plainTitle?: string;
  /** The same request in Kafka's words, if it has a `plainTitle`. */
  readonly original?: RequestView;
  /** Set if a request fault hit the request: "fault 1: response dropped". */
  readonly fault?: string;
  /** Whether that fault returned the error, so that `fault` names it. */
  readonly isErrorInjected?: boolean;
  /** The leader named in the response. */
  readonly leaderHint: string | null;
  /** The records returned by a fetch. */
  readonly records: readonly RecordView[];
}

/** The category of a client request. All coordinator requests are "group" or "transaction". */
export type RequestKind =
  | "produce"
  | "fetch"
  | "createTopics"
  | "alterConfigs"
  | "admin"
  | "metadata"
  | "listOffsets"
  | "initProducerId"
  | "group"
  | "transaction";
