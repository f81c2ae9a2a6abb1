/** The state of the stage's two keys. Its texts and its scene are the lesson's, or else the run's. */
export interface StageState {
  /** Replaces the reason below the headline after a Forward that had nothing to deliver. */
  readonly suggestion: string | null;
  /** Null after the last slide. */
  readonly forwardLabel: string | null;
  readonly canGoBack: boolean;
}

/** "script" returns to the lesson's step after the teacher's own actions. */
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
