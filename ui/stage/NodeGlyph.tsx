import type { NodeView } from "@chronik/core/view";
import type { KeyboardEvent, MouseEvent } from "react";
import { useBrush } from "../shared/brush.ts";
import { openOverlay } from "../controls/gesture/overlay.ts";
import type { Place, RingLayout } from "../shared/geometry/ringLayout.ts";
import { usePage, useView } from "../pageContext.ts";
import { conditionOf } from "../scenes/marks/condition.ts";
import { Replica } from "../scenes/marks/Replica.tsx";
import { NodeFigure } from "./NodeFigure.tsx";
import { nodeSentence } from "./nodeSentence.ts";

interface NodeGlyphProps {
  readonly name: string;
  readonly place: Place | undefined;
  readonly ring: RingLayout;
  /** Whether a click also opens the node's menu. */
  readonly opensMenu?: boolean;
  /** Draws the node as a replica with this role in a partition, instead of as a Raft node. */
  readonly role?: NodeView["role"];
}

/** A selectable node in the cluster diagram. */
export function NodeGlyph({ name, place, ring, opensMenu = false, role }: NodeGlyphProps) {
  const { dispatch } = usePage();
  const own = useView((state) => state.world?.nodes[name]);
  const selected = useView((state) => state.selectedNode === name);
  const drafted = useView((state) => state.cutDraft?.includes(name) ?? false);
  const { lit, brush } = useBrush(`node:${name}`);
  if (own === undefined || place === undefined) return null;
  const node = role === undefined ? own : { ...own, role };

  const select = (): void => dispatch({ kind: "selectNode", node: name });
  const onClick = ({ currentTarget }: MouseEvent): void => {
    select();
    if (!opensMenu) return;
    // Open the menu beside the node, so that the node stays visible.
    const { right, top } = currentTarget.getBoundingClientRect();
    const at = new DOMRectReadOnly(right, top, 0, 0);
    openOverlay({ kind: "menu", ref: `node:${name}`, at });
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    // Enter is handled page-wide and opens the menu.
    if (event.key !== " ") return;
    event.preventDefault();
    select();
  };
  return (
    <g
      className="node"
      transform={`translate(${place.x} ${place.y})`}
      role="button"
      tabIndex={0}
      aria-pressed={selected}
      aria-label={nodeSentence(node)}
      onClick={onClick}
      onKeyDown={onKeyDown}
      {...brush}
    >
      <circle className="hit" r={ring.outlineRadius + 4} />
      {role === undefined ? (
        <NodeFigure node={node} size={ring} />
      ) : (
        <Replica
          x={0}
          y={0}
          size={1.7 * ring.nodeRadius}
          name={name}
          isLeader={role === "leader"}
          condition={conditionOf(node)}
        />
      )}
      {drafted ? <circle className="stroke-bad w2 none dash" r={ring.outlineRadius + 6} /> : null}
      {lit ? <circle className="stroke-ink w2 none" r={ring.outlineRadius + 5} /> : null}
    </g>
  );
}
