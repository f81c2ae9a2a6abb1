import type { WorldView } from "@chronik/core/view";
import { createElement } from "react";
import type { ReactNode } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { createStore } from "zustand";
import type { PageState } from "../../../ui/page.ts";
import { PageProvider } from "../../../ui/pageContext.ts";
import type { PagePort } from "../../../ui/pageContext.ts";
import { SceneBoxContext } from "../../../ui/scenes/sceneBox.ts";
import type { SceneBox } from "../../../ui/scenes/sceneBox.ts";
import { initialState } from "../../app/initialState.ts";

/** Renders components without a browser, as a playing page would show this view. Every label has its longest wording. */
export function markupOf(
  world: WorldView,
  screen: "lab" | "lesson",
  box: SceneBox,
  ...parts: ReactNode[]
): string {
  const state = initialState();
  const playing: PageState = {
    ...state,
    world,
    route: { screen },
    branch: { ...state.branch, ...world.run },
    playback: { ...state.playback, mode: "live" },
  };
  return markupIn(playing, box, ...parts);
}

export function markupIn(state: PageState, box: SceneBox, ...parts: ReactNode[]): string {
  const store = createStore(() => state);
  const port = { store, frames: { nowUs: () => state.world?.nowUs } } as unknown as PagePort;
  const boxed = createElement(SceneBoxContext, { value: box }, ...parts);
  return renderToStaticMarkup(createElement(PageProvider, { value: port }, boxed));
}

export type Point = readonly [x: number, y: number];

export interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

/** An element of a drawing. */
export interface Shape {
  readonly tag: string;
  readonly attributes: Readonly<Record<string, string | undefined>>;
  readonly parent: Shape | null;
  readonly children: Shape[];
  /** The origin of its coordinates in the scene, and their rotation in radians. */
  readonly origin: Point;
  readonly angle: number;
  /** Includes the text of its descendants. */
  text: string;
}

const numbersIn = (text = ""): number[] =>
  (text.match(/-?\d*\.?\d+(?:e-?\d+)?/g) ?? []).map(Number);

/** Lists the elements of React's markup, which closes every tag and quotes every attribute. */
export function shapesOf(markup: string): Shape[] {
  const shapes: Shape[] = [];
  const open: Shape[] = [];
  for (const [token, closes, tag = "", list] of markup.matchAll(/<(\/?)(\w+)([^>]*)>|[^<]+/g)) {
    if (list === undefined) for (const shape of open) shape.text += token;
    else if (closes === "/") open.pop();
    else {
      const pairs = Array.from(list.matchAll(/([\w-]+)="(.*?)"/g), (match) => match.slice(1));
      const shape = shapeOf(tag, Object.fromEntries(pairs), open.at(-1) ?? null);
      shape.parent?.children.push(shape);
      shapes.push(shape);
      if (!list.endsWith("/")) open.push(shape);
    }
  }
  return shapes;
}

function shapeOf(tag: string, attributes: Shape["attributes"], parent: Shape | null): Shape {
  const transform = `${attributes["transform"]} ${attributes["style"]}`;
  const [x = 0, y = 0] = numbersIn(/translate\(.*?\)/.exec(transform)?.[0]);
  const [degrees = 0] = numbersIn(/rotate\(.*?\)/.exec(transform)?.[0]);
  const origin: Point = parent === null ? [x, y] : inScene(parent, [x, y]);
  const angle = (parent?.angle ?? 0) + (degrees * Math.PI) / 180;
  return { tag, attributes, parent, children: [], origin, angle, text: "" };
}

function inScene({ origin, angle }: Shape, [x, y]: Point): Point {
  const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
  return [origin[0] + x * cos - y * sin, origin[1] + x * sin + y * cos];
}

export const hasClass = ({ attributes }: Shape, name: string): boolean =>
  attributes["class"]?.split(" ").includes(name) ?? false;

export const hasMark = ({ attributes }: Shape, mark: string): boolean =>
  attributes["data-mark"]?.split(" ").includes(mark) ?? false;

/** The id in a mark, such as "8" in "entry:8". */
export const markId = ({ attributes }: Shape, kind: string): string | undefined =>
  new RegExp(String.raw`\b${kind}:(\S+)`).exec(attributes["data-mark"] ?? "")?.[1];

/** The bounds of a rectangle. */
export function boxOf(rect: Shape): Box {
  const { x = 0, y = 0, width, height } = rect.attributes;
  const [left, top] = inScene(rect, [Number(x), Number(y)]);
  return { left, top, right: left + Number(width), bottom: top + Number(height) };
}

/** The point at which a label is placed. */
export function anchorOf(label: Shape): Point {
  const { x, y } = label.attributes;
  return x === undefined ? anchorOf(label.parent!) : inScene(label, [Number(x), Number(y)]);
}

export const middleOf = ({ left, top, right, bottom }: Box): Point => [
  (left + right) / 2,
  (top + bottom) / 2,
];

export const distanceTo = ({ left, top, right, bottom }: Box, [x, y]: Point): Point => [
  Math.max(0, left - x, x - right),
  Math.max(0, top - y, y - bottom),
];

/** The separate strokes of a path, each as the points at which its commands end. */
export function strokesOf(path: Shape, d = path.attributes["d"] ?? ""): Point[][] {
  const strokes: Point[][] = [];
  let [x, y] = [0, 0];
  for (const [, command = "", list] of d.matchAll(/([MHVLA])([^MHVLAZ]*)/gi)) {
    const [name, numbers] = [command.toUpperCase(), numbersIn(list)];
    const [baseX, baseY] = name === command ? [0, 0] : [x, y];
    if (name !== "V") x = baseX + numbers.at(name === "H" ? -1 : -2)!;
    if (name !== "H") y = baseY + numbers.at(-1)!;
    if (name === "M") strokes.push([]);
    strokes.at(-1)?.push(inScene(path, [x, y]));
  }
  return strokes;
}
