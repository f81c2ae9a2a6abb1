import { useEffect, useId, useRef, useState } from "react";
import type { KeyboardEvent } from "react";
import type { Command } from "../command/command.ts";
import { useOverlayPopover } from "../gesture/useOverlayPopover.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { usePage, useView } from "../../pageContext.ts";
import { recentIds, remember } from "./recent.ts";
import { areSameCommands } from "../command/command.ts";
import type { PageState, ScenarioTitle } from "../../page.ts";
import { inOrderOf, paletteOptions } from "./paletteOptions.ts";
import { keyOf } from "../../shared/keys.ts";

interface PaletteProps {
  /** The field's initial text. */
  readonly text: string;
  readonly onPerform: (command: Command) => void;
  readonly onClose: () => void;
}

/** The command palette: searches all commands. */
export function Palette({ text: first, onPerform, onClose }: PaletteProps) {
  const { scenarios } = usePage();
  const [text, setText] = useState(first);
  const [active, setActive] = useState(0);
  const [recent] = useState(recentIds);
  const root = useRef<HTMLDivElement>(null);
  const popover = useOverlayPopover(root);
  const list = useId();
  const options = usePaletteOptions(text, recent, scenarios);
  const chosen = options[Math.min(active, options.length - 1)];
  const optionId = (at: number): string => `${list}-${at}`;

  useEffect(() => {
    document.getElementById(`${list}-${active}`)?.scrollIntoView({ block: "nearest" });
  }, [list, active]);

  const choose = (command: Command | undefined): void => {
    if (command === undefined || command.disabledReason !== null) return;
    if (command.section !== "phrase") remember(command.id);
    onClose();
    onPerform(command);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const moved = movedTo(keyOf(event), active, options.length);
    if (moved !== null) setActive(moved);
    else if (keyOf(event) === "Enter") choose(chosen);
    else if (keyOf(event) === "Escape" || keyOf(event) === "Tab") onClose();
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  return (
    <div ref={root} {...popover} className="sheet palette" role="dialog" aria-label="Commands">
      <input
        role="combobox"
        aria-label="Command"
        aria-expanded="true"
        aria-controls={list}
        aria-autocomplete="list"
        {...(options.length === 0 ? {} : { "aria-activedescendant": optionId(active) })}
        placeholder="Type a command"
        autoComplete="off"
        autoCapitalize="off"
        spellCheck={false}
        autoFocus
        maxLength={200}
        value={text}
        onKeyDown={onKeyDown}
        onChange={({ target }) => {
          setText(target.value);
          setActive(0);
        }}
      />
      <ul id={list} role="listbox" aria-label="Commands">
        {options.map((command, at) => (
          <Option
            key={command.id}
            id={optionId(at)}
            command={command}
            isActive={at === active}
            onChoose={() => choose(command)}
          />
        ))}
      </ul>
      {options.length === 0 ? (
        <p className="small quiet">No command matches. Press Escape to go back.</p>
      ) : null}
    </div>
  );
}

interface OptionProps {
  readonly id: string;
  readonly command: Command;
  readonly isActive: boolean;
  readonly onChoose: () => void;
}

function Option({ id, command, isActive, onChoose }: OptionProps) {
  const { name, key, disabledReason, isOn } = command;
  return (
    <li
      id={id}
      role="option"
      aria-selected={isActive}
      aria-label={name}
      {...(disabledReason === null ? {} : { "aria-disabled": true, title: disabledReason })}
      onClick={onChoose}
    >
      <span>
        {isOn === true ? <Icon name="check" /> : null} {name}
        {disabledReason === null ? null : <span className="micro reason">{disabledReason}</span>}
      </span>
      {key === undefined ? null : <kbd>{key}</kbd>}
    </li>
  );
}

const PAGE_OPTIONS = 8;

/** The option index that a navigation key moves to; null for other keys. */
function movedTo(key: string, from: number, count: number): number | null {
  const last = Math.max(0, count - 1);
  switch (key) {
    case "ArrowDown":
      return from >= last ? 0 : from + 1;
    case "ArrowUp":
      return from <= 0 ? last : from - 1;
    case "PageDown":
      return Math.min(last, from + PAGE_OPTIONS);
    case "PageUp":
      return Math.max(0, from - PAGE_OPTIONS);
    default:
      return null;
  }
}

/**
 * The options for a query. The cluster keeps running, so commands can become enabled or disabled, but their
 * order stays fixed because the user may be about to click one.
 */
function usePaletteOptions(
  text: string,
  recent: readonly string[],
  titles: readonly ScenarioTitle[],
): readonly Command[] {
  const last = useRef<{ text: string; titles: readonly ScenarioTitle[]; of: PageState } | null>(
    null,
  );
  const options = useRef<readonly Command[]>([]);
  return useView((state) => {
    const before = last.current;
    const isSameSearch = before?.text === text && before.titles === titles;
    if (isSameSearch && before.of === state) return options.current;
    last.current = { text, titles, of: state };
    const found = paletteOptions(text, state, recent, titles);
    const now = isSameSearch ? inOrderOf(options.current, found) : found;
    if (!areSameCommands(options.current, now)) options.current = now;
    return options.current;
  });
}
