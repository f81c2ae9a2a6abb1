import type { RaftDecision } from "@chronik/core/raft";
import type { Flight, Run } from "@chronik/core/sim";
import type { MessageView } from "@chronik/core/view";
import { messageView } from "@chronik/core/view/inspector";
import type { MessageFate } from "@chronik/core/view/inspector";
import type { Replay } from "../replay.ts";
import type { CreateWorld } from "../createWorld.ts";

/** The amount of simulated time between two checks of the wall clock. */
const CHUNK_US = 200_000;

/** Describes a message as of the replay's time; null if it has not been sent, or is older than the kept history. */
export function* describeMessage(
  replay: Replay,
  id: number,
  previews: boolean,
  createWorld: CreateWorld,
): Generator<undefined, MessageView | null> {
  const { run, nowUs, narration, halted } = replay;
  const delivery = replay.causes.messages.findLast(({ flight }) => flight.id === id);
  if (delivery === undefined) return null;
  const { flight, loss, decisions, handledIn } = delivery;
  const pending = flight.heldAtUs !== null || flight.arrivesAtUs > nowUs ? "inFlight" : "queued";
  const state = loss !== null ? "lost" : handledIn !== null ? "delivered" : pending;
  const canPreview =
    state === "inFlight" && flight.payload.kind === "raft" && narration === "explained" && !halted;
  return previews && canPreview
    ? messageView(flight, yield* previewDelivery(run, nowUs, flight, createWorld), true)
    : messageView(flight, { state, loss, decisions }, false, narration);
}

/** Finds out what delivering a message at `atUs` would do, by doing it in a disposable copy of the world. */
function* previewDelivery(
  run: Run,
  atUs: number,
  { id, to }: Flight,
  createWorld: CreateWorld,
): Generator<undefined, MessageFate> {
  let decisions: readonly RaftDecision[] | undefined;
  const hooks = { checkers: false, keepRecent: false, keepHistory: false };
  const world = createWorld(run, { ...hooks, onDecisions: (made) => (decisions = made) });
  while (world.nowUs < atUs) {
    world.runUntil(Math.min(atUs, world.nowUs + CHUNK_US));
    yield;
  }
  decisions = undefined;
  const flight = world.flights().find((one) => one.id === id)!;
  world.act({ kind: "deliverMessage", message: id });
  const loss = flight.loss ?? null;
  const state =
    loss !== null ? "lost" : world.processes[to.id - 1]?.isPaused ? "queued" : "delivered";
  return { state, loss, decisions };
}
