import { commandLabel } from "@chronik/core/view";
import type { ActionBody } from "@chronik/core/view";
import type { Intent, NewClient } from "../../page.ts";

/**
 * An action that the user can take. Menus, shortcuts, the palette and help all read the same commands, so
 * each name and each reason for being disabled is written once.
 */
export interface Command {
  /** Must stay stable: the palette stores recent commands by id. */
  readonly id: string;
  /** The full name: "Power off n1". */
  readonly name: string;
  /**
   * The label in a menu that already names the object. Must be a substring of `name`, which is the default.
   */
  readonly short?: string;
  /** Replaces a name with Kafka's words in the paper's scenarios. Null leaves the command out there. */
  readonly plainName?: string | null;
  /** Extra search terms. */
  readonly words?: string;
  /** In the format of `pressedKey`: "K", "Shift+B", "Space". */
  readonly key?: string;
  /** Why the command is disabled, in one sentence; null if it is enabled. */
  readonly disabledReason: string | null;
  /** The checked state; absent unless the command is a toggle or one of several options. */
  readonly isOn?: boolean;
  /** Menus draw a separator between sections. */
  readonly section: string;
  readonly submenu?: Submenu;
  /** Applied in order. */
  readonly does: readonly Effect[];
}

/** A submenu of checkboxes ("any") or radio items ("one"). */
export interface Submenu {
  readonly name: string;
  /** The label in the parent menu. */
  readonly short: string;
  readonly picks: "one" | "any";
  /** Whether a long menu shows it before "More…". */
  readonly isMain?: true;
  /** Whether its commands are steps that enable each other, so that a menu also shows the disabled ones. */
  readonly isSequence?: true;
}

/** An intent, or a change that affects only the page layout. */
export type Effect =
  | { readonly kind: "intent"; readonly intent: Intent }
  /** Opens or closes a dialog. */
  | { readonly kind: "dialog"; readonly name: DialogName }
  /** Opens a URL in another tab. */
  | { readonly kind: "tab"; readonly url: string }
  /** Leaves a dialog, a field or the selection. */
  | { readonly kind: "escape" }
  /** Focuses the element with this id, once it is mounted. */
  | { readonly kind: "focus"; readonly id: string }
  /** Explains an object at `atUs`, or else at the displayed time. */
  | { readonly kind: "why"; readonly ref: string; readonly atUs?: number | undefined }
  /** Opens the palette with this text filled in. */
  | { readonly kind: "palette"; readonly text: string }
  | { readonly kind: "menu"; readonly ref: string; readonly submenu?: string };

export type DialogName = "cluster" | "glossary" | "help" | "scorecard" | "share";

export const does = (intent: Intent): readonly Effect[] => [{ kind: "intent", intent }];

export const acts = (action: ActionBody): readonly Effect[] => does({ kind: "act", action });

/** The label and effect of a command that takes one action. `target` defaults to the action's nodes. */
export const forAction = (
  action: ActionBody,
  target?: string,
): Pick<Command, "name" | "short" | "does"> => ({
  ...commandLabel(action, target),
  does: acts(action),
});

export const starts = (client: NewClient): readonly Effect[] =>
  does({ kind: "startClient", client });

export const shows = (name: DialogName): readonly Effect[] => [{ kind: "dialog", name }];

/** The reason paired with the first true condition, or null. */
export function firstReason(
  ...obstacles: readonly (readonly [isThere: boolean, reason: string])[]
): string | null {
  return obstacles.find(([isThere]) => isThere)?.[1] ?? null;
}

export const isSingleKey = ({ key }: Command): boolean =>
  key !== undefined && (key.startsWith("Shift+") || key.length === 1);

/** Shortcuts act only on the selected object, so commands for other objects show none. */
export function withoutKey(command: Command): Command {
  const { key: _, ...rest } = command;
  return rest;
}

/**
 * Whether two command lists would render identically. If so, their effects differ at most in numeric values.
 */
export function areSameCommands(some: readonly Command[], others: readonly Command[]): boolean {
  return some.length === others.length && some.every((command, at) => isSame(command, others[at]));
}

function isSame(one: Command, other: Command | undefined): boolean {
  return (
    one.id === other?.id &&
    one.name === other.name &&
    one.short === other.short &&
    one.section === other.section &&
    one.disabledReason === other.disabledReason &&
    one.isOn === other.isOn
  );
}
