import type { ActionWorld } from "../actions/action.ts";
import { refusalOf, takeAction } from "../actions/actions.ts";
import type { ActionBody, ActionOf } from "../actions/actions.ts";
import { networkActions } from "../actions/networkActions.ts";
import type { Report, Rule, Violation } from "../invariants/checker.ts";
import type { Call, SimAction, SimNode, SimRun, SimWorld } from "./faults/simWorld.ts";
import type { Endpoint } from "../machines/network/endpoint.ts";
import { Network } from "../machines/network/network.ts";
import type { Flight, NetworkEvent, Payload } from "../machines/network/network.ts";
import { createNetworkFaults } from "../machines/network/networkFaults.ts";
import type { NetworkFaults } from "../machines/network/networkFaults.ts";
import type { ActionResult } from "../run/run.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import { Scheduler } from "../world/scheduler.ts";
import { Trace } from "../world/trace.ts";

/** A program on one machine, which exchanges messages with the others. */
export interface WorldNode<C extends Call> extends SimNode {
  readonly isRunning: boolean;
  /** Returns false, and changes nothing, if the action does not apply now. */
  act(action: ActionBody | C): boolean;
}

type Event = NetworkEvent | { readonly kind: "timer"; readonly fire: () => void };

const REFUSED: ActionResult = { ok: false, message: "The action does not apply now." };
/** Each of these actions applies another action to each of its nodes. */
const ON_EVERY_NODE = { powerCut: "kill", powerOn: "restart" } as const;

/**
 * Nodes without brokers, on the simulator's scheduler and network. A subclass supplies the nodes and
 * their invariants. `World` describes the members that it shares with this class.
 */
export abstract class NodeWorld<C extends Call> implements SimWorld {
  abstract readonly options: RunOptions;
  abstract readonly processes: readonly WorldNode<C>[];
  abstract readonly rules: readonly Rule[];
  abstract readonly isSettled: boolean;
  readonly seed: number;
  readonly faults: NetworkFaults;
  violation: Violation | null = null;
  protected readonly network: Network;
  readonly #start: SimRun;
  readonly #scheduler = new Scheduler<Event>();
  readonly #trace = new Trace();
  readonly #script: SimAction[];
  /** The position in `#script` of the next action to take. */
  #scriptAt = 0;

  readonly report: Report = ({ name, isLiveness }, text, site) => {
    if (!this.rules.some((rule) => rule.name === name)) return;
    const facts = { ...site, rule: name, text, atUs: this.nowUs };
    this.violation ??= isLiveness ? { ...facts, isLiveness } : facts;
  };

  constructor(run: SimRun) {
    const { seed, options } = run;
    const schedule = (atUs: number, event: Event): void => this.#scheduler.schedule(atUs, event);
    this.seed = seed;
    this.#start = run;
    this.#script = [...run.actions];
    this.network = new Network(seed, options, schedule, false);
    this.faults = createNetworkFaults({
      seed,
      options,
      network: this.network,
      duplicated: (flight) => this.#trace.flight(flight),
      dropped: (flight) => this.#ended(flight, false),
      connectionBroke: () => {},
    });
  }

  /** Called when a message has arrived or is lost. */
  protected abstract ended(flight: Flight, hasArrived: boolean): void;

  get run(): SimRun {
    return { ...this.#start, actions: [...this.#script] };
  }

  get nowUs(): number {
    return this.#scheduler.nowUs;
  }

  flights(): readonly Flight[] {
    return [...this.network.inFlight];
  }

  traceHash(): string {
    return this.#trace.hex();
  }

  nextEventAtUs(): number | null {
    if (this.violation !== null) return null;
    const actionAtUs =
      this.#scriptAt < this.#script.length ? this.#script[this.#scriptAt]!.atUs : Infinity;
    const atUs = Math.min(this.#scheduler.nextAtUs() ?? Infinity, actionAtUs);
    return atUs === Infinity ? null : atUs;
  }

  runUntil(atUs: number): void {
    while ((this.nextEventAtUs() ?? Infinity) <= atUs) this.stepTimestamp();
    if (this.violation === null && atUs > this.nowUs) this.#scheduler.advanceTo(atUs);
  }

  stepTimestamp(): boolean {
    const atUs = this.nextEventAtUs();
    if (atUs === null) return false;
    if (this.#scheduler.nextAtUs() !== atUs) this.#scheduler.advanceTo(atUs);
    else for (const event of this.#scheduler.takeNext()) this.#handle(event);
    while (this.nextEventAtUs() === atUs)
      this.#take(this.#script[this.#scriptAt++] as ActionBody | C);
    return true;
  }

  act(body: ActionBody | C): ActionResult {
    if (this.violation !== null) return REFUSED;
    // Record first, because taking the action may throw.
    this.#script.length = this.#scriptAt++;
    this.#script.push(Object.assign({}, body, { atUs: this.nowUs }));
    if (this.#take(body)) return { ok: true };
    this.#script.length = --this.#scriptAt;
    return REFUSED;
  }

  startTimer(afterUs: number, fire: () => void): void {
    this.#scheduler.schedule(this.nowUs + afterUs, { kind: "timer", fire });
  }

  /** With `mayOvertake`, the message does not wait for earlier ones on its link. */
  protected transmit(from: Endpoint, to: Endpoint, payload: Payload, mayOvertake: boolean): Flight {
    if (mayOvertake) this.network.link(from, to).lastArrivalUs = 0;
    const flight = this.network.send(from, to, payload, this.nowUs);
    this.#trace.flight(flight);
    return flight;
  }

  #handle(event: Event): void {
    if (this.violation !== null) return;
    if (event.kind === "timer") return event.fire();
    const { flight } = event;
    if (event.kind === "middle") {
      if (this.network.passMiddle(flight, this.nowUs) !== null) this.#ended(flight, false);
      return;
    }
    const isRunning = flight.to.kind === "client" || this.processes[flight.to.id - 1]!.isRunning;
    const outcome = this.network.arrive(flight, this.nowUs, isRunning);
    if (outcome !== "notNow") this.#ended(flight, outcome === "arrived");
  }

  #ended(flight: Flight, hasArrived: boolean): void {
    this.#trace.event(hasArrived ? "messageArrived" : "messageLost", this.nowUs, flight.id);
    this.ended(flight, hasArrived);
  }

  #take(action: ActionBody | C): boolean {
    if (!this.apply(action)) return false;
    this.#trace.text(action.kind);
    return true;
  }

  /** Returns false, and changes nothing, if the action does not apply now. */
  protected apply(action: ActionBody | C): boolean {
    const { processes, nowUs } = this;
    if (action.kind === "powerCut" || action.kind === "powerOn") {
      const kind = ON_EVERY_NODE[action.kind];
      const { nodes } = action as ActionOf<"powerCut" | "powerOn">;
      const chosen = processes.filter(({ node }) => nodes?.includes(node) ?? true);
      return chosen.filter((each) => each.act({ kind, node: each.node })).length > 0;
    }
    if (action.kind === "call" || !(action.kind in networkActions))
      return "node" in action && (processes[Number(action.node) - 1]?.act(action) ?? false);
    // Network actions read no other part of a world.
    const parts = { processes, nowUs, network: this.network, networkFaults: this.faults };
    const world = parts as unknown as ActionWorld;
    if (refusalOf(action, world, true) !== null) return false;
    takeAction(action, world);
    return true;
  }
}
