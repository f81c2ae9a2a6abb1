/** The format of cases. README.md describes the placeholders that strings may contain. */
import type { Command } from "../applications/applications.ts";
import type { Condition, Detail } from "../applications/groupWatch.ts";
import type { Struct } from "../protocol/codec.ts";

/** The default export of a case file. */
export type Cases = Readonly<Record<string, Steps>>;

/** Lists may be nested, so that a function can return several steps. */
export type Steps = Step | readonly Steps[];

export type Step =
  | SendStep
  | ReceiveStep
  | ApplicationStep
  | { readonly kind: "sleep"; readonly ms: number }
  | { readonly kind: "stop"; readonly broker: Role; readonly fault: Fault }
  | { readonly kind: "start"; readonly broker: number }
  | { readonly kind: "restart" | "settle" | "alone" | "isrOnly" | "oneController" };

/** A step of a case with running consumers. */
export type ApplicationStep =
  | { readonly kind: "command"; readonly command: Command }
  | { readonly kind: "until"; readonly condition: Condition; readonly slowerThanMs?: number }
  /** Without `omit`, nothing is recorded. */
  | { readonly kind: "report"; readonly omit?: readonly Detail[] };

/** How a broker stops: by `kill -9`, a controlled shutdown or SIGSTOP, or by `kill -9` and the loss of its disk. */
export type Fault = "kill" | "shutDown" | "pause" | "wipe";

/**
 * A broker id, or a role such as "leader:$t" (partition 0), "follower:$t:2", "coordinator:$g" or
 * "transaction-coordinator:$x".
 */
export type Role =
  | number
  | `${"leader" | "follower"}:${string}`
  | `${"" | "non-"}${"" | "transaction-"}coordinator:${string}`;

/** The state of a running case, for the functions in its steps. */
export interface CaseContext {
  /** Resolves the placeholders in a string, such as "$t", "T+10" or "@join.memberId". */
  // oxlint-disable-next-line typescript/no-explicit-any -- The type depends on the string.
  readonly resolve: (text: string) => any;
}

/** How a response is recorded. By default it is recorded whole. */
export interface Normalization {
  /** Records only error codes other than NONE. Use it for steps that prepare the case. */
  readonly quiet?: boolean;
  /** Fields, as "name" or "parent.name", whose values vary. Null, -1 and array lengths remain visible. */
  readonly mask?: readonly string[];
  /** Fields to leave out, named as in `mask`. */
  readonly omit?: readonly string[];
  /** Compares the order of arrays of structs, which are otherwise sorted. */
  readonly ordered?: boolean;
  /** Returns the value to record instead of the response. It is normalized like a response. */
  readonly show?: (response: Struct, context: CaseContext) => unknown;
  /** Also records whether the response took at least this long. */
  readonly slowerThanMs?: number;
}

export interface SendOptions extends Normalization {
  /** Default: the coordinator if the request has a group id, otherwise the first running broker. */
  readonly to?: Role;
  /** The name of the connection. Each name has its own connection to each broker. */
  readonly on?: string;
  /** Default: "oracle". */
  readonly clientId?: string | null;
  /** Names the response, for "@name.field" and `receive`. */
  readonly as?: string;
  /** Continues without waiting for the response. Produce requests with acks=0 always do. */
  readonly later?: boolean;
  /**
   * Repeats the request until the response satisfies this, and records the last response. `{ a: 1 }` requires
   * that the response has a field `a` at any depth, and that all such fields are 1, or arrays of that length.
   */
  readonly until?: Struct | ((response: Struct, context: CaseContext) => boolean);
  /** How long to wait for the response, or for `until`. Default: 40 s. */
  readonly withinMs?: number;
  /** Sends the request even if the broker does not offer its version. */
  readonly force?: boolean;
}

export interface SendStep extends SendOptions {
  readonly kind: "send";
  readonly api: string;
  readonly version: number;
  readonly body: Struct;
}

export interface ReceiveStep extends Normalization {
  readonly kind: "receive";
  readonly name: string;
  /** After this time, "no response" is recorded and the request remains pending. Default: 40 s. */
  readonly withinMs?: number;
}

/** `api` and the fields of `body` have Kafka's names, which protocol/definitions.txt lists. */
export function send(
  api: string,
  version: number,
  body: Struct = {},
  options: SendOptions = {},
): Step {
  return { kind: "send", api, version, body, ...options };
}

/** Waits for the response to a request that was sent with `later` and named with `as`. */
export function receive(name: string, options: Omit<ReceiveStep, "kind" | "name"> = {}): Step {
  return { kind: "receive", name, ...options };
}

export function sleep(ms: number): Step {
  return { kind: "sleep", ms };
}

/** Stops a broker until the case ends, which runs alone. Any fault but "kill" implies `oneController`. */
export function stop(broker: Role, fault: Fault = "kill"): Steps {
  return [fault === "kill" ? [] : oneController, { kind: "stop", broker, fault }];
}

/** Starts or resumes one stopped broker, without waiting for the others to notice. */
export function start(broker: number): Step {
  return { kind: "start", broker };
}

/** Starts the stopped brokers again. */
export const restart: Step = { kind: "restart" };

/** Waits until every running broker has applied the changes to topics and configs so far. */
export const settle: Step = { kind: "settle" };

/** Marks a case that changes or observes the whole cluster, so no other case may run beside it. */
export const alone: Step = { kind: "alone" };

/** Marks a case that depends on followers that fetch, so it does not apply to `replication.mode=raft`. */
export const isrOnly: Step = { kind: "isrOnly" };

/** Marks a case that needs four brokers, of which only the first is a controller, so that all others can fail. */
export const oneController: Step = { kind: "oneController" };

export function flatten(steps: Steps): Step[] {
  return "kind" in steps ? [steps] : steps.flatMap(flatten);
}

/** The values of all fields with one of these names, at any depth. */
export function valuesOf(value: unknown, ...names: string[]): unknown[] {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return [];
  return Object.entries(value).flatMap(([key, it]) =>
    names.includes(key) ? [it] : valuesOf(it, ...names),
  );
}

export function errorCodesOf(response: Struct): string[] {
  return valuesOf(response, "errorCode", "partitionErrorCode").map(String);
}
