import { Icon } from "../../shared/glyph/Icon.tsx";
import { entryText } from "./menuEntries.ts";
import type { MenuEntry } from "./menuEntries.ts";

/** A menu item. A disabled command shows the reason. */
export function MenuItem({ entry, onChoose }: { entry: MenuEntry; onChoose: () => void }) {
  const text = entryText(entry);
  const base = {
    type: "button",
    className: "menu-item",
    tabIndex: -1,
    "data-text": text,
    onClick: onChoose,
  } as const;
  if (entry.kind === "submenu") {
    return (
      <button {...base} role="menuitem" aria-haspopup="menu" aria-label={entry.submenu.name}>
        {text}
      </button>
    );
  }
  const { name, key, disabledReason, isOn, submenu } = entry.command;
  // A selected option needs no explanation.
  const reason = isOn === true ? null : disabledReason;
  return (
    <button
      {...base}
      role={ariaRole(isOn, submenu?.picks)}
      aria-label={name}
      {...(isOn === undefined ? {} : { "aria-checked": isOn })}
      {...(disabledReason === null ? {} : { "aria-disabled": true, title: disabledReason })}
      {...(key === undefined ? {} : { "aria-keyshortcuts": key })}
    >
      <span>
        {isOn === undefined ? null : (
          <span className="mark">{isOn ? <Icon name="check" /> : null}</span>
        )}
        {text}
        {reason === null ? null : <span className="micro reason">{reason}</span>}
      </span>
      {key === undefined ? null : <kbd>{key}</kbd>}
    </button>
  );
}

function ariaRole(isOn: boolean | undefined, picks: "one" | "any" | undefined) {
  if (isOn === undefined) return "menuitem";
  return picks === "one" ? "menuitemradio" : "menuitemcheckbox";
}
