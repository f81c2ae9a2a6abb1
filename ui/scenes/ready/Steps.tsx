import { isEqual } from "@chronik/core/base";
import { memo } from "react";
import type { ReactNode } from "react";
import { READY_STAGE_TITLES } from "@chronik/core/view";
import { useAct, useNodeId, useView } from "../../pageContext.ts";
import { Actionable } from "../marks/Actionable.tsx";
import { Arrow } from "../marks/Arrow.tsx";
import { Label, ShapeText } from "../marks/Label.tsx";
import { NodeFace } from "../marks/NodeFace.tsx";
import { placed } from "../marks/paint.ts";
import { useSceneBox } from "../sceneBox.ts";
import type { ReadyLayout } from "./readyLayout.ts";
import type { Step } from "./readyPicture.ts";

interface StepsProps {
  readonly node: string;
  readonly steps: readonly Step[];
  /** The label of the arrow back to the first step. */
  readonly loop: string;
  readonly isLab: boolean;
  readonly layout: ReadyLayout;
}

const STATE_WORDS = { todo: "", here: ", current", done: ", done", crashed: ", interrupted" };

/** The width of a step's click area, in multiples of its text size. */
const STEP_EM = 5.4;

/** The five steps of the loop. Each holds or releases the node: in a lesson through a menu, and in the Lab at once. */
export const Steps = memo(function Steps({
  node,
  steps,
  loop,
  isLab,
  layout,
}: StepsProps): ReactNode {
  const { small, large } = useSceneBox();
  const { isWide, isNameBelow, stepRadius: radius } = layout;
  const size = isWide ? large + (isNameBelow ? 3 : -1) : small;
  const act = useAct();
  const id = useNodeId(node);
  const isReal = useView(({ realBrokers }) => realBrokers != null);
  const canHold = useView(({ world }) => {
    const { process, membership } = world?.nodes[node] ?? {};
    return process === "running" && membership !== "standalone";
  });
  const [reach, width] = [radius + 5, STEP_EM * size];
  return (
    <>
      <Loop label={loop} layout={layout} />
      {steps.map(({ stage, state, isHeld }, at) => {
        const { center, name } = layout.steps[at]!;
        const [x, y] = center;
        const next = layout.steps[at + 1]?.center;
        const title = READY_STAGE_TITLES[stage];
        const area = isNameBelow
          ? { x: x - width / 2, y: y - reach, width, height: name[1] + 0.7 * size - y + reach }
          : { x: x - reach, y: y - reach, width: name[0] - x + reach + width, height: 2 * reach };
        const action =
          isLab && canHold
            ? {
                label: `Hold ${node} before ${title}`,
                isPressed: isHeld,
                onSelect: () => act({ kind: "holdStage", node: id, stage, on: !isHeld }),
              }
            : {
                label: `Step ${at + 1} on ${node}, ${title}${STATE_WORDS[state]}${isHeld ? ", held" : ""}`,
              };
        const marks = (
          <>
            <g className="ready-number" style={placed(x, y)}>
              <circle className="ready-ring" r={radius + 3.5} />
              <circle className="mark-body" r={radius} />
              <ShapeText size={radius * 0.95} isStrong>
                {at + 1}
              </ShapeText>
              {isHeld ? <HoldBadge radius={radius} /> : null}
            </g>
            <Label
              x={isNameBelow ? name[0] : name[0] - 3}
              y={name[1]}
              anchor={isNameBelow ? "middle" : "start"}
              size={size}
              look={isWide && !isNameBelow ? "backed" : undefined}
              isStrong
            >
              {title}
            </Label>
          </>
        );
        return (
          <g key={stage} className={`ready-step is-${state}`}>
            {isWide && next !== undefined ? (
              <path className="ready-track" d={`M${name[0]} ${y}H${next[0]}`} />
            ) : null}
            {isReal ? (
              marks
            ) : (
              <Actionable of={`stage:${node}:${stage}`} {...area} {...action}>
                {marks}
              </Actionable>
            )}
          </g>
        );
      })}
    </>
  );
}, isEqual);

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

function Loop({
  label,
  layout,
}: {
  readonly label: string;
  readonly layout: ReadyLayout;
}): ReactNode {
  const { loopY: y, steps, stepRadius } = layout;
  const [first, last] = [steps[0]?.center, steps.at(-1)?.center];
  if (y === null || first === undefined || last === undefined) return null;
  const middle = (first[0] + last[0]) / 2;
  const end = first[1] - stepRadius - 5;
  return (
    <g className="mark-line">
      <path
        className="mark-stroke mark-dotted"
        strokeWidth={1.5}
        d={`M${last[0]} ${end}V${y + 8}q0-8-8-8H${first[0] + 8}q-8 0-8 8`}
      />
      <Arrow from={[first[0], y + 8]} to={[first[0], end]} tone="line" look="dotted" weight={1.5} />
      <Label x={middle} y={y} anchor="middle" tone="quiet" look="backed">
        {label}
      </Label>
    </g>
  );
}
