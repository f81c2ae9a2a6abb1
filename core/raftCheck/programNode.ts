import { nodeName } from "../base/format.ts";
import type { NodeId } from "../base/ids.ts";
import { TIME_MAX_US } from "../actions/actions.ts";
import type { ActionBody } from "../actions/actions.ts";
import { electionUs } from "../machines/options/runOptions.ts";
import { splitChance } from "../base/chance.ts";
import type { Chance } from "../base/chance.ts";
import type { Violation } from "../invariants/checker.ts";
import type { WorldNode } from "../explore/nodeWorld.ts";
import type { MessageBody } from "../machines/network/network.ts";
import { stateAfter } from "./nodeState.ts";
import type { ProgramCall, ProgramOptions } from "./programRun.ts";
import type { Exchange, Feature, NodeState } from "./protocol.ts";
import { isUp, type Message, type NodeStatus, type NodeStep } from "./recording.ts";

/** To force an election, a node's clock skips timers that add up to at most this many election timeouts. */
const SKIPPED_TIMEOUTS_MAX = 5;

/** The part of the world that nodes and clients use. */
export interface NodeHost {
  readonly seed: number;
  readonly options: ProgramOptions;
  readonly nowUs: number;
  readonly violation: Violation | null;
  readonly features: readonly Feature[];
  /** Set while a run file of version 1 is upgraded, whose tape has only the inputs that release 0.4.0 sent. */
  readonly isUpgrading: boolean;
  startTimer(afterUs: number, fire: () => void): void;
  send(src: string, dest: string, body: MessageBody): Message;
  ask(src: string, dest: string, body: MessageBody, clockUs: number): Exchange;
  stepStarted(step: NodeStep): void;
  stepEnded(step: NodeStep): void;
}

interface QueuedInput {
  readonly body: MessageBody;
  readonly cause?: Message;
  readonly timer?: NodeTimer;
  /** Whether the input is an attempt to force an election. */
  readonly isForced?: boolean;
}

/** Its times move back when the node's clock skips ahead. */
interface NodeTimer {
  setAtUs: number;
  expiresAtUs: number;
}

/** The machine of one node: its disk, timers and queue of inputs. */
export class ProgramNode implements WorldNode<ProgramCall> {
  readonly node: NodeId;
  readonly name: string;
  readonly disk = new Map<string, unknown>();
  readonly timers = new Map<string, NodeTimer>();
  /** A node that is down keeps its last state. */
  state: NodeState = {};
  status: NodeStatus = "powerless";
  /** The numbers of saves started, of messages to nodes, and of responses to clients. */
  saves = 0;
  messages = 0;
  responses = 0;
  forcedElections = 0;
  /** The type of the last message to a node since the start. */
  lastSentType = "";
  readonly #host: NodeHost;
  readonly #chance: Chance;
  #queue: QueuedInput[] = [];
  #save: { readonly data: object } | null = null;
  /** The lead of the node's clock over the simulator's. */
  #aheadUs = 0;
  /** Positive while the clock runs ahead to force an election. */
  #skippableUs = 0;

  constructor(node: NodeId, host: NodeHost) {
    this.node = node;
    this.name = nodeName(node);
    this.#host = host;
    this.#chance = splitChance(host.seed, "host", node, 0);
  }

  get isRunning(): boolean {
    return isUp(this.status);
  }

  get isPaused(): boolean {
    return this.status === "paused";
  }

  get isSaving(): boolean {
    return this.#save !== null;
  }

  receive(body: MessageBody, cause: Message): void {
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
        this.#skippableUs = 0;
        this.status = kind === "kill" ? "powerless" : "killed";
        return true;
      case "pause":
      case "resume":
        if (this.isPaused === (kind === "pause")) return false;
        this.status = kind === "pause" ? "paused" : "running";
        this.#work();
        return true;
      case "timeOut":
        return this.#forceElection();
      default:
        return false;
    }
  }

  #start(): void {
    const { options, features } = this.#host;
    this.status = "running";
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
        election_ms: electionUs(options) / 1_000,
        heartbeat_ms: (options.heartbeatTicks * options.tickUs) / 1_000,
        max_entries: options.maxEntries ?? 0,
        snapshot_entries: options.stage === "snapshots" ? options.snapshotEntries : 0,
        ...(features.includes("thread_delays") && { thread_delay_ms: options.threadDelayMs ?? 0 }),
      },
    };
    this.#enqueue({ body });
  }

  #forceElection(): boolean {
    const { features, options, isUpgrading } = this.#host;
    if (features.includes("steady_clock")) return false;
    if (features.includes("campaign")) {
      this.#enqueue({ body: { type: "campaign" }, isForced: true });
      return true;
    }
    const timer = this.timers.get("election");
    if (timer !== undefined) this.#queue.push({ ...expiry("election", timer), isForced: true });
    const maySkip = this.#maySkip && !isUpgrading;
    if (maySkip) this.#skippableUs = SKIPPED_TIMEOUTS_MAX * electionUs(options);
    this.#work();
    return maySkip || timer !== undefined;
  }

  get #maySkip(): boolean {
    return this.state.role !== "leader" && this.timers.size > 0;
  }

  /** While an election is being forced, moves the clock past the next timer, and queues the timers that are then due. */
  #skipAhead(): boolean {
    if (!this.#maySkip) this.#skippableUs = 0;
    if (this.#skippableUs <= 0) return false;
    const { nowUs, options } = this.#host;
    const timers = [...this.timers].sort(([, a], [, b]) => a.expiresAtUs - b.expiresAtUs);
    const nextUs = timers[0]![1].expiresAtUs - nowUs;
    // A long stride saves hundreds of steps for a node that polls a deadline.
    const strideUs = Math.max(nextUs, electionUs(options));
    this.#skippableUs -= nextUs;
    this.#aheadUs += strideUs;
    for (const [name, timer] of timers) {
      timer.setAtUs -= strideUs;
      timer.expiresAtUs -= strideUs;
      if (timer.expiresAtUs > nowUs) this.#schedule(name, timer);
      else this.#queue.push({ ...expiry(name, timer), isForced: true });
    }
    return true;
  }

  #enqueue(input: QueuedInput): void {
    this.#queue.push(input);
    this.#work();
  }

  #work(): void {
    const host = this.#host;
    while (host.violation === null && !this.isPaused && !this.isSaving) {
      if (this.#queue.length === 0 && !this.#skipAhead()) return;
      const { body, cause = null, timer, isForced } = this.#queue.shift()!;
      if (timer !== undefined) {
        if (this.timers.get(body["name"] as string) !== timer) continue;
        this.timers.delete(body["name"] as string);
      }
      const exchange = host.ask(
        cause?.from.name ?? "host",
        this.name,
        body,
        host.nowUs + this.#aheadUs,
      );
      const { node, state: before } = this;
      const state = stateAfter(before, exchange.out.at(-1)!);
      const atUs = host.nowUs;
      const step = {
        node,
        atUs,
        exchange,
        cause,
        sent: [],
        doneAtUs: null,
        timer: null,
        before,
        state,
      };
      if (isForced && startsElection(step)) {
        this.forcedElections++;
        this.#skippableUs = 0;
      }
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
    const timer = this.timers.get("election");
    if (timer !== undefined) step.timer = { ...timer };
    this.state = step.state;
    host.stepEnded(step);
  }

  #send(dest: string, body: MessageBody): Message {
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
    this.#schedule(name, timer);
  }

  #schedule(name: string, timer: NodeTimer): void {
    this.#host.startTimer(timer.expiresAtUs - this.#host.nowUs, () => {
      if (this.timers.get(name) === timer) this.#enqueue(expiry(name, timer));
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

const expiry = (name: string, timer: NodeTimer): QueuedInput => ({
  body: { type: "timer", name },
  timer,
});

/** A pre-vote raises no term, so a message counts too, unless it may be a heartbeat or a repeated request for votes. */
function startsElection({ before, state, exchange }: NodeStep): boolean {
  if (state.role === "leader") return false;
  if (state.term !== before.term || state.role !== before.role) return true;
  return state.role !== "candidate" && exchange.out.some(({ dest }) => dest.startsWith("n"));
}
