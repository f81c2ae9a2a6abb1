import type { ReceivedView } from "@chronik/core/view";
import { usePage, useView } from "../../pageContext.ts";
import { formatSeconds, spanText } from "../../shared/timeText.ts";
import { TableHead } from "../../shared/TableHead.tsx";

const NOTHING: readonly ReceivedView[] = [];

interface ReceivedProps {
  readonly title: string;
  /** Which endpoint of each request to list. */
  readonly other: "from" | "to";
}

/** The latest requests that a node received from clients, or that an external client sent, newest first. */
export function Received({ title, other }: ReceivedProps) {
  const { dispatch } = usePage();
  const received = useView(({ world }) => world?.inspection?.received ?? NOTHING);
  return (
    <>
      <h2>{title}</h2>
      {received.length === 0 ? (
        <p className="small quiet">No requests yet.</p>
      ) : (
        <table className="facts-table small">
          <TableHead columns={["time", other, "request", "response"]} />
          <tbody>
            {received.toReversed().map((one) => (
              <tr key={one.id}>
                <td>{formatSeconds(one.atUs)}</td>
                <td>{one[other]}</td>
                <td>
                  <button
                    type="button"
                    className="link"
                    title={one.text}
                    onClick={() =>
                      dispatch({ kind: "inspect", what: { kind: "received", id: one.id } })
                    }
                  >
                    {one.api}
                  </button>{" "}
                  <span className="quiet">v{one.apiVersion}</span>
                </td>
                <Response request={one} />
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </>
  );
}

function Response({ request }: { request: ReceivedView }) {
  const { atUs, answeredAtUs, errorName, errorCode, isRetriable, fault } = request;
  if (fault !== undefined) return <td className="tone-bad">{fault}</td>;
  if (answeredAtUs === null) return <td className="quiet">pending</td>;
  if (errorName === null)
    return (
      <td>{answeredAtUs === atUs ? "immediate" : `after ${spanText(answeredAtUs - atUs)}`}</td>
    );
  return (
    <td className="tone-bad">
      {errorName} ({errorCode}), {isRetriable ? "the client retries" : "the client does not retry"}
    </td>
  );
}
