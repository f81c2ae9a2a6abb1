import type { ChapterTitle } from "../../learn/lectures.ts";

/** What the stage shows around the run. */
export interface StageState {
  /** Null if the run is not from a chapter. */
  readonly chapter: ChapterTitle | null;
  /** The step of the chapter that was shown last, counted from 1; null for an ending. */
  readonly position: { readonly step: number; readonly stepCount: number } | null;
  /** Whether the teacher has left the chapter's run or time. */
  readonly isOffScript: boolean;
  /** Replaces the headline and the picture. */
  readonly ending: Ending | null;
  /** While there is a question, it is the headline, and verdicts are hidden. */
  readonly question: string | null;
  /** Replaces the reason below the headline. */
  readonly note: string | null;
  /** Whether a log's cells show their contents as well as their terms. */
  readonly showsRecords: boolean;
  readonly showsNextIndex: boolean;
  /** Null after the last slide. */
  readonly forwardLabel: string | null;
  readonly canGoBack: boolean;
}

/** The last slide of a lecture. */
export interface Ending {
  readonly title: string;
  readonly rules: readonly (readonly [section: string, rule: string])[];
  /** An exercise in the Workshop. */
  readonly homework: { readonly id: string; readonly title: string };
}

/** "script" returns to the slide that was shown last. */
export type StageMove = "forward" | "back" | "script";
