import { bareKeys, DirectiveError, valueOf } from "./datadriven/arguments.ts";
import { parseCommandLine } from "./datadriven/dataFile.ts";
import type { Directive } from "./datadriven/dataFile.ts";
import type { Action } from "../actions/actions.ts";
import type { Run } from "../run/run.ts";
import { actionOf } from "./storyAction.ts";
import { parseCluster, durationUs } from "./storyArguments.ts";

/** The actions of a script, and the time at which it ends. */
export interface ScriptedActions {
  readonly actions: readonly Action[];
  readonly endsAtUs: number;
}

/** The run that a script describes, and the simulated time at which the script ends. */
export interface ScriptedRun extends Pick<ScriptedActions, "endsAtUs"> {
  readonly run: Run;
}

/**
 * Builds a run from scenario file directives, one per line and without transcripts:
 *
 *     cluster seed=7
 *     run until=2s
 *     kill n3
 *     run 100ms
 *
 * @throws DirectiveError if a line is not a valid directive.
 */
export function scriptedRun(script: string): ScriptedRun {
  const [first, ...rest] = parseLines(script);
  if (first?.command !== "cluster")
    throw new DirectiveError("a script must start with a cluster directive");
  const { actions, endsAtUs } = parseActions(rest, 0);
  return { run: { ...parseCluster(first), actions }, endsAtUs };
}

/** Like `scriptedRun`, but for a cluster that is already running, starting at `fromUs`. */
export const scriptedActions = (script: string, fromUs: number): ScriptedActions =>
  parseActions(parseLines(script), fromUs);

function parseActions(lines: readonly Directive[], fromUs: number): ScriptedActions {
  const actions: Action[] = [];
  let nowUs = fromUs;
  for (const line of lines) {
    if (line.command === "run") nowUs = parseEndUs(line, nowUs);
    else actions.push({ ...actionOf(line), atUs: nowUs });
  }
  return { actions, endsAtUs: nowUs };
}

function parseLines(script: string): readonly Directive[] {
  const lines = script.split("\n").map((line) => line.trim());
  return lines.flatMap((text, at) => {
    if (text === "") return [];
    const parsed = parseCommandLine(text);
    if ("error" in parsed) throw new DirectiveError(parsed.error);
    return { ...parsed, input: "", expected: "", line: at + 1 };
  });
}

function parseEndUs(d: Directive, nowUs: number): number {
  const until = valueOf(d, "until");
  const endUs = until === undefined ? nowUs + durationUs(bareKeys(d)[0] ?? "") : durationUs(until);
  if (endUs >= nowUs) return endUs;
  throw new DirectiveError(`run until=${until} is in the past: the current time is ${nowUs}us`);
}
