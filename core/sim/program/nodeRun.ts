/** A failed run together with the program's outputs, so that it replays without the program. */
import { atLeast, boolean, custom, integer, isRecord, oneOf } from "../../base/field.ts";
import { optional, recordError, text } from "../../base/field.ts";
import type { FieldTable } from "../../base/field.ts";
import { nodeName } from "../../base/format.ts";
import { isEqual } from "../../base/isEqual.ts";
import { plainText, say } from "../../base/richText.ts";
import { finish } from "../../base/steps.ts";
import { actionDescription, actionError, TIME_MAX_US } from "../actions/actions.ts";
import { verdictOf } from "../explore/verdict.ts";
import type { Verdict } from "../explore/verdict.ts";
import { payloadName } from "../network/payloadName.ts";
import { readRun } from "../run/readRun.ts";
import type { RunHeader } from "../run/readRun.ts";
import { RELEASE } from "../run/release.ts";
import { NODES_MAX } from "../run/runOptions.ts";
import { RUN_HEADER_FIELDS, runOptionsError } from "../run/runSchema.ts";
import { changedOptions, STORED_DEFAULTS } from "../run/runText.ts";
import { diagnose } from "./figure2.ts";
import type { Diagnosis } from "./figure2.ts";
import { excerpt } from "./json.ts";
import type { ProgramAction, ProgramOptions, ProgramRun } from "./programRun.ts";
import { NO_CRASH, ProgramWorld } from "./programWorld.ts";
import { ProgramError, STAGES } from "./protocol.ts";
import type { Exchange, Program } from "./protocol.ts";

const FORMAT = "chronik-node-run";

export interface NodeVerdict extends Verdict, Diagnosis {}

export interface NodeRun {
  readonly run: ProgramRun;
  readonly verdict: NodeVerdict;
  readonly tape: readonly Exchange[];
  /** The name that the program gave itself, or "". */
  readonly name: string;
  readonly isShrunk: boolean;
}

/** Returns null if the world has violated no invariant. */
export function nodeRunOf(world: ProgramWorld, isShrunk: boolean): NodeRun | null {
  const found = verdictOf(world);
  if (found === null) return null;
  const { tape, name, journal, options } = world;
  const kind = found.rule === NO_CRASH.name ? "exception" : found.kind;
  const verdict = { ...found, kind, ...diagnose(journal, options.nodeCount) };
  return { run: world.run as ProgramRun, verdict, tape, name, isShrunk };
}

/** Returns the world at time 0, with the tape as its program. */
export function replayNodeRun({ run, tape }: Pick<NodeRun, "run" | "tape">): ProgramWorld {
  const program: Program = {
    restart: () => {},
    step(input) {
      const recorded = tape[input.step];
      if (recorded !== undefined && isEqual(input, recorded.in)) return recorded;
      const problem = recorded === undefined ? "is missing" : "has another input";
      throw new ProgramError(
        `Step ${input.step} ${problem}, so the file is incomplete or was edited. Run the check again.`,
      );
    },
  };
  return new ProgramWorld(run, program);
}

/** A short description, such as "n2 lost power". `world` must have reached the action. */
export function describeNodeAction(action: ProgramAction, world: ProgramWorld): string {
  if (action.kind === "call") {
    const node = nodeName(action.node);
    if (action.method === "expire") return "a client timed out";
    if (action.method !== "finish") return `${action.method} of ${action.key} sent to ${node}`;
    if (action.node > 0) return `all faults ended, but ${node} is unreachable`;
    return "no faults from here on";
  }
  const flight = "message" in action && world.messages.find(({ id }) => id === action.message);
  if (!flight) return plainText(actionDescription(action).effect);
  const { payload, from, to } = flight;
  const name = say`${excerpt(payloadName(payload, ""))} from ${from.name} to ${to.name}`;
  return plainText(actionDescription(action, { name }).effect);
}

// The file.

/** JSON Lines: a header, the actions, and then the tape. */
export function formatNodeRun({ run, verdict, tape, isShrunk }: NodeRun): string {
  const options = changedOptions(run.options, STORED_DEFAULTS);
  const header = { format: FORMAT, version: 1, release: RELEASE, seed: run.seed, options };
  const lines = [{ ...header, verdict, isShrunk, viewAtUs: verdict.atUs }, ...run.actions, ...tape];
  return lines.map((line) => `${JSON.stringify(line)}\n`).join("");
}

const string = text(() => true, "a string");
const object = custom(isRecord, "an object");
const { version, release, seed, viewAtUs } = RUN_HEADER_FIELDS;
const HEADER: FieldTable = {
  format: text((format) => format === FORMAT, `${FORMAT}, so "raft check" did not write this file`),
  version,
  release,
  seed,
  options: object,
  verdict: object,
  isShrunk: boolean,
  viewAtUs,
};
const OWN_OPTIONS: FieldTable = {
  stage: oneOf(STAGES),
  maxEntries: atLeast(0),
  reordersMessages: boolean,
};
const CALL: FieldTable = {
  kind: string,
  method: oneOf(["read", "write", "cas", "expire", "finish"]),
  node: integer(0, NODES_MAX),
  atUs: integer(0, TIME_MAX_US),
};
const STEP: FieldTable = {
  in: object,
  out: custom(Array.isArray, "an array"),
  stderr: optional(string),
};

/** Validates an untrusted file by replaying it. The verdict is the replay's, not the header's. */
export function readNodeRun(
  file: string,
): { readonly ok: true; readonly value: NodeRun } | { readonly ok: false; readonly error: string } {
  const read = finish(
    readRun(file, {
      header(value) {
        const header = value as RunHeader & { readonly isShrunk: boolean };
        const error = recordError(HEADER, value, "", "the header") ?? optionsError(header.options);
        return error === null ? { ok: true, value: header } : { ok: false, error };
      },
      action: (value, earlier) => lineError(value, earlier.at(-1)),
    }),
  );
  if (!read.ok) return { ok: false, error: read.error };
  const lines: readonly (ProgramAction | Exchange)[] = read.run.actions;
  const options = read.run.options as ProgramOptions;
  const run = { ...read.run, options, actions: lines.filter((line) => "kind" in line) };
  try {
    const world = replayNodeRun({ run, tape: lines.filter((line) => "in" in line) });
    world.runUntil(read.header.viewAtUs);
    const value = nodeRunOf(world, read.header.isShrunk);
    if (value !== null) return { ok: true, value };
    return { ok: false, error: "The recorded run violates no invariant. Run the check again." };
  } catch (error) {
    if (error instanceof ProgramError) return { ok: false, error: error.message };
    throw error;
  }
}

function optionsError(options: Readonly<Record<string, unknown>>): string | null {
  const { stage, maxEntries = 0, reordersMessages = false, ...shared } = options;
  const own = { stage, maxEntries, reordersMessages };
  return (
    recordError(OWN_OPTIONS, own, "options", "the options") ??
    runOptionsError(shared, "options", STORED_DEFAULTS)
  );
}

function lineError(line: unknown, previous: ProgramAction | Exchange | undefined): string | null {
  if (!isRecord(line) || !("kind" in line) || (previous !== undefined && "in" in previous))
    return recordError(STEP, line, "", "a step");
  const { kind, method, atUs } = line;
  if (typeof atUs === "number" && atUs < (previous?.atUs ?? 0))
    return "the actions are not in time order";
  if (kind !== "call") return actionError(line, "");
  const key = text(({ length }) => length <= 20, "a string of at most 20 characters");
  const fields = method === "finish" ? { staysIdle: boolean } : method === "expire" ? {} : { key };
  return recordError({ ...CALL, ...fields }, line, "", "the call");
}
