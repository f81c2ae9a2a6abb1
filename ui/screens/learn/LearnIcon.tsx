import { Drawing } from "../../shared/glyph/Icon.tsx";

/** Icons used only on the lesson index. */
export function LearnIcon({ name }: { name: keyof typeof PATHS }) {
  return <Drawing shape={[PATHS[name]]} />;
}

const PATHS = {
  link: "M6.8 9.2 9.2 6.8M7.3 4.8l1.2-1.2a2.7 2.7 0 0 1 3.9 3.9l-1.2 1.2M8.7 11.2l-1.2 1.2a2.7 2.7 0 0 1-3.9-3.9l1.2-1.2",
  code: "M5.5 5 2.5 8l3 3M10.5 5l3 3-3 3",
  notes: "M4 2.5h8v11H4zM6 5.5h4M6 8h4M6 10.5h2",
  printer: "M4.5 6V2.5h7V6M4.5 11.5h-2V6h11v5.5h-2M4.5 9.5h7v4h-7z",
  up: "M8 12.5v-9M4.5 7 8 3.5 11.5 7",
  down: "M8 3.5v9M4.5 9 8 12.5 11.5 9",
  projector: "M2.5 3.5h11V11h-11zM8 11v2.5M5.5 13.5h5",
};
