import { circle, Drawing } from "./Icon.tsx";

const SHAPE = [`M5.6 9.8 10.5 2.5M10.4 9.8 5.5 2.5${circle(4.5, 11.5, 2)}${circle(11.5, 11.5, 2)}`];

/** The icon for cutting network links. */
export function Scissors() {
  return <Drawing shape={SHAPE} />;
}
