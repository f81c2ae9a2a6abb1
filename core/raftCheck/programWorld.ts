import { nodeId } from "../base/ids.ts";
import type { ActionBody } from "../actions/actions.ts";
import type { Rule } from "../invariants/checker.ts";
import { LINEARIZABLE } from "../invariants/linearizability.ts";
import type { KeyHistory } from "../invariants/linearizability.ts";
import { linkRemedies } from "../explore/faults/remedies.ts";
import type { Remedy } from "../explore/faults/remedies.ts";
import { NodeWorld } from "../explore/nodeWorld.ts";
import { isHeld } from "../machines/network/messageSelector.ts";
import { messageId } from "../machines/network/messageSelector.ts";
import type { Endpoint } from "../machines/network/endpoint.ts";
import type { Flight, MessageBody } from "../machines/network/network.ts";
import { Clients } from "./clients.ts";
import { exchange, failureIn } from "./exchange.ts";
import { excerpt } from "./json.ts";
import { ProgramNode } from "./programNode.ts";
import type { NodeHost } from "./programNode.ts";
import type { ProgramCall, ProgramOptions, ProgramRun } from "./programRun.ts";
import { checkProgress, PROGRESS_CHECKS } from "./progress.ts";
import type { Script } from "./progress.ts";
import {
  type Feature,
  namesIn,
  ProgramError,
  PROTOCOL_VERSION,
  RUN_STEPS_MAX,
} from "./protocol.ts";
import type { Exchange, Program } from "./protocol.ts";
import type { ClientEvent, Conditions, Leg, Message, NodeStep, Recording } from "./recording.ts";
import { APPLIED_IN_ORDER, rivalOperations, StateChecks, STORES_AGREE } from "./stateChecks.ts";
import type { Check } from "./stateChecks.ts";

export const NO_CRASH: Rule = {
  name: "The program does not crash",
  meaning: "A node handles every input without an exception or a failed assertion.",
};

const NO_DEADLOCK: Rule = {
  name: "The program does not deadlock",
  meaning: "No thread of a node waits forever for a lock or for another thread.",
};

const START_RESULT: Rule = {
  name: "Start returns the entry's index and term",
  meaning: "A command that is committed has the index and term that its leader returned for it.",
};

/** The invariants that a program can check itself, by the `reason` of its `fail`. */
const FAILURE_RULES = new Map<unknown, Rule>([
  ["deadlock", NO_DEADLOCK],
  ["apply_order", APPLIED_IN_ORDER],
  ["apply_conflict", STORES_AGREE],
  ["start_result", START_RESULT],
]);

/** The nodes of a `Program`, with clients of their key-value store. */
export class ProgramWorld extends NodeWorld<ProgramCall> implements NodeHost, Recording {
  readonly options: ProgramOptions;
  readonly processes: readonly ProgramNode[];
  readonly checks: readonly Check[];
  readonly rules: readonly Rule[];
  readonly clients = new Clients(this);

  readonly features: readonly Feature[];
  readonly isUpgrading: boolean;

  readonly tape: Exchange[] = [];
  readonly journal: NodeStep[] = [];
  readonly messages: Message[] = [];
  readonly legs: Leg[] = [];
  readonly conditions: Conditions[] = [];
  /** No action applies once the run is recovering. */
  phase: "faults" | "recovering" | "recovered" = "faults";
  readonly #program: Program;
  readonly #names: ReadonlySet<string>;
  readonly #stateChecks = new StateChecks();
  #progress: Script | null = null;

  constructor(run: ProgramRun, program: Program, { isUpgrading = false } = {}) {
    super({ ...run, world: "program" });
    this.isUpgrading = isUpgrading;
    this.options = run.options;
    this.#program = program;
    this.checks = [...this.#stateChecks.checks, ...PROGRESS_CHECKS];
    this.rules = [
      ...this.checks.map(({ rule }) => rule),
      LINEARIZABLE,
      NO_CRASH,
      NO_DEADLOCK,
      START_RESULT,
    ];
    this.processes = Array.from(
      { length: run.options.nodeCount },
      (_, at) => new ProgramNode(nodeId(at + 1), this),
    );
    this.#names = namesIn(run.options.nodeCount);
    const { body } = this.ask("host", "all", { type: "reset", protocol: PROTOCOL_VERSION }, 0)
      .out[0]!;

    this.features = (body["features"] ?? []) as Feature[];
    this.apply({ kind: "powerOn" });
  }

  get history(): KeyHistory {
    return this.clients.history;
  }

  get clientEvents(): readonly ClientEvent[] {
    return this.clients.events;
  }

  get isSettled(): boolean {
    return this.phase !== "recovering";
  }

  *remedies(): Iterable<Remedy> {
    for (const { node, isRunning, isPaused } of this.processes) {
      for (const action of linkRemedies(node, this.faults)) yield { node, action };
      if (!isRunning) yield { node, action: { kind: "restart", node } };
      if (isPaused) yield { node, action: { kind: "resume", node } };
    }
  }

  override stepTimestamp(): boolean {
    const hasStepped = super.stepTimestamp();
    this.#checkProgress();
    return hasStepped;
  }

  ask(src: string, dest: string, body: MessageBody, clockUs: number): Exchange {
    const step = this.tape.length;
    if (step > RUN_STEPS_MAX) throw this.tooLong();
    const input = { step, now: Math.floor(clockUs / 1_000), src, dest, body };
    this.tape.push(exchange(this.#program, input, this.#names));
    return this.tape[step]!;
  }

  /** The error for a run that has reached a limit before its end. */
  tooLong(): ProgramError {
    const types = new Set(this.tape.slice(-50).map((each) => each.in.body.type));
    return new ProgramError(
      `Step ${this.tape.length}: the run is too long (the limit is ${RUN_STEPS_MAX} steps, or fewer with many timers). ` +
        `The last inputs were ${excerpt([...types].join(", "))}. ` +
        "Look for nodes that respond to each other forever, or for a timer of a few milliseconds.",
    );
  }

  send(src: string, dest: string, body: MessageBody): Message {
    const [from, to] = [this.#endpoint(src), this.#endpoint(dest)];
    const payload = { kind: "program", body } as const;
    const flight = this.transmit(
      from,
      to,
      payload,
      this.options.reordersMessages ?? false,
    ) as Message;
    this.messages.push(flight);
    return flight;
  }

  stepStarted(step: NodeStep): void {
    const { in: input, out } = step.exchange;
    this.journal.push(step);
    this.#stateChecks.started(step);
    const failure = failureIn(out)?.body;
    if (failure === undefined) return;
    const rule = FAILURE_RULES.get(failure["reason"]);
    const text = `${input.dest} ${rule ? "failed" : "crashed"} on "${excerpt(input.body.type)}" in step ${input.step}: ${excerpt(failure["text"] as string)}`;
    this.report(rule ?? NO_CRASH, text, { nodes: [step.node] });
  }

  stepEnded(step: NodeStep): void {
    const breach = this.#stateChecks.check(step);
    if (breach === null) return;
    const { rule, text, ...site } = breach;
    this.report(rule, text + rivalOperations(this.journal, step, site.position ?? 0), site);
  }

  protected ended(flight: Flight, hasArrived: boolean): void {
    const { from, to, payload } = flight;
    if (!hasArrived || payload.kind !== "program") return;
    if (to.kind === "node")
      return this.processes[to.id - 1]!.receive(payload.body, flight as Message);
    this.clients.receive(to.id, from.name, payload.body);
    const { misfit } = this.history;
    if (misfit !== null) this.report(LINEARIZABLE, misfit.text, { nodes: [from.id] });
  }

  protected override apply(action: ActionBody | ProgramCall): boolean {
    if (this.phase !== "faults") return false;
    if (action.kind !== "call") return this.#applyFault(action);
    if (action.method === "finish") return this.#finish(action.node, action.staysIdle);
    const nodes = this.processes.map(({ name }) => name);
    const node = nodes[action.node - 1];
    if (node === undefined) return false;
    if (action.method === "expire") return this.clients.expire(node);
    const { method: type, key } = action;
    return this.clients.start({ type, key, node, nodes, insists: false }) !== null;
  }

  /** Applies a fault or its remedy, and records the effect. */
  #applyFault(action: ActionBody): boolean {
    const isDuplication = action.kind === "duplicateMessage";
    if (isDuplication && this.features.includes("no_duplicates")) return false;
    const { nowUs, faults, network } = this;
    const flight =
      "message" in action ? network.flight(messageId(action.message, network.inFlight)) : null;
    if (flight !== null) {
      const { id, arrivesAtUs, heldAtUs, movesFromUs, movesFromFraction } = flight;
      this.legs.push({ id, untilUs: nowUs, arrivesAtUs, heldAtUs, movesFromUs, movesFromFraction });
    }
    if (!super.apply(action)) return false;
    if (isDuplication) this.messages.push(network.flight(network.sentCount) as Message);
    const statuses = this.processes.map(({ status }) => status);
    if (flight === null)
      this.conditions.push({ atUs: nowUs, statuses, cuts: faults.cuts, links: faults.links });
    return true;
  }

  #finish(absent: number, staysIdle: boolean): boolean {
    if (absent > this.processes.length) return false;
    for (const { node, action } of this.remedies())
      if (node !== absent || action.kind !== "restart") this.#applyFault(action);
    if (this.processes[absent - 1]?.isRunning) this.#applyFault({ kind: "cut", nodes: [absent] });
    for (const { id } of this.flights().filter(isHeld))
      this.#applyFault({ kind: "releaseMessage", message: id });
    this.phase = "recovering";
    const connected = this.processes.filter(({ node }) => node !== absent);
    this.#progress = checkProgress(this, connected, staysIdle);
    this.#checkProgress();
    return true;
  }

  #checkProgress(): void {
    if (this.violation === null && this.#progress?.next().done) this.phase = "recovered";
  }

  #endpoint(name: string): Endpoint {
    const id = Number(name.slice(1));
    return name.startsWith("n") ? this.network.node(nodeId(id)) : this.network.client(id);
  }
}
