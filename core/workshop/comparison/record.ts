import type { NodeId } from "../../base/ids.ts";
import type { Action } from "../../actions/actions.ts";
import { createWorld } from "../../world/world.ts";
import type { LinkFault } from "../../machines/network/linkFaults.ts";
import { messageId } from "../../machines/network/messageSelector.ts";
import type { Flight } from "../../machines/network/network.ts";
import type { Run } from "../../run/run.ts";
import type { World } from "../../world/world.ts";
import type { WorldEvent } from "../../world/worldEvent.ts";
import { NO_MEMBER, readMember } from "./member.ts";
import type { Member, Subject } from "./member.ts";

/** How much longer to record the reference, which is often slower because it waits for the disk. */
export const REFERENCE_EXTRA_US = 300_000;

/** Everything that happened in one run. */
export interface Playback {
  /** Never empty. The first frame is the start of the nodes. */
  readonly frames: readonly Frame[];
  /** The actions that the run reached. */
  readonly actions: readonly PlayedAction[];
  /** The name of the violated invariant or of the error that ended the run, or null. */
  readonly failure: string | null;
}

/** One action, or all events with one timestamp. */
export interface Frame {
  readonly atUs: number;
  /** The number of actions so far, including this frame's. */
  readonly step: number;
  readonly action: Action | null;
  readonly events: readonly WorldEvent[];
  readonly sent: readonly Flight[];
  readonly arrived: readonly Flight[];
  /** The nodes whose disk finished a write. A broker that stops itself reports no event for that. */
  readonly written: readonly number[];
  /** Each node's state after the frame. A state keeps its identity until it changes. */
  readonly members: ReadonlyMap<Subject, readonly Member[]>;
}

export interface PlayedAction {
  readonly action: Action;
  /** Why the action was rejected, or null. */
  readonly rejection: string | null;
  /** The message that the action targeted. */
  readonly flight: Flight | null;
  /** The isolated nodes of each network partition, after the action. */
  readonly cuts: readonly (readonly number[])[];
  /** The links that are cut after the action, with one entry per direction. */
  readonly cutLinks: readonly LinkFault[];
}

/** The number of partitions whose state is recorded. */
const PARTITIONS_MAX = 8;

/** Plays `run` on whichever code is active. An exception ends the playback. */
export function record(run: Run, untilUs: number): Playback {
  const recorder = new Recorder();
  let failure: string | null;
  try {
    failure = recorder.play(run, untilUs);
  } catch (error) {
    failure = error instanceof Error ? error.name : "Error";
    recorder.endFrame();
  }
  return { frames: recorder.frames, actions: recorder.actions, failure };
}

class Recorder {
  readonly frames: Frame[] = [];
  readonly actions: PlayedAction[] = [];
  #world: World | null = null;
  #action: Action | null = null;
  #events: WorldEvent[] = [];
  #moving: readonly Flight[] = [];
  #lastFlightId = 0;

  /** Takes the actions one by one, so that those with the same timestamp get separate frames. */
  play(run: Run, untilUs: number): string | null {
    const onEvent = (event: WorldEvent): void => void this.#events.push(event);
    const world = createWorld({ ...run, actions: [] }, { onEvent, haltsAtAnomaly: true });
    this.#world = world;
    this.endFrame();
    for (const action of run.actions.filter(({ atUs }) => atUs <= untilUs)) {
      this.#runUntil(world, action.atUs);
      if (world.violation !== null) break;
      this.#act(world, action);
    }
    this.#runUntil(world, untilUs);
    return world.violation?.rule ?? null;
  }

  #runUntil(world: World, atUs: number): void {
    while ((world.nextEventAtUs() ?? Infinity) <= atUs) {
      world.stepTimestamp();
      this.endFrame();
    }
    world.runUntil(atUs);
  }

  #act(world: World, action: Action): void {
    const target = "message" in action ? messageId(action.message, world.inFlight) : null;
    const flight = this.#moving.find(({ id }) => id === target) ?? null;
    let rejection: string | null = null;
    this.#action = action;
    try {
      const result = world.act(action);
      if (!result.ok) rejection = result.message;
    } finally {
      const cuts = world.cuts.map(({ nodes }) => nodes);
      const cutLinks = world.links.filter(({ isCut }) => isCut);
      this.actions.push({ action, rejection, flight, cuts, cutLinks });
    }
    this.endFrame();
  }

  endFrame(): void {
    const atUs = this.#world?.nowUs ?? 0;
    const sent = (this.#world?.flights() ?? []).filter(({ id }) => id > this.#lastFlightId);
    const live = [...this.#moving, ...sent].filter(({ lostAtUs }) => lostAtUs === null);
    const hasArrived = ({ arrivesAtUs, heldAtUs }: Flight): boolean =>
      heldAtUs === null && arrivesAtUs <= atUs;
    const hasWritten = (node: NodeId): boolean =>
      this.#world!.writes(node).some(
        ({ endsAtUs, lostAtUs }) => endsAtUs === atUs && lostAtUs === null,
      );
    this.frames.push({
      atUs,
      step: this.actions.length,
      action: this.#action,
      events: this.#events,
      sent,
      arrived: live.filter(hasArrived),
      written: (this.#world?.processes ?? []).map(({ node }) => node).filter(hasWritten),
      members: this.#readMembers(),
    });
    for (const { id } of sent) this.#lastFlightId = Math.max(this.#lastFlightId, id);
    this.#moving = live.filter((flight) => !hasArrived(flight));
    this.#action = null;
    this.#events = [];
  }

  #readMembers(): Frame["members"] {
    const processes = this.#world?.processes ?? [];
    const previous: Frame["members"] = this.frames.at(-1)?.members ?? new Map([[null, []]]);
    const keys = processes.flatMap(({ broker }) => [...(broker?.replicas.keys() ?? [])]);
    const subjects = [...new Set([...previous.keys(), ...keys])].slice(0, 1 + PARTITIONS_MAX);
    const read = (subject: Subject): Member[] =>
      processes.map((process, at) => {
        const before = previous.get(subject)?.[at] ?? NO_MEMBER;
        try {
          return readMember(process, subject, before);
        } catch {
          // The edit has left the node in a state that its accessors reject.
          return before;
        }
      });
    return new Map(subjects.map((subject) => [subject, read(subject)]));
  }
}
