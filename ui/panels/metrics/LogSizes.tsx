import type { WrittenSizesView } from "@chronik/core/view";
import { sizeLine } from "./sizeLine.ts";
import { useView } from "../../pageContext.ts";
import { bytesText } from "../../shared/timeText.ts";

const WIDTH = 368;
const HEIGHT = 48;
const NONE: Readonly<Record<string, WrittenSizesView>> = {};

/** A chart of each node's log size over time. Logs shrink after snapshots. */
export function LogSizes() {
  const writtenSizes = useView((state) => state.world?.writtenSizes ?? NONE);
  const untilUs = useView((state) => state.world?.nowUs ?? 0);
  const selected = useView((state) => state.selectedNode);
  const maxBytes = Math.max(
    1,
    ...Object.values(writtenSizes).flatMap(({ sizesBytes }) => sizesBytes),
  );
  const now = writtenSizes[selected]?.sizesBytes.at(-1) ?? 0;
  const text = `${selected}’s log: ${bytesText(now)}; peak on any node: ${bytesText(maxBytes)}`;
  return (
    <figure>
      <h3>Log size</h3>
      <svg viewBox={`0 -1 ${WIDTH} ${HEIGHT + 2}`} role="img" aria-label={text}>
        {Object.entries(writtenSizes).map(([node, { sizesBytes, stepUs }]) => (
          <path
            key={node}
            className={node === selected ? "stroke-ink w2 none" : "stroke-line none"}
            d={sizeLine({ sizesBytes, stepUs, untilUs, maxBytes, width: WIDTH, height: HEIGHT })}
          />
        ))}
      </svg>
      <figcaption className="small quiet">{text}. Thin lines are the other nodes.</figcaption>
    </figure>
  );
}
