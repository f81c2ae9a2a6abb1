import { hatchClass, termClass } from "./hues.ts";

interface EntryCellProps {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  readonly term: number;
  readonly state: "memory" | "disk" | "committed";
  /** The label: the term in the Log panel, the index elsewhere. */
  readonly text: string;
  readonly lit: boolean;
}

const LOW_HEIGHT = 18;

/** A log entry: solid on disk, and with a hatched rim in memory. The commit line shows what is committed. */
export function EntryCell({ x, y, width, height, term, state, text, lit }: EntryCellProps) {
  const textX = x + width / 2;
  const textY = y + height / 2 + 0.5;
  // A short cell uses a thinner rim to leave room for its text.
  const rim = height < LOW_HEIGHT ? 2 : 3.5;
  return (
    <g>
      <rect
        className={state === "memory" ? hatchClass(term) : termClass(term)}
        x={x}
        y={y}
        width={width}
        height={height}
        rx="3"
      />
      {state === "memory" ? (
        <rect
          className="fill-stage"
          x={x + 5}
          y={y + rim}
          width={width - 10}
          height={height - 2 * rim}
          rx="1.5"
        />
      ) : null}
      <text
        className={`cell-term ${state === "memory" ? "fill-ink" : `on-${termClass(term)}`}`}
        x={textX}
        y={textY}
      >
        {text}
      </text>
      {lit ? (
        <rect
          className="stroke-ink w2 none"
          x={x - 2}
          y={y - 2}
          width={width + 4}
          height={height + 4}
          rx="5"
        />
      ) : null}
    </g>
  );
}
