export type IconName = keyof typeof SHAPES;

/** A 16 px line icon in the current text color. */
export function Icon({ name }: { name: IconName }) {
  return <Drawing shape={SHAPES[name]} />;
}

/** `shape` holds the stroked path and an optional filled path. */
export function Drawing({ shape: [lines, solid = ""] }: { shape: readonly string[] }) {
  return (
    <svg className="icon" viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
      <path d={lines} />
      <path className="solid" d={solid} />
    </svg>
  );
}

export const circle = (x: number, y: number, radius: number): string =>
  `M${x - radius} ${y}a${radius} ${radius} 0 1 0 ${2 * radius} 0a${radius} ${radius} 0 1 0 ${-2 * radius} 0`;

const SHAPES = {
  check: ["M3.5 8.5 6.5 11.5 12.5 4.8"],
  bad: ["m4 4 8 8m0-8-8 8"],
  waived: [`${circle(8, 8, 5.5)}M5.5 8h5`],
  share: ["M8 2.5v7.5M5 5l3-2.5L11 5M3.5 8.5v4.5h9V8.5"],
  legend: [`M8 4.5h5.5M8 11.5h5.5${circle(4, 11.5, 1.5)}`, circle(4, 4.5, 1.5)],
  down: ["m4 6.5 4 4 4-4"],
  help: ["M5.8 6.2a2.2 2.2 0 1 1 3.2 2c-.7.4-1 .8-1 1.5M8 11.8v.3"],
  theme: [circle(8, 8, 5.2), "M8 2.8v10.4A5.2 5.2 0 0 0 8 2.8z"],
  previous: ["M4 3.5v9", "M11.5 3.5 6 8l5.5 4.5z"],
  next: ["M12 3.5v9", "M4.5 3.5 10 8l-5.5 4.5z"],
  play: ["", "M5 3.2v9.6L12.8 8z"],
  pause: ["", "M5 3.5h1v9h-1zM10 3.5h1v9h-1z"],
  lab: ["M2.5 3.5h11v9h-11zM6.5 3.5v9M6.5 8.5h7"],
  code: ["M5.5 4.5 2 8l3.5 3.5m5-7L14 8l-3.5 3.5"],
  story: ["M2.5 3.5h11v9h-11zM6.5 3.5v9M3.5 6h2M3.5 8h2"],
  more: ["", [3.5, 8, 12.5].map((x) => circle(x, 8, 0.5)).join("")],
  find: [`${circle(7.2, 7.2, 4.8)}M11 11l3 3`],
  send: ["M2.5 8h11M9.5 4l4 4-4 4"],
  power: ["M8 2v5.5M4.8 4a5 5 0 1 0 6.4 0"],
  scissors: [`${circle(4, 4.5, 2)}${circle(4, 11.5, 2)}M5.6 5.7l8 6.3M5.6 10.3l8-6.3`],
} as const;
