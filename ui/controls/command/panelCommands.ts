import { SCENE_KINDS, SCENE_TITLES } from "../../screens/lab/stageChoice.ts";
import { PANEL_ROWS, PANELS } from "../../panels/panels.ts";
import type { PanelTitle, PlacedPanel } from "../../panels/panels.ts";
import type { Command, Effect } from "./command.ts";

/** One command per panel that can be shown by name. */
export const PANEL_COMMANDS: readonly Command[] = PANEL_ROWS.flatMap(([title, { key, command }]) =>
  command === undefined
    ? []
    : [
        {
          id: title.toLowerCase(),
          name: command.name,
          words: command.words,
          ...(key === undefined ? {} : { key }),
          section: "page",
          disabledReason: null,
          does: showsPanel(title, command.focus),
        },
      ],
);

export const SCENE_COMMANDS: readonly Command[] = SCENE_KINDS.map((scene) => ({
  id: `scene:${scene}`,
  name: `Show the ${SCENE_TITLES[scene]} scene`,
  words: "stage view",
  section: "scene",
  disabledReason: null,
  does: [{ kind: "scene", scene }],
}));

export function showsPanel(title: PanelTitle, focus: string | null = null): readonly Effect[] {
  const panel = { title, tab: PANELS[title].tab } as PlacedPanel;
  return [{ kind: "show", panel, focus }];
}
