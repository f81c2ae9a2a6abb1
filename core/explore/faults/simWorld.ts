/** The view of a world that the explorer and its moves share, whatever kind of node runs in it. */
import type { NodeId } from "../../base/ids.ts";
import type { Action, ActionBody } from "../../actions/actions.ts";
import type { Rule, Violation } from "../../invariants/checker.ts";
import type { Flight } from "../../machines/network/network.ts";
import type { ActionResult, Run } from "../../run/run.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";

export interface SimNode {
  readonly node: NodeId;
}

/** A call to the program on one node. Each world without brokers defines its own calls. */
export interface Call {
  readonly kind: "call";
  readonly node: number;
}

export type SimAction = Action | (Call & { readonly atUs: number });

/** The run of any world. */
export interface SimRun extends Omit<Run, "actions"> {
  /** Absent in a `Run`, whose world is a cluster of brokers. */
  readonly world?: "library" | "member" | "program";
  readonly actions: readonly SimAction[];
}

/** `World` describes each member. A world rejects the actions that it does not have. */
export interface SimWorld {
  readonly options: RunOptions;
  readonly run: SimRun;
  readonly nowUs: number;
  readonly processes: readonly SimNode[];
  readonly rules: readonly Rule[];
  readonly violation: Violation | null;
  readonly isSettled: boolean;
  flights(): readonly Flight[];
  nextEventAtUs(): number | null;
  runUntil(atUs: number): void;
  stepTimestamp(): boolean;
  act(body: ActionBody | Call): ActionResult;
  traceHash(): string;
}

export type NodeOf<W extends SimWorld> = W["processes"][number];

export type CallOf<W extends SimWorld> = Extract<Parameters<W["act"]>[0], Call>;
