import { Broker } from "../broker/index.ts";
import { ReplicationRules } from "../invariants/replication/replicationRules.ts";
import type { FurtherCheckers } from "../invariants/checkers.ts";
import { CoordinatorState } from "../invariants/coordinatorState.ts";
import { coreOf, toleratedCoreOf } from "../invariants/progress/core.ts";
import { Cost } from "../invariants/progress/cost.ts";
import { PendingGoals } from "../invariants/progress/pendingGoals.ts";
import { Progress } from "../invariants/progress/progress.ts";
import { ProtocolRules } from "../invariants/protocol/protocolRules.ts";

/** The code that a `World` has and a `BaseWorld` lacks. */
export const EXTENSIONS = {
  Broker,
  CoordinatorState,
  Cost,
  PendingGoals,
  Progress,
  ProtocolRules,
  ReplicationRules,
  coreOf,
  toleratedCoreOf,
};

export type Extensions = typeof EXTENSIONS & FurtherCheckers;
