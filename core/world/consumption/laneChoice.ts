import type { Lane } from "./lane.ts";

/** The lanes that stand for a group. */
export interface LaneChoice {
  readonly worst: readonly Lane[];
  readonly typical: Lane | null;
  /** The other lanes that are like the typical one. */
  readonly similar: readonly Lane[];
}

export const NO_CHOICE: LaneChoice = { worst: [], typical: null, similar: [] };
const LANES_MAX = 3;
/** Backlogs that differ by less than a factor of two and this many records look alike. */
const BACKLOG_SLACK = 20;

/** Lasting harm weighs more than lag. */
const troubleOf = ({ marks, skipped, repeated }: Lane): number =>
  4 * Number(marks.some(({ kind }) => kind === "poison")) +
  2 * Number(skipped.size > 0) +
  Number(repeated.size > 0);

const isWorse = (one: Lane, other: Lane): boolean =>
  troubleOf(one) === troubleOf(other)
    ? one.backlog > 2 * other.backlog + BACKLOG_SLACK
    : troubleOf(one) > troubleOf(other);

/** Chooses the two worst lanes and a typical one. A chosen lane stays until another one is clearly a better choice. */
export function chooseLanes(lanes: readonly Lane[], last: LaneChoice): LaneChoice {
  if (lanes.length <= LANES_MAX) return { ...NO_CHOICE, worst: lanes };
  const ranked = lanes.toSorted((a, b) => troubleOf(b) - troubleOf(a) || b.backlog - a.backlog);
  const worst = ranked.filter((one) => last.worst.includes(one)).slice(0, LANES_MAX - 1);
  for (const lane of ranked.slice(0, LANES_MAX - 1)) {
    if (worst.includes(lane)) continue;
    if (worst.length === LANES_MAX - 1 && isWorse(lane, worst.at(-1)!)) worst.pop();
    if (worst.length < LANES_MAX - 1) worst.push(lane);
    worst.sort((a, b) => ranked.indexOf(a) - ranked.indexOf(b));
  }
  const rest = ranked.filter((one) => !worst.includes(one));
  const isLike = (one: Lane, other: Lane): boolean => !isWorse(one, other) && !isWorse(other, one);
  const likesOf = (lane: Lane): Lane[] => rest.filter((one) => one !== lane && isLike(one, lane));
  const median = rest[rest.length >> 1]!;
  const kept = rest.find((one) => one === last.typical);
  const typical = kept && 2 * likesOf(kept).length >= likesOf(median).length ? kept : median;
  return { worst, typical, similar: likesOf(typical) };
}
