import type { RestartSettings } from "../../../core/actions/programActions.ts";

/** The consumers of one group and topic, which are either simulated or Kafka's. */
export interface Applications {
  take(command: Command): void;
  /** All that the consumers have observed so far. Each consumer's observations are in order. */
  observations(): readonly Observation[];
  /** Crashes the consumers that still run. */
  close(): void;
}

/** A consumer is named like a simulated client: 2 is "c2". */
export type Command =
  | {
      readonly kind: "start";
      readonly client: number;
      readonly settings: Settings;
      /** The consumer ends by itself once it has processed this many records, so that no delay can move that point. */
      readonly end?: { readonly after: number; readonly by: "stop" | "crash" };
    }
  /** As in the actions `stopClient` and `restartClient`. */
  | { readonly kind: "stop" | "crash" | "restart"; readonly client: number };

/** Complete, because the defaults of the two kinds of consumer differ. KIP-848 has no session timeout. */
export type Settings = Required<Omit<RestartSettings, "sessionTimeoutMs">> &
  Pick<RestartSettings, "sessionTimeoutMs">;

export type Observation = { readonly client: number; readonly atMs: number } & Fact;

export type Fact =
  | { readonly kind: "owns"; readonly count: number }
  | { readonly kind: "processed" | "poison"; readonly partition: number; readonly offset: number }
  /** `error` is the name of an error code, or "without a request". */
  | { readonly kind: "commitFailed" | "failed"; readonly error: string }
  | { readonly kind: "missedDeadline" | "stopped" | "crashed" };

export const NO_REQUEST = "without a request";
