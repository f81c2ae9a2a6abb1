import { useEffect, useLayoutEffect, useRef, useState } from "react";
import type { KeyboardEvent } from "react";
import type { Command } from "../command/command.ts";
import type { ObjectCommands } from "../command/objectCommands.ts";
import { useOverlayPopover } from "../gesture/useOverlayPopover.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { entryText, menuEntries, typedAhead } from "./menuEntries.ts";
import type { MenuEntry } from "./menuEntries.ts";
import { MenuItem } from "./MenuItem.tsx";
import { usePlaced } from "./usePlaced.ts";
import { objectCommands } from "../command/objectCommands.ts";
import { areSameCommands } from "../command/command.ts";
import type { PageState } from "../../page.ts";
import { useView } from "../../pageContext.ts";
import { storyCommands } from "./storyCommands.ts";
import { keyOf } from "../../shared/keys.ts";

interface MenuProps {
  /** The object's brush id. The object stays highlighted while the menu is open. */
  readonly of: string;
  /** List every command; otherwise Story mode shows only the main ones. */
  readonly isFull: boolean;
  /** The name of the submenu to start in. */
  readonly submenu: string | null;
  readonly at: DOMRectReadOnly;
  readonly onPerform: (command: Command) => void;
  readonly onClose: () => void;
}

/** An object's context menu. It closes when the object disappears. */
export function Menu({ of, isFull, ...placed }: MenuProps) {
  const { onClose } = placed;
  const own = useObjectCommands(of, isFull);
  useEffect(() => {
    if (own === null) onClose();
  }, [own, onClose]);
  return own === null ? null : (
    <section aria-label="Menu">
      <OpenMenu own={own} of={of} {...placed} />
    </section>
  );
}

interface OpenMenuProps extends Omit<MenuProps, "isFull"> {
  readonly own: ObjectCommands;
}

function OpenMenu({ own, of, submenu, at, onPerform, onClose }: OpenMenuProps) {
  const [opened, setOpened] = useState(
    own.commands.some((one) => one.submenu?.name === submenu) ? submenu : null,
  );
  const root = useRef<HTMLDivElement>(null);
  const entries = menuEntries(own.commands, opened);
  const popover = useOverlayPopover(root);
  usePlaced(root, at);
  useCloseOnWindowChange(onClose);
  const typeAhead = useTypeAhead();
  /** A long press opens the menu under the finger, and lifting that finger must not choose an item. */
  const wasPressed = useRef(false);
  /** The item that opened the current submenu; it gets the focus back when the submenu closes. */
  const submenuOpener = useRef<string | null>(null);
  useLayoutEffect(() => {
    const items = menuItems(root.current);
    const back = items.find((item) => item.ariaLabel === submenuOpener.current);
    (opened === null ? (back ?? items[0]) : (items[1] ?? items[0]))?.focus({ preventScroll: true });
  }, [opened]);

  const open = (name: string | null): void => {
    if (name !== null) submenuOpener.current = name;
    setOpened(name);
  };
  const choose = (entry: MenuEntry): void => {
    if (entry.kind === "submenu") {
      open(entry.submenu.name);
      return;
    }
    const { command } = entry;
    if (command.disabledReason !== null) return;
    // The menu stays open after a checkbox is toggled, so that the user can toggle others.
    if (command.submenu?.picks !== "any" || command.isOn === undefined) onClose();
    onPerform(command);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const items = menuItems(root.current);
    const from = items.findIndex((item) => item === document.activeElement);
    const focus = (index: number): void => items[(index + items.length) % items.length]?.focus();
    const handled = (() => {
      switch (keyOf(event)) {
        case "ArrowDown":
          focus(from + 1);
          return true;
        case "ArrowUp":
          focus(from - 1);
          return true;
        case "Home":
          focus(0);
          return true;
        case "End":
          focus(-1);
          return true;
        case "ArrowRight":
          if (items[from]?.ariaHasPopup === "menu") items[from].click();
          return true;
        case "ArrowLeft":
          if (opened !== null) open(null);
          return true;
        case "Escape":
          if (opened === null) onClose();
          else open(null);
          return true;
        case "Tab":
          onClose();
          return true;
        default: {
          if (keyOf(event).length !== 1 || keyOf(event) === " ") return false;
          const texts = items.map((item) => item.dataset["text"] ?? "");
          const found = typeAhead(texts, keyOf(event), from);
          if (found !== null) focus(found);
          return true;
        }
      }
    })();
    event.stopPropagation();
    if (handled) event.preventDefault();
  };
  return (
    <div
      ref={root}
      {...popover}
      className="menu"
      role="menu"
      // A long menu scrolls, and a scrollable element must be focusable.
      tabIndex={0}
      aria-label={opened ?? `Menu for ${own.title}`}
      data-ref={of}
      onKeyDown={onKeyDown}
      onPointerDown={() => {
        wasPressed.current = true;
      }}
      onClickCapture={(event) => {
        if (event.detail > 0 && !wasPressed.current) event.stopPropagation();
      }}
    >
      {opened === null ? null : (
        <button
          type="button"
          role="menuitem"
          className="menu-item back"
          tabIndex={-1}
          data-text="Back"
          onClick={() => open(null)}
        >
          <Icon name="previous" /> Back
        </button>
      )}
      {entries.map((entry) => (
        <MenuItem key={entryText(entry)} entry={entry} onChoose={() => choose(entry)} />
      ))}
    </div>
  );
}

function menuItems(root: HTMLElement | null): readonly HTMLElement[] {
  return [...(root?.querySelectorAll<HTMLElement>("[role^=menuitem]") ?? [])];
}

function useCloseOnWindowChange(onClose: () => void): void {
  useEffect(() => {
    addEventListener("blur", onClose);
    addEventListener("resize", onClose);
    return () => {
      removeEventListener("blur", onClose);
      removeEventListener("resize", onClose);
    };
  }, [onClose]);
}

const TYPE_AHEAD_RESET_MS = 500;

/** Letters typed in quick succession form one search string. */
function useTypeAhead(): (texts: readonly string[], letter: string, from: number) => number | null {
  const typed = useRef({ letters: "", atMs: 0 });
  return (texts, letter, from) => {
    const nowMs = performance.now();
    const isContinued = nowMs - typed.current.atMs < TYPE_AHEAD_RESET_MS;
    typed.current = { letters: isContinued ? typed.current.letters + letter : letter, atMs: nowMs };
    return typedAhead(texts, typed.current.letters, from);
  };
}

/**
 * An object's current commands. Story mode gets the short menu unless `isFull` is set. The result keeps its
 * identity while the menu would look the same.
 */
function useObjectCommands(ref: string, isFull: boolean): ObjectCommands | null {
  const last = useRef<ObjectCommands | null>(null);
  const seen = useRef<PageState | null>(null);
  return useView((state) => {
    if (seen.current === state) return last.current;
    seen.current = state;
    const isShort = state.density === "story" && !isFull;
    const now = (isShort ? storyCommands : objectCommands)(ref, state);
    if (!readsTheSame(last.current, now)) last.current = now;
    return last.current;
  });
}

function readsTheSame(one: ObjectCommands | null, other: ObjectCommands | null): boolean {
  if (one === null || other === null) return one === other;
  return areSameCommands(one.commands, other.commands);
}
