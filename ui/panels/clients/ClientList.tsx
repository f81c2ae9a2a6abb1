import type { ClientView } from "@chronik/core/view";
import { useAct, usePage, useView } from "../../pageContext.ts";

const NO_CLIENTS: readonly ClientView[] = [];
/** A consumer reports one position per partition, so the list can be long. */
const FACTS_MAX = 4;

export function ClientList() {
  const clients = useView((state) => state.world?.clients ?? NO_CLIENTS);
  if (clients.length === 0) return null;
  return (
    <>
      <h2>Running</h2>
      <ul className="tool-list" aria-label="Running clients">
        {clients.map((client) => (
          <Client key={client.name} client={client} />
        ))}
      </ul>
    </>
  );
}

function Client({ client }: { client: ClientView }) {
  const act = useAct();
  const { dispatch } = usePage();
  const { name, id, kind, what, state, isStopping, facts } = client;
  const texts = facts.map(({ what, number }) => `${what} ${number}`);
  const rest = texts.length - FACTS_MAX;
  const stop = (crash: boolean): void => act({ kind: "stopClient", client: id, crash });
  return (
    <li>
      <div className="grow">
        <p>
          <b>{name}</b> {what},{" "}
          <span className={state === "failed" ? "tone-bad" : "quiet"}>{state}</span>
        </p>
        <p className="quiet client-facts" title={texts.join(", ")}>
          {texts.slice(0, FACTS_MAX).join(", ")}
          {rest > 0 ? ` and ${rest} more` : ""}
        </p>
      </div>
      {kind === "guest" ? (
        <button
          type="button"
          className="button small-button"
          aria-label={`Requests from ${what}`}
          onClick={() => dispatch({ kind: "inspect", what: { kind: "guest", clientId: what } })}
        >
          Requests
        </button>
      ) : (
        <>
          <button
            type="button"
            className="button small-button"
            aria-label={`Stop ${name}`}
            title="Finishes pending work, then stops"
            disabled={isStopping}
            onClick={() => stop(false)}
          >
            Stop
          </button>
          <button
            type="button"
            className="button small-button"
            aria-label={`Crash ${name}`}
            title="Stops immediately, without finishing pending work"
            onClick={() => stop(true)}
          >
            Crash
          </button>
        </>
      )}
    </li>
  );
}
