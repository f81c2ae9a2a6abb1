import type { FlightView } from "@chronik/core/view";
import { memo, useRef } from "react";
import type { ReactNode } from "react";
import { flightProgress } from "../../shared/geometry/flightProgress.ts";
import { linkLane, pointAt } from "../../shared/geometry/linkLane.ts";
import type { Point } from "../../shared/geometry/ringLayout.ts";
import { messageHue } from "../../shared/glyph/hues.ts";
import { useList } from "../../shared/hooks/useList.ts";
import { useMotion, useReducedMotion } from "../../shared/hooks/useMotion.ts";
import { usePage } from "../../pageContext.ts";
import { Cell } from "../marks/Cell.tsx";
import { Label } from "../marks/Label.tsx";
import { textWidth } from "../marks/textWidth.ts";
import { useSceneBox } from "../sceneBox.ts";
import { isUp } from "./group.ts";
import type { Member } from "./group.ts";

const MESSAGES_MAX = 60;

/** A sender or receiver, and the distance that messages keep from its center. */
export interface End extends Point {
  readonly gap: number;
}

interface MessagesProps {
  readonly members: readonly Member[];
  /** Undefined for the metadata group. */
  readonly group: number | undefined;
  readonly ends: Readonly<Record<string, End>>;
  /** Leaves out the messages without a name, which only their motion explains. */
  readonly isOnlyNamed: boolean;
}

/** The group's messages in flight, and the client's if it is drawn. */
export function Messages({ members, group, ends, isOnlyNamed }: MessagesProps): ReactNode {
  const { store } = usePage();
  const isShown = (flight: FlightView): boolean =>
    flight.from in ends &&
    flight.to in ends &&
    (isOfGroup(flight, group) ||
      ([flight.from, flight.to].includes("c1") && flight.kind !== "client"));
  const flights = useList(({ world }) =>
    (world?.flights ?? [])
      .filter(
        (one) =>
          (one.heldAtUs !== null || (one.lostAtUs ?? one.arrivesAtUs) > world!.nowUs) &&
          isShown(one),
      )
      .slice(-MESSAGES_MAX),
  );
  const { world } = store.getState();
  const isListening = ({ to }: FlightView): boolean =>
    members.some((member) => member.name === to && isUp(member) && !member.isolated);
  const named = namedFlights(
    (world?.flights ?? []).filter((one) => isOfGroup(one, group) && isListening(one)),
  );
  const recordIn = ({ kind, answer, from, lastIndex }: FlightView): string => {
    if (answer) return "";
    if (kind === "produce") return world?.sent.at(-1)?.key ?? "";
    const sender = members.find(({ name }) => name === from);
    return sender?.records.find(({ index }) => index === lastIndex)?.key ?? "";
  };
  return (
    <g aria-hidden="true" data-moving>
      {flights
        .toSorted((one, other) => Number(named.has(one.id)) - Number(named.has(other.id)))
        .map((flight) => (
          <Message
            key={flight.id}
            flight={flight}
            from={ends[flight.from]!}
            to={ends[flight.to]!}
            name={named.has(flight.id) ? requestName(flight) : ""}
            record={recordIn(flight).slice(0, 1)}
            isOnlyNamed={isOnlyNamed}
          />
        ))}
    </g>
  );
}

interface MessageProps {
  readonly flight: FlightView;
  readonly from: End;
  readonly to: End;
  readonly name: string;
  /** The key of the record that the message carries; "" if there is none. */
  readonly record: string;
  readonly isOnlyNamed: boolean;
}

const Message = memo(function Message(props: MessageProps) {
  const { flight, from, to, name, record, isOnlyNamed } = props;
  const { small, text } = useSceneBox();
  const isStill = useReducedMotion();
  const element = useRef<SVGGElement>(null);
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const half = { x: textWidth(name, small, { isStrong: true }) / 2 + small * 0.6, y: small * 0.85 };
  // A named message stops short of both nodes, and is an arrowhead if that leaves it no room to move.
  const extent = (half.x * Math.abs(to.x - from.x) + half.y * Math.abs(to.y - from.y)) / length;
  const isNamed = name !== "" && record === "" && length > from.gap + to.gap + 2 * (extent + small);
  const clearance = isNamed ? extent + small : record === "" ? 6 : text;
  const lane = linkLane(from, to, from.gap + clearance, to.gap + clearance, isNamed ? 0 : 16);
  useMotion((nowUs) => {
    const fraction = isStill ? 0.5 : flightProgress(flight, nowUs, 0)?.fraction;
    if (fraction === undefined) return;
    const { x, y } = pointAt(lane, fraction);
    element.current?.setAttribute("transform", `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
  });
  if (isOnlyNamed && !isNamed && record === "") return null;
  const hue = messageHue(flight.kind);
  const look = !flight.answer
    ? `fill-${hue}`
    : `fill-stage w2 stroke-${flight.refused ? "bad" : hue}`;
  const side = 1.8 * text;
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const edge = length * Math.min(half.x / Math.abs(dx), half.y / Math.abs(dy));
  const arrowhead = (offset: number): ReactNode => (
    <path
      className={look}
      transform={`rotate(${(Math.atan2(dy, dx) * 180) / Math.PI}) translate(${offset} 0)`}
      d={`M${0.55 * small} 0l${-small} ${0.42 * small}v${-0.84 * small}z`}
    />
  );
  return (
    <g ref={element} data-ref={`message:${flight.id}`}>
      {record !== "" ? (
        <Cell
          x={-side / 2}
          y={-side / 2}
          width={side}
          height={side}
          look="solid"
          hue="record"
          text={record}
        />
      ) : isNamed ? (
        <>
          {arrowhead(edge + 0.6 * small)}
          <rect
            className={look}
            x={-half.x}
            y={-half.y}
            width={2 * half.x}
            height={2 * half.y}
            rx={half.y}
          />
          <Label x={0} y={0} anchor="middle" size={small} tone="inverse" isStrong>
            {name}
          </Label>
        </>
      ) : (
        arrowhead(0)
      )}
    </g>
  );
});

/** Whether a message belongs to the group. Kafka's own traffic and heartbeat responses would hide the rest. */
function isOfGroup(flight: FlightView, group: number | undefined): boolean {
  const { kind, answer, term } = flight;
  if (flight.group !== group || term === 0) return false;
  return kind === "heartbeat"
    ? !answer
    : kind !== "fetch" && kind !== "produce" && kind !== "client";
}

/** The name of a request; "" for a response, which is drawn as a hollow arrowhead. */
function requestName({ kind, answer, lastIndex }: FlightView): string {
  if (answer) return "";
  if (kind === "vote") return "RequestVote";
  if (kind === "preVote") return "PreVote";
  if (kind === "snapshot") return "InstallSnapshot";
  return lastIndex === undefined ? "heartbeat" : "AppendEntries";
}

/**
 * The messages that carry their name: one at a time, so that names never pile up. Delivered messages still
 * count, so that a message is named for its whole flight or not at all.
 */
function namedFlights(flights: readonly FlightView[]): ReadonlySet<number> {
  const named = new Set<number>();
  let busyUntilUs = 0;
  for (const flight of flights) {
    if (flight.sentAtUs < busyUntilUs || requestName(flight) === "") continue;
    named.add(flight.id);
    busyUntilUs = flight.arrivesAtUs;
  }
  return named;
}
