import type { FlightKind } from "@chronik/core/view";
import type { ReactNode } from "react";
import { messageHue } from "./hues.ts";
import type { MessageHue } from "./hues.ts";
import { ShapeText } from "./Label.tsx";

interface MessageProps {
  readonly kind: FlightKind;
  readonly answer?: boolean;
  readonly refused?: boolean;
  readonly isLost?: boolean;
  readonly isHeld?: boolean;
  readonly isDuplicate?: boolean;
  /** Makes the shape larger, and names the kind with a letter. */
  readonly isLettered?: boolean;
  /** The direction of travel, clockwise from the right. */
  readonly degrees?: number;
}

export const CROSS = "M-5-5l10 10m0-10l-10 10";
const RADIUS = 5;

/** The outline of a message, as an SVG path. */
export function shapeOf(hue: MessageHue, r = RADIUS): string {
  if (hue === "vote") return `M${-r - 2} 0L0 ${-r - 2}L${r + 2} 0L0 ${r + 2}z`;
  if (hue === "snapshot") return `M${-r} ${-r}H${r}V${r}H${-r}z`;
  const [x, y] = hue === "client" ? [3, r - 1] : [0, r];
  return `M${-x} ${-y}A${y} ${y} 0 0 0 ${-x} ${y}H${x}A${y} ${y} 0 0 0 ${x} ${-y}z`;
}

const letterOf = (kind: FlightKind): string => (kind === "produce" ? "C" : kind[0]!.toUpperCase());

/**
 * A message, centered on the origin. Shape and color show its kind. A request is filled, a response is hollow, and a
 * rejection is struck through. A held message waits behind a bar, and a lost one leaves a cross.
 */
export function Message(props: MessageProps): ReactNode {
  const { kind, answer, refused, isLost, isHeld, isDuplicate, isLettered, degrees = 0 } = props;
  if (isLost) return <path className="stroke-bad w2 none round" d={CROSS} />;
  const hue = messageHue(kind);
  const outline = `w15 stroke-${refused ? "bad" : hue}`;
  const r = isLettered ? 8 : RADIUS;
  const d = shapeOf(hue, r);
  return (
    <>
      {isDuplicate ? (
        <path className={`${outline} fill-stage`} d={d} transform="translate(4 -4)" />
      ) : null}
      {refused ? <path className={outline} d={`M${-r - 3} ${r + 3}L${r + 3} ${-r - 3}`} /> : null}
      <path className={answer ? `${outline} fill-stage` : `fill-${hue}`} d={d} />
      {isLettered ? (
        <ShapeText size={0} tone={answer ? "ink" : "inverse"} isStrong>
          {letterOf(kind)}
        </ShapeText>
      ) : null}
      {isHeld ? (
        <path className="stroke-ink w3" d={`M${r + 7}-9v18`} transform={`rotate(${degrees})`} />
      ) : null}
    </>
  );
}
