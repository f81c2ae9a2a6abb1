import type { FlightKind } from "@chronik/core/view";
import type { ReactNode } from "react";
import { messageHue } from "../../shared/glyph/hues.ts";

interface MessageProps {
  readonly kind: FlightKind;
  readonly answer?: boolean;
  readonly refused?: boolean;
  readonly isLost?: boolean;
  readonly isHeld?: boolean;
  readonly isDuplicate?: boolean;
  /** The direction of travel, clockwise from the right. */
  readonly degrees?: number;
}

const DOT = "M-5 0a5 5 0 0 0 10 0a5 5 0 0 0-10 0z";
const SHAPES = {
  vote: "M-7 0l7-7 7 7-7 7z",
  snapshot: "M-6-6h12v12h-12z",
  append: DOT,
  client: "M-3-4a4 4 0 0 0 0 8h6a4 4 0 0 0 0-8z",
};

/**
 * A message, centered on the origin. Shape and color show its kind. A request is filled, a response is hollow, and a
 * rejection is struck through. A held message waits behind a bar, and a lost one leaves a cross.
 */
export function Message(props: MessageProps): ReactNode {
  const { kind, answer, refused, isLost, isHeld, isDuplicate, degrees = 0 } = props;
  if (isLost) return <path className="stroke-bad w2 none round" d="M-5-5l10 10m0-10l-10 10" />;
  const hue = messageHue(kind);
  const outline = `w15 stroke-${refused ? "bad" : hue}`;
  const d = SHAPES[hue];
  return (
    <>
      {isDuplicate ? (
        <path className={`${outline} fill-stage`} d={d} transform="translate(4 -4)" />
      ) : null}
      <path className={answer ? `${outline} fill-stage` : `fill-${hue}`} d={d} />
      {refused ? <path className={outline} d="M-7 7L7-7" /> : null}
      {isHeld ? (
        <path className="stroke-ink w3" d="M12-9v18" transform={`rotate(${degrees})`} />
      ) : null}
    </>
  );
}
