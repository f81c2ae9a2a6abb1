import type { ReactNode } from "react";
import { READY_STAGE_TITLES } from "@chronik/core/view";
import { Actionable } from "../marks/Actionable.tsx";
import { Arrow } from "../marks/Arrow.tsx";
import { Label } from "../marks/Label.tsx";
import { NodeFace } from "../marks/NodeFace.tsx";
import { placed } from "../marks/paint.ts";
import { textWidth } from "../marks/textWidth.ts";
import { useSceneBox } from "../sceneBox.ts";
import type { ReadyLayout } from "./readyLayout.ts";
import type { Step } from "./readyPicture.ts";

interface StepsProps {
  readonly node: string;
  readonly steps: readonly Step[];
  readonly layout: ReadyLayout;
}

const STATE_WORDS = { todo: "", here: ", current", done: ", done", crashed: ", interrupted" };

/** The five steps of the loop. Each opens a menu that holds or releases it. */
export function Steps({ node, steps, layout }: StepsProps): ReactNode {
  const { small, large } = useSceneBox();
  const { isWide, isNameBelow, stepRadius: radius } = layout;
  const size = isWide ? large + (isNameBelow ? 3 : -1) : small;
  return (
    <>
      <Loop layout={layout} />
      {steps.map(({ stage, state, isHeld }, at) => {
        const { center, name } = layout.steps[at]!;
        const next = layout.steps[at + 1]?.center;
        const title = READY_STAGE_TITLES[stage];
        const width = textWidth(title, size, { isStrong: true });
        const reach = radius + 5;
        const left = isNameBelow ? center[0] - Math.max(reach, width / 2 + 2) : center[0] - reach;
        const right = isNameBelow ? 2 * center[0] - left : name[0] + width + 4;
        const bottom = isNameBelow ? name[1] + size * 0.7 : center[1] + reach;
        const top = center[1] - reach;
        return (
          <g key={stage} className={`ready-step is-${state}`}>
            {isWide && next !== undefined ? (
              <path
                className="ready-track"
                d={`M${isNameBelow ? center[0] : right + 2} ${center[1]}H${next[0]}`}
              />
            ) : null}
            <Actionable
              of={`stage:${node}:${stage}`}
              label={`Step ${at + 1} on ${node}, ${title}${STATE_WORDS[state]}${isHeld ? ", held" : ""}`}
              {...{ x: left, y: top, width: right - left, height: bottom - top }}
            >
              <g className="ready-number" style={placed(...center)}>
                <circle className="ready-ring" r={radius + 3.5} />
                <circle className="mark-body" r={radius} />
                <Label x={0} y={0} anchor="middle" size={radius * 0.95} isStrong>
                  {at + 1}
                </Label>
                {isHeld ? <HoldBadge radius={radius} /> : null}
              </g>
              <Label
                x={name[0]}
                y={name[1]}
                anchor={isNameBelow ? "middle" : "start"}
                size={size}
                isStrong
              >
                {title}
              </Label>
            </Actionable>
          </g>
        );
      })}
    </>
  );
}

/** A pause sign in front of the step, where the loop stops. */
function HoldBadge({ radius }: { readonly radius: number }): ReactNode {
  const size = Math.max(6.5, radius * 0.55);
  return (
    <g className="ready-hold" style={placed(-radius * 0.95, -radius * 0.8)}>
      <circle r={size} />
      <NodeFace text="" condition="paused" half={size * 1.3} />
    </g>
  );
}

function Loop({ layout }: Pick<StepsProps, "layout">): ReactNode {
  const { text } = useSceneBox();
  const { loopY: y, steps, stepRadius } = layout;
  const [first, last] = [steps[0]?.center, steps.at(-1)?.center];
  if (y === null || first === undefined || last === undefined) return null;
  const middle = (first[0] + last[0]) / 2;
  const gap = textWidth("next Ready", text) / 2 + 10;
  const end = first[1] - stepRadius - 5;
  return (
    <g className="mark-line">
      <path
        className="mark-stroke mark-dotted"
        strokeWidth={1.5}
        d={`M${last[0]} ${end}V${y + 8}q0-8-8-8H${middle + gap}M${middle - gap} ${y}H${first[0] + 8}q-8 0-8 8`}
      />
      <Arrow from={[first[0], y + 8]} to={[first[0], end]} tone="line" look="dotted" weight={1.5} />
      <Label x={middle} y={y} anchor="middle" tone="quiet">
        next Ready
      </Label>
    </g>
  );
}
