import { flightLabel } from "@chronik/core/view";
import type { FlightView } from "@chronik/core/view";
import { range } from "d3-array";
import { useRef } from "react";
import type { ReactNode } from "react";
import { usePage } from "../../pageContext.ts";
import { useMotion } from "../../shared/hooks/useMotion.ts";
import { useTrack } from "../../shared/track.ts";
import type { Route } from "../cluster/lanes.ts";
import { Tip } from "../cluster/Moving.tsx";
import { useSceneBox } from "../sceneBox.ts";
import { flightProgress } from "./flightProgress.ts";
import { messageHue } from "./hues.ts";
import { Fitting, Label } from "./Label.tsx";
import { Message } from "./Message.tsx";

/** The text size at which a message has its size in the Lab. */
const SHAPE_TEXT = 10;
/** A route bends only at its middle and at the inbox, which are among these steps. */
const ROUTE_STEPS = 20;

/** Keeps the last of the messages that would be drawn on top of each other. */
export function distinctFlights(flights: readonly FlightView[]): FlightView[] {
  const keyOf = ({ from, to, heldAtUs, lostAtUs, movesFromFraction }: FlightView): string =>
    [from, to, heldAtUs === null && movesFromFraction, lostAtUs === null].join();
  return [...new Map(flights.map((flight) => [keyOf(flight), flight])).values()];
}

interface RoundMessageProps {
  readonly flight: FlightView;
  readonly route: Route;
  /** The wordings of its name, from the longest to the shortest. */
  readonly texts: readonly string[];
  readonly textWidth: number;
  /** Its direction on a ring, where it gets a tip, and its name goes below it instead of beside it. */
  readonly degrees?: number;
}

/** A message of Manual mode. It has a layer of its own, because moving a part of a drawing repaints all of it. */
export function RoundMessage(props: RoundMessageProps): ReactNode {
  const { flight, route, texts, textWidth, degrees } = props;
  const { id, kind, answer, refused } = flight;
  const { dispatch } = usePage();
  const { small } = useSceneBox();
  const layer = useRef<SVGSVGElement>(null);
  const [isLost, isHeld] = [flight.lostAtUs !== null, flight.heldAtUs !== null];
  const hue = messageHue(kind);
  const transforms = range(ROUTE_STEPS + 1).map((at) => {
    const { x, y } = route(at / ROUTE_STEPS);
    return `translate(${Math.round(x)}px, ${Math.round(y)}px)`;
  });
  const moveTo = useTrack(layer, transforms);
  useMotion((nowUs) => moveTo(flightProgress(flight, nowUs, Infinity)?.fraction ?? 1));
  const target = isHeld && {
    tabIndex: 0,
    "data-ref": `message:${id}`,
    onClick: () => dispatch({ kind: "select", selection: { kind: "message", message: id } }),
  };
  return (
    <svg ref={layer} className="round-message" data-moving={isHeld ? undefined : true}>
      <g
        role="img"
        aria-label={`${flightLabel(flight)}${isLost ? ", lost" : isHeld ? ", held" : ""}`}
        transform={`scale(${small / SHAPE_TEXT})`}
        {...target}
      >
        <Message {...{ kind, answer, refused, isLost }} />
        {isLost || degrees === undefined ? null : <Tip degrees={degrees} offset={9} hue={hue} />}
      </g>
      {texts.length === 0 || textWidth < 3 * small ? null : (
        <g style={{ color: `var(--message-${hue})` }} aria-hidden="true">
          <Label
            {...(degrees === undefined
              ? { x: 0.9 * small, y: 0 }
              : { x: 0, y: 1.9 * small, anchor: "middle" })}
            width={textWidth}
            size={small}
            look="pill"
            tone={isLost || refused ? "bad" : undefined}
            isStrong
          >
            <Fitting texts={isLost ? ["lost"] : texts} />
          </Label>
        </g>
      )}
    </svg>
  );
}
