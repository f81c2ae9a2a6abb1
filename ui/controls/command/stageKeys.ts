import type { PageState } from "../../page.ts";
import { isOnStage } from "../../route.ts";
import type { StageMove } from "../../script.ts";
import { withoutKey } from "./command.ts";
import type { Command } from "./command.ts";

interface StageKeys {
  readonly effect: StageMove | "blank";
  readonly name: string;
  readonly keys: readonly string[];
}

const MOVES: readonly StageKeys[] = [
  { effect: "forward", name: "Forward", keys: ["PageDown", "ArrowRight", "Space"] },
  { effect: "back", name: "Back", keys: ["PageUp", "ArrowLeft"] },
];

/** The keys that the stage takes from the Lab. Outside a script, Home and B still move through time. */
export function stageKeys(state: PageState): readonly StageKeys[] {
  if (!isOnStage(state)) return [];
  const blank = { effect: "blank", name: "Blank the screen" } as const;
  if (state.script == null) return [...MOVES, { ...blank, keys: ["."] }];
  const script = { effect: "script", name: "Back to the script", keys: ["Home"] } as const;
  return [...MOVES, script, { ...blank, keys: [".", "B"] }];
}

export const stageEffect = (key: string, state: PageState): StageKeys["effect"] | undefined =>
  stageKeys(state).find(({ keys }) => keys.includes(key))?.effect;

export const withoutStageKeys = (
  commands: readonly Command[],
  state: PageState,
): readonly Command[] =>
  commands.map((one) => (stageEffect(one.key ?? "", state) ? withoutKey(one) : one));
