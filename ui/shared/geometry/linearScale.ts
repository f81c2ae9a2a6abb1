type Range = readonly [from: number, to: number];

/** Maps `domain` linearly onto `range`. A value outside the domain maps to the nearest end. */
export function linearScale([from, to]: Range, [start, end]: Range): (value: number) => number {
  return (value) => {
    const share = from === to ? 0.5 : Math.max(0, Math.min(1, (value - from) / (to - from)));
    return start * (1 - share) + end * share;
  };
}
