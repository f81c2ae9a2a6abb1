import { useEffect, useRef, useState } from "react";
import { refOf } from "../../shared/brush.ts";
import { cutLinks } from "../command/linkCommands.ts";
import { usePage } from "../../pageContext.ts";
import type { PagePort } from "../../pageContext.ts";
import { crossedLinks, severedSide } from "./crossedLinks.ts";
import type { Pair, PlacedNode } from "./crossedLinks.ts";

/** A shorter drag counts as a click. */
const DRAG_MIN_PX = 8;
const NONE: readonly string[] = [];

/** Lets the user drag a line across the diagram, starting at `press`, and cuts the links that it crosses. */
export function CutGesture({ press }: { press: PointerEvent | null }) {
  const { store, dispatch } = usePage();
  const line = useRef<SVGPathElement>(null);
  /** The SVG paths of the crossed links; null when no drag is in progress. */
  const [crossed, setCrossed] = useState<readonly string[] | null>(null);
  useEffect(() => {
    if (press === null || !canStartCut(press)) return;
    const from = { x: press.clientX, y: press.clientY };
    const nodes = placedNodes();
    let links: readonly Pair[] | null = null;
    const listeners = new AbortController();
    const { signal } = listeners;
    const end = (): void => {
      listeners.abort();
      setCrossed(null);
    };
    const onMove = ({ clientX: x, clientY: y, buttons }: PointerEvent): void => {
      // The button was released outside the window.
      if (buttons === 0) {
        end();
        return;
      }
      if (links === null && Math.hypot(x - from.x, y - from.y) < DRAG_MIN_PX) return;
      const now = crossedLinks(from, { x, y }, nodes);
      if (links === null || now.join() !== links.join()) {
        setCrossed(now.map(([a, b]) => linkPath(a, b, nodes)));
      }
      links = now;
      line.current?.setAttribute("d", `M${from.x} ${from.y}L${x} ${y}`);
    };
    const onUp = (): void => {
      end();
      if (links !== null) cutCrossedLinks(links, { store, dispatch });
    };
    const onKey = (event: KeyboardEvent): void => {
      if (event.key !== "Escape" || links === null) return;
      event.stopPropagation();
      end();
    };
    document.addEventListener("pointermove", onMove, { signal });
    document.addEventListener("pointerup", onUp, { signal });
    document.addEventListener("pointercancel", end, { signal });
    document.addEventListener("keydown", onKey, { signal, capture: true });
    return end;
  }, [press, store, dispatch]);
  return (
    <svg className="cut-gesture" width="100%" height="100%" aria-hidden="true">
      {(crossed ?? NONE).map((path) => (
        <path key={path} className="stroke-bad w2 none" d={path} />
      ))}
      <path
        ref={line}
        className={`stroke-ink w2 none dash-cut ${crossed === null ? "hidden" : ""}`}
      />
    </svg>
  );
}

function cutCrossedLinks(
  links: readonly Pair[],
  { store, dispatch }: Pick<PagePort, "store" | "dispatch">,
) {
  const state = store.getState();
  const side = severedSide(links, state.world?.nodeNames ?? []);
  if (side === null) {
    for (const effect of cutLinks(links, state)) {
      if (effect.kind === "intent") dispatch(effect.intent);
    }
    return;
  }
  const nodes = side.flatMap((name) => state.world?.nodes[name]?.id ?? []);
  dispatch({ kind: "act", action: { kind: "cut", nodes } });
}

/** A drag can start only on the diagram's background or on a link. */
function canStartCut({ button, isPrimary, target }: PointerEvent): boolean {
  if (button !== 0 || !isPrimary || !(target instanceof Element)) return false;
  const ref = refOf(target);
  return target.closest(".canvas > svg") !== null && (ref === null || ref.startsWith("link:"));
}

/** A node and the radius of its glyph. */
type Glyph = PlacedNode & { readonly radius: number };

function placedNodes(): readonly Glyph[] {
  return [...document.querySelectorAll('.canvas > svg [data-ref^="node:"]')].map((element) => {
    const box = (element.querySelector(".hit") ?? element).getBoundingClientRect();
    const radius = box.width / 2;
    const name = element.getAttribute("data-ref")?.slice("node:".length) ?? "";
    return { name, x: box.x + radius, y: box.y + radius, radius };
  });
}

function linkPath(a: string, b: string, nodes: readonly Glyph[]): string {
  const [from, to] = [a, b].map((name) => nodes.find((node) => node.name === name));
  if (from === undefined || to === undefined) return "";
  const gap = from.radius / Math.hypot(to.x - from.x, to.y - from.y);
  const [dx, dy] = [(to.x - from.x) * gap, (to.y - from.y) * gap];
  return `M${from.x + dx} ${from.y + dy}L${to.x - dx} ${to.y - dy}`;
}
