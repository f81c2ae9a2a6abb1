import { nearest } from "./nearest.ts";
import type { Direction, Spot } from "./nearest.ts";

const OBJECTS = "[data-ref][tabindex]";
const ROW_HALF_HEIGHT = 8;

/**
 * In a drawing or on the board, arrow keys move the focus between objects, and Home and End move it to the ends of the row.
 * In a list of buttons, Up and Down move it by one. Returns true if the key was handled.
 */
export function moveFocus(event: KeyboardEvent): boolean {
  const { target, key } = event;
  if (!(target instanceof Element)) return false;
  const drawing = target.closest(".board, .ring") ?? target.closest("svg");
  const next = drawing === null ? nextInList(target, key) : nextObject(drawing, target, key);
  if (next === null) return false;
  event.preventDefault();
  next.focus();
  return true;
}

type Focusable = SVGElement | HTMLElement;

function nextObject(drawing: Element, target: Element, key: string): Focusable | null {
  if (!target.matches(OBJECTS)) return null;
  const others = [...drawing.querySelectorAll<Focusable>(OBJECTS)].filter(
    (one) => one !== target && one.getClientRects().length > 0,
  );
  const spots = others.map(spotOf);
  const from = spotOf(target);
  switch (key) {
    case "ArrowLeft":
    case "ArrowRight":
    case "ArrowUp":
    case "ArrowDown":
      return at(others, nearest(from, spots, key satisfies Direction));
    case "Home":
      return at(others, endOfRow(from, spots, -1));
    case "End":
      return at(others, endOfRow(from, spots, 1));
    default:
      return null;
  }
}

const at = (elements: readonly Focusable[], index: number | null): Focusable | null =>
  index === null ? null : (elements[index] ?? null);

function spotOf(element: Element): Spot {
  const { x, y, width, height } = element.getBoundingClientRect();
  return { x: x + width / 2, y: y + height / 2 };
}

/** The index of the farthest point in the same row on the given side. */
function endOfRow(from: Spot, spots: readonly Spot[], side: 1 | -1): number | null {
  let best: number | null = null;
  let bestX = from.x * side;
  spots.forEach(({ x, y }, index) => {
    if (Math.abs(y - from.y) > ROW_HALF_HEIGHT || x * side <= bestX) return;
    best = index;
    bestX = x * side;
  });
  return best;
}

function nextInList(target: Element, key: string): HTMLElement | null {
  if (key !== "ArrowDown" && key !== "ArrowUp") return null;
  const item = target.closest("li");
  const next = key === "ArrowDown" ? item?.nextElementSibling : item?.previousElementSibling;
  return next?.querySelector("button") ?? null;
}
