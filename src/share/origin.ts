import { isEqual, recordError } from "@chronik/core/base";
import { FIRST_RELEASE, RELEASE } from "@chronik/core/sim";
import { RUN_HEADER_FIELDS } from "@chronik/core/sim/actions";
import type { Checked } from "./parsed.ts";

/** The release that shared a run, and the trace that the run produced there. */
export interface Origin {
  readonly release: string;
  /** The trace hash at the shared time, or "" if unknown. */
  readonly traceHash: string;
}

/** This release, with an unknown trace hash. */
export const HERE: Origin = { release: RELEASE, traceHash: "" };

/** The origin of a run that names no release. */
export const UNNAMED: Origin = { release: FIRST_RELEASE, traceHash: "" };

export const isUnnamed = (origin: Origin): boolean => isEqual(origin, UNNAMED);

/**
 * Formats the release and trace hash as `&release=0.2.0-0123456789abcdef`. They go in the query because
 * release 0.1.0 rejects unknown fields in the run but ignores unknown parameters.
 */
export function formatOrigin(origin: Origin): string {
  if (isUnnamed(origin)) return "";
  const { release, traceHash } = origin;
  return `&release=${release}${traceHash === "" ? "" : `-${traceHash}`}`;
}

/** Parses the `release` parameter; `text` is null if the link has none. */
export function parseOrigin(text: string | null): Checked<Origin> {
  const [release = FIRST_RELEASE, traceHash = ""] = text?.split(/-(.*)/s) ?? [];
  const origin = { release, traceHash };
  const fields = { release: RUN_HEADER_FIELDS.release, traceHash: RUN_HEADER_FIELDS.traceHash };
  const error = recordError(fields, origin, "", "the release");
  return error === null ? { ok: true, value: origin } : { ok: false, error };
}
