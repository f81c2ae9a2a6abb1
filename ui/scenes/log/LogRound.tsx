import type { FlightView } from "@chronik/core/view";
import { interpolateObject } from "d3-interpolate";
import type { ReactNode } from "react";
import type { Spot } from "../../controls/gesture/nearest.ts";
import { useList } from "../../shared/hooks/useList.ts";
import { messageNoun, shortTitle } from "../board/labels.ts";
import { routeOf } from "../cluster/lanes.ts";
import type { Route } from "../cluster/lanes.ts";
import { INBOX_FRACTION } from "../marks/flightProgress.ts";
import { distinctFlights, RoundMessage } from "../marks/RoundMessage.tsx";
import { useSceneBox } from "../sceneBox.ts";
import type { LogParts } from "./LogGuides.tsx";
import { messageTexts } from "./messages.ts";

/** The widest lane, in ems. */
const LANE_EM = 11;

/** The messages that travel in a round of Manual mode, each in a lane of its own. The client is below the rows. */
export function LogRound({ picture: { rows }, layout }: LogParts): ReactNode {
  const { small, width, height } = useSceneBox();
  const rowOf = (name: string): number => rows.findIndex((row) => row.name === name);
  const peerOf = ({ answer, from, to }: FlightView): number => rowOf(answer ? from : to);
  const flights = useList(({ world, playback }) =>
    playback.isMoving ? distinctFlights(world!.flights.filter((one) => one.heldAtUs === null)) : [],
  ).toSorted((one, other) => peerOf(one) - peerOf(other));
  const left = (layout.columns[0]?.x ?? 0) + small;
  const right = layout.isStacked ? width : layout.notes.x;
  const laneWidth = Math.min(LANE_EM * small, (right - left) / flights.length);
  const yOf = (name: string): number =>
    (layout.rowYs[rowOf(name)] ?? height - layout.cellHeight) + layout.cellHeight / 2;
  const inboxX = layout.isStacked ? width / 2 : layout.notes.x + small;
  const walls = layout.cutYs.map((y) => [0, width].map((x) => ({ x, y })));
  return flights.map((flight, lane) => {
    // The lanes start on the right, where they cover the fewest entries.
    const x = flight.isInInbox ? left : right - (flights.length - lane) * laneWidth;
    const [from, to] = [flight.from, flight.to].map((name) => ({ x, y: yOf(name) })) as Way;
    return (
      <RoundMessage
        key={flight.id}
        flight={flight}
        route={
          flight.isInInbox
            ? throughInbox(from, { ...to, x: inboxX }, to)
            : routeOf([from, to], walls)
        }
        texts={textsOf(flight)}
        textWidth={laneWidth - 1.8 * small}
      />
    );
  });
}

/** A message of the group has the name of its chip in the inbox. */
const textsOf = (flight: FlightView): string[] =>
  flight.group === undefined
    ? [flight.answer ? "response to the client" : "client request", "client"]
    : [shortTitle(flight), messageNoun(flight), ...messageTexts(flight).slice(-1)];

type Way = [from: Spot, to: Spot];

const line = (...[from, to]: Way): Route => interpolateObject(from, to);

function throughInbox(from: Spot, inbox: Spot, to: Spot): Route {
  const [send, delivery] = [line(from, inbox), line(inbox, to)];
  return (fraction) =>
    fraction < INBOX_FRACTION
      ? send(fraction / INBOX_FRACTION)
      : delivery((fraction - INBOX_FRACTION) / (1 - INBOX_FRACTION));
}
