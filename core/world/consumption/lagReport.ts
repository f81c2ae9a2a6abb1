import type { Lane } from "./lane.ts";
import type { Trend } from "./trend.ts";

/** A group's state at a time at which its lag kept growing. */
export interface LagReport {
  readonly atUs: number;
  /** The lane with the largest backlog, and its reader. */
  readonly lane: Lane;
  readonly owner: string | null;
  /** The records per second that are written to all partitions of that reader. */
  readonly ownerRate: number;
  readonly lastLoss: Lane["lastLoss"];
  /** Whether it gets more records than any other lane. */
  readonly isHottest: boolean;
  /** Whether the report is about that lane alone, because the others keep up. */
  readonly isAlone: boolean;
  readonly rates: Trend["rates"];
  /** The running members that have no partition. */
  readonly idle: readonly number[];
}

/** The share of the group's backlog from which one partition is to blame. */
const DOMINANT_SHARE = 0.8;

/** Null unless the lag of the group, or of one of its partitions, keeps growing. */
export function lagReport(
  atUs: number,
  lanes: readonly Lane[],
  total: Trend,
  idle: readonly number[],
): LagReport | null {
  const lane = lanes.reduce((a, b) => (b.backlog > a.backlog ? b : a));
  const [others, owner] = [lanes.filter((one) => one !== lane), lane.owners.current];
  const rest = others.reduce((sum, { backlog }) => sum + backlog, 0);
  // A member that is too slow for several partitions falls behind in each of them in turn.
  const isApart = (other: Lane): boolean =>
    other.owners.current !== owner || lane.trend.rates.written > 2 * other.trend.rates.written;
  const isAlone =
    lane.trend.isRising &&
    others.length > 0 &&
    lane.backlog >= DOMINANT_SHARE * (lane.backlog + rest) &&
    others.every(isApart);
  if (!isAlone && !total.isRising) return null;
  const { rates } = isAlone ? lane.trend : total;
  const isHottest = others.every(({ trend }) => trend.rates.written < lane.trend.rates.written);
  const owned = lanes.filter(({ owners }) => owners.current === owner);
  const ownerRate = owned.reduce((sum, { trend }) => sum + trend.rates.written, 0);
  return { atUs, lane, owner, ownerRate, lastLoss: lane.lastLoss, isHottest, isAlone, rates, idle };
}
