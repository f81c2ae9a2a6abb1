import type { Run } from "@chronik/core/sim";
import type { CreateWorld } from "../session/createWorld.ts";
import { perfettoTrace } from "./perfetto.ts";
import { record } from "./recording.ts";
import type { Progress } from "./recording.ts";
import { shivizLog } from "./shiviz.ts";
import type { RecordingKind } from "../session/protocol.ts";

/** The length of the exported time window, which is limited by the trace viewers and by browser memory. */
const RECORDED_US = { perfetto: 60_000_000, shiviz: 20_000_000 } as const;

/** Exports a run up to `toUs` for Perfetto or ShiViz. */
export function* recordRun(
  run: Run,
  toUs: number,
  what: RecordingKind,
  createWorld?: CreateWorld,
): Generator<Progress, string> {
  const recording = yield* record(run, Math.max(0, toUs - RECORDED_US[what]), toUs, createWorld);
  return what === "perfetto" ? perfettoTrace(recording) : shivizLog(recording);
}

export const fileNameOf = (what: RecordingKind, seed: number): string =>
  what === "perfetto" ? `chronik-${seed}.perfetto.json` : `chronik-${seed}.shiviz.log`;
