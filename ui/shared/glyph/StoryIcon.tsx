import { Drawing } from "./Icon.tsx";

/** Icons of the lessons. */
export function StoryIcon({ name }: { name: keyof typeof SHAPES }) {
  return <Drawing shape={[SHAPES[name]]} />;
}

const SHAPES = {
  back: "M10 3.5 5.5 8l4.5 4.5",
  link: "m6.5 9.5 3-3M7.2 4.6l1.1-1.1a3 3 0 0 1 4.2 4.2l-1.1 1.1M8.8 11.4l-1.1 1.1a3 3 0 0 1-4.2-4.2l1.1-1.1",
  out: "m5 11 6-6M6 5h5v5",
  forward: "M2.5 8h11M9 3.5 13.5 8 9 12.5",
  lessons:
    "M8 4.5c-1.5-1.1-3.5-1.5-5.5-1.3v8.6c2-.2 4 .2 5.5 1.3 1.5-1.1 3.5-1.5 5.5-1.3V3.2c-2-.2-4 .2-5.5 1.3zM8 4.5v8.6",
};
