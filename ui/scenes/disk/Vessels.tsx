import type { ReactNode } from "react";
import { Fitting, Label } from "../marks/Label.tsx";
import { useSceneBox } from "../sceneBox.ts";
import { trimOf } from "./diskLayout.ts";
import type { Rect } from "./diskLayout.ts";

interface VesselProps extends Rect {
  readonly isWiped: boolean;
}

const vesselClass = (isWiped: boolean): string =>
  isWiped ? "mark-vessel disk-wiped" : "mark-vessel";

/** Process memory, drawn as a window. */
export function ProcessWindow({ isWiped, ...rect }: VesselProps): ReactNode {
  const { small } = useSceneBox();
  const { x, y, width } = rect;
  const bar = trimOf(rect, small);
  return (
    <g data-mark="process-memory">
      <g className={vesselClass(isWiped)}>
        <rect {...rect} rx={10} />
        {bar > 0 ? <path d={`M${x} ${y + bar}h${width}`} /> : null}
      </g>
      {bar > 0 ? (
        <Label
          x={x + small * 0.7}
          y={y + bar / 2}
          width={width - small}
          size={small}
          tone={isWiped ? "bad" : "quiet"}
          isCode
        >
          <Fitting texts={["server process", "server"]} />
        </Label>
      ) : null}
    </g>
  );
}

/** The page cache, drawn as a memory module. */
export function MemoryModule({ isWiped, ...rect }: VesselProps): ReactNode {
  const { small } = useSceneBox();
  const { x, y, width, height } = rect;
  const hasPins = trimOf(rect, small) > 0;
  const count = Math.floor((width - 20) / 12);
  const pins = Array.from({ length: count + 1 }, (_, at) => {
    return `M${x + (width - count * 12) / 2 + at * 12} ${y + height - 6}v${-small * 0.8}`;
  });
  return (
    <g className={vesselClass(isWiped)} data-mark="page-cache">
      <rect {...rect} rx={6} />
      {hasPins ? <path className="w3 round" d={pins.join("")} /> : null}
    </g>
  );
}
