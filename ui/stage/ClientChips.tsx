import { useRef } from "react";
import type { ClientView, RequestView } from "@chronik/core/view";
import { useBrush } from "../shared/brush.ts";
import { fittingText } from "../shared/geometry/fittingText.ts";
import { linkLane } from "../shared/geometry/linkLane.ts";
import type { Point, RingLayout } from "../shared/geometry/ringLayout.ts";
import { useReadout } from "../shared/hooks/useMotion.ts";
import { useView } from "../pageContext.ts";
import {
  newestRequest,
  requestName,
  requestTitle,
  shortResponseText,
} from "../panels/request/requestText.ts";
import { spanText } from "../shared/timeText.ts";
import { clientPlaceAt, clientPlaceCount, NO_CLIENTS } from "./clientPlaces.ts";

/** The maximum width of an external client's name. */
const GUEST_WIDTH = 90;
/** How far a request's text reaches below the center of its client. */
const TEXT_HEIGHT = 22;

interface ClientChipsProps {
  readonly ring: RingLayout;
  readonly names: readonly string[];
}

/** The user's client, c1, with its latest request, and the running clients. */
export function ClientChips({ ring, names }: ClientChipsProps) {
  const clients = useView((state) => state.world?.clients ?? NO_CLIENTS);
  const isRoomy = !ring.compact && names.length <= 5;
  const placeCount = clientPlaceCount(ring);
  const hidden = clients.length - placeCount;
  return (
    <>
      <FirstClient ring={ring} names={names} />
      {clients.slice(0, placeCount).map((client, i) => {
        const more = i === placeCount - 1 && hidden > 0 ? `+${hidden}` : null;
        const what = client.kind === "guest" ? fittingText(client.what, GUEST_WIDTH) : client.kind;
        const text = more ?? (isRoomy ? what : "");
        return (
          <RunningClient
            key={client.name}
            client={client}
            at={clientPlaceAt(i, ring)}
            text={text}
          />
        );
      })}
    </>
  );
}

function FirstClient({ ring, names }: ClientChipsProps) {
  const request = useView((state) => newestRequest(state.world?.requests));
  const { lit, brush } = useBrush("client:c1");
  const { x, y } = ring.client;
  const target = ring.places[names.indexOf(request?.to ?? "")];
  const waiting = request?.state === "waiting";
  // The line leaves the client downward, so that it passes below the request's text.
  const bend = { x, y: y + TEXT_HEIGHT };
  const link = target === undefined ? null : linkLane(target, bend, ring.outlineRadius + 6, 0, 0);
  return (
    <g role="group" aria-label="Client c1" {...brush}>
      {link !== null && waiting ? (
        <path
          className="stroke-client w125 none dash-fine"
          d={`M${link.from.x} ${link.from.y}L${bend.x} ${bend.y}V${y}`}
        />
      ) : null}
      <Chip name="c1" at={ring.client} lit={lit} />
      {request === null || ring.compact || ring.crowded ? null : (
        <g transform={`translate(${x - 24} ${y})`} data-ref={`request:${request.id}`}>
          <text className="halo end" y="-7">
            <title>{requestTitle(request)}</title>
            {fittingText(requestName(request), titleRoom(ring))}
          </text>
          <ResponseText request={request} />
        </g>
      )}
    </g>
  );
}

/**
 * The space between c1 and the top node, scaled down because this font is wider than `fittingText` assumes.
 */
function titleRoom({ client, center, outlineRadius }: RingLayout): number {
  return (client.x - 24 - center.x - outlineRadius - 8) * 0.9;
}

function RunningClient({ client, at, text }: { client: ClientView; at: Point; text: string }) {
  const { name, what, state } = client;
  const { lit, brush } = useBrush(`client:${name}`);
  return (
    <g
      className="pick"
      role="button"
      tabIndex={0}
      aria-haspopup="menu"
      aria-label={`Client ${name}, ${what}, ${state}`}
      {...brush}
    >
      <Chip name={name} at={at} lit={lit} />
      <text className="t-m halo end" x={at.x - 22} y={at.y}>
        {text}
      </text>
    </g>
  );
}

function Chip({ name, at, lit }: { name: string; at: Point; lit: boolean }) {
  return (
    <g transform={`translate(${at.x} ${at.y})`}>
      <rect
        className="fill-stage stroke-client w15"
        x="-16"
        y="-11"
        width="32"
        height="22"
        rx="11"
      />
      <text className="t-s fill-client middle" y="0.5">
        {name}
      </text>
      {lit ? (
        <rect className="stroke-ink w2 none" x="-19" y="-14" width="38" height="28" rx="14" />
      ) : null}
    </g>
  );
}

function ResponseText({ request }: { request: RequestView }) {
  const text = useRef<SVGTextElement>(null);
  const response = shortResponseText(request);
  const acks = request.acks === null || request.errorName !== null ? "" : `acks=${request.acks}: `;
  useReadout((nowUs) => {
    if (text.current === null || response !== null) return;
    text.current.textContent = `${acks}waiting ${spanText(Math.max(0, nowUs - request.sentAtUs))}`;
  });
  const failed = request.state === "error" || request.state === "unanswered";
  return (
    <text ref={text} className={failed ? "t-bad halo end" : "t-m halo end"} y="9">
      {response === null ? null : `${acks}${response}`}
    </text>
  );
}
