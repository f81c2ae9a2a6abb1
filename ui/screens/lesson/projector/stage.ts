import type { ChapterTitle } from "../../learn/lectures.ts";

/** What the stage shows around the run. */
export interface StageState {
  /** Null if the run is not from a chapter. */
  readonly chapter: ChapterTitle | null;
  /** While there is a question, it is the headline, and verdicts are hidden. */
  readonly question: string | null;
  /** Replaces the reason below the headline. */
  readonly note: string | null;
  /** Whether a log's cells show their contents as well as their terms. */
  readonly showsRecords: boolean;
  readonly forwardLabel: string;
  readonly canGoBack: boolean;
}

export type StageMove = "forward" | "back";
