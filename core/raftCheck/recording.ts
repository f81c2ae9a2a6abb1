/** Everything that happened in a run, as plain data, so that showing it needs neither the program nor the simulator. */
import type { NodeId } from "../base/ids.ts";
import { KeyHistory } from "../invariants/linearizability.ts";
import type { KeyRequest, KeyResult } from "../invariants/linearizability.ts";
import type { Cut, LinkFault } from "../machines/network/linkFaults.ts";
import type { Flight, ProgramPayload } from "../machines/network/network.ts";
import type { Exchange, NodeState } from "./protocol.ts";

/** Each list is in time order. */
export interface Recording {
  /** Every exchange, starting with the `reset`. */
  readonly tape: readonly Exchange[];
  readonly journal: readonly NodeStep[];
  /** Every message in its final state. A duplicate has the payload of its original. */
  readonly messages: readonly Message[];
  readonly legs: readonly Leg[];
  readonly conditions: readonly Conditions[];
  readonly clientEvents: readonly ClientEvent[];
}

export interface Message extends Flight {
  readonly payload: ProgramPayload;
}

/** One step of one node. */
export interface NodeStep {
  readonly node: NodeId;
  readonly atUs: number;
  readonly exchange: Exchange;
  /** The message that the step handled; null for an input from the host. */
  readonly cause: Message | null;
  readonly sent: Message[];
  /** Null while the step waits for a save, and for good if the node crashes meanwhile. */
  doneAtUs: number | null;
  /** The timer named "election", as of `doneAtUs`. */
  timer: Timer | null;
  /** Empty for an `init`. */
  readonly before: NodeState;
  /** The state that the step reported, which counts from `doneAtUs`. */
  readonly state: NodeState;
}

export interface Timer {
  readonly setAtUs: number;
  readonly expiresAtUs: number;
}

/** The motion of the message `id`, until an action changed it. */
export interface Leg extends Pick<
  Flight,
  "id" | "arrivesAtUs" | "heldAtUs" | "movesFromUs" | "movesFromFraction"
> {
  readonly untilUs: number;
}

export const NODE_STATUSES = ["running", "paused", "killed", "powerless"] as const;
export type NodeStatus = (typeof NODE_STATUSES)[number];

/** The faults in effect from `atUs`. */
export interface Conditions {
  readonly atUs: number;
  readonly statuses: readonly NodeStatus[];
  readonly cuts: readonly Cut[];
  readonly links: readonly LinkFault[];
}

/** A client sent a request, received the result, or, with neither, gave up. */
export interface ClientEvent {
  readonly client: number;
  readonly atUs: number;
  readonly request?: KeyRequest;
  readonly result?: KeyResult;
}

export const isUp = (status: NodeStatus | undefined): boolean =>
  status === "running" || status === "paused";

export const isStart = ({ exchange }: Pick<NodeStep, "exchange">): boolean =>
  exchange.in.src === "host" && exchange.in.body.type === "init";

export const becameLeader = ({ before, state }: NodeStep): boolean =>
  state.role === "leader" && (before.role !== "leader" || before.term !== state.term);

export function addClientEvent(
  history: KeyHistory,
  { client, atUs, request, result }: ClientEvent,
): void {
  if (request !== undefined) return void history.call(client, request, atUs);
  const operation = history.operations.findLast((each) => each.client === client)!;
  if (result === undefined) history.abandon(operation);
  else history.finish(operation, result, atUs);
}

export function historyAt({ clientEvents }: Recording, atUs: number): KeyHistory {
  const history = new KeyHistory();
  for (const event of clientEvents) if (event.atUs <= atUs) addClientEvent(history, event);
  return history;
}

/** The last step that the node had completed by that time, since it last started. */
export function completedStep(
  { journal }: Recording,
  node: number,
  atUs: number,
): NodeStep | undefined {
  const isDone = ({ doneAtUs }: NodeStep): boolean => doneAtUs !== null && doneAtUs <= atUs;
  const last = journal.findLast(
    (step) => step.node === node && step.atUs <= atUs && (isDone(step) || isStart(step)),
  );
  return last && isDone(last) ? last : undefined;
}

/** The times at which the node went down. */
export const crashTimes = ({ conditions }: Recording, node: number): number[] =>
  conditions
    .filter(
      ({ statuses }, at) =>
        !isUp(statuses[node - 1]) && isUp(conditions[at - 1]?.statuses[node - 1]),
    )
    .map(({ atUs }) => atUs);
