import { drag } from "d3-drag";
import type { D3DragEvent } from "d3-drag";
import { select } from "d3-selection";
import { useEffect, useEffectEvent, useRef, useState } from "react";
import type { ReactNode } from "react";
import { laneOf, pathOf } from "./lanes.ts";
import type { End } from "./lanes.ts";
import { cutLinks } from "../../controls/command/linkCommands.ts";
import { usePage } from "../../pageContext.ts";
import { crossedLinks, severedSide } from "../../controls/gesture/crossedLinks.ts";
import type { Pair } from "../../controls/gesture/crossedLinks.ts";
import type { Spot } from "../../controls/gesture/nearest.ts";
import { keyOf } from "../../shared/keys.ts";

/** A shorter drag counts as a click. */
const DRAG_MIN_PX = 8;

type Stroke = readonly [from: Spot, to: Spot];

interface CutGestureProps {
  readonly seats: readonly End[];
  readonly names: readonly string[];
}

/** Lets the user drag a line across the enclosing drawing, and cuts the links that it crosses. Escape cancels. */
export function CutGesture({ seats, names }: CutGestureProps): ReactNode {
  const { store, dispatch } = usePage();
  const group = useRef<SVGGElement>(null);
  const [stroke, setStroke] = useState<Stroke | null>(null);
  const nodes = seats.map((seat, at) => ({ ...seat, name: names[at]! }));
  const cut = useEffectEvent((drawn: Stroke): void => {
    const state = store.getState();
    const links = crossedLinks(...drawn, nodes);
    const side = severedSide(links, names);
    if (side !== null) {
      const ids = side.flatMap((name) => state.world?.nodes[name]?.id ?? []);
      return dispatch({ kind: "act", action: { kind: "cut", nodes: ids } });
    }
    for (const effect of cutLinks(links, state))
      if (effect.kind === "intent") dispatch(effect.intent);
  });
  useEffect(() => {
    // The parent also contains the messages, on which a drag may start.
    const surface = group.current!.ownerSVGElement!.parentElement!;
    let from: Spot | null = null;
    let drawn: Stroke | null = null;
    const stop = (): void => setStroke((from = drawn = null));
    const onKey = (event: KeyboardEvent): void => {
      if (keyOf(event) !== "Escape" || drawn === null) return;
      event.stopPropagation();
      stop();
    };
    const gesture = drag<HTMLElement, unknown>()
      .container(surface)
      .clickDistance(DRAG_MIN_PX)
      .filter(
        ({ button, ctrlKey, target }: MouseEvent) =>
          !button && !ctrlKey && (target as Element).closest(".mark-actionable, button") === null,
      )
      .on("start", ({ x, y }: Spot) => (from = { x, y }))
      .on("drag", ({ x, y }: Spot) => {
        if (from === null || (!drawn && Math.hypot(x - from.x, y - from.y) < DRAG_MIN_PX)) return;
        setStroke((drawn = [from, { x, y }]));
      })
      .on("end", ({ sourceEvent }: D3DragEvent<HTMLElement, unknown, unknown>) => {
        if (drawn !== null && (sourceEvent as Event).type !== "touchcancel") cut(drawn);
        stop();
      });
    const selection = select(surface).call(gesture);
    document.addEventListener("keydown", onKey, { capture: true });
    return () => {
      selection.on(".drag", null);
      document.removeEventListener("keydown", onKey, { capture: true });
    };
  }, []);
  const pathBetween = ([a, b]: Pair): string =>
    pathOf(laneOf(seats[names.indexOf(a)]!, seats[names.indexOf(b)]!, 6));
  return (
    <g ref={group} className="cluster-note" aria-hidden="true">
      {stroke === null ? null : (
        <>
          <path
            className="stroke-bad w2"
            d={crossedLinks(...stroke, nodes)
              .map(pathBetween)
              .join("")}
          />
          <path className="cluster-wall" d={pathOf(stroke)} />
        </>
      )}
    </g>
  );
}
