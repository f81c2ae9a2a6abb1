import { weighted } from "../base/chance.ts";
import type { Chance, Weights } from "../base/chance.ts";
import { Actor } from "./faults/actor.ts";
import type { Move as ActorMove, MessageActionKind, PlainAction } from "./faults/actor.ts";
import type { Remedy } from "./faults/remedies.ts";
import type { CallOf, NodeOf, SimWorld } from "./faults/simWorld.ts";
import { isHeld, messageType } from "../machines/network/messageSelector.ts";
import type { Flight } from "../machines/network/network.ts";
import type { World } from "../world/world.ts";
import type { Player, Stage } from "./player.ts";
import { onMessage } from "./step.ts";
import type { Patience } from "./step.ts";

/** The options, moves and situations with which the explorer exercises one subsystem. */
export interface Profile<W extends SimWorld = World> extends Stage<W> {
  /** Each run draws one choice from every row. The first run of a search takes the first choices. */
  readonly options: readonly (readonly Partial<W["options"]>[])[];
  /** Replaces the usual portfolio, for a world in which nothing happens between the requests. */
  readonly strategies?: Weights<(director: Director<SimWorld>) => void>;
  /** Brings a new cluster into the state from which faults start. Injects no faults. */
  readonly setup: (director: Director<W>) => void;
  /** Plays one term or epoch: chooses a leader, lets it get some way, and ends it. */
  readonly round: (director: Director<W>) => void;
  /** Replaces the endings in `strategies.ts`, for a world that ends its faults and checks for progress itself. */
  readonly ending?: (director: Director<W>, isFaultless: boolean) => void;
  /** The work that a healthy cluster must complete. */
  readonly requests: Weights<Move<W>>;
  readonly faults: Weights<Move<W>>;
  /** A coarse pattern of the cluster's state. A run that reaches a new one is continued by later runs. */
  readonly situation: (world: W) => string;
  /** Named situations, which show what a search has and has not covered. */
  readonly milestones: Readonly<Record<string, (world: W) => boolean>>;
}

/** A move that may also wait. */
export type Move<W extends SimWorld = World> = ActorMove<Director<W>>;

/** Lets the timeouts of elections, sessions and requests expire. */
export const linger = <W extends SimWorld>(director: Director<W>): void =>
  director.calm("election");

/**
 * Plays the moves of one run as steps. Each run uses only some of the profile's requests, faults and
 * triggers, with weights of its own (swarm testing), so that rare combinations get runs to themselves.
 */
export class Director<W extends SimWorld = World> extends Actor<W> {
  readonly player: Player<W>;
  readonly profile: Profile<W>;
  /** Called after each wait, when the run has reached a state that may be worth returning to. */
  afterWait: (() => void) | null = null;
  /** The number of messages that may still be held back, to arrive some terms or faults later. */
  lateMessagesLeft = 0;
  readonly #isLate = this.#someTypes(3);
  readonly #requests: Weights<Move<W>>;
  readonly #faults: Weights<Move<W>>;
  readonly #triggers: Weights<string>;
  /** After each wait, one held message is released with a probability of one in this many. */
  readonly #releaseOdds: number;
  #mistakeOdds: number | null = null;
  /** Whether the run will lose the next message of a type; null if it loses none. */
  #losses: Record<string, boolean> | null = null;

  constructor(player: Player<W>, chance: Chance, profile: Profile<W>) {
    super(player.world, chance);
    this.player = player;
    this.profile = profile;
    this.#requests = this.#swarm(profile.requests);
    this.#faults = this.#swarm(profile.faults);
    this.#triggers = this.#swarm(Object.keys(profile.triggers).map((name) => [name, 1]));
    this.#releaseOdds = this.pick([2, 4, 8, 16]);
  }

  /** A field of a request is invalid with a probability of one in this many, so that some runs combine mistakes. */
  get mistakeOdds(): number {
    return (this.#mistakeOdds ??= this.pick([12, 12, 12, 4]));
  }

  act(action: PlainAction | CallOf<W>): boolean {
    return this.player.act(action);
  }

  actOn(kind: MessageActionKind, flight: Flight, byUs?: number): boolean {
    const action = onMessage(kind, flight, this.world);
    return this.player.act(byUs === undefined ? action : { ...action, byUs });
  }

  waitUntil(atUs: number): void {
    this.player.wait({ kind: "time", us: Math.max(0, atUs - this.world.nowUs) });
  }

  isLeader(node: NodeOf<W>): boolean {
    return this.player.kind.isLeader(node);
  }

  /** Omits held messages, which the waits release, and disk faults that only decide what a crash loses. */
  remedies(): Remedy<PlainAction>[] {
    return [...this.player.kind.remedies(this.world)].filter(
      (remedy): remedy is Remedy<PlainAction> =>
        !("message" in remedy.action) &&
        (remedy.action.kind !== "diskFault" || ["slow", "full"].includes(remedy.action.fault)),
    );
  }

  calm(patience?: Patience): void {
    // No message is in flight once the cluster is calm, so a late one must be caught on the way.
    const catches = this.lateMessagesLeft > 0 && this.oneIn(2);
    if (this.#until([], patience, undefined, catches ? this.#isLate : undefined) !== null) {
      this.#holdLateMessage();
      this.#until([], patience);
    }
    this.#waited();
  }

  sleep(us: number): void {
    this.player.wait({ kind: "time", us });
    this.#waited();
  }

  /** See `Player.until`. */
  until(
    triggers: readonly string[],
    patience?: Patience,
    nodes?: readonly number[],
  ): NodeOf<W> | null {
    const fired = this.#until(triggers, patience, nodes);
    this.#waited();
    return fired;
  }

  /** Waits for one or two of this run's triggers, or for a message of some type. */
  untilAnything(patience?: Patience): NodeOf<W> | null {
    const count = this.chance.between(0, 2);
    const triggers = Array.from({ length: count }, () => weighted(this.chance, this.#triggers));
    const isAwaited = count === 0 ? this.#someTypes(3) : undefined;
    const fired = this.#until(triggers, patience, undefined, isAwaited);
    this.#waited();
    return fired;
  }

  request(at: NodeOf<W> = this.oftenTheLeader()): void {
    weighted(this.chance, this.#requests)(this, at);
  }

  fault(at: NodeOf<W> = this.oftenTheLeader()): void {
    weighted(this.chance, this.#faults)(this, at);
  }

  /** From now on, loses the first message of half the types, because random faults seldom hit the rare ones. */
  loseFirstMessages(): void {
    this.#losses = {};
  }

  #until(
    ...[triggers, patience, nodes, isAwaited]: Parameters<Player<W>["until"]>
  ): NodeOf<W> | null {
    const { player, world } = this;
    const losses = this.#losses;
    if (losses === null) return player.until(triggers, patience, nodes, isAwaited);
    const isLost = (type: string): boolean =>
      (losses[type] ??= this.oneIn(2)) && !triggers.includes(type);
    for (;;) {
      for (const flight of world.flights()) {
        if (isHeld(flight) || !isLost(messageType(flight))) continue;
        losses[messageType(flight)] = false;
        this.actOn("dropMessage", flight);
      }
      const fired = player.until(
        triggers,
        patience,
        nodes,
        (type) => isLost(type) || isAwaited?.(type) === true,
      );
      const { wait } = player.steps.at(-1)!;
      if (wait.kind !== "trigger" || !losses[wait.trigger] || !isLost(wait.trigger)) return fired;
    }
  }

  #waited(): void {
    this.afterWait?.();
    const held = this.pick(this.world.flights().filter(isHeld));
    if (held !== undefined && this.oneIn(this.#releaseOdds)) this.actOn("releaseMessage", held);
    if (this.lateMessagesLeft > 0 && this.oneIn(2)) this.#holdLateMessage();
  }

  /** Holds a message, or a copy of it, which leaves the run on its course until the copy arrives. */
  #holdLateMessage(): void {
    const flights = this.world.flights();
    const flight = this.pick(
      flights.filter((one) => !isHeld(one) && this.#isLate(messageType(one))),
    );
    if (flight === undefined) return;
    this.lateMessagesLeft--;
    if (this.oneIn(2)) this.actOn("duplicateMessage", flight);
    this.actOn("holdMessage", flight);
  }

  /** Draws a set that has each message type with a probability of one in `odds`, however often it is sent. */
  #someTypes(odds: number): (type: string) => boolean {
    const drawn: Record<string, boolean> = {};
    return (type) => (drawn[type] ??= this.oneIn(odds));
  }

  #swarm<Choice>(weights: Weights<Choice>): Weights<Choice> {
    const drawn = weights
      .map(([choice, weight]) => [choice, weight * this.pick([0, 0, 1, 1, 4])] as const)
      .filter(([, weight]) => weight > 0);
    return drawn.length > 0 ? drawn : weights;
  }
}
