import type { Lane } from "./lane.ts";

/** The lanes that represent a group. */
export interface LaneChoice {
  readonly worst: readonly Lane[];
  readonly typical: Lane | null;
  /** The other lanes that are like the typical one. */
  readonly similar: readonly Lane[];
  /** When a lane was last replaced. */
  readonly sinceUs: number;
}

export const NO_CHOICE: LaneChoice = { worst: [], typical: null, similar: [], sinceUs: -Infinity };
const WORST_COUNT = 2;
/** Backlogs that differ by less than a factor of two and this many records look alike. */
const BACKLOG_SLACK = 20;
/** For this long, only a new kind of trouble replaces a lane. */
const DWELL_US = 10_000_000;

/**
 * Chooses the two worst lanes and a typical one. A chosen lane stays until another one is clearly a better choice.
 * `lagging` is the lane that alone falls behind, if there is one.
 */
export function chooseLanes(
  lanes: readonly Lane[],
  last: LaneChoice,
  lagging: Lane | null,
  atUs: number,
): LaneChoice {
  if (lanes.length <= WORST_COUNT + 1) return { ...NO_CHOICE, worst: lanes };
  const troubleOf = (lane: Lane): number =>
    8 * Number(lane.marks.some(({ kind }) => kind === "poison")) +
    4 * Number(lane === lagging) +
    2 * Number(lane.skipped.size > 0) +
    Number(lane.repeated.size > 0);
  const ranks = new Map(lanes.map((lane) => [lane, [troubleOf(lane), lane.backlog] as const]));
  const byRank = (a: Lane, b: Lane): number =>
    ranks.get(b)![0] - ranks.get(a)![0] || ranks.get(b)![1] - ranks.get(a)![1];
  const isWorse = (one: Lane, other: Lane, byBacklog = true): boolean => {
    const [own, others] = [ranks.get(one)!, ranks.get(other)!];
    if (own[0] !== others[0]) return own[0] > others[0];
    return byBacklog && own[1] > 2 * others[1] + BACKLOG_SLACK;
  };
  const mayChange = atUs >= last.sinceUs + DWELL_US;
  const ranked = lanes.toSorted(byRank);
  const worst = ranked.filter((one) => last.worst.includes(one)).slice(0, WORST_COUNT);
  for (const lane of ranked.slice(0, WORST_COUNT).filter((one) => !worst.includes(one))) {
    if (worst.length === WORST_COUNT && isWorse(lane, worst.at(-1)!, mayChange)) worst.pop();
    if (worst.length < WORST_COUNT) worst.push(lane);
    worst.sort(byRank);
  }
  const rest = ranked.filter((one) => !worst.includes(one));
  const likesOf = (lane: Lane): Lane[] =>
    rest.filter((one) => one !== lane && !isWorse(one, lane) && !isWorse(lane, one));
  const median = rest[rest.length >> 1]!;
  const kept = rest.find((one) => one === last.typical);
  const isFit = kept && (!mayChange || 2 * likesOf(kept).length >= likesOf(median).length);
  const typical = isFit ? kept : median;
  const isSame = typical === last.typical && worst.every((one) => last.worst.includes(one));
  return { worst, typical, similar: likesOf(typical), sinceUs: isSame ? last.sinceUs : atUs };
}
