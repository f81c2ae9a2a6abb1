import { isRecord } from "../base/field.ts";
import { nodeId } from "../base/ids.ts";
import { isEqual } from "../base/isEqual.ts";
import { finish } from "../base/steps.ts";
import { clientEndpoint, nodeEndpoint } from "../machines/network/endpoint.ts";
import type { Endpoint } from "../machines/network/endpoint.ts";
import { readRun } from "../run/readRun.ts";
import type { RunHeader } from "../run/readRun.ts";
import { STORED_DEFAULTS } from "../run/runText.ts";
import { exchange } from "./exchange.ts";
import type { MessageLine, StepLine } from "./formatNodeRun.ts";
import type { NodeRun } from "./nodeRun.ts";
import { headerError, lineValidator } from "./nodeRunSchema.ts";
import { stateAfter } from "./nodeState.ts";
import type { ProgramAction, ProgramOptions, ProgramRun } from "./programRun.ts";
import { namesIn, ProgramError } from "./protocol.ts";
import type { Exchange, NodeState } from "./protocol.ts";
import { isStart } from "./recording.ts";
import type { ClientEvent, Conditions, Leg, Message, NodeStep } from "./recording.ts";

interface Header extends RunHeader, Pick<NodeRun, "verdict" | "isShrunk"> {
  readonly version: 1 | 2;
  readonly steps: number;
}

type Line = ProgramAction | Conditions | ClientEvent | MessageLine | Leg | Exchange | StepLine;

export type ParsedNodeRun =
  | { readonly ok: true; readonly value: NodeRun }
  | { readonly ok: false; readonly error: string };

/** The contents of a file of version 1. */
export type UntimedRun = Pick<NodeRun, "run" | "verdict" | "isShrunk" | "tape">;

/** Parses and validates an untrusted file. `upgrade` is a parameter because it alone needs the simulator. */
export function parseNodeRun(
  file: string,
  upgrade: (old: UntimedRun) => ParsedNodeRun,
): ParsedNodeRun {
  let lineError: (line: unknown) => string | null;
  const read = finish(
    readRun(file, {
      header(value) {
        const error = headerError(value);
        if (error !== null) return { ok: false, error };
        const header = value as Header;
        lineError = lineValidator(
          header.options.nodeCount ?? STORED_DEFAULTS.nodeCount,
          header.version,
        );
        return { ok: true, value: header };
      },
      action: (line) => lineError(line),
    }),
  );
  if (!read.ok) return { ok: false, error: read.error };
  const { header } = read;
  const lines: readonly Line[] = read.run.actions;
  const run = {
    ...read.run,
    options: read.run.options as ProgramOptions,
    actions: lines.filter((line) => "kind" in line),
  };
  const rest = lines.filter((line): line is Exclude<Line, ProgramAction> => !("kind" in line));
  try {
    if (header.version === 1)
      return upgrade({ ...header, run, tape: rest.filter((line) => "in" in line) });
    return { ok: true, value: assemble(header, run, rest) };
  } catch (error) {
    if (error instanceof ProgramError) return { ok: false, error: error.message };
    throw error;
  }
}

export function reject(problem: string): never {
  throw new ProgramError(
    `${problem}, so the file is incomplete or was edited. Run the check again.`,
  );
}

function assemble(
  { verdict, isShrunk, steps }: Header,
  run: ProgramRun,
  lines: readonly Exclude<Line, ProgramAction>[],
): NodeRun {
  const names = namesIn(run.options.nodeCount);
  const endpoints = new Map([...names].map((name) => [name, endpointOf(name)]));
  const [tape, journal, messages]: [Exchange[], NodeStep[], Message[]] = [[], [], []];
  const [legs, conditions, clientEvents]: [Leg[], Conditions[], ClientEvent[]] = [[], [], []];
  const states = new Map<string, NodeState>();
  const busyClients = new Set<number>();
  const message = (id: number): Message => messages[id - 1] ?? reject(`Message ${id} is missing`);

  function addClientEvent(event: ClientEvent): void {
    if (event.request !== undefined) busyClients.add(event.client);
    else if (!busyClients.delete(event.client)) reject(`A request of c${event.client} is missing`);
    clientEvents.push(event);
  }

  function addMessage({ from, to, body, original, ...facts }: MessageLine): void {
    if (facts.id !== messages.length + 1) reject(`Message ${messages.length + 1} is missing`);
    const payload =
      original === null ? ({ kind: "program", body } as const) : message(original).payload;
    messages.push({
      ...facts,
      from: endpoints.get(from)!,
      to: endpoints.get(to)!,
      payload,
      isDuplicate: original !== null,
      isWaiting: false,
    });
  }

  function addStep(line: Exchange | StepLine): void {
    if (line.in.step !== tape.length || "sent" in line === (tape.length === 0))
      reject(`Step ${tape.length} is missing`);
    const validated = exchange({ step: () => line }, line.in, names);
    tape.push(validated);
    if (!("sent" in line)) return;
    const { atUs, doneAtUs, timer, cause, sent } = line;
    const { dest } = line.in;
    const before = isStart({ exchange: validated }) ? {} : (states.get(dest) ?? {});
    shareUnchanged(validated.out.at(-1)!.body["state"], before);
    const state = stateAfter(before, validated.out.at(-1)!);
    states.set(dest, state);
    const facts = { node: nodeId(endpoints.get(dest)!.id), atUs, doneAtUs, timer, before, state };
    journal.push({
      ...facts,
      exchange: validated,
      cause: cause === null ? null : message(cause),
      sent: sent.map(message),
    });
  }

  for (const line of lines) {
    if ("statuses" in line) conditions.push(line);
    else if ("client" in line) addClientEvent(line);
    else if ("body" in line) addMessage(line);
    else if ("untilUs" in line) legs.push(line);
    else addStep(line);
  }
  if (tape.length < steps) reject(`Step ${tape.length} is missing`);
  if (conditions[0]?.atUs !== 0) reject("The first status of the nodes is missing");
  for (const { id } of verdict.stall?.messages ?? []) message(id);
  return { run, verdict, isShrunk, tape, journal, messages, legs, conditions, clientEvents };
}

/** Most of a large file is the same log over and over, which need be kept and passed between threads only once. */
function shareUnchanged(reported: unknown, before: NodeState): void {
  if (!isRecord(reported)) return;
  for (const field of ["log", "kv"] as const) {
    if (field in reported && isEqual(reported[field], before[field]))
      Object.assign(reported, { [field]: before[field] });
  }
}

const endpointOf = (name: string): Endpoint =>
  (name.startsWith("n") ? nodeEndpoint : clientEndpoint)(Number(name.slice(1)));
