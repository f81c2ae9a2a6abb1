import type { ErrorCode } from "../../wire/index.ts";
import type { ConsumerTuning } from "./tuning.ts";

/** Something that a simulated consumer's application would find in its log. */
export type ConsumerEvent = {
  readonly client: number;
  readonly group: string | null;
  readonly topic: string;
} & ConsumerFact;

/** The part of a `ConsumerEvent` that depends on its kind. */
export type ConsumerFact =
  /**
   * The application has not polled for `intervalMs`, and has finished `doneCount` of its poll's `recordCount` records. The
   * member leaves its group. A static member only stops its heartbeats, and keeps its partitions until its session ends.
   */
  | {
      readonly kind: "pollDeadlineMissed";
      readonly polledAtUs: number;
      readonly intervalMs: number;
      readonly recordCount: number;
      readonly doneCount: number;
      readonly workMs: number;
      readonly isStatic: boolean;
      /** For each partition of the poll, the offset after its last record. */
      readonly ends: readonly { readonly partition: number; readonly offset: number }[];
    }
  /**
   * The group has moved on without the member, and its commit has failed for good. `errorCode` is null if the consumer
   * knew that, and sent no request. With KIP-848, an empty group accepts such a commit, and no automatic one is attempted.
   */
  | {
      readonly kind: "commitFailed";
      readonly errorCode: ErrorCode | null;
      readonly offsets: readonly { readonly partition: number; readonly offset: number }[];
    }
  | {
      readonly kind: "poisonRead";
      readonly partition: number;
      readonly offset: number;
      readonly handling: NonNullable<ConsumerTuning["onPoison"]>;
    }
  /**
   * `auto.offset.reset` has moved the position. `fromOffset` was out of range, or is -1 if the group had no offset. A start at the
   * earliest offset has no event.
   */
  | {
      readonly kind: "positionReset";
      readonly partition: number;
      readonly fromOffset: number;
      readonly toOffset: number;
      readonly policy: "earliest" | "latest";
    }
  /** The consumer reads nothing more after this error. OFFSET_OUT_OF_RANGE also means that it had no offset and no reset policy. */
  | { readonly kind: "consumerFailed"; readonly errorCode: ErrorCode }
  /** A `resetOffsets` action has committed these offsets. This kind and the next come from the interactive client. */
  | {
      readonly kind: "offsetsReset";
      readonly to: "earliest" | "latest";
      readonly offsets: readonly { readonly partition: number; readonly offset: number }[];
    }
  /** `errorCode` is null if the last request got no response. */
  | { readonly kind: "offsetResetFailed"; readonly errorCode: ErrorCode | null }
  /** The process is running again, `RESTART_US` after a poison record or a `restartClient` action ended it. */
  | { readonly kind: "consumerRestarted"; readonly after: "poison" | "restart" };
