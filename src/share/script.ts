import type { Action } from "@chronik/core/sim";

/** The source of a scripted action: a lesson, a scenario's setup, or the first or a further action of a chapter's step. */
export type ActionRole = "lesson" | "setup" | "step" | "continuing";

export interface ScriptedAction {
  readonly action: Action;
  readonly role: ActionRole;
}
