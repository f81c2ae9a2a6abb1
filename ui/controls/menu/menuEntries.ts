import type { Command, Submenu } from "../command/command.ts";

/** A menu item. `startsSection` puts a separator before it. */
export type MenuEntry = { readonly startsSection: boolean } & (
  | { readonly kind: "command"; readonly command: Command }
  | {
      readonly kind: "submenu";
      readonly submenu: Submenu;
      readonly commands: readonly Command[];
    }
);

/** The items of the menu, or of its open submenu. */
export function menuEntries(
  commands: readonly Command[],
  opened: string | null,
): readonly MenuEntry[] {
  const shown =
    opened === null ? commands : commands.filter(({ submenu }) => submenu?.name === opened);
  const seen = new Set<string>();
  const entries: MenuEntry[] = [];
  let section: string | null = null;
  for (const command of shown) {
    const { submenu } = command;
    const startsSection = section !== null && command.section !== section;
    if (submenu === undefined || opened !== null) {
      entries.push({ kind: "command", command, startsSection });
    } else if (!seen.has(submenu.name)) {
      seen.add(submenu.name);
      const own = commands.filter((one) => one.submenu?.name === submenu.name);
      // Adjacent submenus get no separator.
      const follows = entries.at(-1)?.kind === "submenu";
      entries.push({
        kind: "submenu",
        submenu,
        commands: own,
        startsSection: startsSection && !follows,
      });
    } else continue;
    ({ section } = command);
  }
  return entries;
}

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
