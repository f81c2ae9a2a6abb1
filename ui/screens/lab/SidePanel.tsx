import { AdminPanel } from "../../panels/admin/AdminPanel.tsx";
import { ClientsPanel } from "../../panels/clients/ClientsPanel.tsx";
import { ComparePanel } from "../../panels/compare/ComparePanel.tsx";
import { FaultsPanel } from "../../panels/faults/FaultsPanel.tsx";
import { PanelSwitch } from "./PanelSwitch.tsx";
import { RequestPanel } from "../../panels/request/RequestPanel.tsx";
import { PartitionsPanel } from "../../partitions/PartitionsPanel.tsx";
import type { SidePanelChoice } from "./sidePanelChoice.ts";

const COMPONENTS = {
  Partitions: PartitionsPanel,
  Clients: ClientsPanel,
  Faults: FaultsPanel,
  Admin: AdminPanel,
  Request: RequestPanel,
  Compare: ComparePanel,
};

/** The selected cluster panel, with a switch to the others. */
export function SidePanel({ choice: { shown, show } }: { choice: SidePanelChoice }) {
  const Panel = COMPONENTS[shown];
  const head = (
    <PanelSwitch label="Cluster panels" tab="Partitions" shown={shown} onChoose={show} />
  );
  return <Panel head={head} show={show} />;
}
