import type { MessageView, WorldView } from "@chronik/core/view";
import { isSameList } from "@chronik/core/view";
import type { Player } from "../playback/player.ts";
import type { Frame } from "../session/protocol.ts";
import type { PageStore } from "../app/store.ts";

type Respond = (message: MessageView | null) => void;

interface Query {
  readonly message: number;
  readonly previews: boolean;
  readonly respond: Respond;
}

/** Keeps `PageState.message` in step with the selection and the playhead, and answers the Playwright fixture. */
export class Messages {
  readonly #store: PageStore;
  readonly #player: Player;
  readonly #isIdle: () => boolean;
  #selected: number | null = null;
  /** The values on which the last description depends. */
  #described: readonly unknown[] = [];
  #traceHash = "";
  readonly #queue: Query[] = [];
  #respond: Respond | null = null;

  constructor(store: PageStore, player: Player, isIdle: () => boolean) {
    this.#store = store;
    this.#player = player;
    this.#isIdle = isIdle;
    addEventListener("chronik:raft", (event) => {
      (event as CustomEvent<(world: unknown) => void>).detail(store.pending().world);
    });
    addEventListener("chronik:operations", (event) => {
      const { world, realBrokers } = store.pending();
      // The view of real brokers has requests, but does not follow them across retries.
      if (realBrokers == null) (event as CustomEvent<(world: unknown) => void>).detail(world);
    });
    addEventListener("chronik:message", (event) => {
      event.preventDefault();
      this.#queue.push((event as CustomEvent<Query>).detail);
      store.wake();
    });
  }

  /** Call when another run opens. */
  open(): void {
    this.#described = [];
  }

  frameArrived({ message, traceHash }: Frame): void {
    this.#traceHash = traceHash;
    if (message !== undefined) this.#answer(message);
  }

  /** Call once per animation frame. */
  update(): void {
    const { selection, world, playback, realBrokers } = this.#store.pending();
    const id = selection?.kind === "message" ? selection.message : null;
    if (id !== this.#selected) {
      this.#selected = id;
      this.#described = [];
      this.#store.change({ message: null });
    }
    const isPaused = playback.mode === "paused";
    if (world === null || playback.mode === "scrubbing" || !this.#isIdle()) return;
    if (isPaused && !this.#player.isSettled()) return;
    // The worker has finished without this description, so it was canceled.
    this.#answer(null);
    const next = this.#queue.shift() ?? (id === null ? null : this.#refresh(id, world, isPaused));
    if (next === null) return;
    if (this.#queue.length > 0) this.#store.wake();
    if (realBrokers != null) return next.respond(null);
    this.#respond = next.respond;
    this.#player.send({ kind: "describe", message: next.message, previews: next.previews });
  }

  /** A preview depends on the whole world, whereas during playback only the message's own fate matters. */
  #refresh(id: number, { nowUs, flights }: WorldView, isPaused: boolean): Query | null {
    const { lostAtUs, heldAtUs, arrivesAtUs = 0 } = flights.find((one) => one.id === id) ?? {};
    const inputs = isPaused ? [nowUs, this.#traceHash] : [lostAtUs, heldAtUs, arrivesAtUs > nowUs];
    if (isSameList(inputs, this.#described)) return null;
    this.#described = inputs;
    const respond: Respond = (message) => {
      if (this.#described === inputs) this.#store.change({ message: message ?? "missing" });
    };
    return { message: id, previews: isPaused, respond };
  }

  #answer(message: MessageView | null): void {
    this.#respond?.(message);
    this.#respond = null;
  }
}
