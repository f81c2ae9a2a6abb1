import type { Command } from "../../controls/command/command.ts";
import { lessonCommands } from "../../controls/command/lessonCommands.ts";
import { messageCommands } from "../../controls/command/messageCommands.ts";
import { nodeCommands } from "../../controls/command/nodeCommands.ts";
import { selectCommands } from "../../controls/command/objectCommands.ts";
import { pageCommands } from "../../controls/command/pageCommands.ts";
import { stageKeys } from "../../controls/command/stageKeys.ts";
import { branchCommands, timeCommands } from "../../controls/command/timeCommands.ts";
import type { PageState } from "../../page.ts";
import { isOnStage } from "../../route.ts";

/** A group of related shortcuts. */
export interface KeyGroup {
  readonly title: string;
  readonly rows: readonly KeyRow[];
}

interface KeyRow {
  readonly keys: readonly string[];
  readonly meaning: string;
  /** Why the shortcut is disabled. */
  readonly disabledReason: string | null;
}

/** All shortcuts, derived from the commands. */
export function helpGroups(state: PageState): readonly KeyGroup[] {
  if (isOnStage(state)) return presenterGroups(state);
  const story = shortcutRows(lessonCommands(state));
  const playback = shortcutRows([...timeCommands(state), ...branchCommands(state)]);
  return [
    ...(story.length === 0 ? [] : [{ title: "Story", rows: story }]),
    { title: "Playback", rows: playback },
    nodeGroup(state),
    { title: "Hovered message", rows: shortcutRows(messageCommands(null, state)) },
    { title: "Page", rows: [...shortcutRows(pageCommands(state)), ...OBJECT_ROWS] },
  ];
}

/** The ids of the Lab's commands that help lists on the stage. The palette shows the others with their keys. */
const FOR_PRESENTERS = new Set(["undo", "redo", "why", "share", "palette", "close"]);

/** As many shortcuts as fit on the stage in large type. */
function presenterGroups(state: PageState): readonly KeyGroup[] {
  const remote = stageKeys(state).map(({ name, keys }) => ({
    keys: keys.map(keyText),
    meaning: name,
    disabledReason: null,
  }));
  const others = [...branchCommands(state), ...pageCommands(state)];
  return [
    { title: "Remote", rows: remote },
    nodeGroup(state),
    { title: "Page", rows: shortcutRows(others.filter(({ id }) => FOR_PRESENTERS.has(id))) },
  ];
}

const nodeGroup = (state: PageState): KeyGroup => ({
  title: `Selected node (${state.selectedNode})`,
  rows: [
    ...selectRow(selectCommands(state)),
    ...shortcutRows(nodeCommands(state.selectedNode, state)),
  ],
});

function shortcutRows(commands: readonly Command[]): readonly KeyRow[] {
  return commands.flatMap(({ key, name, disabledReason }) =>
    key === undefined ? [] : [{ keys: key.split("+").map(keyText), meaning: name, disabledReason }],
  );
}

/** The digit keys share one row. */
function selectRow(commands: readonly Command[]): readonly KeyRow[] {
  const keys = [commands[0]?.key, commands.at(-1)?.key].flatMap((key) => key ?? []);
  return [{ keys: [keys.join(" … ")], meaning: "Select a node", disabledReason: null }];
}

function keyText(key: string): string {
  return KEY_TEXTS.get(key) ?? key;
}

const KEY_TEXTS: ReadonlyMap<string, string> = new Map([
  ["ArrowLeft", "←"],
  ["ArrowRight", "→"],
  ["ArrowUp", "↑"],
  ["ArrowDown", "↓"],
  ["Escape", "Esc"],
  ["PageDown", "PgDn"],
  ["PageUp", "PgUp"],
]);

/** Gestures and navigation keys that are not commands. */
const OBJECT_ROWS: readonly KeyRow[] = [
  ["Tab", "Move through nodes, messages and entries"],
  ["← → ↑ ↓", "Move the focus to a neighboring object"],
  ["click", "Show a node, Ready, disk or partition in detail"],
  ["Enter", "Open the focused object’s menu"],
  ["right-click", "Open an object’s menu (or long-press)"],
  ["drag", "Drag across links to cut them"],
].map(([keys = "", meaning = ""]) => ({ keys: [keys], meaning, disabledReason: null }));
