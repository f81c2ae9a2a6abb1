import { nodeName } from "../../base/format.ts";
import type { TimerView } from "../model/node.ts";
import type { WorldView } from "../model/world.ts";
import type { Scene as Narrated } from "../narration/status/sentence.ts";
import { isActive } from "../narration/status/sceneWords.ts";
import type { BrokerSource, ProcessSource, WorldSource } from "../source.ts";

export type Scene = Narrated & Pick<WorldView, "pending">;

/** A broker whose timers are running. */
export interface Timekeeper {
  readonly name: string;
  readonly broker: BrokerSource;
  /** Converts a deadline on the broker's clock to a timer that ends at the tick that handles it. */
  readonly timer: (atUs: number, timeoutUs: number) => TimerView;
}

export function timekeepers({ processes, options }: WorldSource, scene: Scene): Timekeeper[] {
  return processes.flatMap((process) => {
    const { node, broker } = process;
    const view = scene.nodes[nodeName(node)];
    if (broker === null || view === undefined || !isActive(view)) return [];
    const timer: Timekeeper["timer"] = (atUs, timeoutUs) =>
      timerUntil(tickAfter(process, atUs, options.tickUs), process.clock.spanUs(timeoutUs));
    return { name: view.name, broker, timer };
  });
}

export const timerUntil = (expiresAtUs: number, longestUs: number): TimerView => ({
  startedAtUs: expiresAtUs - longestUs,
  expiresAtUs,
  longestUs,
});

/** A deadline whose tick has passed yields a time in the past. */
function tickAfter({ clock, nextTickAtUs }: ProcessSource, atUs: number, tickUs: number): number {
  const spanUs = clock.spanUs(tickUs);
  return nextTickAtUs + (Math.floor((clock.worldUs(atUs) - nextTickAtUs) / spanUs) + 1) * spanUs;
}
