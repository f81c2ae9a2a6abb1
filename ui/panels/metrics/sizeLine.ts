import { scaleLinear } from "d3-scale";

interface SizeLine {
  readonly sizesBytes: readonly number[];
  readonly stepUs: number;
  /** The time at the right edge. */
  readonly untilUs: number;
  /** The size at the top edge. */
  readonly maxBytes: number;
  readonly width: number;
  readonly height: number;
}

/** A step chart of a size over time, as an SVG path. */
export function sizeLine({ sizesBytes, stepUs, untilUs, maxBytes, width, height }: SizeLine) {
  const x = scaleLinear([0, Math.max(1, untilUs)], [0, width]).clamp(true);
  const y = scaleLinear([0, Math.max(1, maxBytes)], [height, 0]).clamp(true);
  const steps = sizesBytes.map((bytes, at) => `V${round(y(bytes))}H${round(x((at + 1) * stepUs))}`);
  return `M0 ${height}${steps.join("")}H${width}`;
}

const round = (value: number): number => Math.round(value * 10) / 10;
