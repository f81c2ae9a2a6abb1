import { COMPONENTS } from "../../components/components.ts";
import type { ComponentName } from "../../components/components.ts";
import type { ComponentWorld } from "../../components/componentWorld.ts";
import type { Move, Profile } from "../director.ts";
import { rounds } from "../strategies.ts";
import { FRESH_COMPONENTS } from "../worlds.ts";

const play =
  (component: ComponentName): Move<ComponentWorld> =>
  (director, { node }) =>
    director.act({ kind: "call", node, component, seed: director.chance.below(2 ** 31) });

/** Single components against their specifications. Each component run injects its own faults. */
export const COMPONENT_RUNS: Profile<ComponentWorld> = {
  kind: FRESH_COMPONENTS,
  options: [],
  strategies: [[rounds, 1]],
  setup: () => {},
  round: (director) => director.request(),
  ending: () => {},
  requests: Object.entries(COMPONENTS).map(([name, { weight }]) => [
    play(name as ComponentName),
    weight,
  ]),
  faults: [],
  triggers: {},
  situation: () => "",
  milestones: {},
};
