import { nodeId } from "../../base/ids.ts";
import type { ActionBody } from "../actions/actions.ts";
import type { Rule } from "../checkers/checker.ts";
import { LINEARIZABLE } from "../checkers/linearizability.ts";
import type { KeyHistory } from "../checkers/linearizability.ts";
import { isHeld, linkRemedies } from "../explore/faults/remedies.ts";
import type { Remedy } from "../explore/faults/remedies.ts";
import { NodeWorld } from "./nodeWorld.ts";
import type { Endpoint } from "../network/endpoint.ts";
import type { Flight, MessageBody } from "../network/network.ts";
import { CLIENT_COUNT, Clients } from "./clients.ts";
import { exchange, failureIn } from "./exchange.ts";
import { excerpt } from "./json.ts";
import { ProgramNode } from "./programNode.ts";
import type { NodeHost, NodeStep } from "./programNode.ts";
import type { ProgramCall, ProgramOptions, ProgramRun } from "./programRun.ts";
import { checkProgress, PROGRESS_CHECKS } from "./progress.ts";
import type { Script } from "./progress.ts";
import { ProgramError, PROTOCOL_VERSION, RUN_STEPS_MAX } from "./protocol.ts";
import type { Exchange, Program } from "./protocol.ts";
import { StateChecks } from "./stateChecks.ts";
import type { Check } from "./stateChecks.ts";

export const NO_CRASH: Rule = {
  name: "The program does not crash",
  meaning: "A node handles every input without an exception or a failed assertion.",
};

/** The nodes of a `Program`, with clients of their key-value store. */
export class ProgramWorld extends NodeWorld<ProgramCall> implements NodeHost {
  readonly options: ProgramOptions;
  readonly processes: readonly ProgramNode[];
  readonly checks: readonly Check[];
  readonly rules: readonly Rule[];
  readonly clients = new Clients(this);
  /** The name and features that the program has announced. */
  readonly name: string;
  readonly features: readonly string[];
  /** Every exchange, starting with the `reset`. */
  readonly tape: Exchange[] = [];
  readonly journal: NodeStep[] = [];
  /** Every message that a node or client has sent. */
  readonly messages: Flight[] = [];
  /** No action applies once the run is recovering. */
  phase: "faults" | "recovering" | "recovered" = "faults";
  readonly #program: Program;
  readonly #names: ReadonlySet<string>;
  readonly #stateChecks = new StateChecks();
  #progress: Script | null = null;

  constructor(run: ProgramRun, program: Program) {
    super({ ...run, world: "program" }, true);
    this.options = run.options;
    this.#program = program;
    this.checks = [...this.#stateChecks.checks, ...PROGRESS_CHECKS];
    this.rules = [...this.checks.map(({ rule }) => rule), LINEARIZABLE, NO_CRASH];
    this.processes = Array.from(
      { length: run.options.nodeCount },
      (_, at) => new ProgramNode(nodeId(at + 1), this),
    );
    const clients = Array.from({ length: CLIENT_COUNT }, (_, at) => `c${at + 1}`);
    this.#names = new Set([...this.processes.map(({ name }) => name), ...clients]);
    const { body } = this.ask("host", "all", { type: "reset", protocol: PROTOCOL_VERSION }).out[0]!;
    this.name = excerpt((body["name"] ?? "") as string);
    this.features = (body["features"] ?? []) as string[];
    this.apply({ kind: "powerOn" });
  }

  get history(): KeyHistory {
    return this.clients.history;
  }

  get isSettled(): boolean {
    return this.phase !== "recovering";
  }

  /** The messages that arrived or were lost within the last two seconds. */
  recentFlights(): readonly Flight[] {
    return this.network.recentFlights(this.nowUs);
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

  ask(src: string, dest: string, body: MessageBody): Exchange {
    const step = this.tape.length;
    if (step > RUN_STEPS_MAX) throw this.tooLong();
    const input = { step, now: Math.floor(this.nowUs / 1_000), src, dest, body };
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

  send(src: string, dest: string, body: MessageBody): Flight {
    const [from, to] = [this.#endpoint(src), this.#endpoint(dest)];
    const payload = { kind: "program", body } as const;
    const flight = this.transmit(from, to, payload, this.options.reordersMessages ?? false);
    this.messages.push(flight);
    return flight;
  }

  stepStarted(step: NodeStep): void {
    const {
      node,
      cause,
      exchange: { in: input, out },
    } = step;
    this.journal.push(step);
    if (cause === null && input.body.type === "init") this.#stateChecks.started(node);
    const failure = failureIn(out)?.body["text"] as string | undefined;
    if (failure === undefined) return;
    const text = `${input.dest} crashed on "${excerpt(input.body.type)}" in step ${input.step}: ${excerpt(failure)}`;
    this.report(NO_CRASH, text, { nodes: [node] });
  }

  stepEnded({ node, before, state, sent }: NodeStep): void {
    const hasSent = sent.some(({ to }) => to.kind === "node" && to.id !== node);
    const breach = this.#stateChecks.check(node, before, state, hasSent);
    if (breach === null) return;
    const { rule, text, ...site } = breach;
    this.report(rule, text, site);
  }

  protected ended(flight: Flight, hasArrived: boolean): void {
    const { from, to, payload } = flight;
    if (!hasArrived || payload.kind !== "program") return;
    if (to.kind === "node") return this.processes[to.id - 1]!.receive(payload.body, flight);
    this.clients.receive(to.id, from.name, payload.body);
    const { misfit } = this.history;
    if (misfit !== null) this.report(LINEARIZABLE, misfit.text, { nodes: [from.id] });
  }

  protected override apply(action: ActionBody | ProgramCall): boolean {
    if (this.phase !== "faults") return false;
    if (action.kind !== "call") return super.apply(action);
    if (action.method === "finish") return this.#finish(action.node, action.staysIdle);
    const nodes = this.processes.map(({ name }) => name);
    const node = nodes[action.node - 1];
    if (node === undefined) return false;
    if (action.method === "expire") return this.clients.expire(node);
    const { method: type, key } = action;
    return this.clients.start({ type, key, node, nodes, insists: false }) !== null;
  }

  #finish(absent: number, staysIdle: boolean): boolean {
    if (absent > this.processes.length) return false;
    for (const { node, action } of this.remedies())
      if (node !== absent || action.kind !== "restart") super.apply(action);
    if (this.processes[absent - 1]?.isRunning) super.apply({ kind: "cut", nodes: [absent] });
    for (const { id } of this.flights().filter(isHeld))
      super.apply({ kind: "releaseMessage", message: id });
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
