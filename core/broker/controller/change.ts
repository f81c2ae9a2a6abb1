import type { ClusterMetadata, MetadataCommand } from "../../metadata/index.ts";
import type { AdminResult, ErrorCode } from "../../wire/index.ts";

/**
 * A change requested by an administrator: a stateless function that returns the next step for the committed
 * metadata. It is called repeatedly until the change is done or rejected.
 */
export type Change = (metadata: ClusterMetadata) => ChangeStep;

export type ChangeStep =
  | { readonly kind: "done"; readonly result: AdminResult }
  | { readonly kind: "rejected"; readonly errorCode: ErrorCode; readonly message: string }
  | {
      readonly kind: "waiting";
      /** Why the change has to wait. This becomes the error message if the request times out. */
      readonly obstacle: string;
      readonly proposals: readonly Proposal[];
      /** The result if the wait does not end soon. See `lingering`. */
      readonly fallback?: ChangeEnd;
    };

/** The last step of a change. */
export type ChangeEnd = Exclude<ChangeStep, { readonly kind: "waiting" }>;

/** See `Proposer.propose`. */
export interface Proposal {
  readonly purpose: string;
  readonly command: MetadataCommand;
  readonly basis: object | null;
}

type Facts = AdminResult["facts"];

const NO_PROPOSALS: readonly Proposal[] = [];

/** Completes a change with named values and an optional table. */
export function done(
  facts: Facts,
  columns: AdminResult["columns"] = [],
  rows: AdminResult["rows"] = [],
): ChangeEnd {
  return { kind: "done", result: { columns, rows, facts } };
}

export function rejected(errorCode: ErrorCode, message: string): ChangeEnd {
  return { kind: "rejected", errorCode, message };
}

/** Waits briefly for a step that the controller cannot force, such as a Raft group's election. */
export function lingering(fallback: ChangeEnd): ChangeStep {
  const obstacle = "The partition has not taken its next step yet.";
  return { kind: "waiting", obstacle, proposals: NO_PROPOSALS, fallback };
}

export function waiting(obstacle: string, proposals = NO_PROPOSALS): ChangeStep {
  return { kind: "waiting", obstacle, proposals };
}

/** Waits for one command to take effect. */
export function proposing(
  obstacle: string,
  purpose: string,
  command: MetadataCommand,
  basis: object | null,
): ChangeStep {
  return waiting(obstacle, [{ purpose, command, basis }]);
}
