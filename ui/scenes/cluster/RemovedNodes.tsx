import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { Actionable } from "../marks/Actionable.tsx";
import { Label, ShapeText } from "../marks/Label.tsx";
import { placed } from "../marks/paint.ts";
import { useSceneBox } from "../sceneBox.ts";
import { useSelectNode } from "./Broker.tsx";
import { ChangeBadge } from "./ChangeMarks.tsx";
import { nodeSentence } from "./nodeSentence.ts";

const RADIUS = 15;
const PITCH = 40;
/** The distances from the first node's center to the right and bottom edges. */
const INSET = { x: 30, y: 36 };

/** The nodes that have left the cluster, as outlines in a corner that the ring leaves free. */
export function RemovedNodes({ names }: { readonly names: readonly string[] }): ReactNode {
  const { width, height } = useSceneBox();
  if (names.length === 0) return null;
  return (
    <g style={placed(width - INSET.x, height - INSET.y)}>
      <Label x={0} y={RADIUS + 2} anchor="middle" edge="top" size={0} tone="quiet">
        <span aria-hidden="true">Removed</span>
      </Label>
      {names.map((name, at) => (
        <RemovedNode key={name} name={name} y={-at * PITCH} />
      ))}
    </g>
  );
}

function RemovedNode({ name, y }: { readonly name: string; readonly y: number }): ReactNode {
  const label = useView(({ world }) => world?.nodes[name] && nodeSentence(world.nodes[name]));
  const change = useView(({ world }) => world?.nodes[name]?.change);
  const reach = PITCH / 2;
  return (
    <g className={change ? "ring-removed is-changed" : "ring-removed"} style={placed(0, y)}>
      <Actionable
        of={`node:${name}`}
        label={label ?? name}
        x={-reach}
        y={-reach}
        width={2 * reach}
        height={2 * reach}
        isRound
        onSelect={useSelectNode(name)}
      >
        <circle className="ring-outline" r={RADIUS} />
        <ShapeText size={0} isStrong>
          {name}
        </ShapeText>
      </Actionable>
      {change === undefined ? null : <ChangeBadge change={change} radius={RADIUS} />}
    </g>
  );
}
