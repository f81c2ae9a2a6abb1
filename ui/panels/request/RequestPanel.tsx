import type { LookupView, RecordStepView, RequestView } from "@chronik/core/view";
import { leaveSelection } from "../../controls/command/perform.ts";
import { usePage, useView } from "../../pageContext.ts";
import type { PageState } from "../../page.ts";
import { pendingOf, waitText } from "./pendingText.ts";
import { requestTitle, responseText } from "./requestText.ts";
import { formatSeconds, spanText } from "../../shared/timeText.ts";
import { Frames } from "./Frames.tsx";
import { Received } from "./Received.tsx";

/** One request with its outcome, its record's timeline and its bytes; or a list of requests. */
export function RequestPanel() {
  const page = usePage();
  const request = useView(inspectedRequest);
  const lookup = useView(lookupOfInspected);
  const list = useView(listTitle);
  const isNodeList = useView(({ inspected }) => inspected?.kind === "node");
  const inspection = useView((state) => state.world?.inspection ?? null);
  return (
    <section className="cluster" aria-label="Request">
      <button
        type="button"
        className="button small-button close-request"
        aria-label="Close the request"
        onClick={() => leaveSelection(page)}
      >
        Close
      </button>
      {request === null ? null : <Outcome request={request} />}
      {request === null ? null : <Steps sentAtUs={request.sentAtUs} />}
      {lookup === null ? null : <Trace lookup={lookup} />}
      {list !== null ? (
        <Received title={list} other={isNodeList ? "from" : "to"} />
      ) : inspection === null ? (
        <p className="small quiet">No bytes were recorded for this request.</p>
      ) : (
        <>
          {request === null ? <h2>{inspection.title}</h2> : null}
          {inspection.fault === undefined ? null : (
            <p className="small tone-bad">{inspection.fault}</p>
          )}
          {inspection.frames.map((frame) => (
            <Frames key={frame.title} frame={frame} />
          ))}
        </>
      )}
    </section>
  );
}

function Outcome({ request }: { request: RequestView }) {
  const pending = useView((state) => pendingOf(state, request));
  const partition = useView(({ world }) => world?.partitions[request.target] ?? null);
  const failed = request.state === "error" || request.state === "unanswered";
  const response = responseText(request);
  return (
    <>
      <h2>{requestTitle(request)}</h2>
      <p className="small">
        <span className="quiet">
          {request.client}, sent at {formatSeconds(request.sentAtUs)}
          {request.answeredAtUs === null ? "" : `, ended at ${formatSeconds(request.answeredAtUs)}`}
          .
        </span>{" "}
        <span className={failed ? "tone-bad" : ""}>
          {response ?? (pending === null ? "no response yet" : waitText(pending, partition))}
        </span>
      </p>
    </>
  );
}

function inspectedRequest({ world, inspected }: PageState): RequestView | null {
  if (inspected?.kind !== "request") return null;
  return world?.requests.find(({ id }) => id === inspected.id) ?? null;
}

/** Null unless a list of requests is being inspected. */
function listTitle({ world, inspected }: PageState): string | null {
  if (inspected?.kind === "guest") return `Requests from ${inspected.clientId}`;
  if (inspected?.kind !== "node") return null;
  const { id } = inspected;
  const node = Object.values(world?.nodes ?? {}).find((one) => one.id === id);
  return node === undefined ? null : `Requests received by ${node.name}`;
}

/** The receiver's leader lookup for the request. A fetch request has a lookup only if it was rejected. */
function lookupOfInspected(state: PageState): LookupView | null {
  const request = inspectedRequest(state);
  if (request?.kind !== "produce" && request?.kind !== "fetch") return null;
  const endsAtUs = request.answeredAtUs ?? Number.POSITIVE_INFINITY;
  const lookups = state.world?.lookups ?? [];
  return (
    lookups.find(
      ({ node, partition, atUs }) =>
        node === request.to &&
        partition === request.target &&
        atUs >= request.sentAtUs &&
        atUs <= endsAtUs,
    ) ?? null
  );
}

const NO_STEPS: readonly RecordStepView[] = [];

/** The record's timeline. Clicking a step jumps to it. */
function Steps({ sentAtUs }: { sentAtUs: number }) {
  const { dispatch } = usePage();
  const steps = useView(({ world }) => world?.inspection?.recordSteps ?? NO_STEPS);
  if (steps.length === 0) return null;
  return (
    <section className="trace small" aria-label="Record timeline">
      <p className="quiet">Record timeline:</p>
      <ol>
        {steps.map(({ atUs, node, text }) => (
          <li key={`${node} ${text}`}>
            <button
              type="button"
              className="link"
              title={`Go to ${formatSeconds(atUs)}`}
              onClick={() => dispatch({ kind: "seek", atUs })}
            >
              +{spanText(atUs - sentAtUs)}
            </button>{" "}
            <b>{node}</b> <span className="quiet">{text}</span>
          </li>
        ))}
      </ol>
    </section>
  );
}

/** The sources consulted to find the leader, in order, and the result. */
function Trace({ lookup }: { lookup: LookupView }) {
  const { node, partition, steps, outcome, errorName } = lookup;
  return (
    <div className="trace small">
      <p className="quiet">
        {node} looks up the partition leader of {partition}:
      </p>
      <ol aria-label="Leadership lookup">
        {steps.map(({ source, state, text }) => (
          <li key={source} className={state}>
            <b>{NAMES[source]}</b> <span className="quiet">{text}</span>
          </li>
        ))}
      </ol>
      <p className={errorName === null ? "" : "tone-bad"}>{outcome}</p>
    </div>
  );
}

const NAMES = {
  raftGroup: "the partition’s Raft group",
  metadata: "replicated metadata",
  standalone: "standalone metadata",
} as const;
