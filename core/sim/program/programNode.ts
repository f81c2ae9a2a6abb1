import { nodeName } from "../../base/format.ts";
import type { NodeId } from "../../base/ids.ts";
import { TIME_MAX_US } from "../actions/actions.ts";
import type { ActionBody } from "../actions/actions.ts";
import { splitChance } from "../world/chance.ts";
import type { Chance } from "../world/chance.ts";
import type { Violation } from "../checkers/checker.ts";
import type { WorldNode } from "./nodeWorld.ts";
import type { Flight, MessageBody } from "../network/network.ts";
import { stateAfter } from "./nodeState.ts";
import type { ProgramCall, ProgramOptions } from "./programRun.ts";
import type { Exchange, NodeState } from "./protocol.ts";

/** One step of one node. */
export interface NodeStep {
  readonly node: NodeId;
  readonly atUs: number;
  readonly exchange: Exchange;
  /** The message that the step handled; null for an input from the host. */
  readonly cause: Flight | null;
  readonly sent: Flight[];
  /** Null while the step waits for a save, and for good if the node crashes meanwhile. */
  doneAtUs: number | null;
  /** Empty for an `init`. */
  readonly before: NodeState;
  /** The state that the step reported, which counts from `doneAtUs`. */
  readonly state: NodeState;
}

export interface Timer {
  readonly setAtUs: number;
  readonly expiresAtUs: number;
}

/** The part of the world that nodes and clients use. */
export interface NodeHost {
  readonly seed: number;
  readonly options: ProgramOptions;
  readonly nowUs: number;
  readonly violation: Violation | null;
  readonly features: readonly string[];
  startTimer(afterUs: number, fire: () => void): void;
  send(src: string, dest: string, body: MessageBody): Flight;
  ask(src: string, dest: string, body: MessageBody): Exchange;
  stepStarted(step: NodeStep): void;
  stepEnded(step: NodeStep): void;
}

interface QueuedInput {
  readonly body: MessageBody;
  readonly cause?: Flight;
  readonly timer?: Timer;
}

/** The machine of one node: its disk, timers and queue of inputs. */
export class ProgramNode implements WorldNode<ProgramCall> {
  readonly node: NodeId;
  readonly name: string;
  readonly disk = new Map<string, unknown>();
  readonly timers = new Map<string, Timer>();
  /** A node that is down keeps its last state. */
  state: NodeState = {};
  isRunning = false;
  isPaused = false;
  /** The numbers of saves started, of messages to nodes, and of responses to clients. */
  saves = 0;
  messages = 0;
  responses = 0;
  /** The type of the last message to a node since the start. */
  lastSentType = "";
  readonly #host: NodeHost;
  readonly #chance: Chance;
  #queue: QueuedInput[] = [];
  #save: { readonly data: object } | null = null;

  constructor(node: NodeId, host: NodeHost) {
    this.node = node;
    this.name = nodeName(node);
    this.#host = host;
    this.#chance = splitChance(host.seed, "host", node, 0);
  }

  get isSaving(): boolean {
    return this.#save !== null;
  }

  receive(body: MessageBody, cause: Flight): void {
    this.#enqueue({ body, cause });
  }

  act({ kind }: ActionBody | ProgramCall): boolean {
    if (!this.isRunning) {
      if (kind === "restart") this.#start();
      return kind === "restart";
    }
    switch (kind) {
      case "kill":
      case "killProcess":
        // The operating system completes the write of a killed process, whereas a power failure loses it.
        if (kind === "killProcess") this.#completeSave();
        this.#save = null;
        this.#queue = [];
        this.timers.clear();
        this.isRunning = this.isPaused = false;
        return true;
      case "pause":
      case "resume":
        if (this.isPaused === (kind === "pause")) return false;
        this.isPaused = kind === "pause";
        this.#work();
        return true;
      case "timeOut":
        return this.#campaign();
      default:
        return false;
    }
  }

  #start(): void {
    const { options } = this.#host;
    this.isRunning = true;
    this.state = {};
    this.lastSentType = "";
    const body = {
      type: "init",
      msg_id: 1,
      node_id: this.name,
      node_ids: Array.from({ length: options.nodeCount }, (_, at) => nodeName(at + 1)),
      seed: this.#chance.below(2 ** 32),
      disk: Object.fromEntries(this.disk),
      config: {
        election_ms: (options.electionTicks * options.tickUs) / 1_000,
        heartbeat_ms: (options.heartbeatTicks * options.tickUs) / 1_000,
        max_entries: options.maxEntries ?? 0,
        snapshot_entries: options.stage === "snapshots" ? options.snapshotEntries : 0,
      },
    };
    this.#enqueue({ body });
  }

  #campaign(): boolean {
    const timer = this.timers.get("election");
    if (this.#host.features.includes("campaign")) this.#enqueue({ body: { type: "campaign" } });
    else if (timer === undefined) return false;
    else this.#enqueue({ body: { type: "timer", name: "election" }, timer });
    return true;
  }

  #enqueue(input: QueuedInput): void {
    this.#queue.push(input);
    this.#work();
  }

  #work(): void {
    const host = this.#host;
    while (host.violation === null && !this.isPaused && !this.isSaving && this.#queue.length > 0) {
      const { body, cause = null, timer } = this.#queue.shift()!;
      if (timer !== undefined) {
        if (this.timers.get(body["name"] as string) !== timer) continue;
        this.timers.delete(body["name"] as string);
      }
      const exchange = host.ask(cause?.from.name ?? "host", this.name, body);
      const { node, state: before } = this;
      const state = stateAfter(before, exchange.out.at(-1)!);
      const atUs = host.nowUs;
      const step = { node, atUs, exchange, cause, sent: [], doneAtUs: null, before, state };
      host.stepStarted(step);
      this.#carryOut(step, 0);
    }
  }

  /** Carries out the outputs in order, and stops at a save until its sync has completed. */
  #carryOut(step: NodeStep, from: number): void {
    const host = this.#host;
    const { out } = step.exchange;
    for (let at = from; at < out.length; at++) {
      const { dest, body } = out[at]!;
      if (dest !== "host") step.sent.push(this.#send(dest, body));
      else if (body.type === "set_timer") this.#setTimer(body);
      else if (body.type === "cancel_timer") this.timers.delete(body["name"] as string);
      else if (body.type === "save")
        return this.#startSave(body["data"] as object, () => this.#carryOut(step, at + 1));
    }
    step.doneAtUs = host.nowUs;
    this.state = step.state;
    host.stepEnded(step);
  }

  #send(dest: string, body: MessageBody): Flight {
    const flight = this.#host.send(this.name, dest, body);
    if (flight.to.kind === "client") this.responses++;
    else {
      this.messages++;
      this.lastSentType = body.type;
    }
    return flight;
  }

  #setTimer(body: MessageBody): void {
    const host = this.#host;
    const name = body["name"] as string;
    const toUs = (ms: unknown): number => Math.min(Number(ms) * 1_000, TIME_MAX_US);
    const { min_ms: min, max_ms: max } = body;
    const afterUs = this.#chance.between(toUs(min), toUs(max ?? min));
    const timer = { setAtUs: host.nowUs, expiresAtUs: host.nowUs + afterUs };
    this.timers.set(name, timer);
    host.startTimer(afterUs, () => {
      if (this.timers.get(name) === timer) this.#enqueue({ body: { type: "timer", name }, timer });
    });
  }

  #startSave(data: object, resume: () => void): void {
    const { syncMinUs, syncMaxUs } = this.#host.options;
    const save = { data };
    this.#save = save;
    this.saves++;
    this.#host.startTimer(this.#chance.between(syncMinUs, syncMaxUs), () => {
      if (this.#save !== save) return;
      this.#completeSave();
      resume();
      this.#work();
    });
  }

  #completeSave(): void {
    for (const [key, value] of Object.entries(this.#save?.data ?? {})) {
      if (value === null) this.disk.delete(key);
      else this.disk.set(key, value);
    }
    this.#save = null;
  }
}
