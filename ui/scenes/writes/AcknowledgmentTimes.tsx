import { greatest } from "d3-array";
import type { ReactNode } from "react";
import { spanText } from "../../shared/timeText.ts";
import type { PartProps } from "../group/Lanes.tsx";
import { Fitted } from "../partition/parts.tsx";
import { phrase } from "../partition/picture.ts";
import { useSceneBox } from "../sceneBox.ts";
import type { Acknowledgment } from "./writesPicture.ts";

/** Ordinary times stay low, so that they do not look like a problem or reach the label. */
const TOP_MIN_US = 500_000;

interface AcknowledgmentTimesProps extends PartProps {
  readonly acknowledgments: readonly Acknowledgment[];
  readonly slowestUs: number;
}

/** A column for each acknowledgment, as high as the time that it took. The slowest one has a label. */
export function AcknowledgmentTimes(props: AcknowledgmentTimesProps): ReactNode {
  const { acknowledgments, slowestUs, area, xOf } = props;
  const { small } = useSceneBox();
  const slowest = greatest(acknowledgments, ([, tookUs]) => tookUs);
  if (slowest === undefined) return null;
  const heightOf = (tookUs: number): number =>
    Math.max(1.5, (area.height * tookUs) / Math.max(TOP_MIN_US, slowestUs));
  const columns = acknowledgments.map(
    ([atUs, tookUs]) =>
      `M${(xOf(atUs) - 1.5).toFixed(1)} ${area.y + area.height}v-${heightOf(tookUs).toFixed(1)}`,
  );
  const [x, took] = [xOf(slowest[0]) - 7, spanText(slowest[1])];
  const texts = [`slowest acknowledgment ${took}`, `slowest ${took}`, took];
  // The label goes left where it can, because the future covers the right.
  const isLeft = x - area.x > 8 * small;
  return (
    <g role="img" aria-label={texts[0]}>
      <path className="writes-times" d={columns.join("")} />
      <Fitted
        phrase={phrase("quiet", ...texts)}
        x={isLeft ? x : x + 11}
        y={area.y + 0.5 * small}
        width={isLeft ? x - area.x : area.x + area.width - x - 11}
        anchor={isLeft ? "end" : "start"}
        isSmall
      />
    </g>
  );
}
