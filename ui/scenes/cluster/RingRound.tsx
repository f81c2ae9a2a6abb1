import { isLinkCut } from "@chronik/core/base";
import type { FlightView } from "@chronik/core/view";
import { greatest, groups } from "d3-array";
import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { useList } from "../../shared/hooks/useList.ts";
import { shortTitle } from "../board/labels.ts";
import { messageTexts } from "../log/messages.ts";
import { INBOX_FRACTION } from "../marks/flightProgress.ts";
import { Message } from "../marks/Message.tsx";
import { distinctFlights, RoundMessage } from "../marks/RoundMessage.tsx";
import { textSize, useSceneBox } from "../sceneBox.ts";
import type { RingLayout } from "./clusterLayout.ts";
import { degreesOf, distance, laneOf, routeOf } from "./lanes.ts";
import type { Lane } from "./lanes.ts";
import { useWalls } from "./Network.tsx";

interface RingRoundProps {
  readonly layout: RingLayout;
  readonly names: readonly string[];
}

/** The messages of a group in Manual mode: those that travel in a round, and those that wait on their links. */
export function RingRound({ layout, names }: RingRoundProps): ReactNode {
  const { small } = useSceneBox();
  const cuts = useWalls(layout, names, 2.2 * small);
  const group = useView(({ world }) => world?.raft.followed?.group);
  const flights = useList(({ world, playback }) =>
    distinctFlights(
      (world?.flights ?? []).filter(
        (one) => one.group === group && (playback.isMoving || one.heldAtUs !== null),
      ),
    ),
  );
  const laneFor = ({ from, to }: FlightView): Lane =>
    laneOf(layout.seats[names.indexOf(from)]!, layout.seats[names.indexOf(to)]!, 4, 1.3 * small);
  // One moving message of each kind is named, on the link with the most room.
  const named = kindsOf(flights.filter(({ heldAtUs }) => heldAtUs === null)).map((alike) =>
    greatest(alike, (one) => distance(...laneFor(one))),
  );
  const messages = flights.map((flight) => {
    const walls = cuts
      .filter((cut) => isLinkCut({ cuts: [cut] }, flight.from, flight.to))
      .map(({ wall }) => wall);
    const route = routeOf(laneFor(flight), walls);
    return (
      <RoundMessage
        key={flight.id}
        flight={flight}
        route={flight.heldAtUs === null ? route : () => route(INBOX_FRACTION)}
        texts={named.includes(flight) ? messageTexts(flight) : []}
        textWidth={9 * small}
        degrees={degreesOf(laneFor(flight))}
      />
    );
  });
  return (
    <>
      {messages}
      <Legend waiting={flights.filter(({ heldAtUs }) => heldAtUs !== null)} />
    </>
  );
}

const kindsOf = (flights: readonly FlightView[]): FlightView[][] =>
  groups(flights, (one) => `${messageTexts(one)[0]} ${one.lostAtUs}`).map(([, alike]) => alike);

/** Names the waiting messages, whose labels would cover the links for as long as a slide shows. */
function Legend({ waiting }: { readonly waiting: readonly FlightView[] }): ReactNode {
  const { small } = useSceneBox();
  if (waiting.length === 0) return null;
  return (
    <span className="log-legend ring-legend" style={textSize(small)} aria-hidden="true">
      Waiting:
      {kindsOf(waiting).map(([flight]) => (
        <span key={flight!.id}>
          <svg viewBox="-8 -8 16 16">
            <Message {...flight!} />
          </svg>
          {messageTexts(flight!)[0] ?? shortTitle(flight!)}
        </span>
      ))}
    </span>
  );
}
