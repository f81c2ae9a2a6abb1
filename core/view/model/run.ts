import type { Tone } from "./text.ts";

/** The whole run up to now, for the time bar. */
export interface RunView {
  readonly bands: readonly TermBandView[];
  readonly marks: readonly RunMarkView[];
}

/** An interval of the run in which the metadata group had one term and leader. */
export interface TermBandView {
  readonly fromUs: number;
  /** Null for the current band. */
  readonly toUs: number | null;
  readonly term: number;
  /** Null if no leader has a quorum. */
  readonly leader: string | null;
}

/** A notable event on the run's time bar. */
export interface RunMarkView {
  readonly atUs: number;
  /** The marks that a time bar selects or rewords. An "election" is one of the metadata group. */
  readonly kind: "election" | "powerLoss" | "restart" | "other";
  /** The nodes, clients, groups or records that the label starts with, such as "n1". May be empty. */
  readonly subjects: readonly string[];
  /** The rest of the label, such as "lost power". */
  readonly predicate: string;
  readonly label: string;
  readonly tone: Tone;
}

/** A finer mark for the start of a run, which a lesson can select by its `subject`. */
export interface RunDetailView extends RunMarkView {
  readonly subject: "election" | "log" | "record" | "partition" | "transaction" | "group";
}
