/** The crown of the Raft leader, which is the controller. `x` and `y` give the center of its bottom edge. */
export function Crown({ x, y, small = false }: { x: number; y: number; small?: boolean }) {
  return (
    <path
      className="fill-ink"
      d="M-8 0l-1.5-8 5 3.6 4.5-6.6 4.5 6.6 5-3.6-1.5 8z"
      transform={`translate(${x} ${y}) scale(${small ? 0.62 : 1})`}
    />
  );
}
