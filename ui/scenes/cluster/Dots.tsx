import type { FlightView } from "@chronik/core/view";
import { extent, least } from "d3-array";
import { useEffect, useEffectEvent, useRef } from "react";
import type { ReactNode } from "react";
import { refOf } from "../../shared/brush.ts";
import { flightProgress } from "../marks/flightProgress.ts";
import { messageHue } from "../marks/hues.ts";
import { useMedia, useMotion } from "../../shared/hooks/useMotion.ts";
import { useView } from "../../pageContext.ts";
import { CROSS, shapeOf } from "../marks/Message.tsx";
import type { End, Route } from "./lanes.ts";

const PAINTS = ["append", "vote", "snapshot", "client", "bad", "stage"] as const;

/** How far a message can be from the line between two centers. */
const MARGIN = 14;
/** How far the pointer may miss a moving message. */
const REACH = 12;

interface DotsProps {
  /** The canvas only spans these, because the browser copies all of it on every frame. */
  readonly ends: readonly End[];
  readonly flights: readonly FlightView[];
  readonly routeOf: (flight: FlightView) => Route;
  /** Called with the message that the pointer is pressed on. */
  readonly onPick?: ((flight: FlightView) => void) | undefined;
}

/** Messages that need no element. Moving an element repaints the page, but drawing on a canvas does not. */
export function Dots({ ends, flights, routeOf, onPick }: DotsProps): ReactNode {
  const [left, width] = spanOf(ends.map(({ x }) => x));
  const [top, height] = spanOf(ends.map(({ y }) => y));
  const canvas = useRef<HTMLCanvasElement>(null);
  const palette = useRef({ look: "", colors: new Map<string, string>() });
  const drawn = useRef("");
  const theme = useView((state) => state.theme);
  const isDark = useMedia("(prefers-color-scheme: dark)");
  const scale = Math.ceil(globalThis.devicePixelRatio ?? 1);
  const look = [theme, isDark, left, top, width, height, scale].join();
  const routes = flights.map(routeOf);
  const shown = useRef<readonly { flight: FlightView; x: number; y: number }[]>([]);
  const pick = useEffectEvent(({ clientX, clientY, button, target }: PointerEvent): boolean => {
    const box = canvas.current?.getBoundingClientRect();
    const isOnNode = refOf(target)?.startsWith("node:") || (target as Element).closest("button");
    if (box === undefined || onPick === undefined || button !== 0 || isOnNode) return false;
    const distance = ({ x, y }: { x: number; y: number }): number =>
      Math.hypot(box.left + x - left - clientX, box.top + y - top - clientY);
    const nearest = least(shown.current, distance);
    if (nearest === undefined || distance(nearest) > REACH) return false;
    onPick(nearest.flight);
    return true;
  });
  useEffect(() => claimPresses(canvas.current?.parentElement, (event) => pick(event)), []);
  useMotion((nowUs) => {
    const dots = flights.flatMap((flight, at) => {
      const progress = flightProgress(flight, nowUs, Infinity);
      return progress === null ? [] : { flight, ...progress, ...routes[at]!(progress.fraction) };
    });
    shown.current = dots;
    const picture = [look, ...dots.map(({ x, y, lost }) => `${x} ${y} ${lost}`)].join();
    const context = picture === drawn.current ? null : canvas.current?.getContext("2d");
    if (!context) return;
    drawn.current = picture;
    if (palette.current.look !== look) palette.current = { look, colors: colorsIn(context.canvas) };
    const { colors } = palette.current;
    context.reset();
    for (const { flight, x, y, lost } of dots) {
      const hue = messageHue(flight.kind);
      const shape = parsed(lost ? CROSS : shapeOf(hue));
      context.setTransform(scale, 0, 0, scale, scale * (x - left), scale * (y - top));
      context.lineWidth = lost ? 2 : 1.5;
      context.fillStyle = colors.get(flight.answer ? "stage" : hue)!;
      context.strokeStyle = colors.get(lost || flight.refused ? "bad" : hue)!;
      if (!lost) context.fill(shape);
      if (lost || flight.answer) context.stroke(shape);
    }
  });
  return (
    <canvas
      ref={canvas}
      className="ring-traffic"
      width={scale * width}
      height={scale * height}
      style={{ left, top, width, height }}
      aria-hidden="true"
    >
      <svg>
        {PAINTS.map((paint) => (
          <path key={paint} className={`fill-${paint}`} />
        ))}
      </svg>
    </canvas>
  );
}

/** The canvas lets presses through to the links below it, so a press that `claims` must not also reach those. */
function claimPresses(
  ring: HTMLElement | null | undefined,
  claims: (event: PointerEvent) => boolean,
): () => void {
  const listeners = new AbortController();
  const options = { capture: true, signal: listeners.signal };
  let isClaimed = false;
  ring?.addEventListener(
    "pointerdown",
    (event) => {
      isClaimed = claims(event);
      if (isClaimed) event.stopPropagation();
    },
    options,
  );
  ring?.addEventListener(
    "click",
    (event) => isClaimed && event.detail > 0 && event.stopPropagation(),
    options,
  );
  return () => listeners.abort();
}

/** Only a computed style resolves a token for the current theme, so the canvas contains a sample of each. */
function colorsIn(canvas: HTMLCanvasElement): Map<string, string> {
  const samples = canvas.querySelectorAll("path");
  return new Map(PAINTS.map((paint, at) => [paint, getComputedStyle(samples[at]!).fill]));
}

const paths = new Map<string, Path2D>();

function parsed(d: string): Path2D {
  if (!paths.has(d)) paths.set(d, new Path2D(d));
  return paths.get(d)!;
}

function spanOf(values: readonly number[]): readonly [start: number, length: number] {
  const [min = 0, max = 0] = extent(values);
  return [Math.round(min - MARGIN), Math.round(max - min + 2 * MARGIN)];
}
