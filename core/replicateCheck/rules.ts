import type { Rule } from "../invariants/checker.ts";
import { LINEARIZABLE } from "../invariants/linearizability.ts";

export const APPLIED_ONCE: Rule = {
  name: "A command is applied once",
  meaning: "A retried command is applied at most once, and never if its error ruled that out.",
};

export const IN_ORDER: Rule = {
  name: "Commands keep their order",
  meaning: "The commands of one process are applied in the order of its calls.",
};

export const MACHINES_AGREE: Rule = {
  name: "The state machines agree",
  meaning: "All members have the same result and state after the same entry.",
};

export const MACHINE_RUNS: Rule = {
  name: "The state machine runs",
  meaning: "Its functions are synchronous, do not throw, and take and return plain data.",
};

export const STATE_VALID: Rule = {
  name: "The state is valid",
  meaning: "The user's invariant holds after every command and every restore.",
};

export const CHANGE_KEPT: Rule = {
  name: "A change is what it reports",
  meaning: "Only a removed member stops, and a finished change has taken effect.",
};

export const CALLS_FINISH: Rule = {
  name: "Calls finish",
  meaning: "Once the faults have ended, every call finishes and every member catches up.",
  isLiveness: true,
};

export const MEMBER_RULES: readonly Rule[] = [
  LINEARIZABLE,
  APPLIED_ONCE,
  IN_ORDER,
  MACHINES_AGREE,
  MACHINE_RUNS,
  STATE_VALID,
  CHANGE_KEPT,
  CALLS_FINISH,
];
