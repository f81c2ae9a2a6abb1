import { nodeId } from "../../base/ids.ts";
import { splitChance } from "../chance.ts";
import type { Rule } from "../checkers/checker.ts";
import type { Call, SimRun } from "../faults/simWorld.ts";
import { NodeWorld } from "../library/nodeWorld.ts";
import type { WorldNode } from "../library/nodeWorld.ts";
import type { RunOptions } from "../run/runOptions.ts";
import { failureOf } from "./componentRun.ts";
import { COMPONENTS } from "./components.ts";
import type { ComponentName } from "./components.ts";

interface ComponentCall extends Call {
  readonly component: ComponentName;
  readonly seed: number;
}

const COMPONENTS_MATCH: Rule = {
  name: "Components match their specifications",
  meaning:
    "After every step, a component has the state and the output that its specification gives.",
};

/** One node without state, whose every call is a component run. */
export class ComponentWorld extends NodeWorld<ComponentCall> {
  readonly options: RunOptions;
  readonly rules: readonly Rule[] = [COMPONENTS_MATCH];
  readonly isSettled: boolean = true;
  readonly processes: readonly WorldNode<ComponentCall>[] = [
    {
      node: nodeId(1),
      isRunning: true,
      act: (action) => action.kind === "call" && this.#play(action),
    },
  ];

  constructor(run: SimRun) {
    super({ world: "components", ...run }, false);
    this.options = run.options;
  }

  /** No message is ever sent. */
  protected ended(): void {}

  #play({ component, seed }: ComponentCall): true {
    const failure = failureOf(COMPONENTS[component].run, splitChance(seed, component, 0, 0));
    if (failure !== null)
      this.report(COMPONENTS_MATCH, `The component "${component}" failed: ${failure}.`, {});
    return true;
  }
}
