import type { Command, Submenu } from "../command/command.ts";

/** A menu item: a command, or a submenu with its items. */
export type MenuEntry =
  | { readonly kind: "command"; readonly command: Command }
  | { readonly kind: "submenu"; readonly submenu: Submenu; readonly entries: readonly MenuEntry[] };

const MORE: Submenu = { name: "More…", short: "More…", picks: "any" };
const ITEMS_BEFORE_MORE = 6;

/** The commands that a long menu shows before "More…", by the start of their id. Earlier ones win if there are too many. */
const MAIN_IDS = Object.values({
  any: ["why"],
  manual: ["deliverInbox", "heartbeat"],
  node: [
    "kill",
    "restart",
    "timeOut",
    "cut",
    "shutDown",
    "pause",
    "killProcess",
    "repair",
    "removeNode",
    "voter",
  ],
  disk: ["fault:lyingSync", "fault:slow", "tear", "failSync", "flipBit", "wipeDisk"],
  partition: ["send", "read", "reassign", "cancelMove", "producer", "consumer"],
  client: ["commit", "abort", "crash"],
}).flat();

function rankOf(entry: MenuEntry): number {
  if (entry.kind === "submenu" && entry.submenu.isMain) return 0;
  const rank = MAIN_IDS.findIndex(
    (id) => entry.kind === "command" && entry.command.id.startsWith(`${id}:`),
  );
  return rank < 0 ? MAIN_IDS.length : rank;
}

/** A menu's main items, or those that a lesson has `chosen`, and then "More…" with the others. */
export function menuEntries(
  commands: readonly Command[],
  chosen: readonly Command[] | null = null,
): readonly MenuEntry[] {
  const all = withSubmenus(commands);
  const first = chosen === null ? mainEntries(all) : withSubmenus(chosen);
  const keys = new Set(first.map(entryKey));
  const entries = all
    .filter((entry) => !keys.has(entryKey(entry)))
    .sort((a, b) => Number(a.kind === "command") - Number(b.kind === "command"));
  return entries.length === 0 ? first : [...first, { kind: "submenu", submenu: MORE, entries }];
}

function mainEntries(all: readonly MenuEntry[]): readonly MenuEntry[] {
  // "More…" takes a line too, so it never hides a single item.
  if (all.length <= ITEMS_BEFORE_MORE + 1) return all;
  const ranked = all.toSorted((a, b) => rankOf(a) - rankOf(b));
  return all.filter((entry) => ranked.indexOf(entry) < ITEMS_BEFORE_MORE);
}

/** Each submenu takes the place of its first command. */
function withSubmenus(commands: readonly Command[]): readonly MenuEntry[] {
  const item = (command: Command): MenuEntry => ({ kind: "command", command });
  return commands.flatMap((command): MenuEntry | readonly MenuEntry[] => {
    const { submenu } = command;
    if (submenu === undefined) return item(command);
    const own = commands.filter((one) => one.submenu?.name === submenu.name);
    return own[0] === command ? { kind: "submenu", submenu, entries: own.map(item) } : [];
  });
}

/**
 * Hides the disabled commands, except for a selected option, the steps of a sequence, and those already `shown`, which may be under
 * the pointer or have the focus. If nothing applies, all stay to give their reasons.
 */
export function applicable(
  commands: readonly Command[],
  shown: readonly Command[] = [],
): readonly Command[] {
  const kept = commands.filter(
    ({ id, disabledReason, isOn, submenu }) =>
      disabledReason === null ||
      isOn === true ||
      submenu?.isSequence === true ||
      shown.some((one) => one.id === id),
  );
  return kept.length === 0 ? commands : kept;
}

/** A submenu's items and the name of the submenu that contains it; null if there is no such submenu. */
export function findSubmenu(
  entries: readonly MenuEntry[],
  name: string | null,
  parent: string | null = null,
): { readonly entries: readonly MenuEntry[]; readonly parent: string | null } | null {
  for (const entry of entries) {
    if (entry.kind === "command") continue;
    if (entry.submenu.name === name) return { entries: entry.entries, parent };
    const found = findSubmenu(entry.entries, name, entry.submenu.name);
    if (found !== null) return found;
  }
  return null;
}

/** Whether a separator precedes an item. Adjacent submenus get none, nor do adjacent one-item sections. */
export function startsSection(entries: readonly MenuEntry[], at: number): boolean {
  const [earlier, previous, own, next] = [-2, -1, 0, 1].map((offset) => {
    const entry = entries[at + offset];
    return entry?.kind === "command" ? entry.command.section : entry?.kind;
  });
  return at > 0 && own !== previous && (earlier === previous || own === next);
}

/** Two messages can have the same name, and a lesson can rename a command. */
const entryKey = (entry: MenuEntry): string =>
  entry.kind === "submenu" ? entry.submenu.name : `${entry.command.id} ${entry.command.name}`;

export const entryText = (entry: MenuEntry): string =>
  entry.kind === "submenu" ? entry.submenu.short : (entry.command.short ?? entry.command.name);

/** The index of the next item after the focused one that starts with `letters`. */
export function typedAhead(texts: readonly string[], letters: string, from: number): number | null {
  const wanted = letters.toLowerCase();
  // A single letter moves on to the next match; a longer prefix can still match the focused item.
  const start = letters.length > 1 ? from : from + 1;
  for (let step = 0; step < texts.length; step++) {
    const at = (start + step) % texts.length;
    if (texts[at]?.toLowerCase().startsWith(wanted) === true) return at;
  }
  return null;
}
