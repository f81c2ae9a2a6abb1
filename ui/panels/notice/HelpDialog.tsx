import { CheckField } from "../../controls/form/fields.tsx";
import { useIsPhone } from "../../shared/layout.ts";
import { useMedia } from "../../shared/hooks/useMotion.ts";
import { setSingleKeys, useSingleKeys } from "../../controls/keyboard.ts";
import { usePage, useView } from "../../pageContext.ts";
import { helpGroups } from "./helpGroups.ts";
import type { KeyGroup } from "./helpGroups.ts";
import { Dialog } from "./Dialog.tsx";

/** Lists the touch gestures and keyboard shortcuts. Phones get only the gestures. */
export function HelpDialog({ onClose }: { onClose: () => void }) {
  const { store } = usePage();
  const isPhone = useIsPhone();
  const isTouch = useMedia("(pointer: coarse)");
  // Re-render only when another node is selected. Otherwise the rows keep the state they had when help was
  // opened.
  useView((state) => state.selectedNode);
  return (
    <Dialog name="Help" title={isTouch ? "Help" : "Keyboard shortcuts"} onClose={onClose}>
      {isTouch ? <Touch /> : null}
      {isTouch && isPhone ? null : (
        <>
          <SingleKeys />
          {helpGroups(store.getState()).map((group) => (
            <Group key={group.title} group={group} />
          ))}
        </>
      )}
      <a className="small quiet" href="./third-party-notices.txt" target="_blank">
        Third-party notices
      </a>
    </Dialog>
  );
}

function Touch() {
  return (
    <section aria-label="Touch gestures">
      <h2>Touch gestures</h2>
      <dl className="touch-list">
        {TOUCHES.map(([touch, meaning]) => (
          <div key={touch}>
            <dt>{touch}</dt>
            <dd>{meaning}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

const TOUCHES = [
  ["Tap an object", "Show a node, Ready, disk or partition in detail, with its actions"],
  ["Long-press", "Open an object’s menu, which includes Why?"],
  ["Drag across links", "Cut the links"],
  ["Drag the time bar", "Move backward or forward in time"],
  ["Tap an event", "Jump to the event"],
  ["Tap a dotted term", "Show its definition"],
  ["Tap the magnifier", "Search for any command"],
] as const;

function SingleKeys() {
  const on = useSingleKeys();
  return (
    <CheckField
      label="Single-key shortcuts"
      title="When off, only Space, the arrow keys, Escape and Ctrl+K work"
      checked={on}
      onChange={setSingleKeys}
    />
  );
}

function Group({ group: { title, rows } }: { group: KeyGroup }) {
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      <dl className="key-list">
        {rows.map(({ keys, meaning, disabledReason }) => (
          <div key={`${keys.join()} ${meaning}`}>
            <dt>
              {keys.map((key) => (
                <kbd key={key}>{key}</kbd>
              ))}
            </dt>
            <dd className={disabledReason === null ? "" : "quiet"} title={disabledReason ?? ""}>
              {meaning}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
