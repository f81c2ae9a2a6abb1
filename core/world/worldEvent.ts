import type { Rack } from "../base/racks.ts";
import type { NodeId } from "../base/ids.ts";
import type { BrokerEvent } from "../broker/event.ts";
import type { Action } from "../actions/actions.ts";
import type { Violation } from "../invariants/checker.ts";
import type { ClientEvent } from "../clients/clientSide.ts";
import type { RequestFaultHit } from "../clients/requests/faultSpec.ts";
import type { Flight } from "../machines/network/network.ts";

/** A timestamped event from a broker or from the simulator. */
export interface WorldEvent {
  /** The sequence number of the event within its run, starting at 1. */
  readonly id: number;
  readonly atUs: number;
  /** `NO_NODE` if the event does not belong to one node. */
  readonly node: NodeId;
  readonly event: BrokerEvent | SimulationEvent;
}

/** An event that comes from the simulator instead of a broker. */
export type SimulationEvent =
  /**
   * `message` is the message that the action targets, in its state before the action. `fault` is the
   * request fault that caused the action, which is then not part of the run. An action on a list of nodes
   * has the `racks` of that time, if there are any.
   */
  | {
      readonly kind: "actionTaken";
      readonly action: Action;
      readonly message?: Flight;
      readonly fault?: number;
      readonly racks?: readonly Rack[];
    }
  /** A replayed action was invalid in the current state and was skipped. */
  | { readonly kind: "actionRefused"; readonly action: Action; readonly message: string }
  /** `incarnation` is the number of times this node has started. */
  | { readonly kind: "processStarted"; readonly incarnation: number }
  /**
   * The process was killed or, with `shutdown`, exited after a controlled shutdown with that result. The
   * operating system still flushes its writes.
   */
  | { readonly kind: "processKilled"; readonly shutdown?: "complete" | "incomplete" }
  /** `lostBytes` and `keptBytes` count the unsynced bytes that were lost and that survived. */
  | {
      readonly kind: "powerLost";
      readonly lostBytes: number;
      readonly keptBytes: number;
      readonly writeInterrupted: boolean;
    }
  /** The power failed during a write, and a prefix of that write survived. */
  | {
      readonly kind: "writeTorn";
      readonly file: string;
      readonly keptBytes: number;
      readonly lostBytes: number;
    }
  /** An fsync failed, and the bytes that it should have persisted are lost. */
  | { readonly kind: "syncFailed" }
  /** An fsync reported success but persisted nothing. Emitted once each time the fault is enabled. */
  | { readonly kind: "syncLied" }
  | {
      readonly kind: "bitFlipped";
      readonly file: string;
      readonly byte: number;
      readonly bit: number;
    }
  /** The cluster has removed the node, and its disk has been wiped. The node rejoins as `generation`. */
  | { readonly kind: "diskWiped"; readonly generation: number }
  /**
   * The node's files were replaced with the backup taken at `backupAtUs` or, if that is null, deleted. Neither the
   * node nor the cluster is informed.
   */
  | { readonly kind: "diskReplaced"; readonly backupAtUs: number | null }
  /**
   * "loss": a lossy link lost the message. "dropped": the user dropped this message or another one on the
   * same connection.
   */
  | {
      readonly kind: "messageLost";
      readonly flight: Flight;
      readonly reason: "cut" | "loss" | "nodeDown" | "dropped";
    }
  /** The user delivered a message that had crossed its link before the link was cut. */
  | { readonly kind: "messagePassedCut"; readonly flight: Flight }
  | RequestFaultHit
  | ClientEvent
  | { readonly kind: "ruleBroken"; readonly violation: Violation };

/** Views and explanations treat a repeated campaign as the loop in the Raft paper's figure 4: a change to the same role. */
export function withRoleLoop(one: WorldEvent): WorldEvent {
  if (one.event.kind !== "campaignRepeated") return one;
  const { role, ...rest } = one.event;
  return { ...one, event: { ...rest, kind: "roleChanged", from: role, to: role } };
}
