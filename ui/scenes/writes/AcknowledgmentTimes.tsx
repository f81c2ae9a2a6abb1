import { max } from "d3-array";
import type { ReactNode } from "react";
import { spanText } from "../../shared/timeText.ts";
import type { PartProps } from "../group/Lanes.tsx";
import type { Area } from "../partition/layout.ts";
import { Fitted } from "../partition/parts.tsx";
import { phrase } from "../partition/picture.ts";
import type { Acknowledgment } from "./writesPicture.ts";

/** Ordinary times stay low, so that they do not look like a problem. */
const TOP_MIN_US = 1_000_000;

interface AcknowledgmentTimesProps extends PartProps {
  readonly acknowledgments: readonly Acknowledgment[];
  /** The top of the scale. */
  readonly slowestUs: number;
  readonly label: Omit<Area, "height">;
}

/** A column for each acknowledgment, as high as the time that it took, and the slowest time in words. */
export function AcknowledgmentTimes(props: AcknowledgmentTimesProps): ReactNode {
  const { acknowledgments, slowestUs, area, xOf, label } = props;
  const ownUs = max(acknowledgments, ([, tookUs]) => tookUs);
  if (ownUs === undefined) return null;
  const heightOf = (tookUs: number): number =>
    Math.max(1.5, (area.height * tookUs) / Math.max(TOP_MIN_US, slowestUs));
  const columns = acknowledgments.map(
    ([atUs, tookUs]) =>
      `M${(xOf(atUs) - 1.5).toFixed(1)} ${area.y + area.height}v-${heightOf(tookUs).toFixed(1)}`,
  );
  const took = spanText(ownUs);
  const words = phrase("quiet", `slowest ack ${took}`, `≤ ${took}`);
  return (
    <g role="img" aria-label={`slowest acknowledgment ${took}`}>
      <path className="writes-times" d={columns.join("")} />
      <Fitted phrase={words} {...label} isSmall />
    </g>
  );
}
