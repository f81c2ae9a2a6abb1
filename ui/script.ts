/** The state of a lesson or of a run's notes, for the components that show either. */
export interface ScriptState {
  readonly tags: readonly ScriptTag[];
  /** The step or the note, from 0; null on a slide without a number. */
  readonly position: { readonly at: number; readonly count: number } | null;
  /** Null if Forward leads to no slide. */
  readonly forwardLabel: string | null;
  readonly canGoBack: boolean;
}

export type ScriptTag =
  /** The next slide is being prepared, and this one stays until then. */
  | "loading"
  /** The run is as the slide describes it. */
  | "shown"
  /** The run plays toward the next slide. */
  | "playing"
  /** The user is in control, within the script. */
  | "exercise"
  /** The user has changed the run, so the script's texts do not apply. */
  | "offScript"
  /** A question is open, so nothing may give its answer away. */
  | "question"
  /** Only Forward moves time. */
  | "still"
  /** The stage's Forward does not lead to this slide. */
  | "aside"
  /** The slide shows no run. */
  | "noRun";

export const hasTag = (
  { script }: { readonly script?: ScriptState | null },
  tag: ScriptTag,
): boolean => script?.tags.includes(tag) === true;

/** The state of the stage's two keys, which outside a script lead through the run. */
export interface StageState {
  /** Replaces the reason below the headline after a Forward that had nothing to deliver. */
  readonly suggestion: string | null;
  /** Null after the last slide. */
  readonly forwardLabel: string | null;
  readonly canGoBack: boolean;
}

/** "script" returns to the slide after the teacher's own actions. */
export type StageMove = "forward" | "back" | "script" | "exercise" | "experiment";

/** The presses on one slide that Back cannot derive from the lesson and the run. */
export interface Detour {
  /** The URL that the presenter left for this slide; null if that was the slide before it. */
  readonly from: string | null;
  /** The number of actions before the presenter's first; null if there is none. */
  readonly actionCount: number | null;
  /** Whether that action interrupted the step's outcome. */
  readonly isInOutcome: boolean;
  /** The times at which Forward was pressed outside the script, even if it had nowhere to go. */
  readonly forwardsUs: readonly number[];
}
