import type { ReactNode } from "react";
import type { Condition } from "./condition.ts";
import { ShapeText } from "./Label.tsx";

interface NodeFaceProps {
  readonly text: string;
  readonly condition: Condition;
  /** Half the width of the node. */
  readonly half: number;
}

/** The inside of a node or a replica. Its condition is a badge, or fills the node if there is no text. */
export function NodeFace({ text, condition, half }: NodeFaceProps): ReactNode {
  if (text === "")
    return condition === "up" ? null : <Sign condition={condition} size={half / 3} />;
  const radius = Math.max(6, half * 0.36);
  return (
    <>
      <ShapeText size={Math.round(half * 0.74)} isStrong>
        {text}
      </ShapeText>
      {condition === "up" ? null : (
        <g
          className={`mark-badge is-${condition}`}
          transform={`translate(${half * 0.9} ${half * 0.9})`}
        >
          <circle r={radius} />
          <Sign condition={condition} size={radius * 0.4} />
        </g>
      )}
    </>
  );
}

function Sign({ condition, size: s }: { condition: Exclude<Condition, "up">; size: number }) {
  const paths = {
    down: `M${-s} ${-s}L${s} ${s}M${s} ${-s}L${-s} ${s}`,
    paused: `M${-s * 0.6} ${-s}V${s}M${s * 0.6} ${-s}V${s}`,
    stopped: `M0 ${-s * 1.3}V${s * 0.1}M0 ${s * 1.3}v.1`,
  };
  return <path className="mark-stroke" strokeWidth={2} d={paths[condition]} />;
}
