import type { FlightKind } from "../../view/model/network.ts";
import type { Region } from "../task.ts";

/** The first call of an edited function whose result or effect differs from the shipped function's. */
export interface FirstDifference {
  readonly region: Region;
  readonly atUs: number;
  /** The node that made the call, such as "n2"; null if unknown. */
  readonly node: string | null;
  /** For example "isUpToDate(5, 1)". */
  readonly call: string;
  /** The arguments and other inputs of the call. */
  readonly values: readonly { readonly name: string; readonly value: string }[];
  readonly edited: string;
  readonly reference: string;
  /** The line of the edit that returned, starting at 1; null if unknown. */
  readonly line: number | null;
}

/** One schedule, played on the edited code and on the shipped code, as plain data of bounded size. */
export interface Comparison {
  readonly difference: FirstDifference | null;
  readonly context: DifferenceContext | null;
  /** The partition that the ladders show, such as "orders-0"; null for the metadata log's Raft group. */
  readonly partition: string | null;
  /** Whether the ladders show the last stable offset instead of the high watermark. */
  readonly showsStableOffset: boolean;
  /** The node names, followed by "client" if the ladders show a partition. */
  readonly lanes: readonly string[];
  /** The number of actions. */
  readonly steps: number;
  readonly rows: readonly ScheduleRow[];
  /** The first row in which the runs differ. */
  readonly forkRow: number;
  readonly edited: Ladder;
  readonly reference: Ladder;
}

/** The situation in which the first difference occurred. */
export interface DifferenceContext {
  /** The number of actions before the call. */
  readonly step: number;
  /** The logs of the caller and of the sender of the message that it was handling. */
  readonly logs: readonly LogExcerpt[];
  /** The consequence in each run, such as "n2 votes for n1". Empty if none is visible. */
  readonly edited: string;
  readonly reference: string;
}

/** The part of one node's log that shows a violation. */
export interface LogExcerpt {
  readonly node: string;
  /** For example "candidate". */
  readonly role: string;
  /** All excerpts cover the same positions. */
  readonly cells: readonly LogCell[];
}

/** An entry, or a record of a partition. */
export interface LogCell {
  /** The index or offset. */
  readonly position: number;
  /** The term or leader epoch. */
  readonly term: number;
  /** "compacted" is covered by a snapshot or was deleted by retention, and "removed" was just dropped. */
  readonly state: "committed" | "uncommitted" | "unsynced" | "removed" | "missing" | "compacted";
}

/** One row of the table that compares a run on the edited code with the same run on the shipped code. */
export interface ScheduleRow {
  /**
   * Only "action" rows are numbered. A "sequel" covers the time from the first difference to the next row, and
   * the last row is the "state" in which each run ended.
   */
  readonly kind: "start" | "action" | "difference" | "sequel" | "violation" | "state";
  /** The number of actions up to and including this row. */
  readonly step: number;
  readonly title: string;
  /** The events on the edited code. May be empty. */
  readonly detail: string;
  /** The height in pixels that the taller of the two ladders needs. */
  readonly height: number;
}

/** The drawing of one run. */
export interface Ladder {
  /** For example "n1 wins term 3". */
  readonly outcome: string;
  readonly isViolated: boolean;
  readonly marks: readonly LadderMark[];
  readonly arrows: readonly LadderArrow[];
  readonly spans: readonly LadderSpan[];
  /** For each row, how its action differed from the title in this run. Usually empty. */
  readonly remarks: readonly string[];
  /** For each row, the drawing in words. */
  readonly story: readonly string[];
}

/** A point on a lane, `y` pixels below the top of a row. */
export interface LadderPlace {
  readonly lane: number;
  readonly row: number;
  readonly y: number;
}

/** A node's Raft role, or its role in the partition that the diagram follows. */
export type LadderRole = "follower" | "preCandidate" | "candidate" | "leader" | "outOfIsr";
/** The state of a node's process. "down" is a crash, and "stopped" a fatal error. */
export type LadderCondition = "up" | "paused" | "down" | "stopped";

/** A symbol on a node's line in the space-time diagram. */
export type LadderGlyph =
  | {
      readonly kind: "node";
      readonly term: number;
      readonly role: LadderRole;
      readonly condition: LadderCondition;
    }
  | { readonly kind: "cells"; readonly cells: readonly LogCell[] }
  /** The result of the first call that differs. */
  | { readonly kind: "result"; readonly text: string }
  | { readonly kind: "tag"; readonly text: string }
  /** The end of an "unsynced" span. */
  | { readonly kind: "synced"; readonly term: number };

export interface LadderMark extends LadderPlace {
  readonly glyph: LadderGlyph;
  /** A few words beside the glyph, or below it in the last row. */
  readonly note: string;
  /** The bare numbers of a note, for a crowded lane. Absent if they would be unclear on their own. */
  readonly shortNote?: string;
  /** Whether the mark is part of the violation. */
  readonly isFaulty: boolean;
}

/** A message between two lines of the space-time diagram. `answer` marks a response. */
export interface LadderArrow {
  readonly from: LadderPlace;
  readonly to: LadderPlace;
  readonly kind: FlightKind;
  readonly answer: boolean;
  readonly refused: boolean;
  /** A message that is "lost" or still "pending" stops short of its receiver. */
  readonly fate: "arrived" | "lost" | "pending";
  readonly fault: "held" | "duplicate" | null;
  /** For example "ack of entry 5". */
  readonly title: string;
}

/** A stretch of a lane. A "cut" is a network partition or a cut link, drawn between the lane and the next one. */
export interface LadderSpan {
  readonly kind: "up" | "down" | "unsynced" | "cut";
  readonly from: LadderPlace;
  readonly to: LadderPlace;
  /** Null if the lane has no term. */
  readonly term: number | null;
  /** Names a cut link, such as "n1→n3". */
  readonly label?: string;
}
