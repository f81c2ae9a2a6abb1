import type { LossView } from "@chronik/core/view";
import { ONLY_WATCHED } from "../../controls/command/realBrokers.ts";
import { useView } from "../../pageContext.ts";
import { reveal } from "../../shared/frame.ts";
import { FaultsPanel } from "../faults/FaultsPanel.tsx";
import { Requests } from "../request/Requests.tsx";
import { ClientList, StoppedClients } from "./ClientList.tsx";
import { Groups } from "./Groups.tsx";
import { Pending } from "./Pending.tsx";
import { StartClients } from "./StartClients.tsx";
import { Transactions } from "./Transactions.tsx";

/** The Clients tab. It scrolls to the part that is selected. */
export function ClientsPanel() {
  const isWatched = useView((state) => state.realBrokers === "watched");
  const kind = useView(({ selection }) => selection?.kind);
  return (
    <section aria-label="Clients">
      <h2 ref={kind === "clients" ? reveal : null}>Start a client</h2>
      {isWatched ? <p className="quiet">{ONLY_WATCHED}</p> : <StartClients />}
      <ClientList />
      <StoppedClients />
      <Transactions />
      <Groups />
      {isWatched ? null : <FaultsPanel />}
      <div ref={kind === "requests" ? reveal : null}>
        <h2>Requests</h2>
        <Requests />
      </div>
      <Losses />
      <Pending />
    </section>
  );
}

const NO_LOSSES: readonly LossView[] = [];
const SHOWN_MAX = 20;

/** Lost records. A record sent with acks=1 or acks=all counts only if it was acknowledged. */
function Losses() {
  const losses = useView((state) => state.world?.losses ?? NO_LOSSES);
  if (losses.length === 0) return null;
  return (
    <section className="group small" aria-label="Lost records">
      <p className="tone-bad">
        <b>
          {losses.length} {losses.length === 1 ? "record" : "records"} lost
        </b>
      </p>
      <ul>
        {losses
          .slice(-SHOWN_MAX)
          .toReversed()
          .map(({ id, value, client, partition, acks, text }) => (
            <li key={id}>
              <b>{value}</b> from {client} to {partition}, acks={acks}{" "}
              <span className="quiet">{text}</span>
            </li>
          ))}
      </ul>
    </section>
  );
}
