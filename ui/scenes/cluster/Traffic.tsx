import { flightLabel } from "@chronik/core/view";
import type { FlightView } from "@chronik/core/view";
import { memo, useMemo, useRef } from "react";
import type { ReactNode } from "react";
import { flightProgress } from "../../shared/geometry/flightProgress.ts";
import { messageHue } from "../../shared/glyph/hues.ts";
import { useList } from "../../shared/hooks/useList.ts";
import { useMotion, useReducedMotion } from "../../shared/hooks/useMotion.ts";
import { isScrubbing } from "../../shared/isScrubbing.ts";
import { usePage, useView } from "../../pageContext.ts";
import { Label, ShapeText } from "../marks/Label.tsx";
import { Message } from "../marks/Message.tsx";
import { trips } from "../partition/trips.ts";
import { useSceneBox } from "../sceneBox.ts";
import type { LabLayout } from "./clusterLayout.ts";
import { degreesOf, laneOf, routeOf } from "./lanes.ts";
import type { End, Lane, Route } from "./lanes.ts";
import { CarriedRecord, Moving, namedFlights, Tip } from "./Moving.tsx";
import { useWalls } from "./Network.tsx";

/** With more messages in flight, only the notable ones get an element, and the others become dots in a shared path. */
const ELEMENTS_MAX = { paused: 150, playing: 40, scrubbing: 8 };
const DOTS_MAX = 200;
/** With more messages drawn, nobody could read a caption. */
const CAPTIONED_MAX = 12;
/** How long a lost message's cross stays visible, in wall-clock time. */
const CROSS_WALL_US = 600_000;
const LANES_APART = 10;

interface TrafficProps {
  readonly layout: LabLayout;
  readonly names: readonly string[];
  /** The clients that are drawn. */
  readonly clients: Readonly<Record<string, End>>;
  /** Draws only what concerns Kafka clients, and elections. */
  readonly isForClients: boolean;
}

/** Every message in flight. One that is not drawn keeps its name and its menu, and appears when it is pointed at. */
export const Traffic = memo(function Traffic(props: TrafficProps): ReactNode {
  const { layout, names, clients, isForClients } = props;
  const { store } = usePage();
  const pace = useView((state) =>
    isScrubbing(state) ? "scrubbing" : state.playback.mode === "paused" ? "paused" : "playing",
  );
  const showsRoutine = useView((state) => state.showsRoutine);
  const brush = useView((state) => (state.brush?.startsWith("message:") ? state.brush : null));
  const flights = useList(({ world, playback }) =>
    (world?.flights ?? []).filter(({ arrivesAtUs, lostAtUs, heldAtUs }) =>
      lostAtUs === null
        ? heldAtUs !== null || arrivesAtUs > world!.nowUs
        : lostAtUs + playback.speed * CROSS_WALL_US > world!.nowUs,
    ),
  );
  const wayOf = useWays(layout, names, clients);
  const isReduced = useReducedMotion();

  const isEnd = (name: string): boolean => name in clients || names.includes(name);
  const isDrawn = (flight: FlightView): boolean => {
    const { from, to, kind, term } = flight;
    if (!isEnd(from) || !isEnd(to)) return false;
    if (showsRoutine || isTampered(flight)) return true;
    if (isForClients) return kind === "vote" || from in clients || to in clients;
    return layout.isCrowded ? term > 0 : !isRoutine(flight);
  };
  const drawn = flights.filter(isDrawn);
  if (isReduced) return <ArrivalCounts flights={drawn} layout={layout} names={names} />;

  const isBusy = flights.length > ELEMENTS_MAX[pace];
  const single = new Set(isBusy ? drawn.filter(isNotable).slice(0, ELEMENTS_MAX[pace]) : flights);
  if (pace === "paused")
    for (const flight of [...drawn, ...flights])
      if (single.size < ELEMENTS_MAX.paused) single.add(flight);
  const dots = drawn.filter((flight) => !single.has(flight)).slice(-DOTS_MAX);

  const { world } = store.getState();
  const isCalm = world !== null && !layout.isCrowded && drawn.length <= CAPTIONED_MAX;
  const named = namedFlights(
    isCalm ? world.flights.filter((one) => captionOf(one) !== "" && isDrawn(one)) : [],
  );
  const carried =
    isCalm && drawn.some(({ batch }) => batch) ? trips(world, world.partitionNames) : [];
  const element = (flight: FlightView): ReactNode => {
    const isLit = brush === `message:${flight.id}`;
    const trip = carried.find(({ id, look }) => id === flight.id && look === "record");
    return (
      <Flight
        key={flight.id}
        flight={flight}
        way={wayOf(flight)}
        isDrawn={isDrawn(flight)}
        isLit={isLit}
        isPaused={pace === "paused"}
        caption={isLit ? flight.title : named.has(flight.id) ? captionOf(flight) : ""}
        record={flight.batch === undefined ? "" : (trip?.text ?? "")}
      />
    );
  };
  return (
    <>
      {dots.length === 0 ? null : <Dots flights={dots} wayOf={wayOf} />}
      {[...single].toSorted((a, b) => Number(isDrawn(a)) - Number(isDrawn(b))).map(element)}
    </>
  );
});

/** Empty fetches and the brokers' heartbeats to the controller never stop. */
const isRoutine = ({ kind, term, batch, refused }: FlightView): boolean =>
  kind === "fetch" ? batch === undefined && !refused : kind === "heartbeat" && term === 0;

const isTampered = ({ heldAtUs, isWaiting, isDuplicate }: FlightView): boolean =>
  (heldAtUs !== null && !isWaiting) || isDuplicate;

const isNotable = (flight: FlightView): boolean =>
  isTampered(flight) || ["vote", "snapshot"].includes(messageHue(flight.kind));

/** "" for a message that is too common to name. */
function captionOf({ kind, answer, lastIndex, batch, caption, title }: FlightView): string {
  if (kind === "fetch") return batch === undefined ? "" : "Fetch response";
  if (kind === "produce" && !answer) return "Produce";
  if (kind === "vote" || kind === "preVote") return title;
  return kind === "append" && !answer && lastIndex !== undefined ? `append ${caption}` : caption;
}

/** One direction of a link. */
interface Way {
  readonly lane: Lane;
  readonly route: Route;
}

function useWays(
  layout: LabLayout,
  names: readonly string[],
  clients: TrafficProps["clients"],
): (flight: FlightView) => Way {
  const cuts = useWalls(layout, names);
  return useMemo(() => {
    const known = new Map<string, Way>();
    const endOf = (name: string): End =>
      layout.seats[names.indexOf(name)] ??
      clients[name] ?? { x: 0, y: layout.seats[0]!.y, gap: 12 };
    return ({ from, to }) => {
      const key = `${from}>${to}`;
      if (!known.has(key)) {
        const lane = laneOf(endOf(from), endOf(to), 6, LANES_APART);
        const walls = cuts
          .filter(({ nodes }) => nodes.includes(from) !== nodes.includes(to))
          .map(({ wall }) => wall);
        known.set(key, { lane, route: routeOf(lane, walls) });
      }
      return known.get(key)!;
    };
  }, [layout, names, clients, cuts]);
}

interface FlightProps {
  readonly flight: FlightView;
  readonly way: Way;
  readonly isDrawn: boolean;
  readonly isLit: boolean;
  readonly isPaused: boolean;
  readonly caption: string;
  /** The key of the record that the message carries; "" if there is none. */
  readonly record: string;
}

const Flight = memo(function Flight(props: FlightProps): ReactNode {
  const { flight, way, isDrawn, isLit, isPaused, record } = props;
  const { dispatch } = usePage();
  const { width, small, text } = useSceneBox();
  const { id, kind, answer, refused, isDuplicate, term } = flight;
  const [isLost, isHeld] = [flight.lostAtUs !== null, flight.heldAtUs !== null];
  const state = isLost ? ", lost" : isHeld ? ", held" : "";
  const isTarget = (isPaused || isHeld) && !isLost;
  const hasRecord = record !== "" && state === "" && !isDuplicate;
  const caption = isLost ? "" : props.caption || (isTampered(flight) && isHeld ? "held" : "");
  const hue = messageHue(kind);
  const half = hasRecord ? 0.9 * text : 6;
  const degrees = degreesOf(way.lane);
  // A caption goes on the outside of the ring.
  const isLevel = Math.abs(Math.sin((degrees * Math.PI) / 180)) < 0.4;
  const sign = isLevel ? 0 : way.route(0.5).x < width / 2 ? -1 : 1;
  const inspect = (): void => dispatch({ kind: "inspect", what: { kind: "flight", id } });
  return (
    <Moving
      flight={flight}
      route={way.route}
      isStill={!isDrawn && !isPaused}
      className={isLost || !(isDrawn || isTarget) ? "ring-flight" : "ring-flight is-target"}
      role="img"
      aria-label={`${isDuplicate ? "repeated " : ""}${flightLabel(flight)}${state}`}
      tabIndex={isTarget ? (isDrawn ? 0 : -1) : undefined}
      onClick={term === 0 && isDrawn ? inspect : undefined}
    >
      {isTarget || !isDrawn ? <circle className="ring-hit" r={isDrawn ? half + 6 : 5} /> : null}
      {!isDrawn && !isLit ? null : hasRecord ? (
        <CarriedRecord text={record} side={2 * half} />
      ) : (
        <Message {...{ kind, answer, refused, isLost, isHeld, isDuplicate, degrees }} />
      )}
      {caption === "" ? null : (
        <>
          {isHeld ? null : <Tip degrees={degrees} offset={half + 4} hue={hue} />}
          <Label
            x={sign * (half + 8)}
            y={isLevel ? -half - 12 : 0}
            anchor={isLevel ? "middle" : sign < 0 ? "end" : "start"}
            size={small}
            className={`ring-caption is-${hue}`}
            look="backed"
            isStrong
          >
            {caption}
          </Label>
        </>
      )}
    </Moving>
  );
});

const DOT_LOOKS = ["stroke-append w7", "stroke-client w7", "stroke-stage w4"];

/** Many messages as the round ends of three paths: Raft's, Kafka's, and the holes of the responses. */
function Dots(props: {
  flights: readonly FlightView[];
  wayOf: (one: FlightView) => Way;
}): ReactNode {
  const group = useRef<SVGGElement>(null);
  const routes = props.flights.map((flight) => props.wayOf(flight).route);
  useMotion((nowUs) => {
    const paths = ["", "", ""];
    props.flights.forEach((flight, at) => {
      const progress = flightProgress(flight, nowUs, 0);
      if (progress === null) return;
      const { x, y } = routes[at]!(progress.fraction);
      const dot = `M${x.toFixed(1)} ${y.toFixed(1)}h.01`;
      paths[flight.term > 0 ? 0 : 1] += dot;
      if (flight.answer) paths[2] += dot;
    });
    paths.forEach((d, at) => group.current?.children[at]?.setAttribute("d", d));
  });
  return (
    <g ref={group} className="round none" role="img" aria-label={`${routes.length} more messages`}>
      {DOT_LOOKS.map((look) => (
        <path key={look} className={look} />
      ))}
    </g>
  );
}

type CountsProps = Pick<TrafficProps, "layout" | "names"> & { flights: readonly FlightView[] };

/** With reduced motion, a count at each node replaces the messages that are on their way to it. */
function ArrivalCounts({ flights, layout: { seats, outline }, names }: CountsProps): ReactNode {
  return seats.map(({ x, y }, at) => {
    const count = flights.filter(
      ({ to, lostAtUs }) => to === names[at] && lostAtUs === null,
    ).length;
    return count === 0 ? null : (
      <g
        key={names[at]}
        transform={`translate(${x - 0.75 * outline} ${y + 0.75 * outline})`}
        role="img"
        aria-label={`${count} ${count === 1 ? "message" : "messages"} in flight to ${names[at]}`}
      >
        <circle className="fill-append" r={10} />
        <ShapeText size={0} tone="inverse" isStrong>
          {count}
        </ShapeText>
      </g>
    );
  });
}
