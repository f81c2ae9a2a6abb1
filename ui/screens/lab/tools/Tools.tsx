import { useId } from "react";
import type { KeyboardEvent, MouseEvent, ReactNode } from "react";
import { isPlain } from "../../../controls/command/groupScope.ts";
import { TOOLS_BUTTON } from "../../../controls/focusTargets.ts";
import { Events } from "../../../controls/time/Events.tsx";
import { usePage, useView } from "../../../pageContext.ts";
import { AdminPanel } from "../../../panels/admin/AdminPanel.tsx";
import { ClientsPanel } from "../../../panels/clients/ClientsPanel.tsx";
import { takeFocus } from "../../../shared/frame.ts";
import { Icon } from "../../../shared/glyph/Icon.tsx";
import { keyOf, modifierOf } from "../../../shared/keys.ts";
import { selectionTitle } from "../selection.ts";
import { PlainClient, PlainCluster } from "./PlainTools.tsx";
import { TABS } from "./tabs.ts";
import type { Tab } from "./tabs.ts";

const PANELS: Readonly<Record<Tab, ReactNode>> = {
  clients: <ClientsPanel />,
  admin: <AdminPanel />,
  events: <Events isTab />,
};

const PLAIN_PANELS: typeof PANELS = {
  ...PANELS,
  clients: <PlainClient />,
  admin: <PlainCluster />,
};

/** A new panel takes the focus rather than its tab, which would keep Space and the arrows from controlling time. */
function focusPanel(panel: HTMLElement | null): void {
  if (document.activeElement?.closest(".tools") == null) takeFocus(panel);
}

/** The sheet of tools. It takes the ring's place, so that the board shows their effect. */
export function Tools({ tab }: { readonly tab: Tab }): ReactNode {
  const { dispatch } = usePage();
  const id = useId();
  const panels = useView(isPlain) ? PLAIN_PANELS : PANELS;
  const close = ({ detail }: MouseEvent): void => {
    if (detail === 0) takeFocus(document.getElementById(TOOLS_BUTTON));
    dispatch({ kind: "select", selection: null });
  };
  const walkTabs = (event: KeyboardEvent): void => {
    const at = TABS.indexOf(tab);
    const to = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: -1 }[keyOf(event)];
    if (to === undefined || modifierOf(event) !== null) return;
    event.preventDefault();
    const kind = TABS.at(to % TABS.length)!;
    takeFocus(document.getElementById(id + kind));
    dispatch({ kind: "select", selection: { kind } });
  };
  return (
    <div className="tools">
      <div className="tools-head">
        <div role="tablist" aria-label="Tools" onKeyDown={walkTabs}>
          {TABS.map((kind) => (
            <button
              key={kind}
              id={id + kind}
              type="button"
              role="tab"
              aria-selected={kind === tab}
              aria-controls={kind === tab ? id : undefined}
              tabIndex={kind === tab ? 0 : -1}
              onClick={() => dispatch({ kind: "select", selection: { kind } })}
            >
              {selectionTitle({ kind })}
            </button>
          ))}
        </div>
        <button
          type="button"
          className="button bare icon-only"
          aria-label="Close the tools"
          onClick={close}
        >
          <Icon name="bad" />
        </button>
      </div>
      <div
        key={tab}
        ref={focusPanel}
        id={id}
        className="tools-panel"
        role="tabpanel"
        aria-labelledby={id + tab}
        tabIndex={-1}
      >
        {panels[tab]}
      </div>
    </div>
  );
}
