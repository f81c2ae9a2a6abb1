import { flightLabel } from "@chronik/core/view";
import type { FlightView } from "@chronik/core/view";
import { memo, useRef } from "react";
import type { ComponentType } from "react";
import { flightProgress } from "../shared/geometry/flightProgress.ts";
import { pointAt } from "../shared/geometry/linkLane.ts";
import type { LinkLane } from "../shared/geometry/linkLane.ts";
import type { Point } from "../shared/geometry/ringLayout.ts";
import { MessageGlyph } from "../shared/glyph/MessageGlyph.tsx";
import { useMotion } from "../shared/hooks/useMotion.ts";
import { usePage } from "../pageContext.ts";

interface FlightGlyphProps {
  readonly flight: FlightView;
  /** How many messages in this direction the glyph represents. */
  readonly count: number;
  readonly lane: LinkLane;
  /** Draws a dot instead of a glyph, for fetches and under heavy traffic. */
  readonly quiet: boolean;
  readonly caption: string;
  /** Puts the caption on the left, away from the ring's center. */
  readonly isLeft: boolean;
  readonly lit: boolean;
  /** Whether playback is paused, which makes the message focusable unless it is lost. */
  readonly still: boolean;
  /** How long a lost message stays visible, in simulated time. */
  readonly crossUs: number;
  /** Draws the message as words; if null, a letter glyph is used. */
  readonly Words: ComponentType<{ readonly flight: FlightView }> | null;
}

/** One message in flight. React mounts and unmounts it, and simulated time moves it. */
export const FlightGlyph = memo(function FlightGlyph(props: FlightGlyphProps) {
  const { flight, count, lane, quiet, caption, isLeft, lit, still, crossUs, Words } = props;
  const { dispatch } = usePage();
  const glyph = useRef<SVGGElement>(null);
  const place = useRef("");
  useMotion((nowUs) => {
    const element = glyph.current;
    const progress = flightProgress(flight, nowUs, crossUs);
    if (element === null) return;
    const moved = progress === null ? "" : placeText(pointAt(lane, progress.fraction));
    // Setting the attribute is the expensive part, so skip it if the position is unchanged.
    if (moved === place.current) return;
    if ((moved === "") !== (place.current === "")) {
      element.style.visibility = moved === "" ? "hidden" : "visible";
    }
    place.current = moved;
    if (moved !== "") element.setAttribute("transform", moved);
  });
  const { kind, answer, refused, heldAtUs, isDuplicate, lostAtUs } = flight;
  const canFocus = (still || heldAtUs !== null) && lostAtUs === null;
  const inspect = (): void =>
    dispatch({ kind: "inspect", what: { kind: "flight", id: flight.id } });
  return (
    <g
      ref={glyph}
      className={lostAtUs === null ? "flight" : "flight lost"}
      role="img"
      aria-label={
        count === 1 ? flightSentence(flight) : `${count} messages, latest: ${flightLabel(flight)}`
      }
      data-ref={`message:${flight.id}`}
      {...(canFocus ? { tabIndex: 0 } : {})}
      {...(involvesClient(flight) ? { onClick: inspect } : {})}
    >
      {canFocus ? <circle className="hit" r="13" /> : null}
      {Words !== null ? (
        <Words flight={flight} />
      ) : quiet && lostAtUs === null ? (
        <circle className={answer ? "fill-stage stroke-client w15" : "fill-client"} r="3.5" />
      ) : (
        <MessageGlyph
          kind={kind}
          answer={answer}
          refused={refused}
          duplicate={isDuplicate}
          lost={lostAtUs !== null}
        />
      )}
      {heldAtUs === null ? null : <HoldBar lane={lane} />}
      {Words !== null ? null : count > 1 ? (
        <text className="t-s halo" x="14" y="0.5">
          ×{count}
        </text>
      ) : caption === "" || lostAtUs !== null ? null : (
        <Caption
          text={caption}
          isHeld={heldAtUs !== null}
          isLeft={heldAtUs === null ? isLeft : lane.to.x < lane.from.x}
        />
      )}
      {lit ? <circle className="stroke-ink w2 none" r="14" pointerEvents="none" /> : null}
    </g>
  );
});

/** A held message can be right next to its sender, so its caption goes on the receiver's side. */
function Caption({ text, isHeld, isLeft }: CaptionProps) {
  if (!isHeld) {
    return (
      <text className={`t-mi halo ${isLeft ? "end" : ""}`} x={isLeft ? -15 : 15} y="0.5">
        {text}
      </text>
    );
  }
  return (
    <text className={`t-mi halo ${isLeft ? "end" : ""}`} x={isLeft ? -10 : 10} y="20">
      {text}, held
    </text>
  );
}

interface CaptionProps {
  readonly text: string;
  readonly isHeld: boolean;
  readonly isLeft: boolean;
}

function placeText({ x, y }: Point): string {
  return `translate(${x.toFixed(1)} ${y.toFixed(1)})`;
}

/** A bar across the lane of a held message. */
export function HoldBar({ lane }: { lane: LinkLane }) {
  const degrees = (Math.atan2(lane.to.y - lane.from.y, lane.to.x - lane.from.x) * 180) / Math.PI;
  return (
    <path
      className="stroke-ink w3 none"
      d="M16-11v22"
      transform={`rotate(${degrees.toFixed(1)})`}
    />
  );
}

/** Client requests and responses are labeled next to the client instead. */
export function involvesClient({ from, to }: Pick<FlightView, "from" | "to">): boolean {
  return from.startsWith("c") || to.startsWith("c");
}

function flightSentence(flight: FlightView): string {
  const { heldAtUs, lostAtUs, isDuplicate } = flight;
  const end = lostAtUs !== null ? ", lost" : heldAtUs !== null ? ", held" : "";
  return `${isDuplicate ? "repeated " : ""}${flightLabel(flight)}${end}`;
}
