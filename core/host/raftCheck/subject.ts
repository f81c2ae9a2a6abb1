import type { NodeRun } from "../../raftCheck/nodeRun.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { Launch } from "./processTree.ts";
import type { Audience } from "./report.ts";

/** The program under test: a user's command, or the build of a course's solution. */
export interface Subject extends Audience {
  readonly launch: Launch;
  /** The options that every run has. */
  readonly options?: Partial<RunOptions>;
  /** Replaces the notes of a verdict. */
  notesFor?(failure: NodeRun): string[];
}
