import type { ClientView, FlightView, ReportStrip } from "@chronik/core/view";
import { useMemo } from "react";
import { useBrush } from "../../shared/brush.ts";
import { fittingText } from "../../shared/geometry/fittingText.ts";
import { ringLayout } from "../../shared/geometry/ringLayout.ts";
import type { Place, Point, RingLayout } from "../../shared/geometry/ringLayout.ts";
import { linkLane } from "../../shared/geometry/linkLane.ts";
import type { PageState } from "../../page.ts";
import { useView } from "../../pageContext.ts";
import { clientPlaceAt, clientPlaceCount, NO_CLIENTS } from "../../stage/clientPlaces.ts";
import { involvesClient } from "../../stage/FlightGlyph.tsx";
import { Flights } from "../../stage/Flights.tsx";
import type { FlightWording } from "../../stage/Flights.tsx";
import { labelPosition } from "../../stage/labelPosition.ts";
import { Links } from "../../stage/Links.tsx";
import { hasNetworkFault, NetworkFaults } from "../../stage/NetworkFaults.tsx";
import { NodeGlyph } from "../../stage/NodeGlyph.tsx";
import { MessageWords } from "./MessageWords.tsx";
import { nodeWords, trouble } from "./nodeWords.ts";
import type { NodeWords } from "./nodeWords.ts";
import { isTight, reportScale } from "./reportScale.ts";
import { useReducedMotion } from "../../shared/hooks/useMotion.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import { useSize } from "../../shared/hooks/useSize.ts";

const NO_NODES: readonly string[] = [];
const SECOND_LINE = 16;
/** The width reserved for clients beside the ring. */
const CLIENTS_WIDTH = 128;
const CLIENT_WIDTH = 104;
const CLIENT_HEIGHT = 22;
const MARGIN = 12;
/** Messages are drawn as words, so they need this much space in front of a client. */
const CLIENT_GAP = 18;

/** The cluster as its clients see it. The pennant marks the leader of the partition that they write to. */
export function ReportStage({ strip }: { strip: ReportStrip | null }) {
  const names = useView((state) => state.world?.nodeNames ?? NO_NODES);
  const isFaulty = useView(hasNetworkFault);
  const isStill = useReducedMotion();
  const [box, size] = useSize<HTMLDivElement>({ width: 1048, height: 484 });
  const nodeCount = names.length;
  const scale = reportScale(size.width, size.height, nodeCount);
  // A ring taller than it is wide would only spread the nodes apart.
  const height = Math.min(size.height, size.width);
  const ring = useMemo(
    () => ringBesideClients(size.width / scale, height / scale, nodeCount),
    [size.width, height, scale, nodeCount],
  );
  const isShort = ring.crowded || isTight(size.width / scale, nodeCount);
  const drawn = { width: ring.width, height: ring.height };
  const leader = useView((state) => leaderOf(strip, state));
  return (
    <section className={isShort ? "scene tight" : "scene"} aria-label="Cluster">
      <div className="scene-box" ref={box}>
        <div
          className="canvas"
          style={{ ...drawn, top: (size.height - height) / 2, transform: `scale(${scale})` }}
          role="group"
          aria-label="Nodes and clients"
        >
          <svg {...drawn}>
            <Links ring={ring} names={names} />
            {isFaulty ? <NetworkFaults ring={ring} names={names} /> : null}
            <Clients ring={ring} names={names} />
            {names.map((name, i) => (
              <NodeGlyph
                key={name}
                name={name}
                place={ring.places[i]}
                ring={ring}
                {...(strip !== null && { role: name === leader ? "leader" : "follower" })}
                opensMenu
              />
            ))}
          </svg>
          <Flights ring={ring} names={names} isAnimated={!isStill} wording={WORDING} />
          <div className="labels">
            <div>
              {names.map((name, i) => (
                <Label
                  key={name}
                  name={name}
                  place={ring.places[i]}
                  ring={ring}
                  isShort={isShort}
                  leads={name === leader}
                  strip={strip}
                />
              ))}
            </div>
          </div>
        </div>
      </div>
    </section>
  );
}

/** In a narrow box, clients go in the corner that the ring leaves free. */
function ringBesideClients(width: number, height: number, nodeCount: number): RingLayout {
  const whole = ringLayout(width, height - SECOND_LINE, nodeCount);
  const ring = whole.compact ? whole : ringLayout(width - CLIENTS_WIDTH, height, nodeCount);
  const client = { x: width - CLIENT_WIDTH - CLIENT_GAP - MARGIN, y: whole.client.y };
  const places = ring.compact ? ring.places.map(withoutLabelAtClients) : ring.places;
  return { ...ring, places, width, height, client };
}

const withoutLabelAtClients = (place: Place, at: number): Place =>
  at === 0 && place.label === "right" ? { ...place, label: "left" } : place;

/** The partition's current leader, or null. */
function leaderOf(strip: ReportStrip | null, { world }: PageState): string | null {
  const partition = world?.partitions[strip?.partition ?? ""];
  return partition?.leaderAlive === true ? partition.leader : null;
}

/** Shows client traffic and votes only. */
const WORDING: FlightWording = {
  shown: (flights) => flights.filter((flight) => involvesClient(flight) || flight.kind === "vote"),
  Words: ({ flight }) => <MessageWords flight={flight} words={flightText(flight)} />,
};

function flightText({ kind, answer, refused }: FlightView): string {
  if (kind === "vote") return answer ? (refused ? "no" : "yes") : "vote for me?";
  if (kind === "produce") return answer ? (refused ? "error" : "ack") : "produce";
  return "";
}

interface ClientsProps {
  readonly ring: RingLayout;
  readonly names: readonly string[];
}

/** The clients, and a line to the node that one of them is currently talking to. */
function Clients({ ring, names }: ClientsProps) {
  const clients = useView((state) => state.world?.clients ?? NO_CLIENTS);
  const talk = useView(talkNow);
  const count = clientPlaceCount(ring);
  return (
    <>
      <Talk talk={talk} ring={ring} names={names} clients={clients} />
      {clients.slice(0, count).map((client, i) => (
        <Client
          key={client.name}
          client={client}
          at={clientPlaceAt(i, ring)}
          more={i === count - 1 ? clients.length - count : 0}
        />
      ))}
    </>
  );
}

interface TalkProps extends ClientsProps {
  readonly talk: string;
  readonly clients: readonly ClientView[];
}

function Talk({ talk, ring, names, clients }: TalkProps) {
  const [client, node = ""] = talk.split(" ");
  const place = ring.places[names.indexOf(node)];
  const at = clients.findIndex(({ name }) => name === client);
  if (place === undefined || at < 0) return null;
  const last = clientPlaceCount(ring) - 1;
  const to = clientPlaceAt(Math.min(at, last), ring);
  const { from } = linkLane(place, to, ring.outlineRadius + 6, 0, 0);
  const way = `M${from.x} ${from.y}L${to.x} ${to.y}h${CLIENT_GAP}`;
  return <path className="stroke-client w125 none" d={way} />;
}

/** The client and node of a message in flight, such as "c21 n2"; "" if there is none. */
function talkNow({ world }: PageState): string {
  const flight = world?.flights.find(
    (one) => involvesClient(one) && one.arrivesAtUs >= world.nowUs && one.lostAtUs === null,
  );
  if (flight === undefined) return "";
  const { from, to } = flight;
  return from.startsWith("c") ? `${from} ${to}` : `${to} ${from}`;
}

interface ClientProps {
  readonly client: ClientView;
  readonly at: Point;
  /** The number of additional clients that do not fit. */
  readonly more: number;
}

function Client({ client: { name, kind, what }, at, more }: ClientProps) {
  const { lit, brush } = useBrush(`client:${name}`);
  const title = kind === "guest" && what !== "" ? what : name;
  const text = more > 0 ? `${title} +${more}` : title;
  return (
    <g transform={`translate(${at.x + CLIENT_GAP} ${at.y})`} {...brush}>
      <title>{title}</title>
      <rect
        className={`fill-stage ${lit ? "stroke-ink" : "stroke-client"} w15`}
        y={-CLIENT_HEIGHT / 2}
        width={CLIENT_WIDTH}
        height={CLIENT_HEIGHT}
        rx={CLIENT_HEIGHT / 2}
      />
      <text className="t-s fill-client middle" x={CLIENT_WIDTH / 2} y="0.5">
        {fittingText(text, CLIENT_WIDTH - 28)}
      </text>
    </g>
  );
}

interface LabelProps {
  readonly name: string;
  readonly place: Place | undefined;
  readonly ring: RingLayout;
  readonly isShort: boolean;
  /** Whether the node leads the strip's partition. */
  readonly leads: boolean;
  readonly strip: ReportStrip | null;
}

/** Hidden from screen readers, which use the node's own label. */
function Label({ name, place, ring, isShort, leads, strip }: LabelProps) {
  const verb = useView((page) => labelOf(name, leads, strip, page)?.verb ?? "");
  const state = useView((page) => labelOf(name, leads, strip, page)?.state ?? "");
  const detail = useView((page) => labelOf(name, leads, strip, page)?.detail ?? "");
  if (place === undefined) return null;
  const room = isShort ? { ...ring, crowded: true } : ring;
  return (
    <div
      className={`node-label label-${place.label}`}
      style={labelPosition(place, room, { isLeader: leads, rise: 0 })}
      aria-hidden="true"
    >
      <div className="line">
        <span>
          <b>{name}</b> {isShort ? state : `${verb} ${state}`.trim()}
        </span>
      </div>
      {isShort ? null : <div className="line micro quiet">{detail}</div>}
    </div>
  );
}

function labelOf(
  name: string,
  leads: boolean,
  strip: ReportStrip | null,
  { world }: PageState,
): NodeWords | null {
  const node = world?.nodes[name];
  if (world === null || node === undefined) return null;
  if (node.process !== "running" || strip === null) return nodeWords(node, world);
  if (!leads) return { verb: "is a", state: "follower", detail: trouble(node, world) };
  const lead = strip.leads.findLast(({ fromUs }) => fromUs <= world.nowUs);
  // The start time is unknown if the leadership began before the strip.
  const isKnown = lead !== undefined && lead.node === name && lead.fromUs > strip.fromUs;
  const since = isKnown ? ` since ${formatSeconds(lead.fromUs)}` : "";
  return {
    verb: "is the",
    state: "partition leader",
    detail: trouble(node, world) ?? `of ${strip.led}${since}`,
  };
}
