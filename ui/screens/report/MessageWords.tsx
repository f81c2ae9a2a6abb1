import type { FlightView } from "@chronik/core/view";
import { messageHue } from "../../shared/glyph/hues.ts";
import { useView } from "../../pageContext.ts";

const HEIGHT = 18;
const LETTER_WIDTH = 6;
const PADDING = 15;

interface MessageWordsProps {
  readonly flight: FlightView;
  /** "" draws a dot. */
  readonly words: string;
}

/**
 * A message as words, centered on the origin: filled for a request, hollow for a response. A lost message
 * leaves only a cross, because words there would seem to come from the receiver.
 */
export function MessageWords({ flight, words }: MessageWordsProps) {
  const isLost = useView(({ world }) => (flight.lostAtUs ?? Infinity) <= (world?.nowUs ?? 0));
  const hue = messageHue(flight.kind);
  const box = flight.answer ? `fill-stage stroke-${hue} w15` : `fill-${hue}`;
  if (isLost) return <path className="stroke-bad w2 none round" d="M-4-4l8 8m0-8-8 8" />;
  if (words === "") return <circle className={box} r="5" />;
  const width = words.length * LETTER_WIDTH + PADDING;
  return (
    <g className="message">
      <rect
        className={box}
        x={-width / 2}
        y={-HEIGHT / 2}
        width={width}
        height={HEIGHT}
        rx={HEIGHT / 2}
      />
      <text className={`t-ms middle ${flight.answer ? `fill-${hue}` : "fill-label"}`} y="0.5">
        {words}
      </text>
    </g>
  );
}
