/** The node protocol, through which the simulator drives a Raft in any language (`docs/formats.md#the-node-protocol`). */
import type { MessageBody } from "../machines/network/network.ts";

export const PROTOCOL_VERSION = 1;
export const STEP_LINES_MAX = 1_000;
export const RUN_STEPS_MAX = 20_000;
/** The last one is reserved for the checks of progress. */
export const CLIENT_COUNT = 9;

/** The names of a run's nodes and clients. */
export const namesIn = (nodeCount: number): ReadonlySet<string> =>
  new Set([
    ...Array.from({ length: nodeCount }, (_, at) => `n${at + 1}`),
    ...Array.from({ length: CLIENT_COUNT }, (_, at) => `c${at + 1}`),
  ]);

/** Each stage includes the faults and checks of the earlier ones. */
export const STAGES = ["election", "replication", "persistence", "snapshots"] as const;
export type StageName = (typeof STAGES)[number];

export const includesStage = (stage: StageName, earlier: StageName): boolean =>
  STAGES.indexOf(stage) >= STAGES.indexOf(earlier);

/** The features that a program may announce in its handshake. */
export type Feature = "campaign" | "retries" | "steady_clock" | "no_duplicates" | "thread_delays";

export interface Output {
  readonly src: string;
  readonly dest: string;
  readonly body: MessageBody;
}

export interface Input extends Output {
  readonly step: number;
  /** In milliseconds. */
  readonly now: number;
}

export const ROLES = ["follower", "pre_candidate", "candidate", "leader"] as const;

export interface LogEntry {
  readonly term: number;
  readonly op?: unknown;
}

/** The fields that a node has reported since it started. */
export interface NodeState {
  readonly role?: (typeof ROLES)[number];
  readonly term?: number;
  readonly voted_for?: string | null;
  readonly leader?: string | null;
  /** The entries after the snapshot. */
  readonly log?: readonly LogEntry[];
  readonly snapshot_index?: number;
  readonly snapshot_term?: number;
  readonly commit?: number;
  readonly applied?: number;
  readonly kv?: Readonly<Record<string, unknown>>;
}

/** The response to one input. */
export interface Reply {
  /** Parsed but not validated, with `done` last. */
  readonly out: readonly unknown[];
  readonly stderr?: string;
}

/** One step, with validated outputs. */
export interface Exchange extends Reply {
  readonly in: Input;
  readonly out: readonly Output[];
}

/** Holds all nodes of a run: a child process, a JavaScript function or a recording. */
export interface Program {
  /** @throws ProgramError */
  step(input: Input): Reply;
  /** Sends the next step to a fresh process or module. */
  restart(): void;
}

/** The program could not be checked, which says nothing about its Raft. */
export class ProgramError extends Error {
  override readonly name = "ProgramError";
}

/** Stands in for the outputs of a step in which the program exited or threw. */
export function crashReply({ dest: src, step }: Input, text: string, stderr: string): Reply {
  const bodies = [
    { type: "fail", text },
    { type: "done", step },
  ];
  return { out: bodies.map((body) => ({ src, dest: "host", body })), stderr };
}

/** Copies all values through JSON, as a pipe would, so that the nodes share nothing with the host or each other. */
export function functionProgram(load: () => (input: Input) => unknown): Program {
  let handle: ((input: Input) => unknown) | null = null;
  return {
    restart: () => void (handle = null),
    step(input) {
      handle ??= load();
      let out: unknown;
      try {
        out = JSON.parse(JSON.stringify(handle(JSON.parse(JSON.stringify(input))) ?? null));
      } catch (error) {
        if (error instanceof ProgramError) throw error;
        return crashReply(input, String(error), "");
      }
      if (Array.isArray(out)) return { out };
      throw new ProgramError(`Step ${input.step}: the function must return an array of outputs.`);
    },
  };
}
