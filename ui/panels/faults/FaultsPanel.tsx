import type { RequestFaultView } from "@chronik/core/view";
import { unsupportedReason } from "../../controls/command/realBrokers.ts";
import { lostAcknowledgment } from "../../controls/command/requestFaultCommands.ts";
import { useAct, usePage, useView } from "../../pageContext.ts";
import { selectPartition } from "../../shared/selectPartition.ts";
import { FaultForm } from "./FaultForm.tsx";

const NO_FAULTS: readonly RequestFaultView[] = [];

/** Injects faults into client requests, and lists them with their hits. */
export function FaultsPanel() {
  const disabledReason = useView(({ realBrokers }) =>
    realBrokers == null ? null : unsupportedReason("injectFault", realBrokers),
  );
  return (
    <section className="cluster request-faults" aria-label="Faults">
      {disabledReason === null ? (
        <>
          <Demonstration />
          <FaultForm />
          <FaultList />
        </>
      ) : (
        <p className="small quiet">{disabledReason}</p>
      )}
    </section>
  );
}

function Demonstration() {
  const { dispatch, store } = usePage();
  const hasPartition = useView((state) => selectPartition(state) !== null);
  const start = (idempotent: boolean): void => {
    for (const effect of lostAcknowledgment(store.getState(), idempotent)) {
      if (effect.kind === "intent") dispatch(effect.intent);
    }
  };
  return (
    <div className="buttons-row small" role="group" aria-label="Lose an acknowledgment">
      <span className="grow">Lose an acknowledgment</span>
      {[false, true].map((idempotent) => (
        <button
          key={`${idempotent}`}
          type="button"
          className="button small-button"
          title="Sends a record to the selected partition and drops the response, so that c1 retries"
          disabled={!hasPartition}
          onClick={() => start(idempotent)}
        >
          {idempotent ? "with" : "without"} idempotence
        </button>
      ))}
    </div>
  );
}

function FaultList() {
  const faults = useView(({ world }) => world?.requestFaults ?? NO_FAULTS);
  if (faults.length === 0) {
    return (
      <p className="small quiet">A fault hits the client requests that match all its fields.</p>
    );
  }
  return (
    <ul className="fault-list small" aria-label="Request faults">
      {faults.toReversed().map((fault) => (
        <Fault key={fault.id} {...fault} />
      ))}
    </ul>
  );
}

function Fault({ id, text, hits, isActive, lastHit }: RequestFaultView) {
  const { dispatch } = usePage();
  const act = useAct();
  const count = `${hits} ${hits === 1 ? "hit" : "hits"}`;
  return (
    <li>
      <span className={isActive ? "grow" : "grow quiet"}>
        <b>Fault {id}:</b> {text}.
      </span>{" "}
      {lastHit === null ? (
        <span className="quiet">{count}</span>
      ) : (
        <button
          type="button"
          className="link strong"
          title="Show the last request that it hit"
          onClick={() => dispatch({ kind: "inspect", what: { kind: "received", id: lastHit } })}
        >
          {count}
        </button>
      )}{" "}
      {isActive ? (
        <button
          type="button"
          className="button small-button"
          aria-label={`Remove fault ${id}`}
          onClick={() => act({ kind: "removeFault", fault: id })}
        >
          Remove
        </button>
      ) : (
        <span className="quiet">ended</span>
      )}
    </li>
  );
}
