import type {
  ConfChangeV2,
  Message,
  MessageType,
  RaftEvent,
  RaftStatus,
  StepResult,
} from "../../../raft/index.ts";
import { isEqual } from "../../library/spec.ts";

/** One input of the node, and all that it caused. */
export interface Turn {
  /** Calls have the types of etcd's local messages. A "stage" is a host's report about a Ready. */
  readonly kind: MessageType | "tick" | "stage" | "applyConfChange" | "call";
  /** Blank unless `kind` is a message type. */
  readonly m: Message;
  /** The membership change that was proposed or applied. */
  readonly change?: ConfChangeV2 | undefined;
  readonly result: StepResult;
  readonly before: RaftStatus;
  readonly after: RaftStatus;
  readonly sent: readonly Message[];
  readonly events: readonly RaftEvent[];
}

/** Reports that the node has `actual` where its specification has `expected`. */
export type Differ = (what: string, actual: unknown, expected: unknown) => void;

/** Whether `actual` has all the fields of `expected`. */
export function fits<Value extends object>(actual: Value, expected: Partial<Value>): boolean {
  for (const key in expected) if (!isEqual(actual[key], expected[key])) return false;
  return true;
}
