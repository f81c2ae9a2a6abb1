import type { ActionBody } from "../../core/actions/actions.ts";
import { Actor, isLeader } from "../../core/explore/faults/actor.ts";
import type { MessageActionKind } from "../../core/explore/faults/actor.ts";
import type { Flight } from "../../core/machines/network/network.ts";
import type { Process } from "../../core/machines/node/process.ts";
import type { Run } from "../../core/run/run.ts";
import { threeBrokers } from "../../core/run/scenario.ts";
import { splitChance } from "../../core/base/chance.ts";
import { World } from "../../core/world/world.ts";
import type { WorldHooks } from "../../core/world/world.ts";
import { injectNodeFaults } from "../explore/profiles/long/crashes.ts";

/** Makes the explorer's moves outside a search, for a test that watches the world itself. */
export class Visitor extends Actor {
  /** The number of topics and records so far, which names new ones. */
  topicCount = 0;
  recordCount = 0;

  constructor(run: Run, hooks: WorldHooks) {
    super(new World(run, hooks), splitChance(run.seed, "episodes", 0, 0));
  }

  act(body: ActionBody): boolean {
    return this.world.act(body).ok;
  }

  actOn(kind: MessageActionKind, { id }: Flight, byUs?: number): boolean {
    return this.act({ kind, message: id, ...(byUs !== undefined && { byUs }) } as ActionBody);
  }

  waitUntil(atUs: number): void {
    this.world.runUntil(atUs);
  }

  isLeader(node: Process): boolean {
    return isLeader(node);
  }
}

/** Generates a run of three brokers with random crashes, network partitions and requests. */
export function randomRun(seed: number, durationUs: number): Run {
  const visitor = new Visitor(threeBrokers(seed), { keepRecent: false });
  injectNodeFaults(visitor, durationUs);
  return visitor.world.run;
}
