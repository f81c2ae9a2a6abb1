import { circle, Drawing } from "../../shared/glyph/Icon.tsx";

export type WorkshopIconName = keyof typeof SHAPES;

/** Icons used only in the Workshop. */
export function WorkshopIcon({ name }: { name: WorkshopIconName }) {
  return <Drawing shape={SHAPES[name]} />;
}

const SHAPES = {
  search: [`${circle(7, 7, 4.2)}M10.2 10.2l3.3 3.3`],
  stop: ["", "M4.5 4.5h7v7h-7z"],
  warning: ["M8 2.5 14 13H2zM8 6.5v3M8 11.2v.1"],
} as const;
