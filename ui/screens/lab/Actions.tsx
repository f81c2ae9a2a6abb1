import { isSameList } from "@chronik/core/view";
import { group } from "d3-array";
import { useRef } from "react";
import type { MouseEvent, ReactNode } from "react";
import { areSameCommands } from "../../controls/command/command.ts";
import type { Command } from "../../controls/command/command.ts";
import { perform } from "../../controls/command/perform.ts";
import { usePage, useView } from "../../pageContext.ts";
import { AllInboxes } from "../../scenes/board/Inboxes.tsx";
import { Icon } from "../../shared/glyph/Icon.tsx";
import type { IconName } from "../../shared/glyph/Icon.tsx";
import { ProduceForm } from "./ProduceForm.tsx";
import {
  LEADER,
  PLAIN,
  PRIMARY,
  THREE,
  actionInputs,
  selectionActions,
} from "./selectionActions.ts";
import { showsBoard } from "./tools/tabs.ts";

/** These selections have a main action of their own. */
const WITHOUT_RECORDS: ReadonlySet<string> = new Set([
  "ready",
  "disk",
  "group",
  "transaction",
  "message",
]);
/** The classes of the sections that have no heading. */
const UNTITLED: Readonly<Record<string, string>> = {
  [PRIMARY]: "main-action",
  [LEADER]: "action-group",
  [THREE]: "action-group of-three",
  [PLAIN]: "action-group",
};

/** The primary actions, or the selection's own actions and faults. */
export function Actions(): ReactNode {
  const selection = useView((state) => state.selection);
  const sections = group(useActions(), ({ section }) => section);
  const manualGroup = useView((state) => {
    const followed = state.world?.raft.followed;
    return followed?.isManual && showsBoard(state) ? followed.partition : null;
  });
  const node = selection !== null && "node" in selection ? selection.node : null;
  const kind = selection?.kind;
  const sends = kind === undefined || !WITHOUT_RECORDS.has(kind);
  return (
    <section className="lab-actions" aria-label={node === null ? "Actions" : `Actions on ${node}`}>
      {manualGroup === null ? null : <AllInboxes raftGroup={manualGroup} />}
      {sends ? <ProduceForm hasFields={kind === "partition"} /> : null}
      {[...sections].map(([title, commands]) => (
        <div key={title} className={UNTITLED[title] ?? "action-group"}>
          {title in UNTITLED ? null : <h2>{title}</h2>}
          {commands.map((command, at) => (
            // A button keeps the focus when its command changes, as from Power off to Restart.
            <Action key={at} command={command} />
          ))}
        </div>
      ))}
    </section>
  );
}

/** The list keeps its identity while the buttons would look the same. */
function useActions(): readonly Command[] {
  const last = useRef<{ inputs: readonly unknown[]; actions: readonly Command[] }>({
    inputs: [],
    actions: [],
  });
  return useView((state) => {
    const { inputs: seen, actions } = last.current;
    const inputs = actionInputs(state);
    if (isSameList(seen, inputs)) return actions;
    const next = selectionActions(state);
    last.current = { inputs, actions: areSameCommands(actions, next) ? actions : next };
    return last.current.actions;
  });
}

/** The icons of the large buttons, by the start of their command's id. */
const ICONS: Readonly<Record<string, IconName>> = {
  kill: "power",
  restart: "power",
  cut: "scissors",
  finish: "next",
  deliver: "send",
  drop: "bad",
  nextMoment: "next",
};

function Action({ command }: { readonly command: Command }): ReactNode {
  const page = usePage();
  const { id, name, short = name, section, isOn, disabledReason, does } = command;
  const opensMenu = does[0]?.kind === "menu";
  const icon = section in UNTITLED ? ICONS[id.replace(/:.*/, "")] : undefined;
  const isSwitch = isOn !== undefined;
  const press = ({ currentTarget }: MouseEvent): void => {
    // The rendered command's numbers may be stale.
    const current = selectionActions(page.store.getState()).find((one) => one.id === id);
    perform(current ?? command, page, currentTarget.getBoundingClientRect());
  };
  return (
    <button
      type="button"
      className={section === LEADER ? "action large" : "action"}
      role={isSwitch ? "switch" : undefined}
      aria-checked={isOn}
      aria-haspopup={opensMenu ? "menu" : undefined}
      title={disabledReason ?? name}
      // A button that disables itself, such as Kill the leader, must keep the focus.
      aria-disabled={disabledReason !== null}
      onClick={press}
    >
      {icon === undefined ? null : <Icon name={icon} />}
      <span className="cut-short">{short}</span>
      {opensMenu ? <Icon name="down" /> : null}
    </button>
  );
}
