import { useMemo, useRef } from "react";
import { placeBands } from "../../shared/geometry/runScale.ts";
import type { RunScale } from "../../shared/geometry/runScale.ts";
import { termClass } from "../../shared/glyph/hues.ts";
import { useReadout } from "../../shared/hooks/useMotion.ts";
import { useView } from "../../pageContext.ts";
import { Simulated } from "./Simulated.tsx";

const TOP = 4;
const HEIGHT = 8;

interface TermBandsProps {
  readonly scale: RunScale;
}

/**
 * The run's terms: full height while a leader has a quorum, a thin line otherwise. If the playhead is in the
 * past, everything after it is drawn as an outline.
 */
export function TermBands({ scale }: TermBandsProps) {
  const bands = useView((state) => state.branch.bands);
  const inPast = useView((state) => state.playback.inPast);
  const veil = useRef<SVGRectElement>(null);
  const placed = useMemo(() => placeBands(bands, scale, scale.endUs), [bands, scale]);
  useReadout((nowUs) => veil.current?.setAttribute("x", scale.x(nowUs).toFixed(1)));
  return (
    <g>
      <rect className="fill-hair" x="0" y={TOP} width={scale.width} height={HEIGHT} />
      <Simulated scale={scale}>
        <rect className="fill-panel" x="0" y={TOP} width={scale.width} height={HEIGHT} />
        {placed.map(({ x, width, term, isLed }) => (
          <rect
            key={x}
            className={term > 0 ? termClass(term) : "fill-line"}
            x={x}
            y={isLed ? TOP : TOP + HEIGHT / 2 - 1}
            width={width}
            height={isLed ? HEIGHT : 2}
          />
        ))}
        {inPast ? (
          <rect
            ref={veil}
            className="fill-panel ahead"
            y={TOP + 2}
            width={scale.width}
            height={HEIGHT - 4}
          />
        ) : null}
      </Simulated>
    </g>
  );
}
